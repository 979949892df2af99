#!/usr/bin/env python3
"""Compressed files and replication links, the files of a forkless sync, and throttling.

Valkey 9.2.2 wrote the files in valkey_9_2/. If GOSSAMER_VALKEY names that release or a later one, it is also tried as a peer.

usage: compression_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import itertools
import os
import re
import shutil
import subprocess
from pathlib import Path

import case
from dual_channel_test import replica_lines
from servers import Reply, info, request, until
from sync_test import FakePrimary, Standalone, fill, until_linked

STORED = Path(case.HERE, "valkey_9_2")
HEADERS = {"yes": b"", "lz4": b"VCS\1\1\0\1", "zstd": b"VCS\1\2\0\1"}
OPTIONS = {"enable_debug_command": "yes", "repl_diskless_sync_delay": 0}


def valkey_9_2():
    program = os.environ.get("GOSSAMER_VALKEY")
    version = program and re.search(r"v=(\d+)\.(\d+)", subprocess.check_output([program, "--version"], text=True))
    return program if version and (int(version[1]), int(version[2])) >= (9, 2) else None


def dump_of(server):
    return Path(server.directory, "dump.rdb")


class Case(Standalone):
    def ours(self, **options):
        return self.alone(**OPTIONS, **options)

    def valkey(self, **options):
        return self.fleet.redis(program=valkey_9_2(), cluster_enabled="no", **OPTIONS, **options)

    def peers(self):
        return [self.ours, self.valkey] if valkey_9_2() else [self.ours]

    def started_from(self, file, make=None, **options):
        server = (make or self.ours)()
        server.kill()
        shutil.copy(file, dump_of(server))
        server.start(**options)
        return server

    def assert_format(self, file, compression):
        self.assertTrue(file.read_bytes().startswith(HEADERS[compression] or (b"REDIS", b"VALKEY")), file)

    def assert_stored_keys(self, server):
        self.assertEqual((server("DBSIZE"), server("GET", "key49"), server("LRANGE", "list", 0, -1), server("HGET", "hash", "f")),
                         (53, "value49" * 100, ["a", "b"], "v"))
        self.assertEqual(server("GET", "zeros"), "\0" * 400_000)

    def assert_in_sync(self, replica, primary):
        until_linked(replica)
        primary("INCR", "last")
        self.assertEqual(primary("WAIT", 1, 0), 1)
        self.assertEqual(replica("DEBUG", "DIGEST"), primary("DEBUG", "DIGEST"))


class Files(Case):
    def test_those_of_valkey_load_as_a_snapshot_and_as_a_base(self):
        for name in ("lz4.rdb", "zstd.rdb"):
            self.assert_stored_keys(self.started_from(STORED / name))
            server = self.started_from(STORED / name, appendonly="yes")
            server("SET", "key49", "value49" * 100)
            server.kill()
            dump_of(server).unlink(missing_ok=True)
            server.start()
            self.assert_stored_keys(server)

    def test_each_way_to_save_follows_the_directive(self):
        for compression in ("lz4", "zstd"):
            server = self.started_from(STORED / "lz4.rdb", rdbcompression=compression, appendonly="yes")
            server("DEBUG", "RELOAD")
            self.assert_format(dump_of(server), compression)
            dump_of(server).unlink()
            until(lambda: info(server)["aof_rewrite_in_progress"] == info(server)["aof_rewrite_scheduled"] == "0", "the first files")
            server("BGSAVE")
            until(lambda: info(server)["rdb_last_bgsave_type"] == "forkless", "the save")
            server("BGREWRITEAOF")
            until(lambda: info(server)["aof_rewrite_in_progress"] == info(server)["aof_rewrite_scheduled"] == "0", "the rewrite")
            base, = Path(server.directory).glob("appendonlydir/*.base.rdb")
            for file, make in itertools.product((dump_of(server), base), self.peers()):
                self.assert_format(file, compression)
                self.assert_stored_keys(self.started_from(file, make))

    def test_a_damaged_file_stops_the_start(self):
        whole = (STORED / "zstd.rdb").read_bytes()
        for content, error in ((whole[:-1], "truncated"), (whole[:-1] + bytes([whole[-1] ^ 1]), "zstd data are damaged"),
                               (b"VCS\2" + whole[4:], "unknown header")):
            Path(self.directory, "dump.rdb").write_bytes(content)
            said = self.run_program(case.programs["server"], "--cluster-enabled", "no", "--port", 0, "--unixsocket", "socket",
                                    expected=5, cwd=self.directory)
            self.assertRegex(said, f"dump.rdb.*{error}")

    def test_the_writes_among_the_keys_of_a_forkless_sync_are_applied(self):
        for options in ({}, {"appendonly": "yes"}):
            server = self.started_from(STORED / "forkless.rdb", **options)
            for _ in range(2):
                self.assertEqual(server("MGET", *(f"count{i}" for i in range(30))), [None, None] + ["2"] * 28)
                # These had an expiry that is over by now, until a later command removed it.
                self.assertEqual([(server("TTL", f"saved{i}"), server("HGET", f"hash{i}", "f")) for i in range(30)], [(-1, "v")] * 30)
                self.assertEqual(sorted(library[1] for library in server("FUNCTION", "LIST")), ["kept", "new"])
                self.assertEqual([line.split(",")[0] for line in server("INFO", "keyspace").split()[2:]], ["db0:keys=788", "db4:keys=1"])
                server.kill()
                server.start()

    def test_only_writes_may_be_among_the_keys(self):
        server = self.ours()
        dump_of(server).write_bytes(b"VALKEY081\xf2" + request("CONFIG", "SET", "maxmemory", 1) + b"\xff" + bytes(8))
        self.assertRaises(Reply, server, "DEBUG", "RELOAD", "NOSAVE")
        self.assertIn("expected a command that writes", server.log())
        self.assertEqual(server("CONFIG", "GET", "maxmemory"), ["maxmemory", "0"])


class Links(Case):
    def sync(self, primary, replica, compression):
        fill(primary, 3, 1_000_000)
        replica("SET", "old", 1)
        primary("CONFIG", "SET", "rdb-key-save-delay", 10_000)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: primary("APPEND", "log", "x" * 1000) and replica.replication()["master_link_status"] == "up", "the sync")
        fill(primary, 3, 500_000, "later")
        self.assert_in_sync(replica, primary)
        self.assertIn(f",repl_compression={compression},", replica_lines(primary)[0])
        self.assertLess(int(info(replica)["total_net_repl_input_bytes"]), 1_000_000)
        self.assertEqual(info(primary)["sync_full"], "1")
        self.assertGreaterEqual(int(info(replica)["last_successful_sync_duration_ms"]), 0)

    def test_each_kind_of_full_sync_and_the_stream_after_it(self):
        kinds = ({}, {"repl_diskless_sync": "no"}, {"dual_channel_replication_enabled": "yes"}, {"repl_diskless_load": "swapdb"})
        pairs = [pair for pair in itertools.product(self.peers(), repeat=2) if self.ours in pair]
        for options, compression, makers in itertools.product(kinds, ("lz4", "zstd"), pairs):
            with self.subTest(options=options, compression=compression, makers=[make.__name__ for make in makers]):
                primary, replica = (make(repl_compression=compression, rdbcompression=compression, **options) for make in makers)
                self.sync(primary, replica, compression)
                primary.kill()
                replica.kill()

    def test_the_file_of_a_replica_follows_its_own_directive(self):
        for sent, kept in (("lz4", "yes"), ("lz4", "zstd"), ("zstd", "lz4")):
            primary = FakePrimary((STORED / f"{sent}.rdb").read_bytes(), request("SET", "later", 1))
            self.addCleanup(primary.close)
            replica = self.ours(rdbcompression=kept, repl_compression="zstd")
            replica("REPLICAOF", "127.0.0.1", primary.port)
            until_linked(replica)
            until(lambda: replica("GET", "later"), "the write")
            self.assert_format(dump_of(replica), kept)
            self.assertNotEqual(dump_of(replica).read_bytes()[-8:], bytes(8))
            self.assert_stored_keys(self.started_from(dump_of(replica)))

    def test_a_damaged_snapshot_leaves_the_old_data(self):
        whole = (STORED / "lz4.rdb").read_bytes()
        for payload, error in ((whole[:-1], "truncated"), (whole + b"x", "follow"), (whole[:99] + b"??" + whole[101:], "damaged")):
            primary = FakePrimary(payload)
            self.addCleanup(primary.close)
            replica = self.ours(repl_compression="lz4")
            replica("SET", "old", 1)
            replica("REPLICAOF", "127.0.0.1", primary.port)
            until(lambda: error in replica.replication().get("master_sync_error", ""), error)
            self.assertEqual(replica("KEYS", "*"), ["old"])

    def test_a_damaged_stream_is_followed_by_a_full_sync(self):
        primary = FakePrimary((STORED / "lz4.rdb").read_bytes(), b"VCS\1\2\0\2no frame")
        self.addCleanup(primary.close)
        replica = self.ours(repl_compression="zstd")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: len(primary.syncs) >= 2, "another attempt")
        self.assertEqual(primary.syncs[:2], [b"?", b"?"])
        self.assertIn("zstd data are damaged", replica.log())

    def test_a_change_at_either_end_costs_only_a_partial_sync(self):
        primary, replica = self.ours(), self.ours(repl_compression="zstd")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        self.assert_in_sync(replica, primary)
        for server, value, expected in ((primary, "zstd", ["zstd"]), (replica, "yes", ["lz4"]), (primary, "no", [])):
            server("CONFIG", "SET", "repl-compression", value)
            until(lambda: [re.findall(r"repl_compression=(\w+)", line) for line in replica_lines(primary)] == [expected], value)
            self.assert_in_sync(replica, primary)
        self.assertEqual(info(primary)["sync_full"], "1")

    def test_throttling_slows_writes_down_while_a_replica_is_behind(self):
        primary = self.ours(repl_throttling_enabled="yes", repl_backlog_size="64kb", client_output_buffer_limit="replica 0 1mb 3600")
        replica = self.ours()
        replica("REPLICAOF", "127.0.0.1", primary.port)
        self.assert_in_sync(replica, primary)
        observer = self.client(primary)
        replica.pause()
        until(lambda: primary("SET", "key", "x" * 1_000_000) and info(observer)["paused_reason"] == "replication_throttling", "a pause")
        self.assertEqual(primary("INCR", "gets through"), 1)
        replica.resume()
        self.assert_in_sync(replica, primary)
        until(lambda: info(observer)["paused_reason"] == "none", "the end of the throttling")
        self.assertRegex(primary("INFO", "throttling"), "repl_throttle_activation_events:[1-9]")


if __name__ == "__main__":
    case.main()
