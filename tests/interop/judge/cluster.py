"""Real servers on loopback addresses, started from configuration files."""

import contextlib
import pathlib
import re
import shlex
import shutil
import ssl
import subprocess
import tempfile

import case
from judge import client
from servers import PATIENCE, PATIENCE_MS, Client, Fleet, Reply, Server, free_ports, owners, until, until_agree, until_ok

PROGRAM = shutil.which("valkey-server") or "redis-server"
# The least that the manual has ever asked for. The audit has to keep working with it.
AUDITOR = ("audit", "auditor-secret")
AUDITOR_RULES = "+ping +info +config|get +cluster|info +cluster|nodes +cluster|myid +cluster|shards +acl|dryrun +acl|getuser"


class Node(Server):
    """Unless damage changes `arguments`, a restart keeps exactly what its file says."""

    def __init__(self, directory, ip, settings, program=PROGRAM, port=None):
        port = port or free_ports(1)[0]
        self.ip = ip
        self.port = port
        self.name = f"[{ip}]:{port}" if ":" in ip else f"{ip}:{port}"
        self.password = "".join(shlex.split(settings.get("requirepass", "")))
        self._program = program
        self.settings = settings
        self.harmed = False  # by the test
        self.path = pathlib.Path(directory, str(port))
        self.data = self.path / "data"
        self.data.mkdir(parents=True)
        self.snapshot = self.data / "dump.rdb"
        self.arguments = [self.path / "server.conf"]
        ports = {"port": 0, "tls-port": port} if "tls-cluster" in settings else {"port": port}
        options = {**ports, "bind": ip, "bind-source-addr": ip, "cluster-announce-ip": ip,
                   "dir": f'"{self.data}"', "logfile": f'"{self.path}/log"', "protected-mode": "no",
                   "cluster-enabled": "yes", "cluster-config-file": self.cluster_file.name,
                   "enable-protected-configs": "yes", "enable-debug-command": "yes", "repl-diskless-sync-delay": 0, **settings}
        (self.path / "server.conf").write_text("".join(f"{k} {v}\n" for k, v in options.items()))
        super().__init__(program, str(self.path), port, settings["cluster-node-timeout"], True)
        self._add_users()

    def _add_users(self):
        self("ACL", "SETUSER", client.USER, "on", f">{client.PASSWORD}", "~*", "+@all", "-@admin")
        self("ACL", "SETUSER", AUDITOR[0], "on", f">{AUDITOR[1]}", *AUDITOR_RULES.split())
        with contextlib.suppress(Reply):  # before Valkey 9
            self("ACL", "SETUSER", AUDITOR[0], "+cluster|getslotmigrations")
        self("CONFIG", "REWRITE")

    def launch(self):
        # The directory that makes saves fail would also prevent the start.
        if self.snapshot.is_dir():
            self.snapshot.rmdir()
        self.process = subprocess.Popen([self._program, *self.arguments], cwd=self.path,
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        until(self._connect, f"{self.name} to answer")

    def shut_down(self):
        """It saves if it is configured to, and exits even if that fails."""
        with contextlib.suppress(OSError):
            self.client("SHUTDOWN", "NOW", "FORCE")
        self.process.wait(PATIENCE)
        self.kill()

    def connect(self):
        tls = None
        if "tls-cluster" in self.settings:
            tls = ssl.create_default_context(cafile=self.settings["tls-ca-cert-file"])
            tls.check_hostname = False
            tls.load_cert_chain(self.settings["tls-cert-file"], self.settings["tls-key-file"])
        return Client(self.port, self.ip, tls)

    def _connect(self):
        assert self.process.poll() is None, f"{self.name} does not start:\n{self.log()[-1000:]}"
        try:
            self.client = self.connect()
            if self._login:
                self.client(*self._login)
        except OSError:
            return False
        return True

    @property
    def _login(self):
        return ["AUTH", self.password] if self.password else []

    def __call__(self, *words):
        try:
            return self.client(*words)
        except OSError as error:
            panic = re.search("Guru Meditation.*", self.log())
            cause = panic[0] if panic else error
            raise AssertionError(f"{self.name} does not answer: {cause}") from None

    @property
    def address(self):
        return self.ip

    @property
    def id(self):
        """As of its start or the last refresh_id(), which keeps polling cheap."""
        return self._id

    @property
    def cluster_file(self):
        return self.data / f"nodes-{self.port}.conf"

    def refresh_id(self):
        self._id = self("CLUSTER", "MYID")

    @property
    def up(self):
        return self._answers

    @property
    def myself(self):
        return self.nodes()[self.id]

    @property
    def slots(self):
        return {slot for slot, owner in owners(self).items() if owner == self.id}

    def migrate(self, key, target):
        self("MIGRATE", target.ip, target.port, key, 0, PATIENCE_MS, *self._login)

    @contextlib.contextmanager
    def writable(self):
        required = self.setting("min-replicas-to-write")
        self("CONFIG", "SET", "min-replicas-to-write", 0)
        yield
        self("CONFIG", "SET", "min-replicas-to-write", required)

    def setting(self, name):
        return self("CONFIG", "GET", name)[1]

    def configure(self, name, value):
        self("CONFIG", "SET", name, value)
        self("CONFIG", "REWRITE")

    def repair_link(self):
        self.configure("masterauth", self.password)

    def follows(self, primary):
        """Whether it is a synced replica of `primary`."""
        state = self.replication()
        return state.get("master_link_status") == "up" and int(state["master_port"]) == primary.port

    def rewriting(self):
        state = self("INFO", "persistence")
        return "aof_rewrite_in_progress:1" in state or "aof_rewrite_scheduled:1" in state

    def erase_data(self):
        self.snapshot.unlink(missing_ok=True)
        shutil.rmtree(self.data / "appendonlydir", ignore_errors=True)


class Cluster(Fleet):
    def __init__(self, directory):
        super().__init__(PROGRAM, directory)
        self.path = directory
        self.shards = []  # as built, the primary first

    def add(self, ip, settings):
        self.servers.append(Node(self._directory, ip, settings))
        return self.servers[-1]

    def build(self, plan):
        nodes = {one: self.add(one.ip, one.settings) for one in plan.start_order}
        self.shards = [[nodes[member] for member in shard] for shard in plan.shards]
        self.form(self.primaries, [node for node in self.servers if node not in self.primaries])
        self._fill()
        pairs = [(replica, shard[0]) for shard in self.shards for replica in shard[1:]]
        for replica, primary in pairs:
            replica("CLUSTER", "REPLICATE", primary.id)
        until(lambda: all(replica.follows(primary) for replica, primary in pairs), "the syncs")
        until_agree(self.servers, "all to know the roles")
        until_ok(self.servers)

    def _fill(self):
        nodes = client.key_owners(self)
        for primary in self.primaries:
            with primary.writable():
                primary("FUNCTION", "LOAD", client.LIBRARY)
                for key in client.KEYS:
                    if nodes[key] is primary:
                        primary("SET", key, client.value(key))
            if primary.setting("save"):
                primary("SAVE")

    @property
    def primaries(self):
        return [shard[0] for shard in self.shards]

    @property
    def replicas(self):
        return [node for shard in self.shards for node in shard[1:]]

    @property
    def running(self):
        return [node for node in self.servers if node.up]

    @property
    def entry(self):
        """The node that clients and the audit ask first."""
        nodes = sorted(self.running, key=lambda node: node.harmed)
        return next((node for node in nodes if len(node.nodes()) > 1), nodes[0])

    @property
    def members(self):
        known = self.entry.nodes()
        return [node for node in self.running if node.id in known]

    def kill_paused(self):
        for node in self.servers:
            if not node.up:
                node.kill()

    def by_id(self):
        return {node.id: node for node in self.servers}

    def at(self, place):
        """The nodes with this address, or on this host."""
        return [node for node in self.servers if place in (f"{node.ip}:{node.port}", node.ip)]

    def stalled(self):
        """The nodes that were marked FAIL although nothing was done to them."""
        logs = "".join(node.log() for node in self.servers)
        return [node.name for node in self.servers
                if not node.harmed and node.process.poll() is None
                and f"Marking node {node.id}" in logs]


@contextlib.contextmanager
def new_cluster():
    with tempfile.TemporaryDirectory(dir=case.MEMORY) as directory, contextlib.closing(Cluster(directory)) as cluster:
        yield cluster
