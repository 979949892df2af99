"""For each precondition of a remedy, the damage that a live audit must notice.

Each is a context manager that repairs it afterwards.
"""

import contextlib
import dataclasses
import tempfile

import case
from judge import client, damage, latent, rest
from judge.cluster import PROGRAM, Cluster, Node
from servers import free_ports, info, until

# The remedy that each kind of damage withholds.
KINDS = {}


def withholds(remedy):
    def register(function):
        KINDS[contextlib.contextmanager(function)] = remedy
    return register


@dataclasses.dataclass
class Subject:
    cluster: Cluster
    nodes: list  # to which the remedy sends commands
    hosts: list  # of lists of nodes

    @property
    def node(self):
        """One without slots if possible, as it can restart without a failover, and with a neighbour."""
        return min(self.nodes, key=lambda node: (bool(node.myself["slots"]), [node] in self.hosts))

    @property
    def neighbour(self):
        return next(other for host in self.hosts if self.node in host for other in host if other is not self.node and other.up)


@contextlib.contextmanager
def changed(node, name, value):
    before = node.setting(name)
    node("CONFIG", "SET", name, value)
    yield
    node("CONFIG", "SET", name, before)


@contextlib.contextmanager
def stopped(cluster, node):
    # A restart would undo the settings of earlier steps.
    node("CONFIG", "REWRITE")
    synced = node.replication().get("master_link_status")
    node.shut_down()
    yield
    node.start()
    until(lambda: node.replication().get("master_link_status") == synced, "the sync")
    rest.settle(cluster)


@contextlib.contextmanager
def disconnected(replica):
    damage.cut_link(replica)
    yield
    replica.repair_link()
    until(lambda: replica.replication()["master_link_status"] == "up", "the sync")


@withholds("failover")
def deleted_directory(subject):
    # The node would exit on news from the cluster.
    rest.settle(subject.cluster)
    path = subject.node.path / "deleted"
    path.mkdir()
    with changed(subject.node, "dir", path):
        path.rmdir()
        yield


@withholds("failover")
def failing_saves(subject):
    node = subject.node
    (node.data / "directory").mkdir()
    with changed(node, "dbfilename", "directory"):
        node("BGSAVE", "SCHEDULE")
        until(lambda: info(node)["rdb_last_bgsave_status"] == "err", "the save to fail")
        yield
    node("SAVE")


@withholds("enable_aof")
def shared_append_only_file(subject):
    with changed(subject.node, "dbfilename", "own.rdb"), changed(subject.node, "dir", subject.neighbour.data):
        yield


@withholds("failover")
def shared_snapshot(subject):
    with changed(subject.node, "dir", subject.neighbour.data):
        yield


@withholds("rewrite_config")
def shared_configuration(subject):
    node, file = subject.node, subject.neighbour.path / "server.conf"
    own = node.arguments
    with stopped(subject.cluster, node):
        latent.start_with_options(node, file)
        yield
        node.shut_down()
        node.arguments = own


@withholds("rewrite_config")
def included_users(subject):
    node = subject.cluster.running[-1]
    file = node.path / "server.conf"
    before = file.read_text()
    latent.include_users(node)
    yield
    file.write_text(before)


@withholds("failover")
def other_version(subject):
    node = subject.node
    program = case.valkey() if PROGRAM == "redis-server" else "redis-server"
    # With another bus port, the cluster does not notice the substitute.
    settings = {**node.settings, "cluster-port": free_ports(1)[0]}
    with stopped(subject.cluster, node):
        substitute = Node(tempfile.mkdtemp(dir=node.path), node.ip, settings, program, node.port)
        try:
            yield
        finally:
            substitute.kill()


@withholds("failover")
def extra_user(subject):
    subject.node("ACL", "SETUSER", "extra", "on")
    yield
    subject.node("ACL", "DELUSER", "extra")


@withholds("failover")
def other_password(subject):
    subject.node("ACL", "SETUSER", client.USER, "resetpass", ">outdated")
    yield
    subject.node("ACL", "SETUSER", client.USER, "resetpass", f">{client.PASSWORD}")


@withholds("failover")
def other_limit(subject):
    with changed(subject.node, "timeout", "600"):
        yield


@withholds("rebalance")
def no_snapshots(subject):
    with changed(subject.node, "save", ""):
        yield


@withholds("rebalance")
def missing_function(subject):
    primary = next(node for node in subject.nodes if node.role == "master")
    primary("FUNCTION", "FLUSH")
    yield
    primary("FUNCTION", "LOAD", client.LIBRARY)


@withholds("failover")
def broken_link(subject):
    with disconnected(subject.node):
        yield


@withholds("failover")
def wrong_primary_password(subject):
    with contextlib.ExitStack() as stack:
        for node in subject.nodes:
            stack.enter_context(changed(node, "masterauth", "wrong"))
        yield


@withholds("failover")
def replication_denied(subject):
    for node in subject.nodes:
        node("ACL", "SETUSER", "default", "-psync")
    yield
    for node in subject.nodes:
        node("ACL", "SETUSER", "default", "+@all")


def two_primaries(subject):
    return [node for node in subject.cluster.running if node.myself["slots"]][:2]


@withholds("failover")
def open_slot(subject):
    source, target = two_primaries(subject)
    target("CLUSTER", "SETSLOT", min(source.slots), "IMPORTING", source.id)
    yield
    target("CLUSTER", "SETSLOT", min(source.slots), "STABLE")


def stranded(source, target):
    key = latent.strand(source, target)
    yield
    target("CLUSTER", "SETSLOT", client.slot(key), "IMPORTING", source.id)
    with source.writable(), target.writable():
        target.migrate(key, source)
    target("CLUSTER", "SETSLOT", client.slot(key), "STABLE")


@withholds("rebalance")
def stranded_key(subject):
    yield from stranded(*two_primaries(subject))


@withholds("replicate")
def key_on_idle_node(subject):
    yield from stranded(two_primaries(subject)[0], subject.node)


def emptied(node):
    node("SAVE")
    latent.evict(node)
    yield
    node("DEBUG", "RELOAD", "NOSAVE")


@withholds("failover")
def empty_replica(subject):
    yield from emptied(subject.node)


@withholds("forced_failover")
def empty_candidate(subject):
    yield from emptied(subject.node)


@withholds("failover")
def primary_behind(subject):
    replica = subject.node
    primary = subject.cluster.by_id()[replica.myself["primary"]]
    key = min(primary("KEYS", "*"))
    with disconnected(replica):
        primary("DEL", key)
        yield
        primary("SET", key, client.value(key))
