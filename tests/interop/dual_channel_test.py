#!/usr/bin/env python3
"""Dual-channel full syncs, between servers of ours and with Valkey at either end.

usage: dual_channel_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import case
from servers import Reply, info, until
from sync_test import STALLED_US, Standalone, fill, until_linked

OPTIONS = {"dual_channel_replication_enabled": "yes", "enable_debug_command": "yes", "repl_diskless_sync_delay": 0}


def replica_lines(primary):
    return [value for name, value in primary.replication().items() if name.startswith("slave") and name[5:].isdigit()]


class Case(Standalone):
    def ours(self, **options):
        return self.alone(**{**OPTIONS, **options})

    def follow(self, replica, primary):
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: any("main-channel" in line for line in replica_lines(primary)), "both connections")

    def assert_in_sync(self, replica, primary, full_syncs=1):
        until_linked(replica)
        until(lambda: [line.split(",")[2] for line in replica_lines(primary)] == ["state=online"], "the replica to be online")
        primary("INCR", "last")
        self.assertEqual(primary("WAIT", 1, 0), 1)
        self.assertEqual(replica("DEBUG", "DIGEST"), primary("DEBUG", "DIGEST"))
        self.assertEqual(info(primary)["sync_full"], str(full_syncs))


class Ours(Case):
    def stalled_sync(self, **options):
        primary = self.ours(rdb_key_save_delay=STALLED_US, client_output_buffer_limit="replica 2mb 0 0", repl_backlog_size="64kb")
        replica = self.ours(**options)
        fill(primary, 100)
        replica("SET", "old", 1)
        self.follow(replica, primary)
        return primary, replica

    def test_the_replica_buffers_more_than_the_primary_may_and_has_it_after_a_restart(self):
        for load in ("disabled", "swapdb", "flush-before-load"):
            with self.subTest(load):
                primary, replica = self.stalled_sync(appendonly="yes", repl_diskless_load=load)
                for i in range(1, 41):
                    primary("SET", f"large{i}", "x" * 500_000)
                    until(lambda: int(info(replica)["replicas_repl_buffer_size"]) > i * 500_000, "the replica to buffer")
                primary("CONFIG", "SET", "rdb-key-save-delay", 0)
                self.assert_in_sync(replica, primary)
                until(lambda: info(replica)["aof_rewrites"] != "0", "the append-only file to have the new data")
                replica.kill()
                replica.start()
                self.assertEqual(replica("DEBUG", "DIGEST"), primary("DEBUG", "DIGEST"))

    def test_a_replica_does_not_count_before_it_has_loaded_the_snapshot(self):
        primary, replica = self.stalled_sync()
        self.assertEqual(primary("WAIT", 1, 50), 0)
        primary("CONFIG", "SET", "min-replicas-to-write", 1)
        self.assertRaisesRegex(Reply, "NOREPLICAS", primary, "SET", "key", 1)
        until(lambda: "master_sync_read_bytes" in info(replica), "the transfer")
        self.assertEqual((replica("GET", "old"), info(replica)["loading"], info(replica)["master_link_status"]), ("1", "0", "down"))

    def test_a_full_buffer_leaves_the_stream_at_the_primary(self):
        primary, replica = self.stalled_sync(client_output_buffer_limit="replica 100kb 0 0")
        until(lambda: "master_sync_read_bytes" in info(replica), "the transfer")
        fill(primary, 15, 100_000, "large")
        until(lambda: int(info(replica)["replicas_repl_buffer_size"]) >= 102_400, "the buffer to be full")
        self.assertLess(int(info(replica)["replicas_repl_buffer_peak"]), 1_000_000)
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        self.assert_in_sync(replica, primary)

    def test_the_loss_of_either_connection_ends_the_other_and_keeps_the_old_data(self):
        for command in ("sync", "psync"):
            with self.subTest(command):
                primary, replica = self.stalled_sync()
                primary("CONFIG", "SET", "repl-diskless-sync-delay", 1000)
                primary("INCR", "during")
                line, = (line for line in primary("CLIENT", "LIST").splitlines() if f" cmd={command} " in line)
                primary("CLIENT", "KILL", "ID", line.split()[0][3:])
                until(lambda: info(primary)["rdb_bgsave_in_progress"] == "0", "the snapshot to be given up")
                self.assertEqual((replica("KEYS", "*"), info(primary)["replicas_waiting_psync"]), (["old"], "0"))
                primary("CONFIG", "SET", "rdb-key-save-delay", 0, "repl-diskless-sync-delay", 0)
                self.assert_in_sync(replica, primary, full_syncs=2)

    def test_a_stalled_snapshot_times_out_although_commands_arrive(self):
        primary, replica = self.stalled_sync(repl_timeout=1)
        until(lambda: primary("INCR", "counter") and "no data" in replica.log(), "the timeout")

    def test_both_ends_have_to_agree(self):
        for primary_options, replica_options in (({"dual_channel_replication_enabled": "no"}, {}), ({"repl_diskless_sync": "no"}, {}),
                                                 ({}, {"dual_channel_replication_enabled": "no"})):
            primary, replica = self.ours(**primary_options), self.ours(**replica_options)
            replica("REPLICAOF", "127.0.0.1", primary.port)
            self.assert_in_sync(replica, primary)
            self.assertEqual(info(primary)["sync_partial_ok"], "0")

    def test_a_user_without_the_permission_for_sync_falls_back_to_one_connection(self):
        primary, replica = self.ours(), self.ours(primaryuser="replica", primaryauth="secret")
        primary("ACL", "SETUSER", "replica", "on", ">secret", "+psync", "+replconf", "+ping")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        self.assert_in_sync(replica, primary)

    def test_the_link_is_up_only_when_the_buffer_is_applied(self):
        primary, replica = self.stalled_sync()
        for i in range(1, 21):
            primary("EVAL", "for i = 1, 10000 do redis.call('INCR', 'counter') end", 0)
            until(lambda: int(info(replica)["replicas_repl_buffer_size"]) > i * 270_000, "the replica to buffer")
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        while replica.replication()["master_link_status"] != "up":
            pass
        replica("REPLICAOF", "NO", "ONE")
        self.assertEqual(replica("GET", "counter"), "200000")

    def test_an_unknown_second_connection_is_refused(self):
        self.assertRaisesRegex(Reply, "Unrecognized RDB client id 7", self.ours(), "REPLCONF", "set-rdb-client-id", 7)


class WithValkey(Case):
    def valkey(self, **options):
        return self.fleet.redis(program=case.valkey(), cluster_enabled="no", **OPTIONS, **options)

    def sync_under_writes(self, primary, replica):
        primary("SELECT", 3)
        fill(primary, 50)
        primary("CONFIG", "SET", "rdb-key-save-delay", 10_000)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: primary("INCR", "counter") and replica.replication()["master_link_status"] == "up", "the sync")
        self.assert_in_sync(replica, primary)
        self.assertEqual(info(primary)["sync_partial_ok"], "1")

    def test_as_primary(self):
        self.sync_under_writes(self.ours(), self.valkey())

    def test_as_replica(self):
        self.sync_under_writes(self.valkey(), self.ours())

    def test_as_a_replica_that_passes_on_another_database(self):
        primary, middle, last = self.ours(), self.ours(), self.valkey()
        self.sync_under_writes(primary, middle)
        last("REPLICAOF", "127.0.0.1", middle.port)
        until_linked(last)
        primary("SET", "later", 1)
        until(lambda: last("DEBUG", "DIGEST") == primary("DEBUG", "DIGEST"), "the write to arrive in its database")


if __name__ == "__main__":
    case.main()
