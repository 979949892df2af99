#!/usr/bin/env python3
"""Triggers and `served` mean the same on the model and on binaries.

The binaries are Debian's redis-server, gossamer-server, and GOSSAMER_VALKEY if that is set. A trigger that fails only on
gossamer-server means that a log line was reworded: add the new wording to tools/guest/server/log_events.cc.

usage: parity_test.py <gossamer-sim> <gossamer-server>, from the root of the repository.
"""

import json
import os
import pathlib
import re
import sys
import unittest

import binary_test

MODEL = None
SERVER = ""
FOREIGN = [binary_test.REDIS, *filter(None, [os.environ.get("GOSSAMER_VALKEY")])]
SYNC = {"sync-replication": "yes"}


def fault(at, kind, node, **more):
    return {"at": at, "fault": kind, "target": {"node": node}, **more}


def action(at, kind, node, **more):
    return {"at": at, "action": kind, "target": {"node": node}, **more}


def command(at, text, node=0):
    return action(at, "command", node, command=text)


def situation(triggers, *timeline, seconds=10, server=None, cluster=()):
    """The timeline begins at 3 s or later, and causes each of the triggers within the first `seconds` of the run."""
    return {"triggers": triggers.split(), "timeline": timeline, "seconds": seconds, "server": server or {}, "cluster": cluster}


SITUATIONS = {
    "failover": situation(
        "save pfail-set fail-set fail-cleared state-changed election-scheduled election-started election-won vote-granted "
        "vote-received promoted became-replica role-changed slots-changed config-epoch-changed current-epoch-changed",
        fault("3s", "kill", 0, **{"for": "5s"})),
    "suspicion": situation("pfail-cleared", {"at": "3s", "for": "3s", "fault": "partition", "between": [{"node": 3}, {"node": 4}]}),
    "planned failover": situation("manual-failover-started manual-failover-ready", action("3s", "failover", 3), seconds=5),
    "no votes": situation("election-expired manual-failover-timed-out", fault("3s", "pause", [1, 2]),
                          action("3.1s", "failover", 3, mode="force")),
    "rival candidates": situation("vote-refused election-restarted", *(fault("3s", "delay", n, latency="100ms") for n in (3, 4, 5)),
                                  action("3.1s", "failover", [3, 4, 5], mode="force")),
    "membership": situation("node-removed id-mismatch address-changed", action("3s", "forget", 0, to={"node": 4}),
                            action("3s", "restart", 5, with_disk=False), action("3s", "address-change", 3)),
    "orphaned primary": situation("replica-migrated", fault("3s", "kill", [3, 4]), seconds=14, cluster={"replicas_per_shard": 2}),
    "persistence": situation("snapshot aof-rewrite", command("3s", "BGSAVE"), command("3s", "BGREWRITEAOF", 1), seconds=4),
    "partial sync": situation("in-sync", command("3s", "CLIENT KILL TYPE replica"), seconds=5),
    "full sync": situation("node-added full-sync transfer in-sync", {"at": "3s", "action": "add-node", "to_shard": 0}, seconds=14,
                           server={"rdb-key-save-delay": 20000}),
    "delayed full sync": situation("full-sync", action("3s", "replicate", 3, to={"node": 1}), seconds=5,
                                   server={"repl-diskless-sync": "yes", "repl-diskless-sync-delay": 5}),
    "synchronous": situation("term-won copy-dropped", fault("5s", "pause", 4), action("5s", "failover", 3), server=SYNC),
}


class Case(binary_test.Case):
    def result(self, binary, code=0):
        return json.loads(self.sim("run", "s.json", "--json", *(["--binary", binary] if binary else []), code=code).stdout)


class Triggers(Case):
    def wait_for(self, triggers, timeline, seconds, server, cluster):
        items = [{"at": ["2.9s", f"{seconds}s"], "when": word, "fault": "clock-skew", "offset": "1ms", "target": {"triggered": True}}
                 for word in triggers]
        self.scenario(*items, *timeline, cluster=cluster, duration=f"{seconds + 1}s", expect=[{"event": "promoted", "max": 3}],
                      workload={"clients": 1, "rate": 10, "keys": 10, "server": server})

    def check_missed(self, binary, words):
        report = self.result(binary, code=3 if words else 0)
        self.assertEqual(set(re.findall(r"no ([a-z-]+) event", json.dumps(report))), words, binary)

    def test_each_trigger_fires(self):
        for name, one in SITUATIONS.items():
            self.wait_for(**one)
            for binary in [MODEL, SERVER] + ([] if one["server"] == SYNC else FOREIGN):
                with self.subTest(name, binary=binary):
                    # Redis 7 never restarts an election.
                    absent = {"election-restarted"} if binary == binary_test.REDIS else set()
                    self.check_missed(binary, absent & set(one["triggers"]))

    def test_no_trigger_fires_in_a_calm_cluster(self):
        words = {word for one in SITUATIONS.values() for word in one["triggers"]}
        self.wait_for(**situation(" ".join(sorted(words)), seconds=5))
        for binary in (MODEL, SERVER, *FOREIGN):
            self.check_missed(binary, words)

    def test_the_situations_have_every_trigger_that_binaries_support(self):
        reference = pathlib.Path("tools/manual/reference/language.md").read_text()
        words = set(re.findall(r"^\| `([a-z-]+)`", reference.split("## Triggers")[1].split("##")[0], re.MULTILINE))
        observed = re.findall(r"EventType::k(\w+)", pathlib.Path("tools/guest/cluster/cluster_watch.h").read_text())
        words |= {re.sub(r"\B(?=[A-Z])", "-", name).lower() for name in observed}
        self.assertEqual({word for one in SITUATIONS.values() for word in one["triggers"]}, words)


class Served(Case):
    def check_unserved(self, binary, first, last, error):
        report = self.result(binary, code=1)
        self.assertEqual([one["ranges"] for one in report["outages"] if one["until_us"] is None], [[[first, last]]], binary)
        self.assertIn(f"refuses requests ({error}", json.dumps(report))

    def test_slots_in_a_handover_to_a_lost_shard_are_not_served(self):
        for first, last in ((0, 8191), (700, 702)):
            self.scenario({"at": "1s", "action": "add-node", "replicas": 1},
                          fault("7.9s", "partition", [3, 4], mode="bus", **{"for": "2s"}),
                          action("8s", "migrate-slots", 0, to={"node": 3}, slots=f"{first}-{last}", mode="atomic"),
                          fault("9s", "host-loss", [3, 4]),
                          cluster={"shards": 1, "replicas_per_shard": 2, "config": {"cluster-node-timeout": "2s"}}, duration="30s",
                          workload={"clients": 2, "rate": 20, "keys": 50, "persistence": "aof-always", "server": SYNC},
                          expect=[{"state": "served", "by": "end"}])
            for binary in (MODEL, SERVER):
                self.check_unserved(binary, first, last, "TRYAGAIN")

    def test_a_slot_whose_claim_cannot_be_saved_is_not_served(self):
        self.scenario(command("1s", "CLUSTER DELSLOTS 700"), fault("2s", "disk-stall", 0), command("3s", "CLUSTER ADDSLOTS 700"),
                      cluster={"shards": 1, "replicas_per_shard": 0}, workload={"rate": 5}, expect=[{"state": "served", "by": "end"}])
        for binary in (MODEL, SERVER):
            self.check_unserved(binary, 700, 700, "CLUSTERDOWN")

    def test_an_unsaved_claim_counts_without_a_workload_too(self):
        # The failover times out at 25 s. Node 0 cannot save the epoch with which it resumes, and its state stays ok until 28 s.
        self.scenario(fault("19s", "disk-full", 0), action("20s", "failover", 3), fault(["20s", "22s"], "pause", 3, when="election-won"),
                      cluster={"config": {"cluster-node-timeout": "3s"}, "nodes": [{"target": {"node": 3}, "rules": "valkey-9.1"}]},
                      duration="30s", expect=[{"event": "election-won", "min": 1}])
        self.assertEqual(self.result(MODEL)["outages"][0]["from_us"], 27_000_000)

    def test_a_stalled_data_thread_serves_nothing(self):
        self.scenario(fault("3s", "stall", 0, mode="data"), cluster={"shards": 1, "replicas_per_shard": 0},
                      workload={"rate": 5, "server": {"data-plane-stall-timeout": 60000}}, expect=[{"state": "served", "by": "end"}])
        self.check_unserved(MODEL, 0, 16383, "its data thread is stalled")


if __name__ == "__main__":
    binary_test.SIM, SERVER = sys.argv[1:3]
    del sys.argv[1:3]
    unittest.main()
