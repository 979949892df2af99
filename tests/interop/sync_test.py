#!/usr/bin/env python3
"""A replica's status and files match its data, and snapshots are complete or reported as failed.

usage: sync_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import os
import re
import shutil
import socket
import threading

import case
import servers
from machine_faults import faulty_machine
from servers import Client, Reply, info, until, until_ok

# With this delay for each key a snapshot lasts until the test lifts it.
STALLED_US = 1_000_000_000
EMPTY_RDB = b"REDIS0010\xff" + bytes(8)


def until_linked(replica):
    until(lambda: replica.replication().get("master_link_status") == "up", "the link to be up")


def fill(server, count, size=1, prefix="key"):
    server("EVAL", "for i = 1, ARGV[1] do redis.call('SET', ARGV[3] .. i, string.rep('x', ARGV[2])) end", 0, count, size, prefix)


class Standalone(case.Case):
    def alone(self, **options):
        return self.fleet.ours(**{"cluster_enabled": "no", "save": "", **options})

    def client(self, server):
        client = Client(server.port)
        self.addCleanup(client.close)
        return client

    def keys_in_file(self, server):
        """How many keys database 0 has in the RDB file of `server`."""
        reader = self.alone()
        reader.kill()
        shutil.copy(os.path.join(server.directory, "dump.rdb"), reader.directory)
        reader.start()
        return reader("DBSIZE")


class FullSyncTest(Standalone):
    def replica_with_old_data(self, **options):
        primary, replica = self.alone(), self.alone(**options)
        fill(primary, 100)
        fill(replica, 7, prefix="old")
        replica("SAVE")
        return primary, replica

    def test_the_files_hold_the_new_data_when_the_link_is_up(self):
        for options in ({}, {"save": "3600 1"}, {"appendonly": "yes"}):
            with self.subTest(options):
                primary, replica = self.replica_with_old_data(**options)
                # No later save or rewrite can help.
                replica("CONFIG", "SET", "rdb-key-save-delay", STALLED_US)
                replica("REPLICAOF", "127.0.0.1", primary.port)
                until_linked(replica)
                primary("SET", "later", 1)
                self.assertEqual(primary("WAIT", 1, 0), 1)
                replica.kill()
                replica.start()
                self.assertEqual(replica("DBSIZE"), 101 if "appendonly" in options else 100)

    def test_a_diskless_load_is_followed_by_a_save(self):
        primary, replica = self.replica_with_old_data(save="3600 1000000", repl_diskless_load="swapdb")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: info(replica)["rdb_saves"] == "2", "the save")
        self.assertEqual(self.keys_in_file(replica), 100)

    def test_without_save_points_flushed_keys_do_not_come_back_from_the_file_of_a_sync(self):
        primary, replica = self.replica_with_old_data()
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until_linked(replica)
        primary("FLUSHALL")
        self.assertEqual(primary("WAIT", 1, 0), 1)
        self.assertEqual(os.listdir(replica.directory), ["log"])

    def test_no_file_stays_if_that_is_asked_for(self):
        primary, replica = self.replica_with_old_data(rdb_del_sync_files="yes")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until_linked(replica)
        self.assertEqual(os.listdir(replica.directory), ["log"])

    def test_a_disk_that_fails_is_reported_and_does_not_stop_the_sync(self):
        primary, replica = self.alone(repl_diskless_sync="no", save="3600 1"), self.alone(save="3600 1")
        fill(primary, 100)
        for server, name in ((primary, "dump.rdb"), (primary, f"sync.rdb.tmp-{primary.process.pid}"), (replica, "dump.rdb")):
            os.mkdir(os.path.join(server.directory, name))
        self.assertRaises(Reply, primary, "SAVE")
        self.assertRaisesRegex(Reply, "^MISCONF", primary, "PING")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until_linked(replica)
        self.assertEqual(replica("DBSIZE"), 100)
        until(lambda: info(replica)["rdb_last_bgsave_status"] == "err", "the failure to be reported")

    def test_a_repeated_replicaof_changes_nothing(self):
        primary, replica = self.alone(rdb_key_save_delay=STALLED_US), self.alone()
        fill(primary, 100)
        self.assertEqual(replica("REPLICAOF", "localhost", primary.port), "OK")
        until(lambda: replica.replication()["master_sync_in_progress"] == "1", "the sync to begin")
        self.assertEqual(replica("SLAVEOF", "LOCALHOST", primary.port), "OK Already connected to specified master")
        self.assertRaises(Reply, replica, "REPLICAOF", "localhost", "no port")
        self.assertEqual(replica("CONFIG", "GET", "replicaof")[1].lower(), f"localhost {primary.port}")
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        until_linked(replica)
        self.assertEqual(info(primary)["sync_full"], "1")

    def test_a_slow_replica_does_not_hold_up_saves(self):
        primary = self.alone(repl_diskless_sync="no", rdbcompression="no")
        fill(primary, 300, 100_000)
        replica = self.client(primary)
        replica("REPLCONF", "capa", "eof")
        replica.send("PSYNC", "?", -1)
        until(lambda: "state=send_bulk" in primary.replication().get("slave0", ""), "the file to be complete")
        self.assertEqual(primary("SAVE"), "OK")
        self.assertRegex(replica.read(), "^FULLRESYNC")

    def test_wait_counts_no_replica_that_has_not_loaded_its_snapshot(self):
        primary = self.alone()
        primary("SET", "key", 1)
        replica = self.client(primary)
        replica.send("PSYNC", "?", -1)
        until(lambda: "state=online" in primary.replication().get("slave0", ""), "the snapshot to be sent")
        self.assertEqual(primary("WAIT", 1, 50), 0)
        replica.send("REPLCONF", "ACK", 0)
        self.assertEqual(primary("WAIT", 1, 0), 1)


class LoadFromFileTest(Standalone):
    def loading(self, by_file: bool = False, **options: object) -> tuple[servers.Server, servers.Server]:
        """Returns a primary with 100 keys, and a replica that has dropped its own and is loading those."""
        primary, replica = self.alone(repl_diskless_sync="no" if by_file else "yes"), self.alone(**options)
        fill(primary, 100)
        fill(replica, 7, prefix="old")
        replica("CONFIG", "SET", "key-load-delay", STALLED_US)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: "loading_total_bytes" in info(replica), "the load to begin")
        return primary, replica

    def test_nothing_uses_half_of_the_data_and_later_writes_follow(self) -> None:
        for by_file in (False, True):
            primary, replica = self.loading(by_file, enable_debug_command="yes")
            primary("SET", "later", 1)
            for command in ("GET key1", "DBSIZE", "SAVE", "BGSAVE", "BGREWRITEAOF", "PSYNC ? -1", "REPLICAOF NO ONE", "DEBUG RELOAD"):
                self.assertRaisesRegex(Reply, "^LOADING", replica, *command.split())
            self.assertEqual(replica.replication()["slave_priority"], "0")
            self.assertEqual(primary("WAIT", 1, 50), 0)
            replica("CONFIG", "SET", "key-load-delay", 0)
            self.assertEqual(primary("WAIT", 1, 0), 1)
            self.assertEqual(replica("DBSIZE"), 101)

    def test_a_shutdown_waits_for_the_load(self) -> None:
        primary, replica = self.loading()
        primary("SET", "later", 1)
        primary.process.terminate()
        until(lambda: "shutdown_in_milliseconds" in info(primary), "the shutdown to begin")
        replica("CONFIG", "SET", "key-load-delay", 0)
        primary.process.wait()
        self.assertEqual(replica("DBSIZE"), 101)

    def test_a_restart_finds_the_new_data(self) -> None:
        for options in ({"save": "3600 1"}, {"appendonly": "yes"}):
            for end in (servers.Server.kill, servers.Server.stop):
                _, replica = self.loading(**options)
                end(replica)
                replica.start()
                self.assertEqual(replica("DBSIZE"), 100)

    def test_a_partial_sync_follows_a_broken_link(self) -> None:
        primary, replica = self.loading()
        primary("CLIENT", "KILL", "TYPE", "replica")
        primary("SET", "later", 1)
        replica("CONFIG", "SET", "key-load-delay", 0)
        self.assertEqual(primary("WAIT", 1, 0), 1)
        self.assertEqual((replica("DBSIZE"), info(primary)["sync_full"]), (101, "1"))

    def test_without_a_disk_the_old_data_stay_until_both_fit(self) -> None:
        primary, replica = self.alone(), self.alone(maxmemory="10mb")
        fill(primary, 100)
        fill(replica, 7, 1_000_000, prefix="old")
        os.mkdir(os.path.join(replica.directory, "dump.rdb"))
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: replica.log().count("The old dataset stays") >= 2, "two attempts")
        self.assertEqual((replica("DBSIZE"), replica.replication()["slave_priority"]), (7, "100"))
        self.assertIn("cannot store the RDB snapshot", replica.replication()["master_sync_error"])
        replica("CONFIG", "SET", "maxmemory", 0)
        until_linked(replica)
        self.assertNotIn("master_sync_error", replica.replication())
        self.assertEqual(replica("DBSIZE"), 100)


class InfoTest(Standalone):
    def test_the_progress_of_a_sync_and_its_load(self) -> None:
        primary, replica = self.alone(repl_diskless_sync="no"), self.alone(key_load_delay=STALLED_US)
        fill(primary, 20_000)
        replica("SET", "old", 1)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: info(replica).get("loading_loaded_bytes", "0") != "0", "the load")
        fields = info(replica)
        total, loaded = int(fields["loading_total_bytes"]), int(fields["loading_loaded_bytes"])
        self.assertEqual([fields[f"master_sync_{name}"] for name in ("total_bytes", "read_bytes", "left_bytes", "perc")],
                         [str(total), str(total), "0", "100.00"])
        self.assertEqual((fields["loading"], fields["loading_loaded_perc"]), ("1", f"{100 * loaded / total:.2f}"))
        self.assertGreater(int(fields["loading_eta_seconds"]), 0)

    def test_listeners_expiry_freeing_and_eviction(self) -> None:
        server = self.alone(enable_debug_command="yes")
        self.assertEqual(info(server)["listener0"], f"name=tcp,bind=127.0.0.1,port={server.port}")
        server("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        server("SET", "key", 1, "PX", 1)
        until(lambda: info(server)["expired_stale_perc"] == "100.00", "the key to be overdue")
        server("SADD", "set", *(f"member{i}" for i in range(5000)))
        server("UNLINK", "set")
        until(lambda: info(server)["lazyfreed_objects"] == "1", "the set to be freed")
        server("CONFIG", "SET", "maxmemory", 1)
        until(lambda: info(server)["current_eviction_exceeded_time"] != "0", "the time to count")
        server("CONFIG", "SET", "maxmemory", 0)
        until(lambda: info(server)["current_eviction_exceeded_time"] == "0", "the time to be reset")
        self.assertNotEqual(info(server)["total_eviction_exceeded_time"], "0")


class SnapshotBudgetTest(Standalone):
    def full(self, **options: object) -> servers.Server:
        server = self.alone(rdbcompression="no", maxmemory="64mb", enable_debug_command="yes", **options)
        fill(server, 3000, 20_000)
        return server

    def overwrite(self, server: servers.Server, limit_mib: int = 24) -> None:
        for i in range(1, 3001):
            server("SETRANGE", f"key{i}", 0, "y")
            if i % 100 == 0:
                self.assertLess(int(info(server)["mem_snapshots"]), limit_mib << 20)

    def test_a_slow_save_keeps_the_old_values(self) -> None:
        server = self.full(rdb_key_save_delay=STALLED_US)
        digest = server("DEBUG", "DIGEST")
        server("BGSAVE")
        self.overwrite(server)
        self.assertEqual(info(server)["current_save_keys_total"], "3000")
        server("CONFIG", "SET", "rdb-key-save-delay", 0)
        until(lambda: info(server)["rdb_saves"] == "1", "the save")
        server("DEBUG", "RELOAD", "NOSAVE")
        self.assertEqual(server("DEBUG", "DIGEST"), digest)

    def sync_with_a_stall(self, primary: servers.Server, limit_mib: int = 24) -> None:
        replica = self.alone(enable_debug_command="yes")
        primary("CONFIG", "SET", "rdb-key-save-delay", STALLED_US)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: replica.replication()["master_sync_in_progress"] == "1", "the sync to begin")
        replica.pause()
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        self.overwrite(primary, limit_mib)
        replica.resume()
        self.assertEqual(primary("WAIT", 1, 0), 1)
        self.assertEqual(replica("DEBUG", "DIGEST"), primary("DEBUG", "DIGEST"))

    def test_changes_that_a_migration_holds_back_count(self) -> None:
        source, target = (self.fleet.ours(maxmemory="4mb", rdb_key_save_delay=STALLED_US, enable_debug_command="yes") for _ in range(2))
        self.fleet.form([source], [target])
        fill(source, 100, prefix="{a}")
        slot = source("CLUSTER", "KEYSLOT", "a")
        source("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", target.id)
        until(lambda: "snapshotting" in source("CLUSTER", "GETSLOTMIGRATIONS")[0], "the copy to begin")
        for _ in range(60):
            source("SET", "{a}1", "x" * 100_000)
        until(lambda: int(info(source)["mem_cluster_slot_export"]) > 6_000_000, "the changes to be shown")
        stats = source("MEMORY", "STATS")
        self.assertGreater(stats[stats.index("cluster.slot_export") + 1], 6_000_000)
        # Beyond the budget writes pause, and the copy goes on without its delay.
        source("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        for _ in range(100):
            source("SET", "{a}1", "y" * 100_000)
        source("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        until(lambda: "success" in source("CLUSTER", "GETSLOTMIGRATIONS")[0], "the migration")
        self.assertEqual(target("GET", "{a}1"), "y" * 100_000)

    def test_a_stalled_replica_gets_the_rest_from_disk(self) -> None:
        primary = self.full()
        self.sync_with_a_stall(primary)
        self.assertEqual((info(primary)["sync_full"], os.listdir(primary.directory)), ("1", ["log"]))

    def test_without_a_disk_a_stalled_replica_raises_the_budget(self) -> None:
        primary = self.full()
        os.mkdir(os.path.join(primary.directory, f"sync.rdb.tmp-{primary.process.pid}"))
        self.sync_with_a_stall(primary, limit_mib=128)
        self.assertEqual(info(primary)["sync_full"], "1")

    def test_a_stalled_migration_finishes_and_writes_go_on(self) -> None:
        source = self.fleet.ours(save="", maxmemory="64mb", rdb_key_save_delay=STALLED_US, cluster_node_timeout=60_000)
        target = self.fleet.ours(save="", cluster_node_timeout=60_000)
        self.fleet.form([source], [target])
        for i in range(3000):
            source("SETRANGE", f"{{a}}{i}", 20_000, "x")
        slot = source("CLUSTER", "KEYSLOT", "a")
        source("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", target.id)
        until(lambda: "snapshotting" in source("CLUSTER", "GETSLOTMIGRATIONS")[0], "the copy to begin")
        target.pause()
        for i in range(3000):
            source("SETRANGE", f"{{a}}{i}", 0, "y")
        target.resume()
        source("CONFIG", "SET", "rdb-key-save-delay", 0)
        until(lambda: "success" in source("CLUSTER", "GETSLOTMIGRATIONS")[0], "the migration")
        self.assertEqual(target("DBSIZE"), 3000)
        self.assertNotEqual(info(source)["total_net_cluster_slot_export_bytes"], "0")


class FakePrimary:
    """Answers every PSYNC with a full sync of `rdb` and then sends `stream`."""

    def __init__(self, rdb, stream=b""):
        self._payload = b"+FULLRESYNC " + b"a" * 40 + b" 0\r\n$%d\r\n" % len(rdb) + rdb + stream
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        self.syncs, self.acknowledged = [], []
        threading.Thread(target=self._serve, daemon=True).start()

    def close(self):
        self._listener.close()

    def _serve(self):
        while True:
            with contextlib.suppress(ConnectionError), self._listener.accept()[0] as link, link.makefile("rb") as lines:
                while head := lines.readline():
                    if head == b"\n":
                        continue
                    words = [lines.readline() and lines.readline().strip() for _ in range(int(head[1:]))]
                    if words[0] == b"PSYNC":
                        self.syncs.append(words[1])
                        link.sendall(self._payload)
                    elif words[1:2] == [b"ACK"]:
                        self.acknowledged.append(int(words[2]))
                    else:
                        link.sendall(b"+OK\r\n")


class OutOfSyncTest(Standalone):
    def follow(self, primary):
        """Returns a replica that has come back for a second try, and its INFO while it is out of sync."""
        self.addCleanup(primary.close)
        replica = self.alone()
        replica("SET", "own", 1)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        status = {}
        until(lambda: status.update(replica.replication()) or "master_sync_error" in status, "the error")
        self.assertEqual((status["master_link_status"], status["slave_priority"]), ("down", "0"))
        until(lambda: len(primary.syncs) >= 2, "another attempt")
        return replica, status["master_sync_error"]

    def test_a_snapshot_that_cannot_be_loaded_leaves_the_old_data(self):
        primary = FakePrimary(b"REDIS0013\xfe\x00\x00\x01k\x01v\x07\x06module" + bytes(40))
        replica, error = self.follow(primary)
        self.assertIn("cannot load the primary's RDB snapshot", error)
        self.assertEqual(primary.acknowledged, [])
        self.assertEqual(replica("KEYS", "*"), ["own"])
        self.assertNotIn("dump.rdb", os.listdir(replica.directory))
        replica("REPLICAOF", "NO", "ONE")
        self.assertNotIn("master_sync_error", replica.replication())

    def test_what_only_the_load_would_notice_leaves_the_old_data(self) -> None:
        wrong_database, wrong_function, wrong_checksum = b"\xfe\x20\x00\x01k\x01v\xff\0", b"\xf5\x03bad\xff\0", b"\xff\1"
        for items in (wrong_database, wrong_function, wrong_checksum):
            replica, _ = self.follow(FakePrimary(b"REDIS0010" + items + bytes(7)))
            self.assertEqual(replica("KEYS", "*"), ["own"])
            self.assertNotIn("dump.rdb", os.listdir(replica.directory))

    def test_a_write_that_fails_is_not_acknowledged(self):
        primary = FakePrimary(EMPTY_RDB, b"SET a text\r\nINCR a\r\nREPLCONF GETACK *\r\n")
        _, error = self.follow(primary)
        self.assertIn("incr: ERR value is not an integer", error)
        self.assertLessEqual(max(primary.acknowledged, default=0), len("SET a text\r\n"))
        self.assertEqual(primary.syncs[1], b"?")


class SnapshotTest(Standalone):
    def test_flushdb_and_swapdb_leave_a_save_and_a_sync_running(self):
        primary, replica = self.alone(), self.alone()
        for begin in (lambda: primary("BGSAVE"), lambda: replica("REPLICAOF", "127.0.0.1", primary.port)):
            primary("FLUSHALL")
            fill(primary, 1000)
            primary("CONFIG", "SET", "rdb-key-save-delay", STALLED_US)
            begin()
            until(lambda: info(primary)["rdb_bgsave_in_progress"] == "1", "the snapshot to begin")
            for words in (("SWAPDB", 0, 3), ("SET", "new", 1), ("SELECT", 3), ("FLUSHDB",), ("SELECT", 0)):
                primary(*words)
            primary("CONFIG", "SET", "rdb-key-save-delay", 0)
            until(lambda: info(primary)["rdb_bgsave_in_progress"] == "0", "the snapshot to end")
        until_linked(replica)
        self.assertEqual(primary("WAIT", 1, 0), 1)
        self.assertEqual((self.keys_in_file(primary), self.keys_in_file(replica)), (1000, 1000))
        self.assertEqual(replica("KEYS", "*"), ["new"])
        self.assertEqual(info(primary)["sync_full"], "1")

    def test_a_save_that_flushall_ends_is_reported_as_failed(self):
        server = self.alone(rdb_key_save_delay=STALLED_US)
        fill(server, 10)
        server("BGSAVE")
        server("FLUSHALL")
        self.assertEqual(info(server)["rdb_last_bgsave_status"], "err")
        self.assertEqual(server("SET", "key", 1), "OK")
        server("SAVE")
        self.assertEqual(info(server)["rdb_last_bgsave_status"], "ok")

    def test_a_shutdown_whose_save_fails_blocks_no_writes(self):
        server = self.alone(save="3600 1")
        os.mkdir(os.path.join(server.directory, "dump.rdb"))
        for attempt in range(1, 21):
            # Each signal is a first one, however soon it follows the line of the log.
            server.process.terminate()
            until(lambda attempt=attempt: server.log().count("can't exit") == attempt, "the shutdown to fail")
        self.assertEqual((server("SET", "key", 1), server("PING")), ("OK", "PONG"))
        self.assertEqual(info(server)["rdb_last_bgsave_status"], "err")

    def test_save_waits_for_the_disk(self):
        server = self.alone(rdbcompression="no")
        fill(server, 500, 100_000)
        server("SETRANGE", "string", 60_000_000, "x")
        server("EVAL", "for i = 1, 600 do redis.call('RPUSH', 'list', string.rep('x', 100000)) end", 0)
        pipe = os.path.join(server.directory, f"temp-{server.process.pid}.rdb")
        os.mkfifo(pipe)
        before = servers.memory_kb(server, "VmRSS")
        server.client.send("SAVE")
        size = 0
        with open(pipe, "rb", buffering=0) as disk:
            while piece := disk.read(4096):
                size += len(piece)
        # A pipe cannot be synced.
        self.assertRaises(Reply, server.client.read)
        self.assertGreater(size, 170_000_000)
        self.assertLess(servers.memory_kb(server, "VmHWM") - before, 40_000)

    def test_files_are_written_back_in_steps(self):
        faults, environment = faulty_machine(self.directory)
        server = self.alone(environment=environment, rdbcompression="no", rdb_save_incremental_fsync="no")
        fill(server, 200, 100_000)
        server("SAVE")
        self.assertEqual(faults.writebacks, 0)
        server("CONFIG", "SET", "rdb-save-incremental-fsync", "yes")
        server("SAVE")
        self.assertGreaterEqual(faults.writebacks, 4)
        faults.writeback_fails = 1
        self.assertRaisesRegex(Reply, "Input/output error", server, "SAVE")
        server("BGREWRITEAOF")
        until(lambda: info(server)["aof_last_bgrewrite_status"] == "err", "the rewrite to fail")


class ClusterTest(case.Case):
    def test_keys_of_a_slot_that_left_stay_in_the_snapshot_and_go_at_the_next_start(self):
        source, target = self.fleet.ours(save="", cluster_discard_backups=0), self.fleet.ours(save="")
        self.fleet.form([source, target])
        # The slots of b and c, 3300 and 7365, are both the source's.
        source("SET", "b", 1)
        source("SET", "c", 1)
        source("CONFIG", "SET", "rdb-key-save-delay", STALLED_US)
        source("BGSAVE")
        target("CLUSTER", "SETSLOT", 3300, "NODE", target.id)
        target("CLUSTER", "BUMPEPOCH")
        until(lambda: source("DBSIZE") == 1, "the slot to leave")
        source("CONFIG", "SET", "rdb-key-save-delay", 0)
        until(lambda: info(source)["rdb_saves"] == "1", "the save to end")
        source.stop()
        source.start()
        self.assertEqual(info(source)["rdb_last_load_keys_loaded"], "2")
        self.assertEqual(source("KEYS", "*"), ["c"])

    def test_a_repeated_cluster_replicate_changes_nothing(self):
        primary, replica = self.fleet.ours(rdb_key_save_delay=STALLED_US), self.fleet.ours()
        self.fleet.form([primary], [replica])
        primary("SET", "key", 1)
        replica("CLUSTER", "REPLICATE", primary.id)
        until(lambda: replica.replication().get("master_sync_in_progress") == "1", "the sync to begin")
        replica("CLUSTER", "REPLICATE", primary.id)
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        until_linked(replica)
        self.assertEqual(info(primary)["sync_full"], "1")

    def test_a_replica_that_cannot_apply_is_not_counted_or_elected_until_it_is_in_sync(self):
        primary, replica = self.fleet.ours(cluster_databases=2), self.fleet.ours()
        self.fleet.form([primary], [replica])
        self.fleet.attach(replica, primary, [primary, replica])
        until_ok([primary])
        primary("SELECT", 1)
        primary("SET", "key", 1)
        until(lambda: "nofailover" in primary.nodes()[replica.id]["flags"], "the primary to know")
        self.assertEqual(primary("WAIT", 1, 50), 0)
        self.assertTrue(re.search("select|database 1", replica.replication()["master_sync_error"]))
        primary("DEL", "key")
        until(lambda: "nofailover" not in primary.nodes()[replica.id]["flags"], "the replica to recover")
        self.assertNotIn("master_sync_error", replica.replication())


if __name__ == "__main__":
    case.main()
