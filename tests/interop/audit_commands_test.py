#!/usr/bin/env python3
"""Runs the commands and waits of every remedy of `gossamer-sim audit` verbatim against real servers.

A saved node list must leave all that can destroy data to a live audit, and that must notice each damage in judge/checks.py.
The servers are valkey-server if the PATH has one, else redis-server.
"""

import concurrent.futures
import contextlib
import dataclasses
import functools
import json
import os
import random
import shlex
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


def new_identity_with_every_slot(cluster, rng):
    """The node then claims all its former slots, so `--cluster fix` finds nothing to do."""
    node = cluster.primaries[-1]
    keys = {client.slot(key): key for key in (f"{{{i}}}" for i in range(250_000))}
    for first, last, owner, *_ in node("CLUSTER", "SLOTS"):
        if owner[2] == node.id:
            for slot in range(first, last + 1):
                node("SET", keys[slot], 1)
    new_identity(cluster, rng)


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
    source: str = "full"
    provokes: str = ""  # the remedies whose damage is tried
    serves: bool = True  # all keys afterwards


SCENARIOS = [
    Scenario("rebalance", empty_shard, hosts="ab bc", idle="ca", provokes="rebalance"),
    Scenario("enable_aof set_option rewrite_config replicate failover", hosts="aa ac bb"),
    Scenario("lower_minimum restore_minimum", hosts="aa bb ca", minimum=1),
    Scenario("replicate set_option", hosts="ab bc c", idle="a", provokes="replicate"),
    Scenario("resync", damage.broken_link),
    Scenario("promote_copy", latent.empty_primary),
    Scenario("save_copy", latent.old_snapshot, serves=False),
    Scenario("forced_failover", damage.no_failover, hosts="abc bca cab", provokes="forced_failover"),
    Scenario("takeover", damage.lost_majority, hosts="abc bca ca"),
    Scenario("meet", stale_addresses, source="saved"),
    Scenario("enable_aof rewrite_config failover", hosts="ab ac bc", provokes="enable_aof rewrite_config failover"),
    # Commands take another form while a node is down.
    Scenario("forget enable_aof failover", damage.ghost_node, hosts="ab ac bc"),
    Scenario("finish_migration", open_slot),
    Scenario("close_slots", leftover_marker, idle="a"),
    Scenario("cover_slots", damage.unassigned_slot),
    Scenario("reassign_slots", new_identity, hosts="ab bc c"),
    Scenario("reassign_slots", new_identity_with_every_slot, hosts="ab bc c"),
]


def sure_commands(report):
    """Those that the audit advises without a doubt about a precondition."""
    return [line for item in report["advice"] if not item["unverified"] for block in blocks(item, "run") for line in block["commands"]]


class Commands(case.Case):
    def play(self, scenario, ip, settings, tls):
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
            saved_options = [*options, "--min-replicas-to-write", str(scenario.minimum), "--node-timeout", "3s"]
            report = verdict.run_audit(case.programs["simulator"], entry, "saved", *saved_options, saved=saved)
            self.check_saved(cluster, report)
            if scenario.source == "saved":
                # A saved list does not show TLS, so the operator has to add those options.
                return self.follow(cluster, scenario, report, tls)
            options += [*tls, "--pass", entry.password] if entry.password else []
            audit = functools.partial(verdict.run_audit, case.programs["simulator"], entry, "full", *options)
            proved = self.provoke(cluster, hosts.values(), scenario, audit) if ip == "127.0.0.1" and not tls else set()
            self.follow(cluster, scenario, audit(), ())
            return proved

    def check_saved(self, cluster, report):
        for item in report["advice"]:
            if item["remedy"] not in ("failover", "replicate", "set_option", "meet", "lower_minimum", "restore_minimum"):
                self.assertEqual(blocks(item, "run"), [], item["title"])
            for block in blocks(item, "check"):
                program, verb, address, *_ = shlex.split(*block["commands"])
                self.assertEqual((program, verb), ("gossamer-sim", "audit"))
                self.assertIn(address, [node.name for node in cluster.running])

    def provoke(self, cluster, hosts, scenario, audit):
        proved, advice_before = set(), audit()["advice"]
        for kind, remedy in checks.KINDS.items():
            if remedy not in scenario.provokes.split():
                continue
            item = next(one for one in advice_before if one["remedy"] == remedy)
            main = (item["conditional"] or item)["commands"]
            with contextlib.closing(Shell(cluster.path, cluster.servers)) as shell:
                nodes = shell.named({"commands": main})
            if remedy == "rebalance":
                nodes = cluster.servers[-2:]
            with kind(checks.Subject(cluster, nodes, hosts)):
                self.assertNotIn(main[0], sure_commands(audit()), kind.__name__)
            rest.settle(cluster)
            proved.add(kind)
        return proved

    def follow(self, cluster, scenario, report, cli_options):
        items = [item for item in report["advice"] if blocks(item, "run") or advice.links_to_repair(cluster, item)]
        self.assertLessEqual(set(scenario.remedies.split()), {item["remedy"] for item in items}, "\n".join(verdict.describe(report)))
        before = client.probe(cluster)
        with contextlib.closing(Shell(cluster.path, cluster.servers, cluster.entry.password, cli_options)) as shell:
            for item in items:
                shell.follow(item, lambda: [node.repair_link() for node in advice.links_to_repair(cluster, item)])
        rest.until_serving(cluster, before)
        after = client.probe(cluster)
        self.assertFalse(after.missing if scenario.serves else after.down, f"{after}; {client.describe(after.missing)}")

    def play_all(self, ip, settings, *tls):
        """Returns the kinds of damage that were tried."""
        proved = set()
        with concurrent.futures.ThreadPoolExecutor(PARALLEL) as pool:
            runs = [pool.submit(self.play, scenario, ip, settings, tls) for scenario in SCENARIOS]
            for scenario, run in zip(SCENARIOS, runs):
                with self.subTest(scenario.remedies, damage=scenario.damage.__name__):
                    proved |= run.result() or set()
        return proved

    def test_plain(self):
        self.assertEqual(self.play_all("127.0.0.1", {}), set(checks.KINDS))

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
