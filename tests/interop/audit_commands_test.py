#!/usr/bin/env python3
"""Runs the checks, commands and waits of every remedy of `gossamer-sim audit` verbatim against real servers.

Each scenario is audited live and from a saved node list. Each check also meets the damage that it is meant to find (judge/checks.py).
The servers are valkey-server if the PATH has one, else redis-server.
"""

import concurrent.futures
import contextlib
import dataclasses
import json
import os
import random
import socket
import typing

import case
from judge import advice, checks, client, damage, latent, rest, verdict
from judge.cluster import new_cluster
from judge.plan import Member, Plan
from judge.shell import Shell, blocks

PARALLEL = 6
PASSWORD = "it's a \"$ecret\" \\ *"
SETTINGS = {"cluster-node-timeout": 3000, "save": "3600 1", "cluster-replica-validity-factor": 0}


def new_identity(cluster, rng):
    """A primary without a replica loses its nodes.conf, keeps its data, and is added again."""
    node = cluster.primaries[-1]
    node.shut_down()
    node.cluster_file.unlink()
    node.start()
    rest.settle(cluster)
    cluster.entry("CLUSTER", "MEET", node.ip, node.port)


def stale_addresses(cluster, rng):
    """All nodes restart, and look for each other at an earlier address, as pods do."""
    for node in cluster.servers:
        node.shut_down()
    for node in cluster.servers:
        lines = node.cluster_file.read_text().splitlines(keepends=True)
        node.cluster_file.write_text("".join(line if "myself" in line else line.replace(f" {node.ip}:", " 127.0.72.9:") for line in lines))
        node.start()
    rest.poll(lambda: all(node("CLUSTER", "NODES").count("fail?") == len(cluster.servers) - 1 for node in cluster.servers), "suspicions")
    return "\n".join(node("CLUSTER", "NODES") for node in cluster.servers)


def chained_replica(cluster, rng):
    """Servers soon repair this by themselves, so only the list shows it."""
    primary, first, second = cluster.shards[0]
    lines = primary("CLUSTER", "NODES").splitlines(keepends=True)
    return "".join(line.replace(primary.id, first.id) if line.startswith(second.id) else line for line in lines)


def empty_shard(cluster, rng):
    primary, replica = cluster.servers[-2:]
    primary("FUNCTION", "LOAD", client.LIBRARY)
    cluster.attach(replica, primary, cluster.servers)


def open_slot(cluster, rng):
    """Most keys have moved. The names of the others are hard to quote."""
    source, target = cluster.primaries[:2]
    key = min(source("KEYS", "*"))
    moved = [f"{key}-{i}" for i in range(150)]
    for name in [*moved, *(f"{key}{chr(code)} " for code in range(128))]:
        source("SET", name, 1)
    source("EVAL", r"redis.call('SET', KEYS[1] .. '\255', 1)", 1, key)
    target("CLUSTER", "SETSLOT", client.slot(key), "IMPORTING", source.id)
    source("CLUSTER", "SETSLOT", client.slot(key), "MIGRATING", target.id)
    for name in moved:
        source.migrate(name, target)
    # A list shows only the open slots of its own node.
    return source("CLUSTER", "NODES")


def leftover_marker(cluster, rng):
    """The target of a migration becomes a replica before it gets a key."""
    source, target = cluster.servers[0], cluster.servers[-1]
    source("CLUSTER", "SETSLOT", client.slot(min(source("KEYS", "*"))), "MIGRATING", target.id)
    cluster.attach(target, source, cluster.servers)


@dataclasses.dataclass
class Scenario:
    remedies: str  # that must be advised
    damage: typing.Callable = lambda cluster, rng: None  # may return the saved list
    hosts: str = "ab bc ca"  # of each shard's nodes, the primary first
    idle: str = ""
    minimum: int = 0  # min-replicas-to-write
    sources: tuple = ("full", "saved")
    serves: bool = True  # all keys afterwards


SCENARIOS = [
    Scenario("rebalance", empty_shard, hosts="ab bc", idle="ca"),
    Scenario("enable_aof set_option rewrite_config replicate failover", hosts="aa ac bb"),
    Scenario("lower_minimum restore_minimum", hosts="aa bb ca", minimum=1),
    Scenario("replicate set_option", hosts="ab bc c", idle="a"),
    Scenario("resync", damage.broken_link, sources=("full",)),
    Scenario("promote_copy", latent.empty_primary, sources=("full",)),
    Scenario("save_copy", latent.old_snapshot, sources=("full",), serves=False),
    Scenario("forced_failover", damage.no_failover, hosts="abc bca cab"),
    Scenario("takeover", damage.lost_majority, hosts="abc bca ca"),
    Scenario("meet", stale_addresses, sources=("saved",)),
    Scenario("replicate", chained_replica, hosts="abc bc ca", sources=("saved",)),
    # Commands take another form while a node is down.
    Scenario("forget enable_aof failover", damage.ghost_node, hosts="ab ac bc"),
    Scenario("finish_migration", open_slot),
    Scenario("close_slots", leftover_marker, idle="a"),
    Scenario("cover_slots", damage.unassigned_slot),
    Scenario("reassign_slots", new_identity, hosts="ab bc c", sources=("full",)),
]


class ProvingShell(Shell):
    """Runs each kind of check on the sound cluster, and with its damage."""

    def __init__(self, cluster, hosts, options):
        super().__init__(cluster.path, cluster.servers, cluster.entry.password, options)
        self.proved = set()
        self._cluster = cluster
        self._hosts = hosts

    def objection(self, check, item):
        objection = super().objection(check, item)
        assert not objection, objection
        for kind in checks.damage_for(check):
            if kind not in self.proved:
                with kind(checks.Subject(self._cluster, self.named(check), self._hosts)):
                    assert super().objection(check, item), f"{kind.__name__} passes: {check}"
                self.proved.add(kind)
        return None


class Commands(case.Case):
    def play(self, scenario, source, ip, settings, tls):
        settings = {**SETTINGS, **settings, "min-replicas-to-write": scenario.minimum}
        *shards, idle = [[Member(0, ip, settings) for _ in hosts] for hosts in [*scenario.hosts.split(), scenario.idle]]
        with new_cluster() as cluster:
            cluster.build(Plan(shards, idle, []))
            client.probe(cluster)  # Its writes give the replicas an offset.
            rest.settle(cluster)
            saved = scenario.damage(cluster, random.Random(1))
            if not isinstance(saved, str):
                saved = None
                rest.settle(cluster)
            entry = cluster.entry
            # A node that the damage has added is on host a.
            places = dict(zip(cluster.servers, scenario.hosts.replace(" ", "") + scenario.idle + "a"))
            hosts = {name: [node for node in places if places[node] == name and node.id in entry.nodes()] for name in "abc"}
            options = ["--hosts", ",".join(f"{name}=" + ",".join(node.id for node in hosts[name]) for name in hosts)]
            if source == "saved":
                options += ["--min-replicas-to-write", str(scenario.minimum), "--node-timeout", "3s"]
            elif entry.password:
                options += [*tls, "--pass", entry.password]
            report = verdict.run_audit(case.programs["simulator"], entry, source, *options, saved=saved)
            # A saved list does not show TLS, so the operator has to add those options.
            return self.follow(cluster, hosts.values(), scenario, report, tls if source == "saved" else ())

    def follow(self, cluster, hosts, scenario, report, cli_options):
        items = [item for item in report["advice"] if blocks(item, "run") or advice.links_to_repair(cluster, item)]
        self.assertLessEqual(set(scenario.remedies.split()), {item["remedy"] for item in items}, "\n".join(verdict.describe(report)))
        before = client.probe(cluster)
        with contextlib.closing(ProvingShell(cluster, hosts, cli_options)) as shell:
            for item in report["advice"]:
                shell.follow(item, lambda: [node.repair_link() for node in advice.links_to_repair(cluster, item)])
        rest.until_serving(cluster, before)
        after = client.probe(cluster)
        self.assertFalse(after.missing if scenario.serves else after.down, f"{after}; {client.describe(after.missing)}")
        return shell.proved

    def play_all(self, ip, settings, *tls):
        proved = set()
        with concurrent.futures.ThreadPoolExecutor(PARALLEL) as pool:
            runs = {(scenario.remedies, source): pool.submit(self.play, scenario, source, ip, settings, tls)
                    for scenario in SCENARIOS for source in scenario.sources}
            for name, run in runs.items():
                with self.subTest(name):
                    proved |= run.result()
        self.assertEqual([kind.__name__ for kind in checks.KINDS if kind not in proved], [], "no check was printed for these")

    def test_plain(self):
        self.play_all("127.0.0.1", {})

    def test_ipv6(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("needs the address ::1")
        self.play_all("::1", {})

    def test_tls_and_password(self):
        case.need("openssl", "openssl")
        certificate, key = (os.path.join(self.directory, name) for name in ("node.crt", "node.key"))
        self.run_program("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc",
                         "-subj", "/CN=node", "-keyout", key, "-out", certificate)
        settings = {"tls-cluster": "yes", "tls-replication": "yes", "tls-ca-cert-file": certificate, "tls-cert-file": certificate,
                    "tls-key-file": key, "requirepass": json.dumps(PASSWORD), "masterauth": json.dumps(PASSWORD)}
        self.play_all("127.0.0.1", settings, "--tls", "--cacert", certificate, "--cert", certificate, "--key", key)


if __name__ == "__main__":
    case.main()
