"""A client or server for the tests of published ports and networks; see e2e.net.TrafficLab.

    serve PORT               answers each datagram with its sender's address, at the same size
    welcome PORT             sends "hello" on each connection, and keeps it open
    udp HOST PORT SIZE       sends a datagram and prints the answer
    echo HOST PORT SIZE      sends that many bytes to a server that returns them; prints "whole"
    stray HOST PORT          like echo, but sends a segment beyond the window in between
    load PORT HOST...        requests pages at PORT and keeps connections to PORT + 1 busy, until
                             the input ends; prints "begun", and at the end the failures
    knock PORT HOST...       requests a page of each host 20 times a second, until the input ends;
                             prints "begun", and at the end the different pages
    keep HOST PORT           keeps a connection to a server that returns its bytes, without any
                             timeout, and connects again after an error; prints the connection's
                             number for each answer
    follow HOST PORT LINE ROLE
                             connects until a server's first line is LINE, and prints its lines
                             until the connection ends; a "sender" keeps sending, a "prober"
                             only has keepalives, and a "listener" does neither; a
                             "slow-listener" prints "data" for each read, and then "empty"
    stay HOST PORT ROLE      prints a server's first line, and "ended" when the connection ends,
                             and then connects again; it has no timeout; the roles are those of
                             follow, and a "waiter" sends one request
    greet HOST PORT COUNT    prints the first line of that many connections, or "silence"
    stream HOST PORT         sends ten datagrams a second from one port, and prints the answers
    fill HOST COUNT          sends the first packet of that many connections, to ports from 1024 on
    capture COMMAND...       runs a command, and prints whether its bytes were seen on eth0
"""
import contextlib
import itertools
import select
import socket
import struct
import subprocess
import sys
import threading
import time

PATIENCE = 60
TEXT = b"PLAINTEXT."


def serve(port):
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("", int(port)))
    print("begun", flush=True)
    while True:
        data, client = server.recvfrom(65536)
        server.sendto(client[0].ljust(len(data)).encode(), client)


def welcome(port):
    server = socket.create_server(("", int(port)))
    connections = []
    while True:
        with contextlib.suppress(ConnectionError):
            connections.append(server.accept()[0])
            connections[-1].send(b"hello\n")


def udp(host, port, size):
    client = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, socket.SOCK_DGRAM)
    client.settimeout(2)
    client.connect((host, int(port)))
    client.send(b"x" * int(size))
    print(client.recv(65536).decode().strip())


def exchange(connection, data):
    threading.Thread(target=connection.sendall, args=(data,), daemon=True).start()
    if connection.recv(len(data), socket.MSG_WAITALL) != data:
        raise OSError("the connection has ended")


def connect(host, port):
    """Returns a blocking socket: with Python's own timeout, recv would not wait for all bytes."""
    connection = socket.create_connection((host, port), PATIENCE)
    connection.settimeout(None)
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, PATIENCE.to_bytes(16, "little"))
    return connection


def echo(host, port, size):
    exchange(connect(host, int(port)), (TEXT * int(size))[:int(size)])
    print("whole")


def stray(host, port):
    connection = connect(host, int(port))
    exchange(connection, TEXT)
    repair, repair_queue, queue_seq = 19, 20, 21    # <linux/tcp.h>
    connection.setsockopt(socket.SOL_TCP, repair, 1)
    numbers = []
    for queue in 2, 1:    # the next byte to send, and the next to receive
        connection.setsockopt(socket.SOL_TCP, repair_queue, queue)
        numbers.append(connection.getsockopt(socket.SOL_TCP, queue_seq))
    connection.setsockopt(socket.SOL_TCP, repair, -1)
    own, own_port = connection.getsockname()
    segment = struct.pack("!HHIIBBH4x", own_port, int(port), (numbers[0] + 10**8) % 2**32,
                          numbers[1] % 2**32, 5 << 4, 0x10, 500) + TEXT
    summed = (socket.inet_aton(own) + socket.inet_aton(host)
              + struct.pack("!HH", socket.SOL_TCP, len(segment)) + segment)
    checksum = struct.pack("!H", -int.from_bytes(summed, "big") % 0xFFFF)
    with socket.socket(type=socket.SOCK_RAW, proto=socket.SOL_TCP) as raw:
        raw.sendto(segment[:16] + checksum + segment[18:], (host, 0))
    for _ in range(2):
        exchange(connection, TEXT)
    print("whole")


def request(host, port):
    with connect(host, port) as connection:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
        if b" 200 " not in connection.recv(64, socket.MSG_WAITALL):
            raise OSError("no page")


def load(port, *hosts):
    over = threading.Event()
    failures = []

    def repeat(host, lasting):
        while not over.wait(0.1):
            try:
                request(host, int(port))
                exchange(lasting, TEXT)
            except OSError as failure:
                failures.append(f"{host}: {failure}")

    threads = [threading.Thread(target=repeat, args=(host, connect(host, int(port) + 1)))
               for host in hosts]
    for thread in threads:
        thread.start()
    print("begun", flush=True)
    sys.stdin.read()
    over.set()
    for thread in threads:
        thread.join()
    print(failures[:10])


def knock(port, *hosts):
    pages = set()

    def ask(host):
        try:
            with socket.create_connection((host, int(port)), 0.9) as connection:
                connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
                answer = connection.makefile("rb").read()
                pages.update(answer.partition(b"\r\n\r\n")[2].decode().split())
        except OSError:
            pass

    print("begun", flush=True)
    while not select.select([sys.stdin], [], [], 0.05)[0]:
        for host in hosts:
            threading.Thread(target=ask, args=(host,), daemon=True).start()
    print(sorted(pages))


def keep(host, port):
    for number in itertools.count():
        try:
            with socket.create_connection((host, int(port))) as connection:
                while connection.send(b"?") and connection.recv(1):
                    print(number, flush=True)
                    time.sleep(0.1)
        except OSError:
            pass
        time.sleep(0.1)


def read_slowly(connection):
    connection.settimeout(None)
    while True:
        if not select.select([connection], [], [], 1)[0]:
            print("empty", flush=True)
        if not connection.recv(4096):
            return
        print("data", flush=True)
        time.sleep(0.3)


def keep_alive(connection, idle, interval, count):
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, idle)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, interval)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPCNT, count)


def follow(host, port, first, role):
    while True:
        with contextlib.suppress(OSError), socket.create_connection((host, int(port)), 2) as one:
            if one.recv(len(first), socket.MSG_PEEK) == first.encode():
                connection = one.dup()
                break
        time.sleep(0.1)
    if role == "slow-listener":
        read_slowly(connection)
        return
    if role == "prober":
        keep_alive(connection, idle=3, interval=10, count=9)
    while True:
        if role == "sender":
            connection.send(b"?")
        if select.select([connection], [], [], 0.3)[0]:
            lines = connection.recv(4096)
            if not lines:
                return
            print(lines.decode(), end="", flush=True)


def stay(host, port, role):
    while True:
        greeting = b""
        with contextlib.suppress(OSError), socket.create_connection((host, int(port))) as one:
            if role == "waiter":
                one.send(b"?")
            if role == "prober":
                keep_alive(one, idle=1, interval=1, count=99)
            greeting = one.recv(64)
            print(greeting.decode(), end="", flush=True)
            while role == "sender" and not select.select([one], [], [], 0.3)[0]:
                one.send(b"?")
            one.recv(1)
        if greeting:
            print("ended", flush=True)
        time.sleep(0.1)


def greet(host, port, count):
    for _ in range(int(count)):
        try:
            with socket.create_connection((host, int(port)), 2) as connection:
                print(connection.makefile().readline().strip())
        except ConnectionError:
            pass
        except OSError:
            print("silence")


def stream(host, port):
    client = socket.socket(type=socket.SOCK_DGRAM)
    while True:
        client.sendto(b"?", (host, int(port)))
        while select.select([client], [], [], 0.1)[0]:
            print(client.recv(64).decode(), flush=True)


def fill(host, count):
    for number in range(int(count)):
        with socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK) as connection:
            # The last socket on this port may outlast its close for a moment.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            connection.bind(("", 1024 + number // 100))
            connection.connect_ex((host, 1024 + number % 100))


def capture(*command):
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
    wire.bind(("eth0", 0))
    wire.settimeout(0.2)
    running = subprocess.Popen(command)
    seen = False
    while running.poll() is None:
        try:
            seen |= TEXT * 2 in wire.recv(65536)
        except TimeoutError:
            pass
    print("in clear" if seen else "not in clear")


globals()[sys.argv[1]](*sys.argv[2:])
