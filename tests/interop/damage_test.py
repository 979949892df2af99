#!/usr/bin/env python3
"""A server never serves or destroys damaged files: it copies another node's data, or prints the command that accepts the loss.

usage: damage_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import fcntl
import os
import pathlib
import re

import case
from durable import fixture
from durable.fixture import until_missing, until_served
from servers import Client, Reply, free_ports, info, until

ALONE = {"cluster_enabled": "no", "appendonly": "yes", "save": ""}


def last(server, pattern):
    return max(pathlib.Path(server.directory).glob(pattern))


def replace(path, old, new):
    assert old in path.read_bytes(), path
    path.write_bytes(path.read_bytes().replace(old, new, 1))


def data_files(server):
    paths = pathlib.Path(server.directory).rglob("*")
    return {path: path.read_bytes() for path in paths if path.suffix in (".aof", ".rdb", ".manifest")}


class Standalone(case.Case):
    def written(self, **options):
        server = self.fleet.ours(**{**ALONE, **options})
        server("SET", "in the base", "1")
        server("BGREWRITEAOF")
        until(lambda: info(server)["aof_rewrites"] == "1" and len(data_files(server)) == 3, "the rewrite")
        server("SET", "first", "1")
        server("SET", "last", "balance=1000")
        server.kill()
        return server

    def accept_the_loss(self, server, finding, **options):
        """The server must refuse its files and leave them alone. Returns its keys after the command that it prints."""
        before = data_files(server)
        self.assertRaisesRegex(AssertionError, f"(?s)ended with 5.*{finding}", server.start, **options)
        self.assertEqual(data_files(server), before)
        self.run_program("bash", "-euc", re.findall("run `(.*)`", server.log())[-1])
        after = {path.read_bytes() for path in pathlib.Path(server.directory).rglob("*") if path.is_file()}
        self.assertLessEqual(set(before.values()), after)
        server.start()
        return sorted(server("KEYS", "*"))

    def test_a_flipped_bit_in_the_last_write(self):
        server = self.written(appendfilename="it's an.aof")
        replace(last(server, "*/*.incr.aof"), b"=1000", b"=9000")
        self.assertEqual(self.accept_the_loss(server, "does not match its checksum"), ["first", "in the base"])

    def test_an_emptied_base(self):
        for preamble in ("yes", "no"):
            server = self.written(aof_use_rdb_preamble=preamble)
            last(server, "*/*.base.*").write_bytes(b"")
            self.assertEqual(self.accept_the_loss(server, "cannot load .*base"), [])

    def test_a_base_has_a_checksum_despite_rdbchecksum_no(self):
        server = self.written(rdbchecksum="no")
        replace(last(server, "*/*.base.rdb"), b"in the base", b"in the case")
        self.assertEqual(self.accept_the_loss(server, "cannot load .*base"), [])

    def test_a_manifest_that_is_missing_or_cut(self):
        for damage in (os.remove, lambda path: path.write_bytes(b"".join(path.read_bytes().splitlines(True)[:-1]))):
            server = self.written()
            damage(last(server, "*/*.manifest"))
            self.assertEqual(self.accept_the_loss(server, "manifest"), [])

    def test_a_write_that_ends_in_zeros_is_cut_off_and_kept(self):
        server = self.written()
        path = last(server, "*/*.incr.aof")
        path.write_bytes(path.read_bytes()[:-5] + bytes(100_000))
        server.start()
        self.assertEqual(sorted(server("KEYS", "*")), ["first", "in the base"])
        self.assertIn(b"balance", last(server, "*/*.cut-at-*").read_bytes())

    def test_a_file_may_be_edited_without_its_checksums_and_later_writes_have_theirs(self):
        server = self.written()
        path = last(server, "*/*.incr.aof")
        path.write_bytes(re.sub(rb"#BATCH:.*\n", b"", path.read_bytes()).replace(b"=1000", b"=9000"))
        server.start()
        self.assertEqual(server("GETSET", "last", "balance=2000"), "balance=9000")
        server.kill()
        replace(last(server, "*/*.incr.aof"), b"=2000", b"=3000")
        self.accept_the_loss(server, "does not match its checksum")
        self.assertEqual(server("GET", "last"), "balance=9000")

    def test_replies_during_a_slow_script_leave_no_half_transaction_in_the_file(self):
        for ends in (True, False):
            server = self.fleet.ours(**ALONE, busy_reply_threshold=1)
            server("SET", "before", 1)
            client = Client(server.port)
            self.addCleanup(client.close)
            client.send("EVAL", "redis.call('SET', 'a', 1) redis.call('SET', 'b', 1) for i = 1, ARGV[1] do end", 0, 1e8 if ends else 1e18)
            until(lambda server=server: "Slow script" in server.log(), "the script to be slow")
            with contextlib.suppress(Reply):
                server("PING")
            if ends:
                client.read()
            server.kill()
            server.start()
            self.assertEqual(sorted(server("KEYS", "*")), ["a", "b", "before"] if ends else ["before"])

    def test_an_increment_that_the_manifest_does_not_name_is_kept(self):
        server = self.written()
        last(server, "appendonlydir").joinpath("appendonly.aof.3.incr.aof").write_bytes(b"later writes")
        server.start()
        self.assertEqual(last(server, "*/*.unlisted-*").read_bytes(), b"later writes")

    def test_a_promoted_replica_that_crashes_before_its_rewrite_finds_the_damage_again(self):
        server = self.written()
        replace(last(server, "*/*.incr.aof"), b"=1000", b"=9000")
        server.start(replicaof=("127.0.0.1", str(free_ports(1)[0])), rdb_key_save_delay=1_000_000_000)
        server("REPLICAOF", "NO", "ONE")
        until(lambda: info(server)["aof_rewrite_in_progress"] == "1", "the rewrite to begin")
        self.assertEqual(server("DBSIZE"), 2)
        server.kill()
        server.start()
        self.assertRaisesRegex(Reply, "MASTERDOWN", server, "GET", "first")

    def test_appendonly_no_does_not_pass_over_newer_data(self):
        server = self.written(save="3600 1")
        self.assertEqual(self.accept_the_loss(server, "appendonly is no", appendonly="no"), [])

    def test_appendonly_no_takes_the_snapshot_of_a_shutdown_but_not_an_older_one(self):
        server = self.written(save="3600 1")
        server.start()
        server("SAVE")
        older = last(server, "dump.rdb").read_bytes()
        server("SET", "first", "2")
        for appendonly in ("no", "no", "yes"):
            server.stop()
            server.start(appendonly=appendonly)
            self.assertEqual(server("DBSIZE"), 3)
        server.stop()
        last(server, "dump.rdb").write_bytes(older)
        self.assertRaisesRegex(AssertionError, "appendonly is no", server.start, appendonly="no")

    def test_appendonly_yes_is_refused_without_a_directory(self):
        server = self.fleet.ours(cluster_enabled="no")
        pathlib.Path(server.directory, "appendonlydir").touch()
        self.assertRaisesRegex(Reply, "appendonlydir", server, "CONFIG", "SET", "appendonly", "yes")

    def test_temporary_files_are_removed_unless_they_are_in_use(self):
        server = self.written()
        abandoned = ["dump.rdb.tmp-7", "dump.rdb.sync-7-1", "temp-4194305.rdb", "appendonlydir/appendonly.aof.9.base.rdb.tmp-7"]
        others = ["dump.rdb.tmp-8", "dump.rdb.tmp-mine", f"temp-{os.getpid()}.rdb", "other.rdb.tmp-7"]
        for name in abandoned + others:
            pathlib.Path(server.directory, name).touch()
        with open(f"{server.directory}/{others[0]}", "rb") as written:
            fcntl.flock(written, fcntl.LOCK_EX)
            server.start()
        self.assertEqual([name for name in abandoned + others if os.path.exists(f"{server.directory}/{name}")], others)

    def test_a_replica_serves_nothing_until_it_has_copied_its_primary(self):
        for pattern, options in (("*/*.incr.aof", {}), ("dump.rdb", {"appendonly": "no", "save": "3600 1"})):
            primary = self.fleet.ours(**ALONE, repl_diskless_sync_delay=0)
            replica = self.fleet.ours(**{**ALONE, **options}, replicaof=("127.0.0.1", str(primary.port)))
            until(lambda replica=replica: info(replica)["master_link_status"] == "up", "the first sync")
            primary("SET", "key", "balance=1000")
            primary("WAIT", 1, 0)
            replica.stop()
            primary.stop()
            replace(last(replica, pattern), b"=1000", b"=9000")
            damaged = last(replica, pattern).read_bytes()
            for _ in range(2):
                replica.start()
                self.assertRaisesRegex(Reply, "MASTERDOWN", replica, "GET", "key")
                self.assertRaises(Reply, replica, "SAVE")
                replica.stop()
            replica.start()
            primary.start()
            until(lambda replica=replica: info(replica)["master_link_status"] == "up", "the repair")
            self.assertEqual(replica("GET", "key"), "balance=1000")
            self.assertEqual(last(replica, "*.corrupt-*/*.incr.aof" if not options else "*.corrupt-*").read_bytes(), damaged)


class Shards(fixture.PatientCase):
    def flip_a_bit_of_the_primary(self, **options):
        primary, replica = self.pair(appendonly="yes", **options)
        primary("SET", "before", "kept")
        primary("SET", "key", "balance=1000")
        self.assertEqual(primary("WAIT", 1, 0), 1)
        primary.stop()
        replace(last(primary, "*/*.incr.aof"), b"=1000", b"=9000")
        return primary, replica

    def test_an_asynchronous_primary_is_repaired_from_its_replica(self):
        primary, _ = self.flip_a_bit_of_the_primary(sync_replication="no", cluster_replica_no_failover="yes")
        primary.start()
        self.assert_all_copies_have("key", "balance=1000")
        self.assertIn(b"=9000", last(primary, "appendonlydir.corrupt-*/*.incr.aof").read_bytes())

    def test_an_asynchronous_primary_exits_if_its_replica_does_not_answer(self):
        primary, replica = self.flip_a_bit_of_the_primary(sync_replication="no")
        replica.kill()
        for sync_replication in ("no", "yes"):
            primary.launch(cluster_data_check_timeout=1000, sync_replication=sync_replication)
            until(lambda: primary.process.poll() is not None, "the exit")
            self.assertEqual(primary.process.returncode, 5)

    def test_accepting_the_loss_serves_the_writes_before_the_damage(self):
        primary, replica = self.flip_a_bit_of_the_primary(cluster_replica_no_failover="yes")
        replica.kill()
        primary.start()
        until_missing(primary, "send CLUSTER FAILOVER ACCEPT-LOSS to this node")
        primary("CLUSTER", "FAILOVER", "ACCEPT-LOSS")
        self.assertEqual([until_served(primary, "GET", key) for key in ("before", "key")], ["kept", None])
        until(lambda: info(primary)["aof_rewrites"] == "1", "new files")
        self.assertIn(b"=9000", last(primary, "appendonlydir.corrupt-*/*.incr.aof").read_bytes())

    def test_a_damaged_record_is_set_aside(self):
        primary, _ = self.pair(appendonly="yes")
        primary("SET", "key", "value")
        primary.kill()
        replace(last(primary, "sync.conf"), b"version=", b"version=1")
        primary.start()
        self.assert_all_copies_have("key", "value")
        self.assertIn(b"version=1", last(primary, "sync.conf.corrupt-*").read_bytes())

    def test_a_restarted_primary_waits_for_a_replica_that_is_loading(self):
        primary, replica = self.pair(sync_replication="no", save="3600 1", cluster_data_check_timeout=2000)
        primary("MSET", *(text for number in range(50) for text in (f"{{b}}{number}", "value")))
        self.assertEqual(primary("WAIT", 1, 0), 1)
        replica.stop()
        replica.launch(key_load_delay=100_000)
        primary.kill()
        primary.start()
        replica.until_loaded()
        self.assert_all_copies_have("{b}49", "value")


if __name__ == "__main__":
    case.main()
