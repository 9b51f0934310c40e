"""systemd's socket activation in small, with a Docker engine that answers what an idle agent asks.

Listens on the unix socket that is named, and starts an engine at a connection if none runs, or at
SIGUSR1. Prints the engine's process id at each start.
"""
import os
import select
import signal
import socket
import sys
import threading

INFO = b'{"ServerVersion":"1","OSType":"linux","Architecture":"x86_64","NCPU":1,"MemTotal":1}'
NETWORKS = b'[]'


def serve(connection):
    while request := connection.recv(4096):
        body = INFO if b"/info" in request else NETWORKS if b"/networks" in request else b"OK"
        if b"/events" in request:
            connection.sendall(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
        else:
            connection.sendall(b"HTTP/1.1 200 OK\r\nApi-Version: 1.41\r\nContent-Length: %d\r\n\r\n%s"
                               % (len(body), body))


def engine(listener):
    while True:
        threading.Thread(target=serve, args=[listener.accept()[0]], daemon=True).start()


def name(process):
    with open("/proc/self/comm", "w") as comm:
        comm.write(process)


listener = socket.socket(socket.AF_UNIX)
listener.bind(sys.argv[1])
listener.listen()
name("systemd")
wake, ask = os.pipe()
signal.signal(signal.SIGUSR1, lambda *_: os.write(ask, b"x"))
while True:
    if wake in select.select([listener, wake], [], [])[0]:
        os.read(wake, 1)
    child = os.fork()
    if child == 0:
        name("dockerd")
        engine(listener)
    print(child, flush=True)
    os.waitpid(child, 0)
