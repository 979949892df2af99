#!/usr/bin/env python3
"""The append-only file: what it keeps through kills, and whether redis-server reads it and writes one that we read.

usage: append_only_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import glob
import os
import pathlib
import random
import re
import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import case
from servers import Client, Reply, request, until

ALONE = {"cluster_enabled": "no", "appendonly": "yes", "enable_debug_command": "yes", "save": ""}


def fill(server):
    """Some keys of each type, in two databases, with and without an expiry."""
    server("SELECT", 0)
    for i in range(300):
        server("SET", f"key:{i}", i * 7)
        server("RPUSH", f"list:{i % 9}", i, "x" * i)
        server("SADD", f"set:{i % 9}", i)
        server("HSET", f"hash:{i % 9}", f"field:{i}", i)
        server("ZADD", f"sorted:{i % 9}", i / 3, i)
    server("EXPIRE", "key:3", 10000)
    server("SELECT", 3)
    server("SET", "elsewhere", 1)
    server("INCRBYFLOAT", "elsewhere", 0.5)
    server("SELECT", 0)


def persistence(server):
    lines = server("INFO", "persistence").split("\r\n")
    return dict(line.split(":", 1) for line in lines if ":" in line)


def rewrite(server):
    until(lambda: persistence(server)["aof_rewrite_in_progress"] == "0", "the rewrite before")
    server("BGREWRITEAOF")
    until(lambda: persistence(server)["aof_rewrite_in_progress"] == persistence(server)["aof_rewrite_scheduled"] == "0", "the rewrite")


class Kills(case.Case):
    def write_until_killed(self, server, rounds):
        """Clients count keys up until the server is killed. What was acknowledged must be there afterwards."""
        names = [f"counter:{i}" for i in range(4)]
        known = {}
        for _ in range(rounds):
            stop = threading.Event()
            before = dict(known)

            def count(client, name):
                try:
                    while not stop.is_set():
                        known[name] = client("INCR", name)
                except (OSError, ConnectionError):
                    pass
                client.close()
            clients = [threading.Thread(target=count, args=(Client(server.port), name)) for name in names]
            for client in clients:
                client.start()
            until(lambda: all(known.get(name) != before.get(name) for name in names), "all clients to write")
            time.sleep(random.uniform(0.02, 0.2))
            if random.random() < 0.5:
                try:
                    server("BGREWRITEAOF")
                except Reply:
                    pass
                time.sleep(random.uniform(0, 0.02))
            server.kill()
            stop.set()
            for client in clients:
                client.join()
            server.start()
            for name, value in known.items():
                # The last one may have been done without an answer.
                self.assertIn(int(server("GET", name) or 0), (value, value + 1), name)
                known[name] = int(server("GET", name) or 0)

    def test_a_kill_loses_nothing_that_was_acknowledged(self):
        for policy in ("everysec", "always"):
            with self.subTest(policy):
                self.write_until_killed(self.fleet.ours(appendfsync=policy, **ALONE), 12)

    def test_threads_write_before_they_answer(self):
        self.write_until_killed(self.fleet.ours(**{**ALONE, "io_threads": 3}), 8)

    def test_a_truncated_file_loads_its_valid_prefix(self):
        server = self.fleet.ours(**ALONE)
        for i in range(100):
            server("RPUSH", "list", i)
        for cut in (1, 17, 40):
            server.stop()
            path = glob.glob(f"{server.directory}/appendonlydir/*.incr.aof")[0]
            os.truncate(path, os.path.getsize(path) - cut)
            server.start()
            self.assertIn("Truncating it at that point", server.log())
            there = server("LRANGE", "list", 0, -1)
            self.assertEqual(there, [str(i) for i in range(len(there))])
            self.assertGreater(len(there), 90)
            server("RPUSH", "list", len(there))

    def test_aof_load_truncated_no_refuses_a_truncated_file(self):
        server = self.fleet.ours(**ALONE)
        server("SET", "a", 1)
        server.stop()
        path = glob.glob(f"{server.directory}/appendonlydir/*.incr.aof")[0]
        os.truncate(path, os.path.getsize(path) - 3)
        with self.assertRaisesRegex(AssertionError, "ended with 5"):
            server.start(aof_load_truncated="no")
        self.assertRegex(server.log(), r"incr\.aof: Unexpected end of file reading the append only file: .* middle of a command, "
                                       r"after \d+ of \d+ bytes; set aof-load-truncated yes")


class Outdated(case.Case):
    """The file has missed writes while it was off."""

    def written_while_off(self, restart=True, **options):
        server = self.fleet.ours(**{**ALONE, "save": "3600 1", **options})
        server("SET", "key", "old")
        if restart:
            server.stop()
            server.start(appendonly="no")
        else:
            server("CONFIG", "SET", "appendonly", "no")
        server("SET", "key", "new")
        server.stop()
        return server

    def test_the_later_snapshot_is_loaded_and_the_old_file_is_kept(self):
        for restart in (True, False):
            server = self.written_while_off(restart)
            server.start(appendonly="no")
            server.kill()
            server.start(appendonly="yes")
            self.assertEqual(server("GETSET", "key", "newest"), "new")
            self.assertIn("lacks the writes made while it was off. Loaded", server.log())
            server.kill()
            server.start()
            self.assertEqual(server("GET", "key"), "newest")
            server.kill()
            (kept,) = glob.glob("appendonlydir.outdated-*", root_dir=server.directory)
            server.start(appenddirname=kept, dbfilename="unused.rdb")
            self.assertEqual(server("GET", "key"), "old")

    def test_without_a_snapshot_the_loss_has_to_be_accepted(self):
        server = self.written_while_off(restart=False, save="")
        self.assertRaisesRegex(AssertionError, "no snapshot has them", server.start, appendonly="yes")
        self.run_program("bash", "-euc", re.findall("run `(.*)`", server.log())[-1])
        server.start()
        self.assertEqual(server("GET", "key"), "old")

    def test_a_rewrite_makes_it_current(self):
        server = self.written_while_off()
        server.start()
        server("CONFIG", "SET", "appendonly", "yes")
        rewrite(server)
        server("SET", "key", "newest")
        server.kill()
        server.start(appendonly="yes")
        self.assertEqual(server("GET", "key"), "newest")

    def test_a_damaged_marker_stops_the_start(self):
        server = self.written_while_off(restart=False, save="")
        os.truncate(f"{server.directory}/appendonlydir/.appendonly.aof.outdated", 5)
        self.assertRaisesRegex(AssertionError, "outdated is damaged", server.start, appendonly="yes")

    def test_the_snapshot_shows_it_without_the_marker(self):
        server = self.written_while_off()
        os.remove(f"{server.directory}/appendonlydir/.appendonly.aof.outdated")
        server.start(appendonly="yes")
        self.assertEqual(server("GET", "key"), "new")

    def test_a_snapshot_of_another_program_is_kept_if_it_may_be_newer(self):
        for cluster_enabled in ("no", "yes"):
            server = self.fleet.ours(**{**ALONE, "cluster_enabled": cluster_enabled})
            server("FUNCTION", "LOAD", "#!lua name=old\nredis.register_function('f', function() end)")
            server.stop()
            other = self.fleet.redis(cluster_enabled="no", repl_diskless_sync_delay=0)
            replica = self.fleet.redis(cluster_enabled="no", replicaof=("127.0.0.1", str(other.port)))
            until(lambda replica=replica: replica.replication()["master_link_status"] == "up", "the sync")
            other("SET", "key", "new" * 100)
            other("CONFIG", "SET", "save", "3600 1")
            other.stop()
            shutil.copy(f"{other.directory}/dump.rdb", server.directory)
            server.start()
            self.assertIn("may have writes that the loaded append-only file lacks", server.log())
            self.assertTrue(os.path.exists(f"{server.directory}/dump.rdb.ahead-of-aof"))

    def test_a_snapshot_from_beside_another_file_does_not_replace_this_one(self):
        options = {**ALONE, "aof_use_rdb_preamble": "no"}
        other, server = self.written_while_off(**options | {"save": "3600 1"}), self.fleet.ours(**options)
        server("SET", "key", "own")
        server.stop()
        shutil.copy(f"{other.directory}/dump.rdb", server.directory)
        server.start()
        self.assertEqual(server("GET", "key"), "own")

    def test_a_snapshot_is_kept_beside_a_file_from_before_a_rewrite(self):
        server = self.fleet.ours(**{**ALONE, "save": "3600 1"})
        directory = f"{server.directory}/appendonlydir"
        shutil.copytree(directory, f"{directory}.old")
        rewrite(server)
        server("SET", "key", "later")
        server.stop()
        shutil.rmtree(directory)
        os.rename(f"{directory}.old", directory)
        server.start()
        self.assertIn(b"later", pathlib.Path(server.directory, "dump.rdb.ahead-of-aof").read_bytes())

    def test_the_snapshot_of_a_full_sync_is_later(self):
        primary, server = self.fleet.ours(**ALONE, repl_diskless_sync_delay=0), self.fleet.ours(**ALONE)
        primary("SET", "key", "synced")
        server("CONFIG", "SET", "appendonly", "no")
        server("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: server.replication()["master_link_status"] == "up", "the sync")
        server.stop()
        server.start()
        self.assertEqual(server("GET", "key"), "synced")

    def test_appendonly_no_is_refused_until_a_snapshot_has_the_data(self):
        server = self.fleet.ours(**{**ALONE, "save": "3600 1"})
        server("SET", "key", "old")
        server("CONFIG", "SET", "appendonly", "no")
        server("SET", "key", "new")
        until(lambda: glob.glob(".*.outdated", root_dir=f"{server.directory}/appendonlydir"), "the marker")
        server.kill()
        self.assertRaisesRegex(AssertionError, "appendonly is no", server.start, appendonly="no")

    def test_a_damaged_mark_is_not_obeyed(self):
        server = self.fleet.ours(**ALONE, rdbchecksum="no", rdbcompression="no")
        server("SET", "key", "old")
        server("SAVE")
        server("SET", "key", "new")
        server.stop()
        path = pathlib.Path(server.directory, "dump.rdb")
        damaged, count = re.subn(rb"(?s)(gossamer-aof.{1,2}(?:\d+:){5})0", rb"\g<1>1", path.read_bytes())
        path.write_bytes(damaged)
        server.start()
        self.assertEqual((count, server("GET", "key")), (1, "new"))

    def choices(self, server, finding):
        """Returns the value after each of the two commands that the server prints when it refuses its files."""
        self.assertRaisesRegex(AssertionError, f"(?s)ended with 5.*{finding}", server.start, appendonly="yes")
        values = []
        for command in re.findall("run `(.*?)`", server.log())[-2:]:
            shutil.copytree(server.directory, f"{server.directory}.before")
            self.run_program("bash", "-euc", command)
            server.start()
            values.append(server("GET", "key"))
            server.kill()
            shutil.rmtree(server.directory)
            os.rename(f"{server.directory}.before", server.directory)
        return values

    def test_files_that_have_both_been_continued_are_refused(self):
        server = self.written_while_off()
        with open(f"{server.directory}/appendonlydir/appendonly.aof.1.incr.aof", "ab") as file:
            file.write(request("SET", "key", "other"))
        self.assertEqual(self.choices(server, "each have writes that the other lacks"), ["other", "new"])

    def cut_behind_a_snapshot(self, command, restarts=False):
        server = self.fleet.ours(**ALONE, appendfsync="no")
        server("SET", "key", "old")
        path = pathlib.Path(server.directory, "appendonlydir/appendonly.aof.1.incr.aof")
        size = path.stat().st_size
        server("SET", "key", "new")
        if restarts:
            server.kill()
            server.start()
        server(command)
        until(lambda: os.path.exists(f"{server.directory}/dump.rdb"), "the snapshot")
        server.kill()
        os.truncate(path, size)
        return server

    def test_a_snapshot_has_the_writes_that_a_power_loss_has_cut(self):
        server = self.cut_behind_a_snapshot("BGSAVE")
        for before, after in (("new", "newer"), ("newer", "newest")):
            server.start()
            self.assertEqual(server("GETSET", "key", after), before)
            server.kill()

    def test_a_file_that_has_lost_synced_writes_is_refused(self):
        for server in (self.cut_behind_a_snapshot("SAVE"), self.cut_behind_a_snapshot("BGSAVE", restarts=True)):
            self.assertEqual(self.choices(server, "but had"), ["old", "new"])


class Files(case.Case):
    def test_redis_reads_ours_and_we_read_its(self):
        ours = self.fleet.ours(**ALONE)
        fill(ours)
        rewrite(ours)
        ours("SET", "later", 1)
        digest = ours("DEBUG", "DIGEST")
        self.assertEqual(ours("DEBUG", "LOADAOF"), "OK")
        self.assertEqual(ours("DEBUG", "DIGEST"), digest)
        ours.stop()
        redis = self.fleet.redis(**ALONE)
        redis.stop()
        shutil.rmtree(f"{redis.directory}/appendonlydir")
        shutil.copytree(f"{ours.directory}/appendonlydir", f"{redis.directory}/appendonlydir")
        redis.start()
        self.assertEqual(redis("DEBUG", "DIGEST"), digest)
        redis("SELECT", 3)
        redis("SET", "from redis", 1)
        rewrite(redis)
        redis("HSET", "from redis too", "a", 1)
        digest = redis("DEBUG", "DIGEST")
        redis.stop()
        shutil.rmtree(f"{ours.directory}/appendonlydir")
        shutil.copytree(f"{redis.directory}/appendonlydir", f"{ours.directory}/appendonlydir")
        ours.start()
        self.assertEqual(ours("DEBUG", "DIGEST"), digest)

    def test_the_base_may_be_commands(self):
        """Of both, in either direction."""
        options = {**ALONE, "aof_use_rdb_preamble": "no"}
        for first, second in ((self.fleet.ours, self.fleet.redis), (self.fleet.redis, self.fleet.ours)):
            writer, reader = first(**options), second(**options)
            fill(writer)
            rewrite(writer)
            writer("SET", "later", 1)
            digest = writer("DEBUG", "DIGEST")
            writer.stop()
            with open(glob.glob(f"{writer.directory}/appendonlydir/*.base.aof")[0], "rb") as base:
                self.assertTrue(base.read().startswith(b"*2\r\n$6\r\nSELECT\r\n"))
            reader.stop()
            shutil.rmtree(f"{reader.directory}/appendonlydir")
            shutil.copytree(f"{writer.directory}/appendonlydir", f"{reader.directory}/appendonlydir")
            for server in (writer, reader):
                server.start()
                self.assertEqual(server("DEBUG", "DIGEST"), digest)

    def test_the_single_file_of_old_releases_is_taken_over(self):
        redis = self.fleet.redis(**{**ALONE, "aof_use_rdb_preamble": "yes"})
        fill(redis)
        rewrite(redis)
        redis("SET", "later", 1)
        digest = redis("DEBUG", "DIGEST")
        redis.stop()
        ours = self.fleet.ours(**ALONE)
        ours.stop()
        shutil.rmtree(f"{ours.directory}/appendonlydir")
        # They had a dump with the commands behind it.
        with open(f"{ours.directory}/appendonly.aof", "wb") as old:
            for part in ("base.rdb", "incr.aof"):
                with open(glob.glob(f"{redis.directory}/appendonlydir/*.{part}")[0], "rb") as file:
                    old.write(file.read())
        ours.start()
        self.assertEqual(ours("DEBUG", "DIGEST"), digest)
        self.assertFalse(os.path.exists(f"{ours.directory}/appendonly.aof"))
        ours("SET", "more", 1)
        ours.kill()
        ours.start()
        self.assertEqual(ours("MGET", "later", "more"), ["1", "1"])

    def test_it_can_be_turned_on_with_data_and_off(self):
        server = self.fleet.ours(**{**ALONE, "appendonly": "no"})
        fill(server)
        server("CONFIG", "SET", "appendonly", "yes")
        until(lambda: persistence(server)["aof_rewrites"] == "1", "the first set of files")
        server("SET", "after", 1)
        digest = server("DEBUG", "DIGEST")
        server.kill()
        server.start(appendonly="yes")
        self.assertEqual(server("DEBUG", "DIGEST"), digest)
        server("CONFIG", "SET", "appendonly", "no")
        server("SET", "unsafe", 1)
        server.kill()
        server.start()
        self.assertEqual(server("DEBUG", "DIGEST"), digest)

    def test_enabling_appendonly_at_startup_loads_the_rdb_file(self):
        server = self.fleet.ours(**{**ALONE, "appendonly": "no"})
        fill(server)
        server("SAVE")
        digest = server("DEBUG", "DIGEST")
        server.kill()
        for _ in range(2):
            server.start(appendonly="yes")
            self.assertEqual(server("DEBUG", "DIGEST"), digest)
            server.kill()

    def test_automatic_rewrites_shrink_the_file_and_remove_old_ones(self):
        server = self.fleet.ours(**{**ALONE, "auto_aof_rewrite_min_size": "100kb"})
        # In one transaction, so that the rewrite cannot begin before the last write.
        server("MULTI")
        for _ in range(200):
            server("SET", "a", "x" * 1000)
        server("EXEC")
        until(lambda: persistence(server)["aof_rewrites"] != "0", "a rewrite")
        self.assertLess(int(persistence(server)["aof_current_size"]), 20000)
        until(lambda: sum(name[0] != "." for name in os.listdir(f"{server.directory}/appendonlydir")) == 3, "old files to go")

    def test_a_wrong_manifest_is_named(self):
        server = self.fleet.ours(**ALONE)
        server.stop()
        with open(f"{server.directory}/appendonlydir/appendonly.aof.manifest", "w", encoding="utf-8") as manifest:
            manifest.write("file a seq 1 type b\nfile b seq 1 type x\n")
        with self.assertRaisesRegex(AssertionError, "ended with 5"):
            server.start()
        self.assertRegex(server.log(), r"appendonly\.aof\.manifest, line 2: no type, expected")


class Replicas(case.Case):
    def test_a_replica_keeps_what_its_primary_has(self):
        for program in (self.fleet.ours, self.fleet.redis):
            with self.subTest(program.__name__):
                primary = program(**{**ALONE, "appendonly": "no"})
                replica = self.fleet.ours(**ALONE)
                replica("SET", "old", 1)
                fill(primary)
                # The stream goes on for this database when the next set of files begins.
                primary("SELECT", 5)
                primary("SET", "a", 1)
                replica("REPLICAOF", "127.0.0.1", primary.port)
                until(lambda: replica.replication().get("master_link_status") == "up", "the replica to be in step")
                until(lambda: persistence(replica)["aof_rewrites"] == "1", "its own files")
                primary("INCR", "a")
                rewrite(replica)
                primary("INCR", "a")
                primary("WAIT", 1, 0)
                digest = primary("DEBUG", "DIGEST")
                self.assertEqual(replica("DEBUG", "DIGEST"), digest)
                replica.kill()
                replica.start()
                self.assertEqual(replica("DEBUG", "DIGEST"), digest)

    def test_waitaof_counts_fsynced_copies(self):
        primary = self.fleet.ours(**ALONE)
        replica = self.fleet.ours(**{**ALONE, "appendfsync": "always"})
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: replica.replication().get("master_link_status") == "up", "the replica to be in step")
        until(lambda: persistence(replica)["aof_rewrites"] == "1", "its own files")
        primary("SET", "a", 1)
        self.assertEqual(primary("WAITAOF", 1, 1, 0), [1, 1])
        self.assertEqual(primary("WAITAOF", 0, 2, 50), [1, 1])
        primary("CONFIG", "SET", "appendfsync", "no")
        waiting = Client(primary.port)
        waiting("INCR", "a")
        with ThreadPoolExecutor(1) as pool:
            answer = pool.submit(waiting, "WAITAOF", 1, 0, 0)
            until(lambda: "blocked_clients:1" in primary("INFO", "clients"), "the client to wait")
            primary("CONFIG", "SET", "appendonly", "no")
            with self.assertRaisesRegex(Reply, "numlocal is set but appendonly is disabled"):
                answer.result()
        waiting.close()
        with self.assertRaisesRegex(Reply, "numlocal is set but appendonly is disabled"):
            primary("WAITAOF", 1, 0, 0)

    def test_a_replica_of_a_replica_goes_on_in_the_right_database(self):
        first, second, third = (self.fleet.ours(**{**ALONE, "appendonly": "no"}) for _ in range(3))
        second("REPLICAOF", "127.0.0.1", first.port)
        until(lambda: second.replication().get("master_link_status") == "up", "the second")
        first("SELECT", 4)
        first("SET", "a", 1)
        first("WAIT", 1, 0)
        third("REPLICAOF", "127.0.0.1", second.port)
        until(lambda: third.replication().get("master_link_status") == "up", "the third")
        first("INCR", "a")
        until(lambda: third("DEBUG", "DIGEST") == first("DEBUG", "DIGEST"), "the third to have the same")

    def test_replicas_learn_of_a_new_replication_id(self):
        # A PING in the stream after the promotion would put the old primary ahead of the new one.
        first, second, third = (self.fleet.ours(**{**ALONE, "appendonly": "no", "repl_ping_replica_period": 3600}) for _ in range(3))
        for replica in (second, third):
            replica("REPLICAOF", "127.0.0.1", first.port)
            until(lambda replica=replica: replica.replication().get("master_link_status") == "up", "a replica")
        second("REPLICAOF", "NO", "ONE")
        first("REPLICAOF", "127.0.0.1", second.port)
        second("SET", "a", 1)
        until(lambda: third("GET", "a") == "1", "the third to follow the second by the first")
        third("REPLICAOF", "127.0.0.1", second.port)
        until(lambda: third.replication().get("master_link_status") == "up", "the third to follow the second")
        self.assertIn("sync_full:0", second("INFO", "stats"))

    def test_a_primary_that_stays_alone_frees_its_backlog(self):
        primary, replica = (self.fleet.ours(**{**ALONE, "appendonly": "no", "repl_backlog_ttl": 1}) for _ in range(2))
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: replica.replication().get("master_link_status") == "up", "the replica to be in step")
        history = primary.replication()["master_replid"]
        replica.kill()
        until(lambda: primary.replication()["repl_backlog_active"] == "0", "the backlog to go")
        self.assertNotEqual(primary.replication()["master_replid"], history)
        primary("SET", "a", 1)
        replica.start()
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: replica("GET", "a") == "1", "a full sync")

    def test_an_rdb_save_can_be_slowed_down(self):
        server = self.fleet.ours(**{**ALONE, "appendonly": "no", "rdb_key_save_delay": 1000000})
        fill(server)
        server("BGSAVE")
        self.assertEqual(persistence(server)["rdb_bgsave_in_progress"], "1")
        server("SET", "during", 1)
        server("CONFIG", "SET", "rdb-key-save-delay", 0)
        until(lambda: persistence(server)["rdb_bgsave_in_progress"] == "0", "the dump")

    def test_the_backlog_stays_small(self):
        """Also on a node that nobody follows."""
        primary, replica = (self.fleet.ours(**{**ALONE, "appendonly": "no", "repl_backlog_size": "1mb"}) for _ in range(2))
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: replica.replication().get("master_link_status") == "up", "the replica to be in step")
        for i in range(80):
            primary("SET", f"key:{i % 3}", "x" * 100000)
        primary("WAIT", 1, 0)
        for server in (primary, replica):
            until(lambda server=server: int(server.replication()["repl_backlog_histlen"]) < 1300000, "old commands to go")


if __name__ == "__main__":
    case.main()
