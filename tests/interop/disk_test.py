#!/usr/bin/env python3
"""A file belongs to the server that writes it, and clients are served while the disk stalls.

usage: disk_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import fcntl
import os
import pathlib
import resource

import case
from machine_faults import faulty_machine
from servers import info, request, until
from sync_test import STALLED_US, Standalone, fill, until_linked


def until_rewritten(server, count=1):
    until(lambda: (info(server)["aof_rewrites"], info(server)["aof_rewrite_in_progress"]) == (str(count), "0"), "the rewrite")


def shared_inodes(server):
    return [path.name for path in pathlib.Path(server.directory).rglob("*") if path.is_file() and path.stat().st_nlink > 1]


class Ownership(Standalone):
    def test_servers_in_one_directory_send_and_load_their_own_snapshots(self):
        faults, environment = faulty_machine(self.directory)
        primaries = [self.alone(dir=self.directory, repl_diskless_sync="no") for _ in range(3)]
        replicas = [self.alone(dir=self.directory, environment=environment) for _ in primaries]
        for i, (primary, replica) in enumerate(zip(primaries, replicas)):
            primary("SET", "owner", i)
            replica("SET", "old", 1)
        faults.all_syncs_stall = 1
        for primary, replica in zip(primaries, replicas):
            replica("REPLICAOF", "127.0.0.1", primary.port)
        # All of them then rename their file to dump.rdb at the same moment.
        until(lambda: faults.stalled_syncs == 3, "the snapshots to arrive")
        faults.all_syncs_stall = 0
        for i, replica in enumerate(replicas):
            until_linked(replica)
            self.assertEqual(replica("GET", "owner"), str(i))

    def test_a_temporary_file_of_another_server_with_the_same_process_id_is_left_alone(self):
        server = self.alone()
        fill(server, 10)
        other = pathlib.Path(server.directory, f"temp-{server.process.pid}.rdb")
        with other.open("w") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.write("other")
            file.flush()
            server("SAVE")
        self.assertEqual((other.read_text(), self.keys_in_file(server)), ("other", 10))
        server("SAVE")
        self.assertEqual(sorted(os.listdir(server.directory)), ["dump.rdb", "log"])

    def assert_overwriting_the_dump_is_harmless(self, server):
        self.assertEqual(shared_inodes(server), [])
        server.stop()
        pathlib.Path(server.directory, "dump.rdb").write_bytes(b"")
        server.start()
        self.assertEqual(server("DBSIZE"), 100)

    def test_the_base_from_a_full_sync_has_one_name(self):
        primary, replica = self.alone(), self.alone(appendonly="yes")
        fill(primary, 100)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until_linked(replica)
        self.assert_overwriting_the_dump_is_harmless(replica)

    def test_a_snapshot_becomes_the_rdb_file_if_the_append_only_file_is_turned_off_meanwhile(self):
        primary, replica = self.alone(rdb_key_save_delay=STALLED_US), self.alone(appendonly="yes")
        fill(primary, 100)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: info(replica)["master_sync_in_progress"] == "1", "the transfer")
        replica("CONFIG", "SET", "appendonly", "no", "rdb-key-save-delay", STALLED_US)
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        until_linked(replica)
        self.assertEqual(self.keys_in_file(replica), 100)

    def test_an_old_rdb_file_beside_the_new_base_is_saved_again(self):
        primary, replica = self.alone(), self.alone(appendonly="yes")
        fill(primary, 100)
        replica("SAVE")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: info(replica)["rdb_saves"] == "2", "the save")
        self.assertEqual(self.keys_in_file(replica), 100)

    def test_an_rdb_file_that_cannot_be_copied_is_moved(self):
        server = self.alone()
        fill(server, 100)
        server("SAVE")
        server.stop()
        limit = resource.getrlimit(resource.RLIMIT_FSIZE)
        resource.setrlimit(resource.RLIMIT_FSIZE, (500, limit[1]))
        try:
            server.start(appendonly="yes", logfile="")
        finally:
            resource.setrlimit(resource.RLIMIT_FSIZE, limit)
        self.assertNotIn("dump.rdb", os.listdir(server.directory))
        self.assert_overwriting_the_dump_is_harmless(server)

    def adopted_dump(self):
        server = self.alone()
        fill(server, 100)
        server("SAVE")
        server.stop()
        server.start(appendonly="yes")
        return server

    def test_the_base_from_an_rdb_file_is_a_copy(self):
        self.assert_overwriting_the_dump_is_harmless(self.adopted_dump())

    def test_the_hard_link_of_an_earlier_release_is_replaced(self):
        server = self.adopted_dump()
        server.stop()
        dump = pathlib.Path(server.directory, "dump.rdb")
        dump.unlink()
        os.link(pathlib.Path(server.directory, "appendonlydir/appendonly.aof.1.base.rdb"), dump)
        server.start()
        self.assertEqual(self.keys_in_file(server), 100)
        self.assert_overwriting_the_dump_is_harmless(server)


class StalledDisk(Standalone):
    def stalled(self, **options):
        self.faults, environment = faulty_machine(self.directory)
        server = self.alone(environment=environment, **options)
        fill(server, 100)
        self.faults.all_syncs_stall = 1
        return server

    def test_cancelled_saves_do_not_wait_and_do_not_replace_a_later_one(self):
        server = self.stalled()
        for attempt in (1, 2):
            server("BGSAVE")
            until(lambda: self.faults.stalled_syncs == attempt, "the save to stall")
            server("BGSAVE", "CANCEL")
        server("SET", "later", 1)
        server("BGSAVE")
        until(lambda: self.faults.stalled_syncs == 3, "the save to stall")
        self.faults.all_syncs_stall = 0
        until(lambda: info(server)["rdb_saves"] == "1", "the save")
        server.stop()
        self.assertEqual((self.keys_in_file(server), sorted(os.listdir(server.directory))), (101, ["dump.rdb", "log"]))

    def test_writes_go_on_in_every_step_of_a_rewrite_and_survive_a_kill(self):
        for policy in ("no", "everysec"):
            with self.subTest(policy):
                server = self.stalled(appendonly="yes", appendfsync=policy)
                server("BGREWRITEAOF")
                writes = 0
                while info(server)["aof_rewrite_in_progress"] == "1":
                    self.faults.all_syncs_stall = 1
                    writes = server("INCR", "writes")
                    self.faults.all_syncs_stall = 0
                until_rewritten(server)
                self.faults.all_syncs_stall = 1
                server("BGREWRITEAOF")
                server("INCR", "writes")
                server.kill()
                self.faults.all_syncs_stall = 0
                server.start()
                self.assertEqual((server("DBSIZE"), server("GET", "writes")), (101, str(writes + 1)))

    def test_a_rewrite_while_the_append_only_file_is_off(self):
        server = self.stalled()
        server("BGREWRITEAOF")
        self.faults.all_syncs_stall = 0
        until_rewritten(server)
        self.faults.all_syncs_stall = 1
        # The write has the files marked as outdated, which the rewrite has to wait for.
        server.client.send_bytes(request("SET", "later", 1) + request("BGREWRITEAOF"))
        self.assertEqual([server.client.read(), server.client.read()], ["OK", "Background append only file rewriting started"])
        self.faults.all_syncs_stall = 0
        until_rewritten(server, 2)
        server.kill()
        server.start(appendonly="yes")
        self.assertEqual(server("DBSIZE"), 101)

    def test_a_snapshot_for_replicas_needs_no_fsync(self):
        primary, replica = self.stalled(repl_diskless_sync="no"), self.alone()
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until_linked(replica)
        self.assertEqual((replica("DBSIZE"), os.listdir(primary.directory)), (100, ["log"]))


class PowerLoss(Standalone):
    SET = b"*3\r\n$3\r\nSET\r\n$1\r\n%s\r\n$1\r\n1\r\n"

    def start_with(self, *increments):
        server = self.alone()
        server.kill()
        self.files = pathlib.Path(server.directory, "appendonlydir")
        self.files.mkdir()
        for number, text in enumerate(increments, 1):
            (self.files / f"{number}.incr.aof").write_bytes(text)
        lines = (f"file {number}.incr.aof seq {number} type i\n" for number in range(1, len(increments) + 1))
        (self.files / "appendonly.aof.manifest").write_text("".join(lines))
        server.start(appendonly="yes")
        server("SET", "new", 1)
        server.kill()
        server.start()
        return sorted(server("KEYS", "*"))

    def test_commands_behind_a_gap_are_set_aside(self):
        first, second = self.SET % b"a" + self.SET % b"b", b"#AFTER:54\r\n" + self.SET % b"c"
        self.assertEqual(self.start_with(first, second), ["a", "b", "c", "new"])
        for kept_bytes in (27, 30):
            self.assertEqual(self.start_with(first[:kept_bytes], second), ["a", "new"])
            self.assertEqual((self.files / "2.incr.aof.after-gap").read_bytes(), second)

    def test_a_torn_write_before_an_unused_file_is_cut_off(self):
        for unused in (b"", b"#AFT", b"#AFTER:27\r\n"):
            self.assertEqual(self.start_with(self.SET % b"a" + b"*3\r\n$3", unused), ["a", "new"])


if __name__ == "__main__":
    case.main()
