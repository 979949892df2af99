"""The base of tests that operate a cluster with synchronous replication on this machine's loopback."""

import contextlib
import os
import re
import resource

import case
from servers import PATIENCE_MS, Client, Reply, info, until, until_agree

from . import checker, cluster
from .workload import Behavior, Workload


def until_sync(server, **fields):
    """Waits until INFO sync has these values."""
    def holds():
        state = cluster.sync_info(server)
        return all(state.get(name) == str(value) for name, value in fields.items())
    until(holds, lambda: f"{fields} at port {server.port}, which has {cluster.sync_info(server)}")


def until_missing(server, pattern):
    until(lambda: re.search(pattern, cluster.sync_info(server)["missing"]),
          lambda: f"{pattern!r} in sync_missing: {cluster.sync_info(server)}")


def full_syncs(*members):
    return sum(int(info(member)["sync_full"]) for member in members)


def until_served(server, *command):
    """Repeats a command while the server refuses it, and returns the reply."""
    outcome = []

    def served():
        try:
            outcome[:] = [server(*command)]
        except Reply as error:
            outcome[:] = [error]
            if str(error).split()[0] not in ("CLUSTERDOWN", "MOVED", "NOSYNCREPLICAS", "LOADING"):
                raise
        return not isinstance(outcome[0], Reply)
    until(served, lambda: f"port {server.port} to serve {command}: {outcome[0]}")
    return outcome[0]


class Case(case.Case):
    place = case.MEMORY
    # None: so long that no node is suspected and no replica dropped, however busy the machine is.
    timeout_ms = None

    def start(self, **options):
        start = cluster.starter(self.fleet, case.programs["server"], self.timeout_ms, sync=True)
        return start(**{"sync_replica_timeout": self.timeout_ms or PATIENCE_MS, **options})

    def form(self, *sizes, spares=0, **options):
        """Returns shards of these sizes. `self.spares` are nodes without slots."""
        members = [[self.start(**options) for _ in range(size)] for size in sizes]
        self.spares = [self.start(**options) for _ in range(spares)]
        self.shards = cluster.form(self.fleet, members, self.spares, sync=options.get("sync_replication") != "no")
        return self.shards

    def pair(self, **options):
        """Returns the primary and the replica of a cluster that has one shard and a witness."""
        return self.form(2, spares=1, **options)[0].members

    def make_certificate(self, name):
        """Returns the paths of a new key and of its self-signed certificate."""
        case.need("openssl", "openssl")
        key, certificate = (os.path.join(self.directory, f"{name}.{suffix}") for suffix in ("key", "crt"))
        self.run_program("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc",
                         "-subj", f"/CN={name}", "-keyout", key, "-out", certificate)
        return key, certificate

    def limit_files(self, server, size):
        resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, (size, resource.RLIM_INFINITY))

    def connect(self, server):
        return self.enterContext(contextlib.closing(Client(server.port)))

    @contextlib.contextmanager
    def load(self, shards, connect=Client):
        """Clients use `shards` meanwhile. Afterwards each must take a write, and the history must be linearizable."""
        workload = Workload(connect=connect)
        self.addCleanup(workload.stop)
        for shard in shards:
            for _ in range(3):
                workload.add_client(shard, Behavior(pause_s=0.005, timeout_s=(self.timeout_ms or PATIENCE_MS) / 1000))
            workload.until_write(shard)
        yield workload
        for shard in shards:
            workload.until_write(shard)
        verdict = checker.check(workload.finish(shards))
        self.assertFalse(verdict.anomalies, str(verdict))

    def join(self, node, primary=None):
        node("CLUSTER", "MEET", "127.0.0.1", self.shards[0].primary.port)
        until_agree(self.fleet.servers, "the new node to be known")
        if primary:
            node("CLUSTER", "REPLICATE", primary.id)
        return node


class PatientCase(Case):
    """The node timeout is longer than any test waits, so no shard recovers because it expires."""

    def start(self, **options):
        return super().start(**{"cluster_node_timeout": 10 * PATIENCE_MS, **options})

    def settle(self):
        cluster.until_settled(self.shards, self.spares)

    def fail_over(self, shard):
        successor = shard.replicas[0]
        successor("CLUSTER", "FAILOVER")
        until(lambda: successor.role == "master", "the failover")
        self.settle()

    def assert_all_copies_have(self, key, value):
        self.settle()
        for member in self.shards[0].members:
            member("READONLY")
            self.assertEqual(until_served(member, "GET", key), value)
