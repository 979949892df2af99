#!/usr/bin/env python3
"""Copies that differ at one replication offset are found by their checksums, and a restarted primary waits for evidence.

usage: history_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import pathlib
import re
import select
import socket
import threading

import case
from durable import fixture
from durable.fixture import full_syncs, until_missing, until_served
from servers import Reply, info, until


def last(server, pattern):
    return max(pathlib.Path(server.directory).glob(pattern))


def until_logged(server, text):
    until(lambda: text in server.log(), lambda: f"{text!r} in {server.log()}")


def forward(listener, port):
    """Passes one connection after another on to that port, and changes a value on the way back."""
    with contextlib.suppress(OSError):
        while True:
            with listener.accept()[0] as near, socket.create_connection(("127.0.0.1", port)) as far:
                while True:
                    source = select.select([near, far], [], [])[0][0]
                    if not (data := source.recv(1 << 16)):
                        break
                    (near if source is far else far).sendall(data.replace(b"=1000\r\n", b"=9000\r\n"))


class Stream(case.Case):
    def test_a_write_that_changes_on_its_way_is_repaired(self):
        for dual in ("no", "yes"):
            options = {"cluster_enabled": "no", "repl_diskless_sync_delay": 0, "dual_channel_replication_enabled": dual}
            primary = self.fleet.ours(**options)
            listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
            for _ in range(2):
                threading.Thread(target=forward, args=(listener, primary.port), daemon=True).start()
            replica = self.fleet.ours(**options, replicaof=("127.0.0.1", str(listener.getsockname()[1])))
            until(lambda replica=replica: info(replica)["master_link_status"] == "up", "the first sync")
            primary("SET", "key", "balance=1000")
            until_logged(replica, "other writes than this replica")
            until(lambda replica=replica: info(replica)["master_link_status"] == "up", "the repair")
            self.assertEqual((replica("GET", "key"), full_syncs(primary)), ("balance=1000", 2))


class Edited(fixture.PatientCase):
    """The file of a member is edited as the manual says, so its own checksums show nothing."""

    def written(self):
        primary, replica = self.pair(appendonly="yes")
        primary("SET", "key", "balance=1000")
        return primary, replica

    def edit(self, member):
        member.kill()
        path = last(member, "*/*.incr.aof")
        path.write_bytes(re.sub(rb"#BATCH:.*\n", b"", path.read_bytes()).replace(b"=1000", b"=9000"))

    def test_a_running_member_overrules_it(self):
        primary, replica = self.written()
        for member in (replica, primary):
            self.edit(member)
            member.start()
            until_logged(member, "two-copies-differ")
            self.assert_all_copies_have("key", "balance=1000")
            self.assertIn(b"=9000", last(member, "dump.rdb.newer-*").read_bytes())

    def test_of_two_restarted_members_neither_serves_until_an_operator_chooses(self):
        primary, replica = self.written()
        replica.kill()
        self.edit(primary)
        primary.start()
        replica.start()
        until_logged(primary, "Both have restarted")
        until_missing(primary, "waits until another member confirms its data")
        self.assertRaisesRegex(Reply, "CLUSTERDOWN", primary, "GET", "key")
        primary.kill()
        until(lambda: self.accepts_loss(replica), "ACCEPT-LOSS")
        self.assertEqual(until_served(replica, "GET", "key"), "balance=1000")
        primary.start()
        self.assert_all_copies_have("key", "balance=1000")

    def accepts_loss(self, member):
        try:
            return member("CLUSTER", "FAILOVER", "ACCEPT-LOSS")
        except Reply:
            return False


class Intact(fixture.PatientCase):
    def test_the_checksum_outlasts_wait_a_rewrite_a_failover_and_restarts(self):
        primary, replica = self.pair(appendonly="yes")
        syncs = full_syncs(primary, replica)
        for step in (lambda: primary("WAIT", 1, 0), lambda: primary("BGREWRITEAOF"), lambda: self.fail_over(self.shards[0])):
            primary("INCR", "key")
            step()
        self.assertEqual(full_syncs(primary, replica), syncs)
        for member in (primary, replica):
            member.kill()
            member.start()
            self.assert_all_copies_have("key", "3")
        self.assertEqual(full_syncs(primary, replica), 0)
        for member in (primary, replica):
            member("SAVE")
            self.assertRegex(last(member, "dump.rdb").read_bytes(), rb"(?s)gossamer-history.0:")
            self.assertNotIn("two-copies-differ", member.log())

    def test_an_earlier_base_is_damage(self):
        primary, _ = self.pair(appendonly="yes", sync_replication="no", cluster_replica_no_failover="yes")
        bases = []
        for number in ("1", "2"):
            primary("SET", "key", number)
            primary("BGREWRITEAOF")
            until(lambda number=number: info(primary)["aof_rewrites"] == number, "the rewrite")
            bases.append(last(primary, "*/*.base.rdb").read_bytes())
        primary("SET", "{key}later", 1)
        self.assertEqual(primary("WAIT", 1, 0), 1)
        primary.kill()
        last(primary, "*/*.base.rdb").write_bytes(bases[0])
        primary.start()
        self.assert_all_copies_have("key", "2")
        self.assertIn("does not continue the history", primary.log())


class AbsentReplica(fixture.PatientCase):
    def waiting(self):
        primary, replica = self.pair(sync_replication="no", save="3600 1", cluster_replica_no_failover="yes")
        primary("SET", "key", "old")
        primary("SAVE")
        primary("SET", "key", "new")
        self.assertEqual(primary("WAIT", 1, 0), 1)
        self.assertTrue(replica.id)
        replica.stop()
        primary.kill()
        primary.start()
        self.assertIn("CLUSTER FAILOVER ACCEPT-LOSS on this node ends the wait", primary("CLUSTER", "EXPLAIN"))
        self.assertRaisesRegex(Reply, "CLUSTERDOWN", primary, "GET", "key")
        return primary, replica

    def test_its_answer_ends_the_wait(self):
        primary, replica = self.waiting()
        until_logged(primary, "serves no keys while a replica may have newer data")
        replica.start()
        self.assert_all_copies_have("key", "new")

    def test_forget_ends_the_wait(self):
        primary, replica = self.waiting()
        primary("CLUSTER", "FORGET", replica.id)
        self.assertEqual(until_served(primary, "GET", "key"), "old")

    def test_an_accepted_loss_ends_the_wait_and_the_replica_saves_its_writes(self):
        primary, replica = self.waiting()
        primary("CLUSTER", "FAILOVER", "ACCEPT-LOSS")
        self.assertEqual(until_served(primary, "GET", "key"), "old")
        replica.start()
        self.assert_all_copies_have("key", "old")
        self.assertIn(b"\x03new", last(replica, "dump.rdb.newer-*").read_bytes())


if __name__ == "__main__":
    case.main()
