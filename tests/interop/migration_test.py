#!/usr/bin/env python3
"""Atomic slot migration: under load, with replicas, and with failures half way.

All of it also runs with Valkey as the source, and as the target.

usage: migration_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import collections
import concurrent.futures
import contextlib
import random
import threading

import case
from servers import PATIENCE_MS, Client, Reply, owners, until, until_agree, until_ok

# The slot of {b}, which is the first primary's.
SLOT = 3300


def latest(server, operation=None):
    listed = (dict(zip(one[::2], one[1::2])) for one in server("CLUSTER", "GETSLOTMIGRATIONS"))
    return next((one for one in listed if operation in (None, one["operation"])), {"state": None})


def until_state(server, state, operation=None):
    until(lambda: latest(server, operation)["state"] == state, lambda: f"{state}, not {latest(server, operation)}")


def until_keys(count, *nodes):
    until(lambda: all(node("CLUSTER", "COUNTKEYSINSLOT", SLOT) == count for node in nodes), f"{count} keys in the slot")


class Load:
    """Writes whose replies show each one that was lost, or done twice. It takes no error but MOVED."""

    def __init__(self, nodes):
        self._clients = {node.port: Client(node.port) for node in nodes}
        self._port = nodes[0].port
        self._counts = collections.Counter()
        self._random = random.Random(1)

    def write(self, words):
        while True:
            try:
                count = self._clients[self._port](*words)
                break
            except Reply as reply:
                if not str(reply).startswith("MOVED"):
                    raise
                self._port = int(str(reply).rpartition(":")[2])
        self._counts[words] += 1
        assert int(count) == self._counts[words], f"{words}: {count} after {self._counts[words]} times"

    def draw(self):
        name, *rest = self._random.choice([("INCR",), ("RPUSH", "x"), ("APPEND", "x"), ("HINCRBY", "f", 1), ("ZINCRBY", 1, "m")])
        return (name, f"{name}{{{self._random.randrange(20)}}}{self._random.randrange(10)}", *rest)

    @contextlib.contextmanager
    def running(self):
        for _ in range(1000):
            self.write(self.draw())
        stop = threading.Event()

        def run():
            while not stop.is_set():
                self.write(self.draw())
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(run)
            try:
                yield
            finally:
                stop.set()
            writer.result()
        for words in list(self._counts):
            self.write(words)
        for client in self._clients.values():
            client.close()


class MigrationTest(case.Case):
    # Which of the source, the target and their replicas are Valkey's.
    valkeys = ()

    def node(self, part):
        options = {"enable_debug_command": "yes", "cluster_databases": 2, "cluster_manual_failover_timeout": PATIENCE_MS,
                   "cluster_allow_replica_migration": "no", "cluster_ping_interval": 100}
        return self.fleet.redis(program=case.valkey(), **options) if part in self.valkeys else self.fleet.ours(**options)

    def form(self, *parts):
        self.all = [self.node(part) for part in ("source", "target", *parts)]
        self.source, self.target, *others = self.all
        self.fleet.form(self.all[:2], others)
        return others

    def begin(self, source, target, first=SLOT, last=SLOT):
        self.assertEqual(source("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", first, last, "NODE", target.id), "OK")

    def go_half_way(self):
        for i in range(100):
            self.source("SET", f"{{b}}{i}", i)
        self.source("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        self.begin(self.source, self.target)
        until_state(self.source, "waiting-to-pause")
        until_keys(100, self.target)

    def test_slots_go_there_and_back_under_load(self):
        replicas = self.form("source's replica", "target's replica")
        for replica, primary in zip(replicas, self.all):
            self.fleet.attach(replica, primary, self.all)
            primary("CONFIG", "SET", "rdb-key-save-delay", 200)
        with Load(self.all[:2]).running():
            for source, target in [(self.source, self.target), (self.target, self.source)] * 2:
                self.begin(source, target, 1, 8191)
                until_state(source, "success")
                until_agree(self.all, "all to know the owner")
        for replica, primary in zip(replicas, self.all):
            until(lambda: replica("DEBUG", "DIGEST") == primary("DEBUG", "DIGEST"), "the replica to have the same data")
            self.assertEqual(replica("DBSIZE"), primary("DBSIZE"))

    def test_a_target_restarts_from_an_append_only_file_that_has_the_import(self):
        self.form()
        self.target.stop()
        self.target.start(appendonly="yes")
        until_agree(self.all, "the target to be back")
        until_ok(self.all)
        self.source("SET", "{b}1", 1)
        self.begin(self.source, self.target)
        until_state(self.source, "success")
        self.target.stop()
        self.target.start()
        until_keys(1, self.target)

    def test_slots_cross_each_other_under_load(self):
        if self.valkeys:
            self.skipTest("Valkey imports nothing while it hands slots over")
        self.form()
        with Load(self.all).running():
            for a, b in [self.all, self.all[::-1]] * 4:
                for node in self.all:
                    node("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
                self.begin(a, b, 1, 8191)
                self.begin(b, a, 8192, 16382)
                for node in self.all:
                    until_state(node, "waiting-to-pause", "EXPORT")
                for node in self.all:
                    node.client.send("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
                for node in self.all:
                    node.client.read()
                    until_state(node, "success", "EXPORT")

    def test_all_types_and_databases_arrive_also_at_a_replica_that_comes_late(self):
        replica, = self.form("target's replica")
        for line in ["SELECT 1", "SADD {b}s 1 x", "PEXPIRE {b}s 1000000", "SELECT 0", "HSETEX {b}h EX 1000 FIELDS 1 f v",
                     "XADD {b}x 1-1 f v", "XGROUP CREATE {b}x g 0", "XREADGROUP GROUP g c STREAMS {b}x >", "ZADD {b}z 1.5 m"]:
            self.source(*line.split())
        self.source("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        self.begin(self.source, self.target)
        until_state(self.source, "waiting-to-pause")
        self.fleet.attach(replica, self.target, self.all)
        self.source("RPUSH", "{b}l", "late")
        until_keys(4, self.target, replica)
        self.assertEqual([self.target("DBSIZE"), replica("DBSIZE")], [0, 0])
        questions = ["HPEXPIRETIME {b}h FIELDS 1 f", "XPENDING {b}x g", "XRANGE {b}x - +", "ZSCORE {b}z m", "LRANGE {b}l 0 -1",
                     "SELECT 1", "SORT {b}s ALPHA", "PEXPIRETIME {b}s", "DBSIZE", "SELECT 0"]
        answers = [self.source(*line.split()) for line in questions]
        self.source("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        for node in self.all:
            until_state(node, "success")
        self.assertEqual([self.target(*line.split()) for line in questions], answers)
        self.assertEqual([self.source("DBSIZE"), replica("DBSIZE")], [0, 4])

    def test_failures_half_way_leave_the_slots_with_the_source(self):
        replica, = self.form("target's replica")
        self.fleet.attach(replica, self.target, self.all)

        def restart_target():
            self.target("SAVE")
            self.target.kill()
            self.target.start()
            until(lambda: self.target.replication()["connected_slaves"] == "1", "the replica to be back")
            until_agree(self.all, "the target to be back")
            until(lambda: self.target.info()["cluster_state"] == "ok", "the target to vote again")

        def fail_over():
            replica("CLUSTER", "FAILOVER")
            self.target = replica
            until(lambda: owners(self.source)[16383] == replica.id, "the source to know")

        for fail in (lambda: self.source("CLUSTER", "CANCELSLOTMIGRATIONS"), restart_target, fail_over):
            self.go_half_way()
            until_keys(100, replica)
            fail()
            until(lambda: latest(self.source)["state"] in ("failed", "cancelled"), "the export to end")
            until_keys(0, *self.all[1:])
            # The import ends after its keys are gone, and refuses another one until then.
            until_state(self.target, "failed")
            self.assertEqual([self.source("DBSIZE"), self.source("INCR", "{b}7")], [100, 8])
        self.go_half_way()
        self.source.kill()
        until_state(self.target, "failed")
        until_keys(0, *self.all[1:])


class FromValkeyTest(MigrationTest):
    valkeys = ("source", "target's replica")


class ToValkeyTest(MigrationTest):
    valkeys = ("target", "source's replica")


if __name__ == "__main__":
    case.main()
