#!/usr/bin/env python3
"""A Valkey cluster is replaced node by node on the same directories, under writes, and back.

usage: replacement_test.py <gossamer-server> <gossamer-sim> [unittest arguments]

GOSSAMER_VALKEY  a valkey-server of release 9.1 or later; by default conda-forge's
"""

import contextlib
import threading
from concurrent.futures import ThreadPoolExecutor

import case
from servers import Client, Reply, until, until_agree, until_ok

# Each is a write, the read that checks it, and its result. Writes that the Valkey at hand lacks are left out.
KINDS = (
    ("SET s{n} {n}", "GET s{n}", "{n}"),
    ("HSETEX h{n} EX 9000 FIELDS 1 f {n}", "HGET h{n} f", "{n}"),
    ("RPUSH l{n} {n}", "LINDEX l{n} -1", "{n}"),
    ("ZADD z{n} {n} m", "ZSCORE z{n} m", "{n}"),
    ("SET c{n} {n} IFNE other", "GET c{n}", "{n}"),
    ("INCREX i{n} NX EX 9000 BYINT {n}", "GET i{n}", "{n}"),
    ("PHSET p{n} /a/b FIELDS 1 f {n}", "PHGETALL p{n} /a/b", "['f', '{n}']"),
)


class ClusterClient:
    """Follows redirections, and repeats a command elsewhere if its node has stopped."""

    def __init__(self, ports):
        self.ports = ports
        self.clients = {}

    def __call__(self, line):
        replies = []
        order = list(self.ports)

        def answered():
            port = order[0]
            try:
                self.clients[port] = self.clients.get(port) or Client(port)
                replies.append(self.clients[port](*line.split()))
            except OSError:
                with contextlib.suppress(KeyError):
                    self.clients.pop(port).close()
                order.append(order.pop(0))
            except Reply as error:
                if str(error).startswith("MOVED"):
                    order.insert(0, int(str(error).rsplit(":", 1)[1]))
                elif str(error).startswith(("LOADING", "CLUSTERDOWN")):
                    order.append(order.pop(0))
                else:
                    raise
            return bool(replies)
        # One redirection needs no pause.
        until(lambda: answered() or answered(), line)
        return replies[0]

    def close(self):
        for client in self.clients.values():
            client.close()


class Replacement(case.Case):
    place = case.MEMORY

    def setUp(self):
        super().setUp()
        options = {"program": case.valkey(), "save": "3600 1", "cluster_ping_interval": 200}
        self.servers = [self.fleet.redis(appendonly="yes" if i % 2 else "no", **options) for i in range(6)]
        self.fleet.form(self.servers[:3], self.servers[3:])
        self.shards = list(zip(self.servers[:3], self.servers[3:]))
        for primary, replica in self.shards:
            self.fleet.attach(replica, primary, self.servers)
        self.client = ClusterClient([server.port for server in self.servers])
        self.addCleanup(self.client.close)
        self.written = []

    def write(self, kinds, stop):
        number = 0
        while not stop.wait(0.002):
            number += 1
            write, read, result = (text.format(n=number) for text in kinds[number % len(kinds)])
            self.client(write)
            self.written.append((read, result))

    def is_known(self, write):
        try:
            self.client(write.format(n=0))
        except Reply as error:
            self.assertRegex(str(error), "unknown command|syntax error")
            return False
        return True

    def until_settled(self, replica):
        until(lambda: replica.replication().get("master_link_status") == "up", "the replica to be in step")
        until_agree(self.servers, "all to agree")
        until_ok(self.servers)
        before = len(self.written)
        until(lambda: len(self.written) > before + 20 or self.load.done(), "more writes")

    def replace(self, shard, program):
        """The steps of the manual's rolling upgrade."""
        primary, replica = sorted(shard, key=lambda server: server.role)
        replica.restart_as(program)
        self.until_settled(replica)
        replica("CLUSTER", "FAILOVER")
        until(lambda: primary.role == "slave", "the failover")
        self.until_settled(primary)
        primary.restart_as(program)
        self.until_settled(primary)

    def test_there_and_back_under_writes(self):
        kinds = [kind for kind in KINDS if self.is_known(kind[0])]
        stop = threading.Event()
        with ThreadPoolExecutor() as pool:
            self.load = pool.submit(self.write, kinds, stop)
            try:
                for program in (case.programs["server"], case.valkey()):
                    for shard in self.shards:
                        self.replace(shard, program)
            finally:
                stop.set()
            self.load.result()
        self.assertEqual([(read, str(self.client(read))) for read, _ in self.written], self.written)
        for primary, replica in self.shards:
            until(lambda one=primary, other=replica: one("DBSIZE") == other("DBSIZE"), "both copies to have all keys")


class OlderReplica(case.Case):
    def test_it_keeps_its_data_if_it_cannot_load_those_of_the_primary(self):
        primary = self.fleet.ours(cluster_enabled="no")
        primary("HSETEX", "session", "EX", 9000, "FIELDS", 1, "user", "ann")
        replica = self.fleet.redis(cluster_enabled="no")
        replica("SET", "own", 1)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: "it cannot load hash fields that expire" in primary.log(), "the refusal")
        self.assertEqual(replica("KEYS", "*"), ["own"])
        primary("HPERSIST", "session", "FIELDS", 1, "user")
        until(lambda: replica.replication()["master_link_status"] == "up", "the full sync")
        self.assertEqual(replica("HGET", "session", "user"), "ann")


if __name__ == "__main__":
    case.main()
