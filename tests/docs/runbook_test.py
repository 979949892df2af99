#!/usr/bin/env python3
"""Causes the symptoms of the runbook on real servers, runs the page's own commands, and reads the keys back as a client.

usage: runbook_test.py <gossamer-server> <gossamer-sim> [unittest arguments]

The commands are the code blocks marked `sh runbook`. References starts no server. The page's kubectl commands are not run here;
tests/kubernetes covers `gossamer-reconcile recover`.
"""

import contextlib
import functools
import json
import os
import pathlib
import re
import resource
import signal
import sys
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests/interop"))

import case  # noqa: E402
from durable import cluster, fixture  # noqa: E402
from durable.fixture import until_missing, until_served, until_sync  # noqa: E402
from judge.shell import Shell  # noqa: E402
from servers import PATIENCE, Reply, Server, detecting, free_ports, info, set_node_timeout, shorten_lease, until  # noqa: E402

KEYS = 20
# With this delay for each key, a snapshot lasts until the test lifts it.
STALLED_US = 1_000_000_000
# With -e, an error reply fails the block. The page's loops poll faster here.
PRELUDE = f"""
redis-cli() {{ command redis-cli -e "$@"; }}
gossamer-backup() {{ '{SOURCE}/tools/gossamer_server/backup.py' "$@"; }}
sleep() {{ command sleep 0.1; }}
"""


def read_sections():
    """The text of each section by its anchor."""
    _, *parts = re.split(r"^## (.*)\n", (SOURCE / "tools/manual/server/runbook.md").read_text(encoding="utf-8"), flags=re.MULTILINE)
    return {re.sub(r"[^\w ]", "", title.lower()).replace(" ", "-"): text for title, text in zip(parts[::2], parts[1::2])}


SECTIONS = read_sections()
BLOCKS = {anchor: re.findall(r"^```sh runbook\n(.*?)^```$", text, re.MULTILINE | re.DOTALL) for anchor, text in SECTIONS.items()}
claimed = set()


def follows(anchor, *numbers):
    """Declares that a test runs these blocks of a section, in this order."""
    claimed.update((anchor, number) for number in numbers)

    def decorate(test):
        @functools.wraps(test)
        def run(self):
            self.anchor, self.pending = anchor, [BLOCKS[anchor][number] for number in numbers]
            test(self)
            self.assertEqual(self.pending, [])
        return run
    return decorate


class References(unittest.TestCase):
    def test_every_section_has_its_parts(self):
        for anchor, text in SECTIONS.items():
            self.assertEqual(re.findall(r"^\*\*((?:What|How) [a-z ]+)\.\*\*", text, re.MULTILINE),
                             ["What you see", "What is at risk", "What to do", "How to verify"], anchor)

    def test_every_block_has_a_test(self):
        self.assertEqual(claimed, {(anchor, number) for anchor, blocks in BLOCKS.items() for number in range(len(blocks))})

    def test_every_alert_points_to_a_section_that_names_it(self):
        _, *alerts = (SOURCE / "tools/kubernetes/chart/monitoring/alerts.yaml").read_text(encoding="utf-8").split("- alert: ")
        self.assertTrue(alerts)
        for alert in alerts:
            name = alert.split()[0]
            anchor = re.search(r"^ +runbook: tools/manual/server/runbook\.md#(\S+)$", alert, re.MULTILINE)
            self.assertIn(f"`{name}`", SECTIONS.get(anchor[1], "") if anchor else "", f"the section of {name}")

    def test_the_sections_that_warnings_point_to_exist(self):
        anchors = {anchor for tree in ("core", "tools") for file in (SOURCE / tree).rglob("*.cc")
                   for anchor in re.findall(r"runbook\.md#([\w-]*)", file.read_text(encoding="utf-8"))}
        self.assertTrue(anchors)
        self.assertEqual(anchors - SECTIONS.keys(), set())


def address(server):
    return f"{server.address}:{server.port}"


def keys_of(shard):
    return [f"{{{shard.tag}}}{number}" for number in range(KEYS)]


class Case(fixture.Case):
    def shell(self, script, **variables):
        """Runs a script with the servers' addresses in its variables, and returns its output."""
        environment = {**os.environ, **{name: address(one) if isinstance(one, Server) else str(one) for name, one in variables.items()}}
        environment["PATH"] = os.pathsep.join([os.path.dirname(case.programs["server"]), environment["PATH"]])
        return self.run_program("bash", "-euc", PRELUDE + script, env=environment, input="y\n", timeout=2 * PATIENCE)

    def next_block(self, **variables):
        return self.shell(self.pending.pop(0), **variables)

    def assert_verification_waits(self, **variables):
        """The section's last block must not pass while the fault lasts."""
        output = self.shell("sleep() { echo waits; exit; }\n" + BLOCKS[self.anchor][-1], **variables)
        self.assertTrue(output.endswith("waits\n"), output)

    def until_warned(self, server, text):
        """The warning must point to the section that the test follows."""
        pattern = rf" # .*{text}.*\(see \S+/runbook\.md#{self.anchor}\)"
        until(lambda: re.search(pattern, server.log()), f"{pattern!r} in the log")

    def write(self, shard, value="kept"):
        for key in keys_of(shard):
            until_served(shard.primary, "SET", key, value)
        self.assertEqual(shard.primary("WAIT", len(shard.replicas), 0), len(shard.replicas))

    def assert_keys(self, server, shard, value="kept"):
        server("READONLY")
        self.assertEqual(until_served(server, "MGET", *keys_of(shard)), [value] * KEYS)

    def until_linked(self, replica):
        until(lambda: replica.replication().get("master_link_status") == "up", "the replica to be in sync")

    def promote(self, replica):
        replica("CLUSTER", "FAILOVER", "TAKEOVER")
        until(lambda: replica.role == "master", "the takeover")


class Asynchronous(Case):
    def form(self, *sizes, **options):
        shards = super().form(*sizes, sync_replication="no", **options)
        for shard in shards:
            self.write(shard)
        return shards


class Nodes(Asynchronous):
    def replace_dead_node(self, shard, new):
        primary, dead = shard.members
        self.next_block(primary=primary, new=new, dead_id=dead.id)
        until(lambda: all(node is dead or dead.id not in node.nodes() for node in self.fleet.servers), "all to forget the dead node")
        self.assertRegex(self.next_block(primary=primary, node=new),
                         rf"(?s){address(primary)} [^\n]* 1 slaves.*All 16384 slots covered.*link_status:up")
        self.assert_keys(new, shard)

    @follows("a-node-is-down", 0, 1)
    def test_a_dead_node_is_replaced(self):
        shard, *_ = self.form(2, 1, 1)
        shard.replicas[0].kill()
        self.replace_dead_node(shard, self.start(sync_replication="no"))

    @follows("a-node-is-down", 0, 1)
    def test_a_dead_node_is_replaced_at_its_address_in_a_mixed_cluster(self):
        shard, *_ = self.form(2, 1, 1)
        self.join(self.fleet.redis())
        primary, dead = shard.members
        dead.kill()
        new = self.start(sync_replication="no", port=dead.port)
        until(lambda: "noaddr" in primary.nodes()[dead.id]["flags"], "the primary to notice another node at that address")
        self.replace_dead_node(shard, new)

    def damage_append_only_file(self, server, text):
        server.stop()
        path = max(pathlib.Path(server.directory, "appendonlydir").glob("*.incr.aof"))
        path.write_bytes(path.read_bytes().replace(text, text.upper(), 1))

    @follows("a-file-is-damaged", 0)
    def test_a_node_with_a_damaged_file_copies_its_shard(self):
        shard, = self.form(2, appendonly="yes")
        damaged, _ = shard.members
        self.damage_append_only_file(damaged, b"kept")
        damaged.start()
        self.until_warned(damaged, "serves no keys")
        self.next_block(node=damaged)
        self.assert_keys(damaged, shard)

    @follows("a-server-does-not-start")
    def test_the_command_in_the_message_truncates_the_only_append_only_file(self):
        shard, = self.form(1, appendonly="yes")
        self.write(shard, "after the damage")
        self.damage_append_only_file(shard.primary, b"after the damage")
        self.assertRaisesRegex(AssertionError, "ended with 5", shard.primary.start)
        self.until_warned(shard.primary, "does not match its checksum")
        self.shell(re.search("run `(.*)`", shard.primary.log())[1])
        shard.primary.start()
        self.assert_keys(shard.primary, shard)

    @follows("a-server-does-not-start", 0, 0, 1)
    def test_the_only_snapshot_is_replaced_from_a_backup(self):
        shard, other = self.form(1, 1, save="3600 1")
        node, backups = shard.primary, os.path.join(self.directory, "backups")
        self.shell("gossamer-backup snapshot $node $backups", node=node, backups=backups)
        until_served(other.primary, "DEL", *keys_of(other))
        # The procedure also works a second time on the same node.
        for _ in range(2):
            node.stop()
            pathlib.Path(node.directory, "dump.rdb").write_bytes(b"damaged")
            self.assertRaisesRegex(AssertionError, "ended with 5", node.start)
            self.next_block(dir=node.directory)
            node.start()
        self.next_block(node=node, backups=backups, first_slot=0, last_slot=8191)
        self.assert_keys(node, shard)
        self.assert_keys(other.primary, other, None)

    def test_a_damaged_nodes_conf_points_to_the_runbook(self):
        node = self.start()
        node.stop()
        pathlib.Path(node.directory, "nodes.conf").write_text("damaged", encoding="ascii")
        self.assertRaisesRegex(AssertionError, r"nodes\.conf.*\(see \S+/runbook\.md#a-server-does-not-start\)", node.start)

    @follows("a-node-has-keys-without-slots", 0)
    def test_the_only_node_gets_its_slots_back(self):
        shard, = self.form(1, appendonly="yes")
        self.lose_nodes_conf(shard.primary)
        self.next_block(node=shard.primary, first_slot=0, last_slot=16383)
        self.assert_keys(shard.primary, shard)

    def lose_nodes_conf(self, server):
        server.stop()
        pathlib.Path(server.directory, "nodes.conf").unlink()
        server.start()
        self.until_warned(server, "owns no hash slots")

    @follows("a-node-has-keys-without-slots", 1)
    def test_a_primary_without_replicas_rejoins_with_its_keys(self):
        shard, other, third = self.form(1, 1, 1, appendonly="yes")
        node, former_id = shard.primary, shard.primary.id
        self.lose_nodes_conf(node)
        self.next_block(node=node, primary=other.primary, former_id=former_id, first_slot=0, last_slot=5461)
        until(lambda: len(node.nodes()) == 3 and [0, 5461, node.port] in [
            [first, last, owner[1]] for first, last, owner in third.primary("CLUSTER", "SLOTS")], "the node to rejoin")
        for one in self.shards:
            self.assert_keys(one.primary, one)

    @follows("a-node-has-keys-without-slots", 2)
    def test_a_node_without_nodes_conf_rejoins(self):
        shard, = self.form(2, appendonly="yes")
        primary, node = shard.members
        former_id = node.id
        self.lose_nodes_conf(node)
        self.next_block(node=node, primary=primary, former_id=former_id, dir=node.directory)
        self.until_linked(node)
        self.assert_keys(node, shard)
        self.assertIn(b"kept", pathlib.Path(node.directory, "dump.rdb.before-flush").read_bytes())

    @follows("a-replica-does-not-sync", 0, 1, 3)
    def test_a_replica_with_a_wrong_password(self):
        shard, = self.form(2)
        primary, replica = shard.members
        primary("ACL", "SETUSER", "copy", "on", ">right one", "+@all")
        replica("CONFIG", "SET", "primaryuser", "copy", "primaryauth", "wrong")
        primary("CLIENT", "KILL", "TYPE", "replica")
        until(lambda: "WRONGPASS" in replica.log(), "the refusal")
        self.assertIn("master_link_status:down", self.next_block(replica=replica))
        self.next_block(replica=replica, password="right one")
        self.next_block(replica=replica)
        self.write(shard, "later")
        self.assert_keys(replica, shard, "later")

    @follows("a-replica-does-not-sync", 2, 3)
    def test_a_full_sync_that_overflows_its_buffer(self):
        shard, = self.form(1, repl_backlog_size="16kb", client_output_buffer_limit=("replica", "64kb", "0", "0"))
        primary = shard.primary
        primary("CONFIG", "SET", "rdb-key-save-delay", STALLED_US)
        replica = self.join(self.start(sync_replication="no"), primary)

        def overflows():
            return primary("SET", "large", "x" * 100_000) and primary.log().count("overcoming of output buffer limits")
        until(overflows, "the buffer to overflow")
        self.until_warned(primary, "output buffer limits")
        self.next_block(primary=primary)
        before = overflows()
        until(lambda: primary.replication()["connected_slaves"] == "1", "the next full sync")
        self.assertEqual([overflows() for _ in range(5)], [before] * 5)
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        self.next_block(replica=replica)
        self.assert_keys(replica, shard)

    @follows("memory-is-full", 0, 1)
    def test_memory_is_full(self):
        shard, = self.form(1)
        shard.primary("CONFIG", "SET", "maxmemory", 1)
        self.assertRaisesRegex(Reply, "^OOM", shard.primary, "SET", "key", 1)
        self.next_block(node=shard.primary)
        self.assertRegex(self.next_block(node=shard.primary), r"(?s)used_memory_human.*used_memory_rss_human.*maxmemory_human:8")
        self.assertEqual(shard.primary("SET", "key", 1), "OK")
        self.assert_keys(shard.primary, shard)

    @follows("clients-are-rejected", 0)
    def test_clients_are_rejected(self):
        if resource.getrlimit(resource.RLIMIT_NOFILE)[1] < 20_000:
            self.skipTest("the hard limit of open files is below what the page's maxclients needs")
        shard, = self.form(1)
        node = shard.primary
        node("CONFIG", "SET", "maxclients", 2)
        leaving = self.connect(node)
        leaving("PING")
        self.assertRaisesRegex(Reply, "max number of clients", self.connect(node).read)
        leaving.close()
        self.assertRegex(self.next_block(node=node), r"\d +addr=127\.0\.0\.1:")
        for _ in range(5):
            self.assert_keys(self.connect(node), shard)


class Failovers(Asynchronous):
    @follows("slots-are-not-served", 1, 1, 4)
    def test_all_addresses_have_changed(self):
        shards = self.form(1, 1, 1, appendonly="yes")
        node, *others = nodes = [shard.primary for shard in shards]
        ports = free_ports(len(nodes))
        for one in nodes:
            one.stop()
        for one, port in zip(nodes, ports):
            one.start(port=port)
        for other in others:
            self.next_block(node=node, other=other)
        self.next_block(replica=node)
        for shard in shards:
            self.assert_keys(shard.primary, shard)

    @follows("slots-are-not-served", 0, 2, 4)
    def test_a_replica_that_does_not_stand_is_forced(self):
        shard, *others = self.form(2, 1, 1, cluster_replica_no_failover="yes", cluster_require_full_coverage="yes")
        primary, replica = shard.members
        primary.kill()
        with detecting([replica, *(other.primary for other in others)]):
            until(lambda: "fail" in replica.nodes()[primary.id]["flags"], "the failure to be detected")
        self.assertRegex(self.next_block(node=replica, replica=replica), rf"(?s)^{primary.id} \S+ master,fail.*no-failover is set")
        self.next_block(replica=replica)
        self.next_block(replica=replica)
        self.assert_keys(replica, shard)

    @follows("slots-are-not-served", 3, 3, 4)
    def test_most_primaries_are_lost(self):
        shards = self.form(2, 2, 1, cluster_require_full_coverage="yes")
        for shard in shards[:2]:
            shard.primary.kill()
        for shard in shards[:2]:
            self.next_block(replica=shard.replicas[0])
        self.next_block(replica=shards[1].replicas[0])
        for shard in shards:
            self.assert_keys(shard.members[-1], shard)
            self.assertEqual(until_served(shard.members[-1], "SET", shard.tag, 1), "OK")

    @follows("a-primary-reports-a-standstill", 0, 1)
    def test_a_standstill(self):
        shard, second, third = self.form(2, 1, 1, enable_debug_command="yes")
        primary, replica = shard.members
        shorten_lease(primary, [replica, second.primary, third.primary], 2000)
        until(lambda: "Its lease lasts" in primary("CLUSTER", "EXPLAIN"), "the primary's first lease")
        auth_ack = 6
        replica("DEBUG", "DROP-CLUSTER-PACKET-FILTER", auth_ack)
        primary("CONFIG", "SET", "cluster-manual-failover-timeout", 5000)
        replica("CLUSTER", "FAILOVER")
        until(lambda: "It is fenced" in primary("CLUSTER", "EXPLAIN"), "the primary's vote")
        replica.kill()
        second.primary.kill()
        self.until_warned(primary, f"Standstill: {replica.id}")
        self.assertRaisesRegex(Reply, "^CLUSTERDOWN", primary, "GET", shard.tag)
        self.next_block(primary=primary)
        self.next_block(primary=primary)
        self.assert_keys(primary, shard)

    @follows("nodesconf-cannot-be-saved", 0, 1)
    def test_a_failover_needs_a_vote_that_cannot_be_saved(self):
        shard, full, third = self.form(2, 1, 1)
        (primary, replica), voter = shard.members, full.primary
        # A directory takes the name of the next temporary file.
        obstacle = pathlib.Path(voter.directory, f"nodes.conf.tmp-{voter.process.pid}")

        def obstructed():
            with contextlib.suppress(FileExistsError):
                obstacle.mkdir()
            return obstacle.is_dir()
        until(obstructed, "the current save to end")
        primary.kill()
        set_node_timeout([replica, voter, third.primary])
        self.until_warned(voter, "Cluster configuration not saved")
        self.assertEqual(replica.role, "slave")
        self.next_block(node=voter)
        until(lambda: replica.role == "master", "the election")
        self.assert_keys(replica, shard)
        self.assertRaises(Reply, voter, "CLUSTER", "SAVECONFIG")
        obstacle.rmdir()
        self.next_block(node=voter)
        saved = pathlib.Path(voter.directory, "nodes.conf")
        until(lambda: re.search(rf"{replica.id} \S+ master", saved.read_text(encoding="ascii")), "the new primary to be saved")


class Data(Asynchronous):
    @follows("a-shard-has-lost-every-copy", 0)
    def test_a_lost_shard_is_restored(self):
        lost, survivor, other = shards = self.form(2, 1, 1, cluster_require_full_coverage="yes")
        backups = os.path.join(self.directory, "backups")
        self.shell("gossamer-backup snapshot $node $backups", node=survivor.primary, backups=backups)
        for shard in shards:
            self.write(shard, "after the backup")
        for member in lost.members:
            member.kill()
        # The first of three shards has one slot more here than with redis-cli --cluster create.
        self.pending[0] = self.pending[0].replace("5460", "5461")
        self.next_block(primary=survivor.primary, lost_ids=" ".join(member.id for member in lost.members), backups=backups)
        self.assert_keys(survivor.primary, lost)
        for shard in (survivor, other):
            self.assert_keys(shard.primary, shard, "after the backup")

    @follows("a-slot-migration-was-interrupted", 0, 1)
    def test_a_half_migrated_slot_is_closed(self):
        shard, other = self.form(1, 1)
        source, target, slot = shard.primary, other.primary, cluster.slot_of(shard.tag)
        target("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
        source("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)
        source("MIGRATE", target.address, target.port, "", 0, 60_000, "KEYS", *keys_of(shard)[::2])
        self.assertRaisesRegex(Reply, "^TRYAGAIN", source, "MGET", *keys_of(shard))
        # The audit exits with 1, because this cluster would not survive the loss of a node.
        self.pending[0] = self.pending[0].strip() + " --json || test $? = 1"
        [item] = [item for item in json.loads(self.next_block(node=source))["advice"] if "slot" in item["title"]]
        self.assert_verification_waits(node=source)
        with contextlib.closing(Shell(self.directory, [source, target])) as shell:
            self.assertIsNone(shell.follow(item))
        self.next_block(node=source)
        self.assert_keys(target, shard)

    @follows("data-cannot-be-saved", 1)
    def test_a_first_rewrite_that_fails(self):
        shard, = self.form(1, rdbcompression="no")
        node = shard.primary
        node("SET", "large", "x" * 200_000)
        resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (100_000, resource.RLIM_INFINITY))
        node("CONFIG", "SET", "appendonly", "yes")
        self.until_warned(node, "rewrite failed")
        self.assert_verification_waits(node=node)
        resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY,) * 2)
        self.next_block(node=node)
        node.kill()
        self.assert_verification_waits(node=node)
        node.start(appendonly="yes")
        self.assert_keys(node, shard)

    @follows("data-cannot-be-saved", 0, 1)
    def test_a_full_disk(self):
        # The server inherits the mask, so a write beyond the limit fails and does not end it.
        before = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGXFSZ])
        try:
            shard, = self.form(1, appendonly="yes", save="3600 1", rdbcompression="no")
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, before)
        node, large = shard.primary, "x" * 200_000
        resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (100_000, resource.RLIM_INFINITY))
        node("SET", "large", large)
        node("BGSAVE")
        until(lambda: info(node)["rdb_last_bgsave_status"] == info(node)["aof_last_write_status"] == "err", "both files to fail")
        self.until_warned(node, "Background saving error")
        self.assertRaisesRegex(Reply, "^MISCONF", node, "SET", "key", 1)
        resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY,) * 2)
        self.next_block(node=node)
        self.next_block(node=node)
        self.assertEqual(node("SET", "key", 1), "OK")
        node.kill()
        node.start()
        self.assert_keys(node, shard)
        self.assertEqual(node("GET", "large"), large)

    @follows("writes-may-be-missing", 0)
    def test_keys_are_recovered_from_a_replica_that_came_late(self):
        shard, = self.form(2, save="3600 1")
        primary, replica = shard.members
        replica("SAVE")
        replica.kill()
        primary.kill()
        primary.start(cluster_data_check_timeout=100)
        self.until_warned(primary, "Serving data that may lack acknowledged writes")
        rewritten, *missing = keys_of(shard)
        until_served(primary, "SET", rewritten, "newer")
        self.assertEqual(primary("EXISTS", *missing), 0)
        replica.start()
        self.until_warned(replica, "The dataset was saved to")
        [file] = pathlib.Path(replica.directory).glob("dump.rdb.newer-*[0-9]")
        self.next_block(file=file, node=primary)
        self.assertEqual(primary("MGET", rewritten, *missing), ["newer"] + ["kept"] * len(missing))


class Synchronous(Case):
    def shard(self, size, spares, **options):
        shard, = self.form(size, spares=spares, **options)
        self.write(shard)
        return shard

    @follows("sync_missing-is-not-empty", 0, 1, 3)
    def test_too_few_replicas(self):
        shard = self.shard(2, 1, min_sync_replicas=1, sync_replica_timeout=1000)
        primary, replica = shard.members
        replica.kill()
        until_sync(primary, down=1)
        self.until_warned(primary, "fewer replicas are in sync")
        self.assertRaisesRegex(Reply, "^NOSYNCREPLICAS", primary, "SET", "key", 1)
        self.assertIn("sync_missing:fewer replicas are in sync", self.next_block(node=primary))
        self.assert_verification_waits(primary=primary)
        self.next_block(primary=primary)
        self.next_block(primary=primary)
        self.assertEqual(until_served(primary, "SET", "key", 1), "OK")
        self.assert_keys(primary, shard)

    @follows("sync_missing-is-not-empty", 0, 2, 3)
    def test_a_replica_has_to_take_over(self):
        shard = self.shard(2, 1, cluster_replica_no_failover="yes")
        primary, replica = shard.members
        primary.kill()
        until_missing(replica, "makes it take over")
        self.until_warned(replica, "makes it take over")
        self.assertIn("makes it take over", self.next_block(node=replica))
        self.next_block(replica=replica)
        self.next_block(primary=replica)
        self.assert_keys(replica, shard)

    @follows("no-complete-copy-is-left", 0, 1)
    def test_all_copies_have_crashed(self):
        shard = self.shard(2, 1, save="3600 1")
        primary, replica = shard.members
        primary("SAVE")
        self.write(shard, "in the later snapshot")
        replica("SAVE")
        self.write(shard, "in no snapshot")
        for member in shard.members:
            member.pause()
        for member in shard.members:
            member.kill()
        for member in shard.members:
            member.start()
        until_missing(primary, f"this node may lack acknowledged writes.*ACCEPT-LOSS to {replica.id}")
        until_missing(replica, "ACCEPT-LOSS to this node")
        self.assertIn("ACCEPT-LOSS to this node", self.next_block(node=replica))
        self.next_block(node=replica)
        shard.until_whole()
        for member in shard.members:
            self.assert_keys(member, shard, "in the later snapshot")

    def assert_survives_its_primary(self, shard):
        primary, replica = shard.members
        self.write(shard, "last")
        primary.kill()
        self.promote(replica)
        self.assert_keys(replica, shard, "last")

    @follows("a-committee-lacks-seats", 0, 2)
    def test_a_witness_is_added(self):
        primary, replica = self.start(), self.start()
        self.fleet.form([primary], [replica])
        replica("CLUSTER", "REPLICATE", primary.id)
        until_missing(primary, "failover needs a committee of three nodes|no in-sync replica would take over")
        self.next_block(primary=primary, new=self.start())
        self.next_block(primary=primary)
        self.assert_survives_its_primary(cluster.Shard(0, [primary, replica], "tag", sync=True))

    @follows("a-committee-lacks-seats", 1, 2)
    def test_a_lost_committee_is_replaced(self):
        shard = self.shard(2, 3)
        primary = shard.primary
        until_sync(primary, committee_seats=5, record_confirmed=1)
        for witness in self.spares:
            witness.kill()
        for witness in self.spares:
            cluster.erase_data(witness, "sync.conf")
            witness.start()
        until_missing(primary, "^the committee has no majority, ")
        self.assert_verification_waits(primary=primary)
        self.next_block(primary=primary, key="probe")
        self.next_block(primary=primary)
        self.assert_keys(primary, shard)
        until_sync(primary, committee_seats=5, record_confirmed=1, missing="")
        self.assert_survives_its_primary(shard)

    def migrate(self, source, target):
        slot = cluster.slot_of(source.tag)
        source.primary("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", target.primary.id)
        return slot

    @follows("a-slot-handover-is-stuck", 0, 2)
    def test_the_target_is_lost_before_it_answers(self):
        source, target = self.form(1, 1, spares=3)
        self.write(source)
        for shard in self.shards:
            until_sync(shard.primary, committee_seats=5, record_confirmed=1)
        # Without its witnesses, the source cannot confirm the release, so the target never hears of it.
        for witness in self.spares:
            witness.pause()
        self.migrate(source, target)
        until(lambda: " release=" in pathlib.Path(source.primary.directory, "sync.conf").read_text(encoding="ascii"), "the release")
        target.primary.kill()
        for witness in self.spares:
            witness.resume()
        until_missing(source.primary, "has not said whether it has taken")
        self.assertRaisesRegex(Reply, "^TRYAGAIN", source.primary, "GET", source.tag)
        self.next_block(source=source.primary)
        self.next_block(source=source.primary, key=source.tag)
        self.assert_keys(source.primary, source)

    @follows("a-slot-handover-is-stuck", 1, 2)
    def test_the_target_is_lost_before_it_claims_the_slots(self):
        source, target = self.form(1, 1, spares=3, enable_debug_command="yes")
        self.write(source)
        others, all_packets, no_packets = [source.primary, *self.spares], -2, -1
        for node in others:
            node("DEBUG", "DROP-CLUSTER-PACKET-FILTER", all_packets)
        slot = self.migrate(source, target)
        until_missing(source.primary, "another shard has taken 1 slots but has not claimed them")
        target.primary.kill()
        until(lambda: not any(target.primary.id in link for node in others for link in node("CLUSTER", "LINKS") if "from" in link),
              "the target's last messages to be dropped")
        for node in others:
            node("DEBUG", "DROP-CLUSTER-PACKET-FILTER", no_packets)
        self.next_block(source=source.primary, first_slot=slot, last_slot=slot)
        self.next_block(source=source.primary, key=source.tag)
        self.assert_keys(source.primary, source, None)
        self.write(source, "again")
        self.assert_keys(source.primary, source, "again")


if __name__ == "__main__":
    case.main()
