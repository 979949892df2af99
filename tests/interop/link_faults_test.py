#!/usr/bin/env python3
"""A replica ends up with its primary's data when a sync is disturbed. Valkey has had a bug in each of these situations.

usage: link_faults_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import socket
import struct

import case
from servers import PATIENCE, Reply, info, until
from sync_test import STALLED_US, Standalone, fill, until_linked


class ScriptedPrimary(Standalone):
    def setUp(self):
        super().setUp()
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.listener.settimeout(PATIENCE)

    def replica(self, **options):
        replica = self.alone(**options)
        replica("SET", "old", 1)
        replica("REPLICAOF", *self.listener.getsockname())
        return replica

    def accept(self):
        """Returns the next connection after its handshake, and its request for a sync."""
        link = self.enterContext(self.listener.accept()[0])
        with link.makefile("rb") as lines:
            while True:
                words = [lines.readline() and lines.readline().strip() for _ in range(int(lines.readline()[1:]))]
                if words[0].endswith(b"SYNC"):
                    return link, words
                link.sendall(b"+OK\r\n")

    def test_a_refused_psync_is_followed_by_psync(self):
        self.replica()
        for refusal in (b"-BUSY A script is running\r\n", b"+CONTINUE\r\n", b""):
            link, words = self.accept()
            self.assertEqual(words, [b"PSYNC", b"?", b"-1"])
            link.sendall(refusal)

    def test_the_first_connection_is_reset_before_the_offer(self):
        replica = self.replica(dual_channel_replication_enabled="yes")
        first, _ = self.accept()
        first.sendall(b"+DUALCHANNELSYNC\r\n")
        second, _ = self.accept()
        replica.pause()
        second.sendall(b"$ENDOFF:0 " + b"a" * 40 + b" 0 7\r\n")
        first.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        first.close()
        replica.resume()
        self.assertEqual(self.accept()[1][0], b"PSYNC")
        self.assertEqual(replica("GET", "old"), "1")

    def test_a_replica_without_a_link_serves_no_sync(self):
        replica = self.replica()
        for request in (["SYNC"], ["PSYNC", "?", -1]):
            self.assertRaisesRegex(Reply, "^NOMASTERLINK", replica, *request)


class Cluster(case.Case):
    def test_the_primary_changes_while_a_replica_loads_its_snapshot(self):
        old, new, replica = everybody = [self.fleet.ours(enable_debug_command="yes", repl_diskless_sync_delay=0) for _ in range(3)]
        self.fleet.form([old], [new, replica])
        self.fleet.attach(new, old, everybody)
        self.fleet.attach(replica, old, everybody)
        fill(old, 100, prefix="{a}")
        self.assertEqual(old("WAIT", 2, 0), 2)
        replica("CONFIG", "SET", "key-load-delay", STALLED_US)
        old("DEBUG", "CHANGE-REPL-ID")
        old("CLIENT", "KILL", "TYPE", "replica")
        until(lambda: "loading_total_bytes" in info(replica), "the load to begin")
        until(lambda: new.replication()["master_replid"] == old.replication()["master_replid"], "the other replica's sync")
        until_linked(new)
        new("CLUSTER", "FAILOVER", "TAKEOVER")
        until(lambda: new.role == "master" and replica.replication()["master_port"] == str(new.port), "the new primary")
        until(lambda: new.info()["cluster_state"] == "ok", "the new primary to serve")
        new("DEL", "{a}1")
        replica("CONFIG", "SET", "key-load-delay", 0)
        until_linked(replica)
        until(lambda: replica("DEBUG", "DIGEST") == new("DEBUG", "DIGEST"), "the data of the new primary")
        self.assertEqual(replica("DBSIZE"), 99)


if __name__ == "__main__":
    case.main()
