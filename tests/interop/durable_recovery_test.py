#!/usr/bin/env python3
"""Synchronous replication keeps the best copy, explains a stall, and serves through planned operations.

The node timeout is longer than any test waits, so no shard recovers because it expires.

usage: durable_recovery_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import os
import pathlib
import re
import select
import shutil
import time

import case
from durable import cluster, fixture
from durable.cluster import cut_append_only_file, sync_info
from durable.fixture import full_syncs, until_missing, until_served, until_sync
from durable.history import OK
from servers import PATIENCE_MS, Client, Reply, edit_state_file, free_ports, info, until, until_agree

ACCEPT_LOSS = ("CLUSTER", "FAILOVER", "ACCEPT-LOSS")
# With this delay for each key, saving or loading lasts until the test lifts it.
STALLED_US = 1_000_000_000


def cut_power(*members):
    """The next start finds that the machine has rebooted."""
    for member in members:
        member.pause()
    for member in members:
        member.kill()
        edit_state_file(member, "sync.conf", r"boot=\S+", "boot=earlier")


def lose_files(member, *patterns):
    for pattern in patterns:
        for path in pathlib.Path(member.directory).glob(pattern):
            path.unlink()


class AcceptLoss(fixture.PatientCase):
    def test_refused_beside_a_primary_that_serves(self):
        primary, _ = self.pair()
        primary("SET", "key", "new")
        primary("CONFIG", "SET", "rdb-key-save-delay", STALLED_US)
        new = self.join(self.start(), primary)
        until_sync(new, in_sync_copies=2)
        self.assertRaises(Reply, new, *ACCEPT_LOSS)
        until_missing(new, "it is syncing")
        self.assertRaisesRegex(Reply, f"has a primary.*:{primary.port}", new, *ACCEPT_LOSS)
        self.assertEqual(primary("GET", "key"), "new")

    def assert_only_accepted_by(self, better, worse):
        better.start()
        worse.start()
        self.assertRaises(Reply, worse, *ACCEPT_LOSS)
        until_missing(worse, f"ACCEPT-LOSS to {better.id}")
        self.assertRaisesRegex(Reply, f":{better.port}.* has more recent data", worse, *ACCEPT_LOSS)
        until_missing(better, "ACCEPT-LOSS to this node")
        self.assertEqual(better(*ACCEPT_LOSS), "OK")
        self.assert_all_copies_have("key", "new")

    def test_refused_beside_an_asynchronous_member_with_more_data(self):
        primary, replica = self.pair()
        foreign = self.join(self.fleet.redis(cluster_replica_no_failover="yes"), primary)
        primary("SET", "key", "new")
        until(lambda: foreign("DBSIZE") == 1, "the write to arrive")
        replica.kill()
        primary.kill()
        primary.start()
        until_missing(primary, f"{foreign.id}.* has more recent data")
        self.assertRaisesRegex(Reply, "has more recent data", primary, *ACCEPT_LOSS)
        foreign("SAVE")
        primary.kill()
        shutil.copy(os.path.join(foreign.directory, "dump.rdb"), primary.directory)
        primary.start()
        until_missing(primary, "ACCEPT-LOSS to this node")
        primary(*ACCEPT_LOSS)
        self.assertEqual(until_served(primary, "GET", "key"), "new")

    def test_refused_beside_a_longer_log(self):
        primary, replica = self.pair(appendonly="yes")
        primary("SET", "key", "old")
        primary("SET", "key", "new")
        cut_power(primary, replica)
        cut_append_only_file(primary, b"*3\r\n")
        self.assert_only_accepted_by(replica, primary)

    def test_refused_on_a_deposed_primary_with_the_longer_log(self):
        deposed, successor = self.pair(appendonly="yes")
        deposed("SET", "key", "old")
        # Without the witness, the primary cannot drop its replica.
        self.spares[0].pause()
        successor.pause()
        self.connect(deposed).send("SET", "key", "unacknowledged" * 1000)
        until(lambda: int(info(deposed)["aof_current_size"]) > 14000, "the write to reach the file")
        cut_power(deposed)
        successor.kill()
        self.spares[0].resume()
        successor.start(sync_replica_timeout=200, sync_restart_alone="yes")
        with contextlib.suppress(Reply):  # It may have taken over by itself.
            successor("CLUSTER", "FAILOVER", "TAKEOVER")
        until_served(successor, "SET", "key", "new")
        cut_power(successor)
        self.assert_only_accepted_by(successor, deposed)

    def test_the_loser_of_two_commands_does_not_replace_the_winner(self):
        loser, winner = sorted(self.pair(appendonly="yes"), key=lambda member: member.id)
        witness = self.spares[0]
        cut_power(loser, winner)
        witness.kill()
        for member, value, end in ((loser, "longer" * 1000, cut_power), (winner, "new", type(winner).kill)):
            member.start()
            until_missing(member, "ACCEPT-LOSS to this node")
            member(*ACCEPT_LOSS)
            until_served(member, "SET", "key", value)
            end(member)
        witness.start()
        loser.start()
        winner.start()
        self.assert_all_copies_have("key", "new")


class Files(fixture.PatientCase):
    def test_a_primary_on_a_restored_volume_is_replaced(self):
        primary, _ = self.pair(appendonly="yes")
        primary("SET", "key", "old")
        primary.stop()
        snapshot = shutil.copytree(primary.directory, os.path.join(self.directory, "snapshot"))
        primary.start()
        self.settle()
        if primary.role != "master":
            self.fail_over(self.shards[0])
        primary("SET", "key", "new")
        primary.kill()
        shutil.rmtree(primary.directory)
        shutil.move(snapshot, primary.directory)
        primary.start()
        self.assert_all_copies_have("key", "new")

    def test_a_primary_with_a_shortened_file_waits_for_a_replica_that_loads(self):
        primary, replica = self.pair(appendonly="yes", appendfsync="always", cluster_data_check_timeout=PATIENCE_MS)
        for number in range(1000):
            primary("SET", number, "x" * 2000)
        primary("SET", "key", "new")
        cut_power(primary, replica)
        cut_append_only_file(primary, b"*3\r\n")
        replica.launch(key_load_delay=20_000)
        primary.start(sync_replica_timeout=200)
        # Longer than a primary waits for a copy that does not answer at all.
        time.sleep(2)
        self.assertNotEqual(sync_info(primary)["state"], "serving")
        replica("CONFIG", "SET", "key-load-delay", 0)
        replica.until_loaded()
        self.assert_all_copies_have("key", "new")

    def damage_files(self, shortened, unproven, *lost_files):
        """Leaves both members down. The witnesses restart, so that they do not know of the last write."""
        primary = self.shards[0].primary
        primary("SET", "key", "old")
        primary("SET", "key", "new")
        shortened.pause()
        cut_power(unproven)
        shortened.kill()
        for witness in self.spares:
            witness.kill()
            witness.start()
        cut_append_only_file(shortened, b"*3\r\n")
        lose_files(unproven, *lost_files)

    def assert_unproven_log_is_copied(self, shortened, unproven, *lost_files):
        self.damage_files(shortened, unproven, *lost_files)
        unproven.start()
        shortened.start()
        self.assert_all_copies_have("key", "new")
        self.assertEqual(full_syncs(shortened, unproven), 0)

    def test_a_shortened_primary_copies_a_replica_without_a_proof(self):
        self.assert_unproven_log_is_copied(*self.pair(appendonly="yes"))

    def test_a_shortened_primary_copies_a_replica_without_state_files(self):
        self.assert_unproven_log_is_copied(*self.pair(appendonly="yes"), "sync.conf*")

    def test_a_shortened_primary_copies_a_replica_that_has_only_the_saved_mode(self):
        primary, replica = self.pair(appendonly="yes")
        self.damage_files(primary, replica, "sync.conf*")
        replica.start(sync_replication="no")
        primary.start()
        self.assert_all_copies_have("key", "new")

    def test_a_member_without_any_sign_of_the_mode_reports_its_offset_at_once(self):
        primary, replica = self.pair(appendonly="yes")
        primary("SET", "key", "new")
        offset, shard = primary.replication()["master_repl_offset"], sync_info(primary)["record_id"]
        primary.kill()
        replica.kill()
        lose_files(replica, "sync.conf*", "nodes.conf.mode")
        replica.start(sync_replication="no")
        self.assertIn(f" offset={offset} ", replica("REPLCONF", "SYNC", replica.id, f"v2=query about={shard} in-term=0"))

    def test_a_primary_with_files_from_an_earlier_term_copies_a_replica_without_state_files(self):
        replica, primary = self.pair(appendonly="yes")
        replica("SET", "first", "value")
        replica("SET", "second", "value")
        self.fail_over(self.shards[0])
        self.damage_files(primary, replica, "sync.conf*")
        cut_append_only_file(primary, b"*3\r\n$3\r\nSET\r\n$6\r\nsecond")
        replica.start()
        primary.start()
        self.assert_all_copies_have("key", "new")

    def test_the_successor_of_a_primary_without_state_files_does_not_wait_for_a_dead_replica(self):
        shard, = self.form(3, spares=2, appendonly="yes", sync_witnesses=3, cluster_data_check_timeout=10 * PATIENCE_MS)
        primary, replica, dead = shard.members
        dead.kill()
        primary("CONFIG", "SET", "sync-replica-timeout", 200)
        until_served(primary, "SET", "key", "first")
        primary("CONFIG", "SET", "sync-replica-timeout", PATIENCE_MS)
        self.damage_files(replica, primary, "sync.conf*")
        primary.start()
        replica.start(sync_replica_timeout=200)
        self.assertEqual(until_served(replica, "SET", "key", "last", "GET"), "new")

    def test_a_shortened_primary_copies_a_replica_without_state_files_that_does_not_fail_over(self):
        self.assert_unproven_log_is_copied(*self.pair(appendonly="yes", cluster_replica_no_failover="yes"), "sync.conf*")

    def test_a_shortened_replica_copies_a_primary_that_would_not_fail_over(self):
        primary, replica = self.pair(appendonly="yes")
        self.damage_files(replica, primary)
        primary.start(cluster_replica_no_failover="yes")
        replica.start()
        self.assert_all_copies_have("key", "new")

    def test_a_witness_that_has_lost_its_state_file_gets_a_seat_again(self):
        primary, _ = self.pair()
        witness = self.spares[0]
        version = int(sync_info(primary)["record_version"])
        witness.kill()
        lose_files(witness, "sync.conf")
        witness.start()
        until(lambda: int(sync_info(primary)["record_version"]) > version, "the lost seat to be replaced")
        until_sync(primary, committee_seats_up=3, missing="")

    def test_a_witness_shows_that_the_only_copy_was_shortened(self):
        primary = self.form(1, spares=2, appendonly="yes")[0].primary
        primary("SET", "key", "old")
        primary("SET", "key", "new")
        query = f"v2=query about={sync_info(primary)['record_id']} in-term=0"
        hint = f"+committed={primary.replication()['master_repl_offset']} "
        until(lambda: all(hint in node("REPLCONF", "SYNC", node.id, query) for node in self.spares), "the witnesses to learn of the commit")
        primary.kill()
        cut_append_only_file(primary, b"*3\r\n")
        primary.start()
        until_missing(primary, "shortened or restored.*ACCEPT-LOSS to this node")
        self.assertRaisesRegex(Reply, "CLUSTERDOWN", primary, "GET", "key")
        primary(*ACCEPT_LOSS)
        self.assertEqual(until_served(primary, "GET", "key"), "old")

    def test_a_shortened_replica_copies_a_primary_without_a_proof(self):
        self.assert_unproven_log_is_copied(*reversed(self.pair(appendonly="yes")))

    def test_a_shortened_primary_does_not_overwrite_an_ineligible_replica(self):
        primary, replica = self.pair(appendonly="yes")
        replica("CONFIG", "SET", "sync-eligible", "no")
        until_sync(primary, in_sync_copies=1, record_confirmed=1)
        primary("SET", "key", "old")
        primary("SET", "key", "new")
        self.assertEqual(primary("WAIT", 1, 0), 1)
        primary.kill()
        cut_append_only_file(primary, b"*3\r\n")
        primary.start()
        # That depends on whether a heartbeat has told the committee of the last write.
        until(lambda: re.search(f"state:serving|ACCEPT-LOSS to {replica.id}", primary("INFO", "sync")), "the primary to find the damage")
        if sync_info(primary)["state"] == "serving":
            self.assertEqual(until_served(primary, "GET", "key"), "new")
        else:
            replica(*ACCEPT_LOSS)
            self.assertEqual(until_served(replica, "GET", "key"), "new")

    def test_a_replica_joins_only_with_its_append_only_file(self):
        primary, _ = self.pair()
        primary("SET", "key", "old")
        new = self.start(appendonly="yes", appendfsync="always", repl_diskless_load="swapdb", rdb_key_save_delay=STALLED_US)
        self.join(new, primary)
        until_missing(new, "writing its append-only file")
        primary("SET", "key", "new")
        self.assertNotIn(new.id, sync_info(primary)["in_sync_nodes"])
        self.assertRaisesRegex(Reply, "not in the in-sync set", new, "CLUSTER", "FAILOVER")
        new("CONFIG", "SET", "rdb-key-save-delay", 0)
        until_sync(new, is_in_sync=1, durability="synced")


class Reports(fixture.PatientCase):
    def test_a_shard_that_is_down(self):
        primary, replica = self.pair(appendonly="yes")
        primary("SET", "key", 1)
        cut_power(primary, replica)
        cluster.erase_data(replica)
        replica.start()
        primary.start()
        until(lambda: re.search("# .*the shard is down.*ACCEPT-LOSS", primary.log()), "a warning in the log")
        self.assertEqual(primary.info()["cluster_state"], "fail")
        self.assertIn(f"127.0.0.1 {replica.port}", primary.info()["cluster_sync_missing"])
        self.assertEqual([info(member)["cluster_sync_down"] for member in (primary, replica)], ["1", "0"])
        until_missing(primary, "ACCEPT-LOSS to this node")
        primary(*ACCEPT_LOSS)
        self.settle()
        self.assertEqual(sync_info(primary)["down"], "0")
        self.assertNotIn("cluster_sync_missing", primary.info())

    def test_the_reason_of_a_tls_failure(self):
        (key, certificate), (_, wrong) = self.make_certificate("node"), self.make_certificate("wrong")
        primary, replica, witness = (self.start(tls_port=port, tls_cert_file=certificate, tls_key_file=key, tls_replication="yes",
                                                tls_ca_cert_file=certificate) for port in free_ports(3))
        cluster.form(self.fleet, [[primary, replica]], [witness])
        primary("CONFIG", "SET", "tls-ca-cert-file", wrong, "sync-replica-timeout", 200)
        witness("CLIENT", "KILL", "TYPE", "normal")
        until_missing(primary, r"127\.0\.0\.1:\d+ does not answer: .*certificate")

    def test_a_member_without_the_mode_that_could_be_elected(self):
        primary, _ = self.pair()
        foreign = self.join(self.fleet.redis(), primary)
        until_missing(primary, f"{foreign.id}.*cluster-replica-no-failover yes")
        foreign("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        until_sync(primary, missing="")


class Commands(fixture.PatientCase):
    def test_a_new_node_refuses_setslot(self):
        primary, _ = self.pair()
        new, = self.spares
        self.assertRaisesRegex(Reply, "MIGRATESLOTS", new, "CLUSTER", "SETSLOT", 0, "IMPORTING", primary.id)
        self.assertEqual(new.nodes()[new.id]["open"], "")
        self.assertEqual(new("CLUSTER", "SETSLOT", 0, "STABLE"), "OK")

    def test_a_new_node_that_restarts_with_functions_takes_slots(self):
        primary, _ = self.pair(save="3600 1")
        new, = self.spares
        new("FUNCTION", "LOAD", "#!lua name=app\nredis.register_function('one', function() return 1 end)")
        new.stop()
        new.start()
        self.settle()
        primary("SET", "key", "moved")
        slot = cluster.slot_of("key")
        primary("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", new.id)
        self.assertEqual(until_served(new, "GET", "key"), "moved")

    def test_clusterscan_waits_for_the_writes_of_later_slots(self):
        primary, replica = self.pair()
        cursor = primary("CLUSTERSCAN", 0)[0]
        replica("CLIENT", "PAUSE", PATIENCE_MS, "WRITE")
        self.connect(primary).send("SET", "key", 1)
        until_sync(primary, held_clients=1)
        reader = self.connect(primary)
        reader.send("CLUSTERSCAN", cursor, "COUNT", 1000)
        # Any read waits while the read lease is renewed, so the reply gets time to arrive.
        self.assertEqual(select.select([reader], [], [], 0.5)[0], [])
        replica("CLIENT", "UNPAUSE")
        self.assertEqual(reader.read()[1], ["key"])


class Restarts(fixture.PatientCase):
    def test_the_shard_returns_while_its_witnesses_are_at_maxclients(self):
        shard, *others = self.form(2, 1, 1, spares=1, save="3600 1")
        primary, replica = shard.members
        until_sync(primary, committee_seats_up=5, record_confirmed=1)
        until_sync(replica, committee_seats=5)
        with self.load([shard]):
            self.fail_over(shard)
            for witness in (*(other.primary for other in others), *self.spares):
                witness("CONFIG", "SET", "maxclients", 1)
            replica.stop()
            replica.start()

    def test_an_idle_shard_fails_back_by_partial_syncs(self):
        for mode in ("yes", "no"):
            with self.subTest(sync_replication=mode):
                shard, = self.form(2, spares=1, sync_replication=mode, repl_ping_replica_period=3600, repl_timeout=7200)
                shard.primary("SET", "key", 1)
                before = full_syncs(*shard.members)
                for _ in range(3):
                    self.fail_over(shard)
                self.assertEqual(full_syncs(*shard.members), before)

    def test_members_that_crash_return_by_partial_syncs(self):
        shard, = self.form(3, appendonly="yes", min_sync_replicas=1)
        for member in shard.members[:2]:
            until_served(shard.primary, "INCR", "key")
            before = full_syncs(*shard.members) - full_syncs(member)
            member.kill()
            member.start()
            self.settle()
            self.assertEqual(full_syncs(*shard.members), before)
        self.assert_all_copies_have("key", "2")

    def test_a_replica_continues_in_the_database_of_the_stream(self):
        for mode in ("yes", "no"):
            with self.subTest(sync_replication=mode):
                primary, replica = self.pair(appendonly="yes", cluster_databases=2, sync_replication=mode)
                before = full_syncs(primary)
                primary("SELECT", 1)
                for count in ("1", "2", "3"):
                    replica.stop()
                    primary("INCR", "key")
                    replica.start()
                    self.settle()
                    self.assertEqual(primary("WAIT", 1, 0), 1)
                    replica("READONLY")
                    replica("SELECT", 1)
                    self.assertEqual(replica("GET", "key"), count)
                self.assertEqual(full_syncs(primary), before)

    def test_an_asynchronous_primary_continues_unless_its_file_was_edited(self):
        primary, replica = self.pair(appendonly="yes", sync_replication="no")
        primary("SET", "key", "written")
        for value, syncs in (("written", 0), ("changed", 1)):
            primary.stop()
            path = max(pathlib.Path(primary.directory, "appendonlydir").glob("*.incr.aof"))
            if value != "written":
                path.write_bytes(re.sub(rb"#BATCH:.*\n", b"", path.read_bytes()).replace(b"written", value.encode()))
            primary.start()
            until_served(primary, "INCR", "count")
            self.assertEqual(primary("WAIT", 1, 0), 1)
            self.assert_all_copies_have("key", value)
            self.assertEqual(full_syncs(primary, replica), syncs)

    def test_sigterm_hands_over_to_an_in_sync_replica(self):
        primary = self.form(1, 1, 1, shutdown_on_sigterm="failover")[0].primary
        ineligible = self.join(self.start(sync_eligible="no"), primary)
        until(lambda: ineligible.replication()["master_link_status"] == "up", "the first replica to connect")
        eligible = self.join(self.start(sync_replica_timeout=200), primary)
        until_sync(primary, in_sync_copies=2, record_confirmed=1, missing="")
        until_sync(eligible, is_in_sync=1)
        until_agree(self.fleet.servers, "all to know the replicas")
        primary("SET", "b", "new")
        primary.stop()
        self.assertIn(f"{eligible.id} was asked to take over", primary.log())
        self.assertEqual(until_served(eligible, "GET", "b"), "new")

    def test_a_replica_leaves_the_set_before_it_shuts_down(self):
        primary, replica = self.pair()
        self.spares[0].kill()
        replica.stop()
        self.assertEqual(sync_info(primary)["in_sync_nodes"], primary.id)
        self.assertEqual(primary("SET", "key", 1), "OK")

    def test_a_successor_takes_a_long_tail_from_a_copy_that_is_ahead(self):
        shard, = self.form(3, appendonly="yes", min_sync_replicas=1, cluster_databases=2)
        primary, behind, ahead = shard.members
        before = full_syncs(behind, ahead)
        writer = self.connect(primary)
        writer("SELECT", 1)
        writer("SET", "key", "")
        behind("CLIENT", "PAUSE", PATIENCE_MS, "WRITE")
        writer.send("APPEND", "key", "x" * 3_000_000)
        until(lambda: int(sync_info(ahead)["data_offset"]) > 3_000_000, "the write to reach one replica")
        primary.kill()
        until(lambda: behind.replication()["master_link_status"] == "down", "the other one to discard it")
        behind("CLIENT", "UNPAUSE")
        behind("CLUSTER", "FAILOVER", "TAKEOVER")
        behind("SELECT", 1)
        primary.start()
        self.settle()
        self.assertEqual(full_syncs(behind, ahead), before)
        self.assertEqual(until_served(behind, "APPEND", "key", "y"), 3_000_001)
        behind.kill()
        behind.start()
        behind("READONLY")
        behind("SELECT", 1)
        self.assertEqual(until_served(behind, "STRLEN", "key"), 3_000_001)


class EnableByRestart(fixture.PatientCase):
    @contextlib.contextmanager
    def enabling(self, size):
        """Yields an asynchronous shard under load. Afterwards it must be in the mode, with all its writes."""
        shard, = self.form(size, spares=3 - size, sync_replication="no", save="3600 1")
        with self.load([shard]) as self.workload:
            yield shard
            until_sync(shard.primary, state="serving", in_sync_copies=size, record_confirmed=1)

    def restart(self, *nodes):
        for node in nodes:
            node.stop()
        for node in nodes:
            node.start(sync_replication="yes")
        self.settle()
        self.workload.until_write(self.shards[0])

    def test_replicas_first(self):
        with self.enabling(2) as shard:
            primary, replica = shard.members
            self.restart(replica)
            self.fail_over(shard)
            self.workload.until_write(shard, [replica])
            self.restart(primary)

    def test_primaries_first(self):
        with self.enabling(2) as shard:
            for member in shard.members:
                self.restart(member)

    def test_a_shard_without_replicas(self):
        with self.enabling(1) as shard:
            self.restart(shard.primary)

    def test_the_primary_serves_while_a_replica_is_down(self):
        primary, replica = self.pair(sync_replication="no", appendonly="yes")
        replica.kill()
        primary.stop()
        primary.start(sync_replication="yes", cluster_data_check_timeout=100)
        until_served(primary, "SET", "key", "new")
        primary.kill()
        primary.start(sync_replication="yes")
        self.assertEqual(until_served(primary, "GET", "key"), "new")
        until_missing(primary, f"enabling waits until the member {replica.id}")
        replica.start(sync_replication="yes")
        until_sync(primary, state="serving", in_sync_copies=2, record_confirmed=1)
        self.assert_all_copies_have("key", "new")

    def test_files_from_before_the_mode_do_not_serve_while_a_witness_has_the_record(self):
        primary, replica = self.pair(sync_replication="no", appendonly="yes")
        primary.stop()
        snapshot = shutil.copytree(primary.directory, os.path.join(self.directory, "snapshot"))
        primary.start(sync_replication="yes")
        until_sync(primary, in_sync_copies=2, committee_seats=3, record_confirmed=1)
        replica.pause()
        primary.kill()
        replica.kill()
        shutil.rmtree(primary.directory)
        shutil.move(snapshot, primary.directory)
        primary.start(sync_replication="yes")
        until_missing(primary, "may lack acknowledged writes")

    def test_all_at_once(self):
        with self.enabling(2):
            self.restart(*self.fleet.servers)


class Passwords(fixture.PatientCase):
    def everywhere(self, *command):
        for server in self.fleet.servers:
            server(*command)

    def test_rotation_under_load(self):
        shard, = self.form(2, spares=1, user=("app", "on", ">app", "~*", "+@all"))
        self.everywhere("CONFIG", "SET", "requirepass", "old", "primaryauth", "old")

        def connect(*address, **options):
            client = Client(*address, **options)
            client("AUTH", "app", "app")
            return client
        with self.load([shard], connect) as workload:
            for step in (("ACL", "SETUSER", "default", ">new"), ("CONFIG", "SET", "primaryauth", "new"),
                         ("CONFIG", "SET", "requirepass", "new")):
                for server in self.fleet.servers:
                    server(*step)
                    workload.until_write(shard)
            self.assertEqual({operation.error for operation in workload.history.operations if operation.outcome != OK}, set())
            # Only new links between the nodes use the password.
            self.everywhere("CLIENT", "KILL", "USER", "default")
            workload.until_write(shard)
            self.settle()
            for member in shard.members:
                until_sync(member, missing="")
            self.fail_over(shard)
        self.assertEqual([server("ACL", "LOG") for server in self.fleet.servers], [[]] * 3)


if __name__ == "__main__":
    case.main()
