"""Servers of a test, ours and Redis's; each is ended by its pid.

Any process, the test included, may be descheduled at any point. So tests wait for conditions with until(), and servers start with a
node timeout that no such delay reaches. A test of failure detection shortens it once the fault is injected: see detecting().
"""

import contextlib
import fcntl
import math
import os
import pathlib
import re
import select
import shutil
import signal
import socket
import subprocess
import time
import unittest

# Ends a test whose cluster never gets there; nothing is measured with it.
PATIENCE = 60
PATIENCE_MS = PATIENCE * 1000
# Node timeouts: the default, and the one that makes a failure quick to detect.
LONG_TIMEOUT_MS = 60000
SHORT_TIMEOUT_MS = 1000
# The state of a connection whose end the other side has not acknowledged yet, as TCP_INFO tells it.
FIN_WAIT1 = 4


class Reply(Exception):
    """An error reply."""


def request(*words):
    """The bytes of a command."""
    encoded = [str(word).encode() for word in words]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(data), data) for data in encoded)


class Client:
    """A connection that speaks RESP2, with the ssl.SSLContext `tls` in TLS."""

    def __init__(self, port, host="127.0.0.1", tls=None, encoding="utf-8", timeout_s=PATIENCE):
        self._encoding = encoding  # of bulk replies
        self._socket = socket.create_connection((host, port), timeout=timeout_s)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # Otherwise the kernel grows it, up to tens of megabytes, by how fast the test happened to read. Replies that a test leaves
        # unread must wait in the server.
        self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 200000)
        if tls:
            self._socket = tls.wrap_socket(self._socket)
        self._file = self._socket.makefile("rb")

    def close(self):
        self._file.close()
        self._socket.close()

    def fileno(self):
        return self._socket.fileno()

    def ended(self):
        """Whether the server has closed the connection. Only between requests."""
        return bool(select.select([self._socket], [], [], 0)[0])

    def hang_up(self):
        """Sends nothing more; the server's kernel knows."""
        self._socket.shutdown(socket.SHUT_WR)
        until(lambda: self._socket.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1)[0] != FIN_WAIT1, "the server's kernel to know")

    def __call__(self, *words):
        self.send(*words)
        return self.read()

    def send(self, *words):
        self.send_bytes(request(*words))

    def send_bytes(self, data):
        self._socket.sendall(data)

    def read(self):
        line = self._file.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("closed")
        kind, text = line[:1], line[1:-2].decode()
        if kind == b"+":
            return text
        if kind == b"-":
            raise Reply(text)
        if kind == b":":
            return int(text)
        if kind == b"$":
            size = int(text)
            return None if size < 0 else self._file.read(size + 2)[:-2].decode(self._encoding, errors="backslashreplace")
        return None if int(text) < 0 else [self.read() for _ in range(int(text))]


# Below the ports that the kernel gives to outgoing connections, bus ports included. No port is another's bus port, nor one
# that `gossamer-sim real` takes (tools/real_cluster/ports.cc).
PORTS = range(10000, 16000)
# Names of ports that this process has taken, for as long as it lives: two tests never mean the same port.
_taken = []


def free_ports(count):
    """Ports that are free, and whose bus ports (plus 10000) are free too."""
    found = []
    for i in range(len(PORTS)):
        port = PORTS[(os.getpid() * 97 + i) % len(PORTS)]
        name = socket.socket(socket.AF_UNIX)
        try:
            name.bind(f"\0gossamer-interop-{port}")
            for candidate in (port, port + 10000):
                with socket.socket() as probe:
                    probe.bind(("127.0.0.1", candidate))
        except OSError:
            name.close()
            continue
        _taken.append(name)
        found.append(port)
        if len(found) == count:
            return found
    raise AssertionError("no free ports left")


def find_valkey(our_server):
    return find_peer(our_server, "valkey", "9.1")


def find_peer(our_server, name, version):
    """The path of valkey-server or redis-server: GOSSAMER_<NAME>, one on the PATH, or conda-forge's, kept in the build directory."""
    variable = f"GOSSAMER_{name.upper()}"
    if variable in os.environ:
        return os.environ[variable]
    installed = shutil.which(f"{name}-server")
    if installed and f" v={version}.".encode() in subprocess.check_output([installed, "--version"]):
        return installed
    if not shutil.which("micromamba"):
        raise unittest.SkipTest(f"needs {name.title()} {version}: set {variable}, or install micromamba to fetch it")
    directory = pathlib.Path(our_server).parents[1] / name
    program = directory / f"bin/{name}-server"
    with open(f"{directory}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not program.exists():
            made = subprocess.run(["micromamba", "create", "-y", "-q", "-p", directory, "-c", "conda-forge", f"{name}-server={version}"],
                                  text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
            if made.returncode != 0:
                raise unittest.SkipTest(f"micromamba cannot fetch {name.title()}: {made.stdout[-500:]}")
    return str(program)


class Server:
    """One process. `program` is a path; `redis` tells whose it is; `host` its place, None for this machine's loopback."""

    def __init__(self, program, directory, port, timeout_ms, redis, host=None, config_file=None, tls=None, environment=None, **options):
        self.port = port
        self.host = host
        self.redis = redis
        self._environment = {**os.environ, **(environment or {})}
        for name in ("ASAN_OPTIONS", "TSAN_OPTIONS", "UBSAN_OPTIONS"):
            self._environment[name] = f"{self._environment.get(name, '')} log_path='{directory}.sanitizer'"
        self._tls = tls  # of its client; with it the port is one of TLS
        self.directory = directory
        os.makedirs(directory, exist_ok=True)
        self._words = [program, config_file] if config_file else [program]
        self._options = {"port": port, "dir": directory, "bind": "0.0.0.0" if host else "127.0.0.1",
                         "logfile": os.path.join(directory, "log"), "cluster-enabled": "yes", "cluster-node-timeout": timeout_ms, **options}
        if redis:
            self._options = {"save": "", "appendonly": "no", "protected-mode": "no", **self._options}
        self.process = None
        self.client = None
        self._answers = False
        self._id = ""
        self.start()

    def start(self, **changes):
        """Returns when the server has loaded its data."""
        self.launch(**changes)
        self.until_loaded()

    def launch(self, **changes):
        """Returns when the server answers, be it only that it is loading."""
        self._options.update(changes)
        self.port = self._options["port"]
        words = list(self._words)
        ports = {"port": 0, "tls_port": self.port} if self._tls else {}
        for name, value in {**self._options, **ports}.items():
            words += [f"--{name.replace('_', '-')}", *(value if isinstance(value, tuple) else [str(value)])]
        words = [*(self.host.enter if self.host else []), *words]
        self.process = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=self._environment)
        until(self._connect, f"port {self.port} to answer")

    def _connect(self):
        if self.process.poll() is not None:
            raise AssertionError(f"{self._words[0]} ended with {self.process.returncode}:\n{self.log()}")
        if self.client:
            self.client.close()
        try:
            with self.host.inside() if self.host else contextlib.nullcontext():
                self.client = Client(self.port, tls=self._tls)
            is_loading(self)
        except OSError:
            return False
        return True

    def until_loaded(self):
        def loaded():
            try:
                return not is_loading(self)
            except ConnectionError:
                # It listens before it reads its files, and ends if they are damaged.
                raise AssertionError(f"{self._words[0]} ended with {self.process.wait(PATIENCE)}:\n{self.log()}") from None
        until(loaded, f"port {self.port} to load its data")
        self._answers = True
        # Outside of a cluster nobody has a name.
        if self._options.get("cluster_enabled") != "no":
            self._id = self("CLUSTER", "MYID")

    def __call__(self, *words):
        return self.client(*words)

    def log(self):
        path = os.path.join(self.directory, "log")
        if not os.path.exists(path):
            return ""
        with open(path, encoding="utf-8", errors="replace") as text:
            return text.read()

    def kill(self):
        self._answers = False
        self.process.kill()
        self.process.wait()
        self.client.close()

    def stop(self):
        """An orderly end."""
        self._answers = False
        self.process.terminate()
        self.client.close()
        return self.process.wait(timeout=PATIENCE)

    def restart_as(self, program):
        """Stops, and starts another program with the same configuration and files."""
        self.stop()
        self._words[0] = program
        self.start()

    def pause(self):
        """Returns when all of its threads have stopped."""
        self._answers = False
        self.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)
        self._answers = True

    # ---- What it says of the cluster ----

    @property
    def address(self):
        return self.host.ip if self.host else "127.0.0.1"

    @property
    def id(self):
        """Its name; the last known one while it cannot answer."""
        if self._answers:
            self._id = self("CLUSTER", "MYID")
        return self._id

    @property
    def role(self):
        return self("ROLE")[0]

    def nodes(self):
        """By id: what CLUSTER NODES says, without times."""
        found = {}
        for line in self("CLUSTER", "NODES").splitlines():
            word = line.split()
            flags = set(word[2].split(",")) - {"myself"}
            address, _, hostname = word[1].partition(",")
            open_slots = [w for w in word[8:] if w.startswith("[")]
            found[word[0]] = {"address": address, "hostname": hostname, "flags": flags, "primary": word[3],
                              "epoch": int(word[6]), "link": word[7], "open": " ".join(open_slots),
                              "slots": " ".join(w for w in word[8:] if w not in open_slots)}
        return found

    def replication(self):
        return dict(line.split(":", 1) for line in self("INFO", "replication").split("\r\n") if ":" in line)

    def info(self):
        return dict(line.split(":", 1) for line in self("CLUSTER", "INFO").split("\r\n") if ":" in line)


def edit_state_file(server, name, pattern="", replacement=""):
    """Edits a file such as nodes.conf as the manual says: without the first line, which has the checksum."""
    path = pathlib.Path(server.directory, name)
    path.write_text(re.sub(pattern, replacement, re.sub(r"\A(vars )?checksum.*\n", "", path.read_text())))


def info(client):
    """The fields of INFO."""
    return dict(line.split(":", 1) for line in client("INFO").split("\r\n") if ":" in line)


def memory_kb(server, field):
    """VmRSS is what the process holds, VmHWM the most that it has held."""
    with open(f"/proc/{server.process.pid}/status", encoding="ascii") as status:
        return int(re.search(rf"{field}:\s+(\d+) kB", status.read())[1])


def is_loading(client):
    # Not by PING, whose refusals would count among the server's error replies.
    return "\nloading:1" in client("INFO", "persistence")


class Blocker:
    """A command that keeps the data thread of a server busy until the test ends it: a MIGRATE whose target withholds the reply."""

    def __init__(self, key):
        """`key` must exist on the server."""
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._listener.settimeout(PATIENCE)
        self._link = None
        self.command = ("MIGRATE", *self._listener.getsockname(), key, 0, 3600000, "COPY")

    def fileno(self):
        """For select(): readable when the command has begun."""
        return self._listener.fileno()

    def until_running(self):
        self._link, _ = self._listener.accept()

    def release(self):
        # For SELECT and RESTORE.
        self._link.sendall(b"+OK\r\n+OK\r\n")

    def close(self):
        for one in filter(None, (self._link, self._listener)):
            one.close()


def until(condition, what, patience=PATIENCE):
    """Waits for `condition` to hold. `what` is a text, or a function that says what is still missing."""
    end = time.monotonic() + patience
    pause = 0.005
    while True:
        if condition():
            return
        if time.monotonic() > end:
            raise AssertionError(f"waited in vain for {what() if callable(what) else what}")
        time.sleep(pause)
        pause = min(2 * pause, 0.05)


def differences(servers, lost=()):
    """Why `servers` are not a cluster at rest: every line one thing in which a view differs from the first one's.

    At rest all name the same nodes, with the same addresses, host names, roles, primaries, epochs and slots, all of them
    up and connected. What they say about the `lost` servers is ignored.
    """
    wanted = {server.id: server.port for server in servers}
    ignored = {server.id for server in lost}
    views = [server.nodes() for server in servers]
    found = []

    def plain(node):
        # A replica's epoch is its primary's in the eyes of some releases and its own in those of others.
        return {**node, "flags": sorted(node["flags"] - {"nofailover"}), "open": None,
                "epoch": node["epoch"] if "master" in node["flags"] else None}

    for server, view in zip(servers, views):
        who = f"port {server.port}"
        found += [f"{who} does not know {wanted[name]}" for name in wanted.keys() - view.keys()]
        found += [f"{who} knows the stranger {name}: {view[name]}" for name in view.keys() - wanted.keys() - ignored]
        for name in sorted(view.keys() & wanted.keys()):
            node, first = plain(view[name]), plain(views[0].get(name, view[name]))
            if node["link"] != "connected" or set(node["flags"]) - {"master", "slave"}:
                found.append(f"{who} about {wanted[name]}: {node['flags']} {node['link']}")
            found += [f"{who} about {wanted[name]}: {field} {node[field]!r}, first {first[field]!r}"
                      for field in node if node[field] != first[field]]
    return found


def agree(servers):
    return not differences(servers)


def until_agree(servers, what, patience=PATIENCE, lost=()):
    until(lambda: not differences(servers, lost), lambda: "\n".join([what, *differences(servers, lost)[:20]]), patience)


def until_ok(servers):
    until(lambda: all(server.info()["cluster_state"] == "ok" for server in servers), "cluster_state:ok")


def until_heard(server, pongs):
    """Waits for so many more pongs at `server`."""
    def count():
        return int(server.info().get("cluster_stats_messages_pong_received", 0))
    wanted = count() + pongs
    until(lambda: count() >= wanted, f"{pongs} pongs at port {server.port}")


def until_current(listeners, sender):
    """Waits until `listeners`, which are ours and allow DEBUG, can receive nothing that `sender` has sent before this call."""
    # The sender's own link is flushed by a message that it publishes.
    channel = f"current-{sender.port}"
    with contextlib.ExitStack() as stack:
        subscribers = [stack.enter_context(contextlib.closing(Client(listener.port))) for listener in listeners]
        for subscriber in subscribers:
            subscriber("SUBSCRIBE", channel)
        sender("PUBLISH", channel, "")
        for subscriber in subscribers:
            subscriber.read()
    # A listener's link carries the sender's pongs, and is replaced.
    for listener in listeners:
        listener("DEBUG", "CLUSTERLINK", "KILL", "TO", sender.id)
    until(lambda: all(listener.nodes()[sender.id]["link"] == "connected" for listener in listeners), "new links")


def announce(server, everybody):
    """Makes a Redis server tell the other Redis servers its role and slots now.

    Redis 7.0 has no ping interval: under a long node timeout it pings one random peer a second, so news would take many seconds.
    """
    for other in everybody:
        if server.redis and other.redis and other is not server:
            server("CLUSTER", "MEET", other.address, other.port)


def set_node_timeout(servers, timeout_ms=SHORT_TIMEOUT_MS):
    for server in servers:
        server("CONFIG", "SET", "cluster-node-timeout", timeout_ms)


def lease_ms(server):
    """What is left of its lease; infinite if it needs none."""
    try:
        text = server("CLUSTER", "EXPLAIN")
    except Reply:
        return math.inf  # Redis
    if lasts := re.search(r"Its lease lasts ([\d.]+) s", text):
        return float(lasts[1]) * 1000
    return 0 if re.search("It has no lease|It is waiting for the previous primary's lease", text) else math.inf


def granted_ms(server, primary):
    """What is left of the last grant of `server`, which is ours, to `primary`."""
    found = re.search(r"granted it a lease for at most ([\d.]+) s", server("CLUSTER", "EXPLAIN", primary.id))
    return float(found[1]) * 1000 if found else 0


def until_granted(replica, primary):
    """A replica that is new to its shard is elected only once its primary has asked it for a lease."""
    if not replica.redis and not primary.redis and primary.nodes()[primary.id]["slots"]:
        until(lambda: granted_ms(replica, primary) > 0, "the primary to ask its replica for a lease")


def shorten_lease(primary, others, timeout_ms=SHORT_TIMEOUT_MS):
    """Lowers the node timeout of `primary` before it is paused or cut off, so that a successor need not wait for a long lease."""
    set_node_timeout([primary], timeout_ms)
    until(lambda: all(server.redis or granted_ms(server, primary) <= timeout_ms for server in others), "the long grants to be shortened")


@contextlib.contextmanager
def detecting(servers, timeout_ms=SHORT_TIMEOUT_MS):
    """Gives `servers` a short node timeout, in which they may also suspect each other. Afterwards they have the long one and do not."""
    def suspicious():
        names = "|".join(server("CLUSTER", "MYID") for server in servers)
        return any(re.search(rf"^({names}) \S+ \S*\bfail\b", server("CLUSTER", "NODES"), re.M) for server in servers)

    def calm():
        set_node_timeout(servers, LONG_TIMEOUT_MS)
        until(lambda: suspicious() or all(lease_ms(server) > timeout_ms for server in servers), "long leases")
        if not suspicious():
            return True
        # The FAIL of a primary with slots is cleared only after two node timeouts.
        set_node_timeout(servers, timeout_ms)
        until(lambda: not suspicious(), "false suspicions to be cleared")
        return False
    set_node_timeout(servers, timeout_ms)
    yield
    until(calm, "false suspicions to end")


def owners(server):
    """Slot to id of its owner, as `server` sees it. Fails when two own one slot."""
    found = {}
    for name, node in server.nodes().items():
        for word in node["slots"].split():
            first, _, last = word.partition("-")
            for slot in range(int(first), int(last or first) + 1):
                if slot in found:
                    raise AssertionError(f"slot {slot} belongs to {found[slot]} and {name}")
                found[slot] = name
    return found


class Fleet:
    """The servers of one test. Without `timeout_ms` they get the long node timeout and the settings that go with it."""

    # Under detecting() a replica's data would otherwise be too old for an election after 20 s.
    _TOLERANT = {"cluster_replica_validity_factor": 1000}

    def __init__(self, program, directory):
        self._program = program
        self._directory = directory
        self.servers = []

    def ours(self, timeout_ms=None, **options):
        """A server of ours. Any test can be run with more threads: GOSSAMER_IO_THREADS=4."""
        defaults = {"io_threads": os.environ["GOSSAMER_IO_THREADS"]} if "GOSSAMER_IO_THREADS" in os.environ else {}
        if timeout_ms is None:
            # News travels with pings, whose default interval is half the node timeout.
            defaults |= {**self._TOLERANT, "cluster_ping_interval": 200, "cluster_manual_failover_timeout": PATIENCE_MS}
        return self._add(self._program, timeout_ms, False, **{**defaults, **options})

    def redis(self, timeout_ms=None, program="redis-server", **options):
        assert shutil.which(program), f"{program} is not installed; `tools/dev test --full` installs redis-server"
        defaults = {"repl_diskless_sync_delay": 0, **(self._TOLERANT if timeout_ms is None else {})}
        return self._add(program, timeout_ms, True, **{**defaults, **options})

    def _add(self, program, timeout_ms, redis, port=None, **options):
        port = port or free_ports(1)[0]
        directory = os.path.join(self._directory, str(len(self.servers)))
        server = Server(program, directory, port, timeout_ms or LONG_TIMEOUT_MS, redis, **options)
        self.servers.append(server)
        return server

    def form(self, primaries, members=()):
        """A cluster of `primaries`, which share the slots, and of `members` without any."""
        share = -(-16384 // len(primaries))
        for i, server in enumerate(primaries):
            server("CLUSTER", "ADDSLOTSRANGE", i * share, min(16384, (i + 1) * share) - 1)
            server("CLUSTER", "SET-CONFIG-EPOCH", i + 1)
        everybody = [*primaries, *members]
        for server in everybody[1:]:
            everybody[0]("CLUSTER", "MEET", server.address, server.port)
        until_agree(everybody, "the cluster to form")
        until_ok(everybody)

    def attach(self, replica, primary, everybody):
        """Makes `replica` follow `primary`; all of `everybody` know."""
        replica("CLUSTER", "REPLICATE", primary.id)
        until(lambda: replica.replication().get("master_link_status") == "up", "the replica to be in step")
        announce(replica, everybody)
        until_agree(everybody, "all to know the replica")
        until_granted(replica, primary)

    def close(self):
        for server in self.servers:
            if server.process.poll() is None:
                server.resume()
                server.kill()
            server.client.close()

    def sanitizer_reports(self):
        """What sanitizers have reported. A test would not notice otherwise, as it kills its servers and discards their stderr."""
        return "".join(path.read_text(errors="replace") for path in pathlib.Path(self._directory).glob("*.sanitizer.*"))

    def logs(self):
        return "\n".join(f"==== {s.directory} port {s.port} {'redis' if s.redis else 'ours'}\n{s.log()[-4000:]}"
                         for s in self.servers)
