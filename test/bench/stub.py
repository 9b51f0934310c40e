"""stub.py SOCKET DAEMON: passes each new request to the daemon's socket, and from then on repeats
the answer at once. A command against it takes only the time of its client."""
import re
import socket
import socketserver
import sys

CLOSE = b"Connection: close\r\n"
answers = {}


def ask(head, body):
    with socket.socket(socket.AF_UNIX) as daemon:
        daemon.connect(sys.argv[2])
        daemon.sendall(head + CLOSE + b"\r\n" + body)
        return daemon.makefile("rb").read().replace(CLOSE, b"", 1)


class Stub(socketserver.StreamRequestHandler):
    def handle(self):
        while head := b"".join(iter(lambda: self.rfile.readline() or b"\r\n", b"\r\n")):
            length = re.search(rb"Content-Length: (\d+)", head)
            request = head, self.rfile.read(int(length[1]) if length else 0)
            if request not in answers:
                answers[request] = ask(*request)
            self.wfile.write(answers[request])


socketserver.ThreadingUnixStreamServer(sys.argv[1], Stub).serve_forever()
