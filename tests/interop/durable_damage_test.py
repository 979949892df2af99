#!/usr/bin/env python3
"""A synchronous shard finds the damage to one member's data files, and a restarted primary copies the better log.

usage: durable_damage_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import pathlib
import re
import shutil

import case
from durable import fixture
from durable.cluster import cut_append_only_file, sync_info
from durable.fixture import until_missing, until_served
from servers import info, until

# With this delay for each key, a rewrite lasts until the test lifts it.
STALLED_US = 1_000_000_000


def rewrite(server):
    before = int(info(server)["aof_rewrites"])
    server("BGREWRITEAOF")
    until(lambda: int(info(server)["aof_rewrites"]) > before and info(server)["aof_rewrite_in_progress"] == "0", "the rewrite to end")


def base_of(server):
    return max(pathlib.Path(server.directory, "appendonlydir").glob("*.base.*"))


class Case(fixture.PatientCase):
    def stop_all(self):
        """Leaves the members down. The witnesses restart, so that they do not know of the last write."""
        for member in self.shards[0].members:
            member.kill()
        for witness in self.spares:
            witness.kill()
            witness.start()


class Copies(Case):
    def shorten_the_primary(self, **options):
        primary, replica = self.pair(appendonly="yes", cluster_replica_no_failover="yes", **options)
        primary("SET", "key", "value")
        primary("INCR", "counter")
        # The replica's files then have no commands from which to restore a backlog.
        rewrite(replica)
        self.stop_all()
        cut_append_only_file(primary, b"*3\r\n$3\r\nSET")
        replica.start()
        return primary, replica

    def test_a_log_beyond_the_backlog_is_copied_without_a_backup_and_survives_the_next_restart(self):
        primary, replica = self.shorten_the_primary()
        primary.start()
        self.assertEqual(until_served(primary, "INCR", "counter"), 2)
        self.assertIn(f"Copying the data of {replica.id}", primary.log())
        self.stop_all()
        primary.start()
        replica.start()
        self.assert_all_copies_have("counter", "2")
        self.assertEqual(list(pathlib.Path(self.directory).rglob("*.newer-*")), [])

    def test_a_primary_with_other_keys_does_not_take_the_source_for_newer_than_its_copy(self):
        primary, replica = self.pair(appendonly="yes", cluster_replica_no_failover="yes")
        primary("SET", "kept", "value")
        primary("SET", "key", "value")
        rewrite(replica)
        self.stop_all()
        cut_append_only_file(primary, b"*3\r\n$3\r\nSET")
        replica.start()
        primary.start()
        self.assert_all_copies_have("key", "value")
        self.assertNotIn("has writes that this primary lost", primary.log())

    def test_the_primary_serves_only_when_its_append_only_file_has_the_copy(self):
        primary, _ = self.shorten_the_primary(aof_use_rdb_preamble="no")
        primary.start(rdb_key_save_delay=STALLED_US)
        until_missing(primary, "is rewriting its append-only file")
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        self.assertEqual(until_served(primary, "INCR", "counter"), 2)
        self.assertEqual(sync_info(primary)["durability"], "written")


class Damage(Case):
    def assert_damage_of_the_base_is_found(self, damage, finding, **options):
        primary, replica = self.pair(appendonly="yes", **options)
        primary("SET", "key", "old")
        rewrite(primary)
        earlier = base_of(primary).read_bytes()
        primary("SET", "key", "in the base")
        rewrite(primary)
        primary("SET", "other", "value")
        self.stop_all()
        base_of(primary).write_bytes(damage(base_of(primary).read_bytes(), earlier))
        primary.start()
        replica.start()
        self.assert_all_copies_have("key", "in the base")
        self.assertIn(finding, primary.log())

    def test_a_changed_base_of_commands(self):
        self.assert_damage_of_the_base_is_found(lambda data, _: data.replace(b"base", b"case"), "do not match", aof_use_rdb_preamble="no")

    def test_a_base_that_is_cut_between_two_commands(self):
        self.assert_damage_of_the_base_is_found(lambda data, _: data[:data.index(b"*3")], "without a checksum", aof_use_rdb_preamble="no")

    def test_an_earlier_base_of_commands(self):
        self.assert_damage_of_the_base_is_found(lambda _, earlier: earlier, "the files before it end at", aof_use_rdb_preamble="no")

    def test_an_emptied_base(self):
        self.assert_damage_of_the_base_is_found(lambda *_: b"", "the file is truncated")

    def test_the_files_of_an_asynchronous_shard(self):
        primary, replica = self.pair(appendonly="yes")
        primary("SET", "key", "own")
        stranger = self.start(appendonly="yes", sync_replication="no")
        stranger("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        until_served(stranger, "SET", "key", "foreign" * 1000)
        stranger.kill()
        self.stop_all()
        files = pathlib.Path(primary.directory, "appendonlydir")
        shutil.rmtree(files)
        shutil.copytree(pathlib.Path(stranger.directory, "appendonlydir"), files)
        primary.start()
        replica.start()
        self.assert_all_copies_have("key", "own")

    def test_writes_without_a_checksum_get_one(self):
        primary, replica = self.pair(appendonly="yes", sync_replication="no")
        primary("SET", "key", "from before the mode")
        primary.stop()
        for path in pathlib.Path(primary.directory, "appendonlydir").glob("*.incr.aof"):
            path.write_bytes(re.sub(rb"#BATCH:.*\n", b"", path.read_bytes()))
        primary.start()
        self.settle()
        until_served(primary, "CLUSTER", "SYNC", "ENABLE")
        self.shards[0].sync = True
        self.settle()
        until(lambda: info(primary)["aof_rewrites"] != "0", "a rewrite")
        self.stop_all()
        for path in pathlib.Path(primary.directory, "appendonlydir").glob("*.incr.aof"):
            path.write_bytes(path.read_bytes().replace(b"before", b"beware"))
        primary.start()
        replica.start()
        self.assert_all_copies_have("key", "from before the mode")
        self.assertEqual(info(primary)["aof_rewrites"], "0")

    def test_a_write_that_another_program_has_appended_ends_the_copy(self):
        primary, replica = self.pair(appendonly="yes")
        primary("SET", "key", "own")
        self.stop_all()
        with max(pathlib.Path(primary.directory, "appendonlydir").glob("*.incr.aof")).open("ab") as file:
            file.write(b"*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$7\r\nforeign\r\n")
        primary.start()
        replica.start()
        self.assert_all_copies_have("key", "own")

    def test_the_snapshot_of_a_full_sync_has_a_checksum_despite_rdbchecksum_no(self):
        _, replica = self.pair(appendonly="yes", rdbchecksum="no")
        self.assertNotEqual(base_of(replica).read_bytes()[-8:], bytes(8))


if __name__ == "__main__":
    case.main()
