#!/usr/bin/env python3
"""Neither a failing disk nor a needless full sync stops a shard with synchronous replication.

usage: durable_stalls_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import re
import resource
import select
import signal
import time

import case
from durable import fixture
from durable.cluster import sync_info
from durable.fixture import full_syncs, until_missing, until_served, until_sync
from servers import PATIENCE_MS, Reply, info, until


class FailingDisks(fixture.PatientCase):
    # sync.conf is smaller, and can still be saved.
    LIMIT = 50_000

    def start(self, **options):
        # The server inherits the mask, so a write beyond the limit fails and does not end it.
        before = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGXFSZ])
        try:
            return super().start(**{"sync_replica_timeout": 500, **options})
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, before)

    def test_a_replica_whose_append_only_file_fails_is_dropped(self):
        primary, replica = self.pair(appendonly="yes")
        self.limit_files(replica, self.LIMIT)
        primary("SET", "key", "x" * self.LIMIT)
        self.assertNotIn(replica.id, sync_info(primary)["in_sync_nodes"])
        until_missing(primary, f"{replica.id}.* cannot write its append-only file")
        until_missing(replica, "cannot write its append-only file")
        self.limit_files(replica, resource.RLIM_INFINITY)
        self.assert_all_copies_have("key", "x" * self.LIMIT)

    def test_committed_data_stay_readable_while_either_file_fails(self):
        primary, replica = self.pair(appendonly="yes", min_sync_replicas=1)
        primary("SET", "quiet", "old")
        primary("SET", "other", "slot")
        for member in (replica, primary):
            self.limit_files(member, self.LIMIT)
            writer = self.connect(primary)
            writer.send("SET", "key", "x" * self.LIMIT)
            until_sync(primary, down=1)
            self.assertEqual(until_served(primary, "GET", "quiet"), "old")
            self.assertEqual(primary("EVAL_RO", "return {redis.call('GET', 'quiet'), redis.call('GET', 'other')}", 0), ["old", "slot"])
            self.assertRaisesRegex(Reply, "NOSYNCREPLICAS|CLUSTERDOWN", primary, "GET", "key")
            for command in (("SET", "quiet", "new"), ("KEYS", "*"), ("RANDOMKEY",)):
                self.assertRaises(Reply, primary, *command)
            self.assertEqual(select.select([writer], [], [], 0)[0], [])
            self.limit_files(member, resource.RLIM_INFINITY)
            self.assertEqual(writer.read(), "OK")
            until_sync(primary, down=0)

    def test_a_shutdown_on_a_full_disk_keeps_the_proof(self):
        primary, = self.form(1, spares=2, appendonly="yes")[0].members
        primary("SET", "key", "old")
        self.limit_files(primary, self.LIMIT)
        self.connect(primary).send("SET", "pending", "x" * self.LIMIT)
        until_sync(primary, down=1)
        primary.stop()
        primary.start()
        self.assertEqual(until_served(primary, "GET", "key"), "old")

    def test_reads_go_on_while_expirations_cannot_commit(self):
        primary, _ = self.pair(appendonly="yes", min_sync_replicas=1, enable_debug_command="yes")
        primary("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        primary("SET", "{a}quiet", "a")
        primary("SET", "{b}quiet", "b")
        primary("PFADD", "counter", 1, 2)
        primary("HSET", "hash", "kept", 1, "expires", 1)
        primary("HPEXPIRE", "hash", 1, "FIELDS", 1, "expires")
        for key in ("first", "{a}declared", "{a}undeclared", "{a}watched"):
            primary("SET", key, 1, "PX", 1)
        time.sleep(0.01)
        self.limit_files(primary, 0)
        self.assertIsNone(primary("GET", "first"), "its deletion is the first write that fails")
        until_sync(primary, down=1)
        self.assertIsNone(primary("GET", "{a}declared"))
        self.assertIsNone(primary("EVAL_RO", "return redis.call('GET', '{a}undeclared')", 1, "{a}quiet"))
        self.assertEqual(primary("HKEYS", "hash"), ["kept"])
        self.assertEqual(primary("PFCOUNT", "counter"), 2)
        self.assertEqual(primary("EVAL", "return redis.call('GET', KEYS[1])", 1, "{a}quiet"), "a")
        self.assertRaisesRegex(Reply, "MISCONF", primary, "EVAL", "return redis.call('DEL', KEYS[1])", 1, "{a}quiet")
        self.assertEqual([primary("WATCH", "{a}watched"), primary("MULTI"), primary("GET", "{a}quiet"), primary("EXEC")],
                         ["OK", "OK", "QUEUED", ["a"]])
        self.assertEqual(primary("KEYS", "{b}*"), ["{b}quiet"])
        self.assertEqual(primary("FUNCTION", "LIST"), [])
        self.limit_files(primary, resource.RLIM_INFINITY)
        until_sync(primary, down=0)
        self.assert_all_copies_have("{a}quiet", "a")

    def fail_snapshot(self, server):
        self.limit_files(server, 0)
        with contextlib.suppress(Reply):
            server("BGSAVE")
        until(lambda: info(server)["rdb_last_bgsave_status"] == "err", "the snapshot to fail")
        self.limit_files(server, resource.RLIM_INFINITY)

    def test_sigterm_passes_over_a_replica_whose_snapshot_has_failed(self):
        shard, = self.form(3, spares=2, save="3600 1", shutdown_on_sigterm="failover")
        primary = shard.primary
        first_port = int(re.search(r"port=(\d+)", info(primary)["slave0"])[1])
        failing, healthy = sorted(shard.replicas, key=lambda replica: replica.port != first_port)
        self.fail_snapshot(failing)
        until_missing(primary, f"{failing.id}.* RDB snapshot failed")
        until_missing(failing, "RDB snapshot failed")
        time.sleep(0.2)  # The primary reviews its successors ten times a second.
        primary.stop()
        self.assertIn(f"{healthy.id} was asked to take over", primary.log())

    def test_a_primary_whose_snapshot_fails_hands_over_with_min_sync_replicas(self):
        primary, replica = self.pair(save="3600 1", min_sync_replicas=1)
        primary("SET", "key", "old")
        self.fail_snapshot(primary)
        self.assertEqual(until_served(replica, "SET", "key", "new", "GET"), "old")

    def test_a_primary_whose_snapshot_fails_hands_over(self):
        primary, replica = self.pair(save="3600 1")
        primary("SET", "key", "old")
        self.limit_files(primary, 0)
        with contextlib.suppress(Reply):
            primary("BGSAVE")
        self.assertEqual(until_served(replica, "SET", "key", "new", "GET"), "old")
        self.limit_files(primary, resource.RLIM_INFINITY)


class PartialSyncs(fixture.PatientCase):
    def start(self, **options):
        # A PING would be the first entry under a new replication ID.
        return super().start(**{"min_sync_replicas": 1, "repl_ping_replica_period": 3600, "repl_timeout": 7200, **options})

    def test_a_failback_before_the_first_write(self):
        for mode in ("yes", "no"):
            with self.subTest(sync_replication=mode):
                shard, = self.form(2, spares=1, sync_replication=mode)
                first, second = shard.members
                first("SET", "key", 1)
                self.fail_over(shard)
                # After a full sync it knows only the new ID.
                first.kill()
                first.start()
                self.settle()
                before = full_syncs(first, second)
                self.fail_over(shard)
                self.assertEqual(full_syncs(first, second), before)

    def lose_a_write(self, shard, size):
        """Kills the primary when only one replica has a write. Returns the other replica, then that one."""
        behind, ahead = shard.replicas
        offset = int(sync_info(ahead)["data_offset"])
        behind("CLIENT", "PAUSE", PATIENCE_MS, "WRITE")
        self.connect(shard.primary).send("SET", "pending", "x" * size)
        until(lambda: int(sync_info(ahead)["data_offset"]) > offset + size, "the write to reach one replica")
        shard.primary.kill()
        until(lambda: behind.replication()["master_link_status"] == "down", "the other one to discard it")
        behind("CLIENT", "UNPAUSE")
        return behind, ahead

    def take_over(self, successor, sibling):
        before = full_syncs(successor, sibling)
        successor("CLUSTER", "FAILOVER", "TAKEOVER")
        self.assertEqual(until_served(successor, "SET", "key", "new", "GET"), "old")
        self.assertEqual(full_syncs(successor, sibling), before)

    def test_two_failovers_in_a_row(self):
        shard, = self.form(3, spares=2, sync_replica_timeout=3000)
        shard.primary("SET", "key", "old")
        self.fail_over(shard)
        behind, ahead = self.lose_a_write(shard, 1)
        self.take_over(ahead, behind)

    def test_a_tail_that_is_larger_than_the_backlog(self):
        shard, = self.form(3, spares=2, sync_replica_timeout=3000, repl_backlog_size=16384)
        shard.primary("SET", "key", "old")
        self.take_over(*self.lose_a_write(shard, 1_000_000))

    def restart_in_turn(self, pending, successor_first, token="token", **options):
        first, second = self.pair(shutdown_on_sigterm="failover", enable_debug_command="yes", **options)
        first("SET", "key", "old")
        if pending:
            # The successor deletes this key before it finds that its replica has gone.
            first("DEBUG", "SET-ACTIVE-EXPIRE", 0)
            first("SET", token, 1, "PX", 1)
            second("CONFIG", "SET", "hz", 500)
        first.stop()
        second.stop()
        for member in (second, first) if successor_first else (first, second):
            member.start()
            time.sleep(0.5)  # It has time to win a term without the other one.
        self.assert_all_copies_have("key", "old")
        self.assertEqual(full_syncs(first, second), 0)

    def test_both_nodes_stop_in_turn_with_snapshots(self):
        self.restart_in_turn(pending=False, successor_first=False, save="3600 1")

    def test_the_successor_has_an_uncommitted_write_and_starts_first(self):
        self.restart_in_turn(pending=True, successor_first=True, save="3600 1")

    def test_the_uncommitted_write_in_the_snapshot_is_larger_than_the_backlog(self):
        self.restart_in_turn(pending=True, successor_first=True, token="t" * 500_000, save="3600 1", repl_backlog_size=16384)

    def test_the_successor_has_an_uncommitted_write_and_starts_last(self):
        self.restart_in_turn(pending=True, successor_first=False, appendonly="yes")


if __name__ == "__main__":
    case.main()
