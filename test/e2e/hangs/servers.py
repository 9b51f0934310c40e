"""The servers that tasks depend on, for a test to stop and continue. Prints a line once it listens.

    servers.py collector ADDRESS    reads what Docker's log driver fluentd sends
    servers.py registry ADDRESS     is a registry without images
    servers.py names ADDRESS        answers each query for an IPv4 address with its own
    servers.py plugin DIRECTORY     is the volume plugin `lab`, with its volumes in DIRECTORY
"""
import http.server
import json
import os
import socket
import socketserver
import sys

kind, place = sys.argv[1:]


class Collector(socketserver.BaseRequestHandler):
    def handle(self):
        while self.request.recv(65536):
            pass


class Registry(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_error(404)

    do_HEAD = do_GET


class Names(socketserver.BaseRequestHandler):
    """RFC 1035, section 4.1"""

    def handle(self):
        query, server = self.request
        question = query[12:query.index(b"\0", 12) + 5]
        record = b"\xc0\x0c\0\1\0\1\0\0\0\0\0\4" + socket.inet_aton(place)
        records = [record] if question[-4:-2] == b"\0\1" else []
        head = query[:2] + b"\x81\x80\0\1\0" + bytes([len(records)]) + bytes(4)
        server.sendto(head + question + b"".join(records), self.client_address)


class Plugin(http.server.BaseHTTPRequestHandler):
    """Docker's manual, "Volume plugin protocol" """

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])) or "{}") or {}
        path = os.path.join(place, request.get("Name", ""))
        if self.path.endswith(".Create"):
            os.makedirs(path, exist_ok=True)
        reply = {"Implements": ["VolumeDriver"], "Capabilities": {"Scope": "local"},
                 "Mountpoint": path, "Volume": {"Name": request.get("Name"), "Mountpoint": path},
                 "Volumes": [{"Name": name} for name in os.listdir(place)]}
        body = json.dumps(reply if os.path.isdir(path) else {"Err": "no such volume"}).encode()
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


socketserver.TCPServer.request_queue_size = 1024
socketserver.TCPServer.allow_reuse_address = True
if kind == "plugin":
    os.makedirs("/run/docker/plugins", exist_ok=True)
    server = socketserver.ThreadingUnixStreamServer("/run/docker/plugins/lab.sock", Plugin)
elif kind == "names":
    server = socketserver.UDPServer((place, 53), Names)
else:
    server = socketserver.ThreadingTCPServer(
        (place, 5000), Collector if kind == "collector" else Registry)
print(flush=True)
server.serve_forever()
