#!/usr/bin/env python3
"""Dumps: what they keep through restarts and kills, and whether redis-server reads ours and writes one that we read.

usage: dump_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import os
import time

import case
from failover_test import data_of, make_collections
from servers import Reply, until, until_agree, until_ok


class DumpTest(case.Case):
    def one(self, **options):
        server = self.fleet.ours(enable_debug_command="yes", **options)
        server("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        until_ok([server])
        return server

    def test_data_outlive_a_restart(self):
        server = self.one()
        server("SET", "a", "1", "EX", 1000)
        server("SET", "b", "x" * 100000)
        before = data_of(server)
        self.assertEqual(server.stop(), 0)
        server.start()
        until_ok([server])
        self.assertEqual(data_of(server), before)
        server("SET", "c", "not saved")
        server.kill()
        server.start()
        until_ok([server])
        self.assertEqual(data_of(server), before)

    def test_clients_get_loading_errors_during_a_load(self):
        server = self.one(save="")
        server("DEBUG", "POPULATE", 10000)
        server("SAVE")
        server.kill()
        server.launch(key_load_delay=10**9)
        self.assertRaisesRegex(Reply, "^LOADING", server, "PING")
        for name in ("HELP", "INFO", "MYID", "MYSHARDID", "NODES", "SHARDS", "SLOTS"):
            self.assertRaisesRegex(Reply, "^LOADING", server, "CLUSTER", name)
        self.assertIn("\nloading:1\r\n", server("INFO", "persistence"))
        server("CONFIG", "SET", "key-load-delay", 0)
        server.until_loaded()
        until_ok([server])
        self.assertEqual(server("DBSIZE"), 10000)
        self.assertIn("\nloading:0\r\n", server("INFO", "persistence"))

    def test_a_kill_at_any_moment_leaves_the_last_good_rdb_file(self):
        server = self.one(save="")
        server("DEBUG", "POPULATE", 300000, "first")
        self.assertEqual(server("SAVE"), "OK")
        for delay_ms in (0, 5, 20, 60, 120, 200):
            server("DEBUG", "POPULATE", 300000, f"more{delay_ms}")
            self.assertEqual(server("BGSAVE"), "Background saving started")
            time.sleep(delay_ms / 1000)
            server.kill()
            server.start()
            self.assertEqual(server("DBSIZE") % 300000, 0)
        until_ok([server])
        self.assertEqual(server("GET", "first:7"), "value:7")

    def test_a_primary_that_lost_writes_gets_a_new_replication_id(self):
        first, second = (self.fleet.ours(save="") for _ in range(2))
        self.fleet.form([first], [second])
        self.fleet.attach(second, first, [first, second])
        first("SET", "kept", 1)
        first("SAVE")
        for i in range(50):
            first("SET", f"lost{i}", 1)
        self.assertEqual(first("WAIT", 1, 0), 1)
        second.pause()
        first.kill()
        first.start(cluster_data_check_timeout=100)
        until_ok([first])
        # The log goes beyond where the replica was, which then comes back with its position.
        for i in range(100):
            first("SET", f"new{i}", 1)
        second.resume()
        self.assertEqual(first("WAIT", 1, 0), 1)
        self.assertEqual((first("DBSIZE"), second("DBSIZE")), (101, 101))

    def test_a_replica_that_was_reset_gets_all_data_again(self):
        # After a reset it grants nothing until its grant to the forgotten primary has expired.
        first, second = (self.fleet.ours(save="", cluster_node_timeout=3000) for _ in range(2))
        self.fleet.form([first], [second])
        self.fleet.attach(second, first, [first, second])
        first("SET", "a", 1)
        self.assertEqual(first("WAIT", 1, 0), 1)
        self.assertEqual(second("CLUSTER", "RESET"), "OK")
        until(lambda: second("DBSIZE") == 0, "the data to go")
        second("CLUSTER", "MEET", first.address, first.port)
        until_agree([first, second], "both to know each other again")
        self.fleet.attach(second, first, [first, second])
        self.assertEqual(second("DBSIZE"), 1)

    def test_a_shutdown_during_a_save_saves_everything(self):
        server = self.one()
        server("DEBUG", "POPULATE", 300000)
        for delay_ms in (0, 5, 20, 60, 120):
            self.assertEqual(server("BGSAVE"), "Background saving started")
            time.sleep(delay_ms / 1000)
            self.assertEqual(server.stop(), 0)
            server.start()
            self.assertEqual(server("DBSIZE"), 300000)

    def test_a_corrupt_rdb_file_is_refused_with_the_offset(self):
        server = self.one()
        server("SET", "a", "hello")
        server("SAVE")
        path = os.path.join(server.directory, "dump.rdb")
        server.kill()
        with open(path, "r+b") as dump:
            data = dump.read()
            dump.seek(data.index(b"hello"))
            dump.write(b"jello")
        with self.assertRaisesRegex(AssertionError, r"cannot load .*dump.rdb: byte \d+: checksum mismatch"):
            server.start()

    def test_redis_reads_our_dump_and_we_read_its(self):
        server = self.one()
        for i in range(500):
            server("SET", f"k{i}", str(i * 7919) if i % 2 else "text " * i, "PX", 10**9)
        make_collections(server)
        before = data_of(server)
        server("SAVE")
        redis = self.fleet.redis()
        redis("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        redis.stop()
        os.replace(os.path.join(server.directory, "dump.rdb"), os.path.join(redis.directory, "dump.rdb"))
        redis.start()
        until_ok([redis])
        self.assertEqual(data_of(redis), before)
        redis("SAVE")
        server.kill()
        os.replace(os.path.join(redis.directory, "dump.rdb"), os.path.join(server.directory, "dump.rdb"))
        server.start()
        until_ok([server])
        self.assertEqual(data_of(server), before)

    def test_redis_cli_takes_a_dump(self):
        server = self.one()
        server("SET", "a", "hello")
        path = os.path.join(self.directory, "copy.rdb")
        self.redis_cli("-p", server.port, "--rdb", path)
        with open(path, "rb") as dump:
            self.assertIn(b"hello", dump.read())


if __name__ == "__main__":
    case.main()
