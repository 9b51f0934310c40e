"""The client of an application in Application.java. Usage: application.py APPLICATION COMMAND

run   writes five times a second, and logs "TIME ok KEY" or "TIME failed". Logs "TIME whole" or
      "TIME broken WHY" each second, by whether all members work together.
form  makes a cluster of new members.
lead  moves the application's leader to member 3.
lost  prints the number of acknowledged writes that the application lacks.

The commands but run fail until they have succeeded, and can be repeated.
"""
import base64
import binascii
import functools
import http.client
import json
import socket
import struct
import sys
import threading
import time

TIMEOUT_S = 2
LOG = "/log/client"
MEMBERS = ["1", "2", "3"]


def expect(condition, found):
    if not condition:
        raise OSError(found)


def request(connection, path, body=None):
    connection.request("POST" if body else "GET", path, body)
    response = connection.getresponse()
    text = response.read()
    expect(response.status == 200, text)
    return text


class Valkey:
    """A connection in the protocol RESP2."""

    def __init__(self, host, port=6379):
        with socket.create_connection((host, port), TIMEOUT_S) as connection:
            self.stream = connection.makefile("rwb")

    def __call__(self, command):
        self.stream.write(command.encode() + b"\r\n")
        self.stream.flush()
        return self.reply()

    def reply(self):
        line = self.stream.readline().decode().strip()
        expect(line and line[0] != "-", line)
        if line[0] == "*":
            return [self.reply() for _ in range(int(line[1:]))]
        if line[0] == "$" and line != "$-1":
            return self.stream.read(int(line[1:]) + 2).decode()[:-2]
        return line[1:]


class Sql:
    """A connection in PostgreSQL's protocol 3.0, without a password."""

    def __init__(self, host, timeout=TIMEOUT_S):
        with socket.create_connection((host, 5432), timeout) as connection:
            self.stream = connection.makefile("rwb")
        self.exchange(b"", struct.pack("!hh", 3, 0) + b"user\0postgres\0\0")

    def __call__(self, query):
        return self.exchange(b"Q", query.encode() + b"\0")

    def exchange(self, kind, body):
        """Sends a message. Returns the rows of the reply, which must have one column."""
        self.stream.write(kind + struct.pack("!i", len(body) + 4) + body)
        self.stream.flush()
        rows = []
        while kind != b"Z":
            kind, length = struct.unpack("!ci", self.stream.read(5))
            body = self.stream.read(length - 4)
            expect(kind != b"E", body)
            if kind == b"D":
                rows.append(body[6:].decode())
        return rows


class Application:
    """The writer keeps its connections. After an error it begins anew, with the next member."""

    def __init__(self, attempt):
        self.member = MEMBERS[attempt % len(MEMBERS)]
        self.connections = {}

    def kept(self, key, connect):
        if key not in self.connections:
            self.connections[key] = connect()
        return self.connections[key]

    def form(self):
        pass

    def lead(self):
        pass

    def lost(self):
        with open(LOG) as log:
            acknowledged = {line.split()[2] for line in log if " ok " in line and line[-1] == "\n"}
        print(len(acknowledged - self.keys()))


class Etcd(Application):
    def dial(self, member, timeout=TIMEOUT_S):
        return http.client.HTTPConnection("etcd" + member, 2379, timeout=timeout)

    def call(self, connection, path, **body):
        return json.loads(request(connection, "/v3/" + path, json.dumps(body)))

    def encoded(self, text):
        return base64.b64encode(text.encode()).decode()

    def write(self, key):
        self.call(self.kept(0, lambda: self.dial(self.member)), "kv/put", key=self.encoded(key))

    def check(self):
        for member in MEMBERS:
            self.call(self.dial(member), "kv/range", key=self.encoded("a"))

    def lead(self):
        states = {member: self.call(self.dial(member), "maintenance/status") for member in MEMBERS}
        leader = next(member for member, its in states.items()
                      if its["leader"] == its["header"]["member_id"])
        self.call(self.dial(leader), "maintenance/transfer-leadership",
                  targetID=states["3"]["header"]["member_id"])

    def keys(self):
        found = self.call(self.dial("1", 30), "kv/range", key=self.encoded("k"),
                          range_end=self.encoded("l"), keys_only=True)["kvs"]
        return {base64.b64decode(entry["key"]).decode() for entry in found}


class Cluster(Application):
    """Each host has a master aN, and the replica bN of the master on the host before it."""
    SLOTS = 16384
    ALL = [kind + member for kind in "ab" for member in MEMBERS]
    REPLICAS = {"a1": "b2", "a2": "b3", "a3": "b1"}

    def write(self, key):
        shards = self.kept("map", lambda: Valkey("a" + self.member)("cluster slots"))
        slot = binascii.crc_hqx(key.encode(), 0) % self.SLOTS
        master = next(its[2][0] for its in shards if int(its[0]) <= slot <= int(its[1]))
        self.kept(master, lambda: Valkey(master))(f"set {key} v")

    def check(self):
        for name in self.ALL:
            member = Valkey(name)
            nodes = member("cluster nodes")
            expect("cluster_state:ok" in member("cluster info") and "fail" not in nodes
                   and nodes.count(" connected") == 6 and nodes.count("slave") == 3, nodes)
            expect("master_link_status:down" not in member("info replication"), name + " syncs")

    def form(self):
        for name in self.ALL:
            Valkey(name)(f"cluster meet {socket.gethostbyname('a1')} 6379")
        for number, (name, replica) in enumerate(self.REPLICAS.items()):
            master = Valkey(name)
            if not any(its[2][2] == master("cluster myid") for its in master("cluster slots")):
                first, end = (self.SLOTS * part // 3 for part in (number, number + 1))
                master(f"cluster addslotsrange {first} {end - 1}")
        for name, replica in self.REPLICAS.items():
            Valkey(replica)("cluster replicate " + Valkey(name)("cluster myid"))

    def lead(self):
        promote(Valkey("a3"), lambda: Valkey("a3")("cluster failover"))


class Sentinel(Application):
    """Each host has a server dbN and a sentinel watchN. They know each other by addresses."""

    def sentinel(self, member):
        return Valkey("watch" + member, 26379)

    def master(self, member):
        return self.sentinel(member)("sentinel get-master-addr-by-name m")[0]

    def write(self, key):
        self.kept(0, lambda: Valkey(self.master(self.member)))(f"set {key} v")

    def check(self):
        roles = {socket.gethostbyname("db" + member): Valkey("db" + member)("role")
                 for member in MEMBERS}
        masters = [address for address, role in roles.items() if role[0] == "master"]
        expect(len(masters) == 1 and len(roles[masters[0]][2]) == 2, roles)
        for member in MEMBERS:
            sentinel = self.sentinel(member)
            known = str(sentinel("sentinel replicas m"))
            expect(self.master(member) == masters[0]
                   and all(f"'{address}'" in known for address in roles.keys() - masters), known)
            expect(sentinel("sentinel ckquorum m").startswith("OK 3 "), "a sentinel is missing")
            expect("sentinel_tilt:0" in sentinel("info sentinel"), "a sentinel is in TILT mode")

    def form(self):
        master = socket.gethostbyname("db3")
        for member in MEMBERS:
            server, sentinel = Valkey("db" + member), self.sentinel(member)
            server("config set replica-priority 1" if member == "3" else f"replicaof {master} 6379")
            server("config rewrite")
            if not sentinel("sentinel masters"):
                sentinel(f"sentinel monitor m {master} 6379 2")
            sentinel("sentinel set m down-after-milliseconds 5000 failover-timeout 10000")

    def lead(self):
        promote(Valkey("db3"), lambda: self.sentinel("1")("sentinel failover m"))


def promote(server, failover):
    if server("role")[0] != "master":
        failover()
        raise OSError("a failover has begun")


class Postgres(Application):
    def write(self, key):
        self.kept(0, lambda: Sql("db"))(f"insert into keys values ('{key}')")

    def check(self):
        Sql("db")("select k from keys limit 1")
        socket.create_connection(("app", 80), TIMEOUT_S).close()

    def keys(self):
        return set(Sql("db", 30)("select k from keys"))


@functools.cache
def mongo(*members, timeout=TIMEOUT_S):
    """Returns a client of the whole set, or of one member. It reconnects by itself."""
    import pymongo
    return pymongo.MongoClient(["mongo" + member for member in members], w="majority",
                               directConnection=len(members) == 1, timeoutMS=timeout * 1000)


class Mongo(Application):
    """A replica set whose members find themselves and each other by their services' names."""

    def states(self):
        return [mongo(member).admin.command("replSetGetStatus")["myState"] for member in MEMBERS]

    def write(self, key):
        mongo(*MEMBERS).lab.keys.insert_one({"_id": key})

    def check(self):
        states = self.states()
        expect(sorted(states) == [1, 2, 2], states)

    def form(self):
        admin = mongo("3", timeout=30).admin
        if "setName" not in admin.command("hello"):
            admin.command("replSetInitiate", {"_id": "rs", "members": [
                {"_id": int(member), "host": "mongo" + member} for member in MEMBERS]})

    def lead(self):
        if self.states()[-1] != 1:
            mongo("3").admin.command("replSetStepUp")
            raise OSError("an election has begun")

    def keys(self):
        return {entry["_id"] for entry in mongo(*MEMBERS, timeout=30).lab.keys.find()}


class Proxy(Application):
    def dial(self):
        return http.client.HTTPConnection("proxy", 80, timeout=TIMEOUT_S)

    def write(self, key):
        request(self.kept(0, self.dial), "/")

    def check(self):
        connection = self.dial()
        servers = {request(connection, "/next") for _ in range(12)}
        expect(len(servers) == 3, servers)


def run(kind):
    log = open(LOG, "a", buffering=1)

    def watch():
        while True:
            try:
                kind(0).check()
                result = "whole"
            except Exception as error:
                result = f"broken {error!r}"
            log.write(f"{time.time():.3f} {result}\n")
            time.sleep(1)

    threading.Thread(target=watch, daemon=True).start()
    attempt = 0
    writer = kind(attempt)
    while True:
        key = f"k{time.time_ns()}"
        try:
            writer.write(key)
            log.write(f"{time.time():.3f} ok {key}\n")
        except Exception:
            log.write(f"{time.time():.3f} failed\n")
            attempt += 1
            writer = kind(attempt)
        time.sleep(0.2)


KINDS = {"etcd": Etcd, "cluster": Cluster, "sentinel": Sentinel, "nginx": Proxy, "traefik": Proxy,
         "lbswarm": Proxy, "postgres": Postgres, "mongo": Mongo}
if sys.argv[2] == "run":
    run(KINDS[sys.argv[1]])
else:
    getattr(KINDS[sys.argv[1]](0), sys.argv[2])()
