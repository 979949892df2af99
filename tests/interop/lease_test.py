#!/usr/bin/env python3
"""A gossamer-server that was replaced during a command does not reply to it, and one whose candidate is lost recovers.

These are the cases that depend on the host's disk and clock. The others are in tests/sim/node/lease_test.cc.

usage: lease_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import math
import select
import time

import case
import servers
from machine_faults import faulty_machine
from servers import Blocker, set_node_timeout, shorten_lease, until, until_ok

# Its slot, 3300, belongs to the first of three shards.
KEY = "b"
LEASE_MS = 2000


class Shard(case.Case):
    """A primary with a short lease. The others keep the long node timeout until it is paused, so that it is not replaced earlier."""

    place = case.MEMORY

    def setUp(self):
        super().setUp()
        self.faults, environment = faulty_machine(self.directory)
        everybody = [self.fleet.ours(enable_debug_command="yes", environment=environment if i == 0 else None) for i in range(4)]
        self.primary, *self.others = everybody
        self.replica = everybody[3]
        self.name = self.primary.id
        self.fleet.form(everybody[:3], [self.replica])
        self.fleet.attach(self.replica, self.primary, everybody)
        self.primary("SET", KEY, "before")
        self.assertEqual(self.primary("WAIT", 1, 0), 1)
        shorten_lease(self.primary, self.others, LEASE_MS)
        until(lambda: "Its lease lasts" in self.primary("CLUSTER", "EXPLAIN"), "the primary's first lease")

    def client(self):
        client = servers.Client(self.primary.port)
        self.addCleanup(client.close)
        client("PING")
        return client


class LostCandidateTest(Shard):
    def lose_candidate(self, *voters):
        """The replica gets votes but never sees them, and is killed together with `voters`."""
        auth_ack = 6
        self.replica("DEBUG", "DROP-CLUSTER-PACKET-FILTER", auth_ack)
        self.primary("CONFIG", "SET", "cluster-manual-failover-timeout", 5000)
        self.replica("CLUSTER", "FAILOVER")
        until(lambda: "It is fenced" in self.primary("CLUSTER", "EXPLAIN"), "the primary's vote")
        for server in (self.replica, *voters):
            server.kill()

    def assert_serves(self):
        until(lambda: "It is fenced" not in (text := self.primary("CLUSTER", "EXPLAIN")) and "Its lease lasts" in text, "a new lease")
        until_ok([self.primary])
        self.assertEqual(self.primary("GET", KEY), "before")

    def test_the_primary_is_reelected(self):
        self.lose_candidate()
        self.assert_serves()

    def test_takeover_ends_a_standstill(self):
        self.primary("CONFIG", "SET", "cluster-require-full-coverage", "no")
        self.lose_candidate(self.others[0])
        until(lambda: "Standstill" in self.primary.log(), "the warning")
        self.assertRaisesRegex(servers.Reply, "^CLUSTERDOWN", self.primary, "GET", KEY)
        self.primary("CLUSTER", "FAILOVER", "TAKEOVER")
        self.assert_serves()


class LeaseTest(Shard):
    def replace_primary(self):
        self.primary.pause()
        set_node_timeout(self.others, LEASE_MS)
        until(lambda: self.replica("ROLE")[0] == "master", "the replica to take over")
        until_ok([self.replica])
        self.assertIn("It has been FAIL for", self.replica("CLUSTER", "EXPLAIN", self.name))

    def begin_long_command(self, *command):
        """Returns a client whose transaction is running, and what keeps it from `command`."""
        client, blocker = self.client(), Blocker(KEY)
        self.addCleanup(blocker.close)

        def running():
            # A descheduled primary loses its lease for a moment, and refuses the transaction before it runs.
            for words in (["MULTI"], blocker.command, command):
                with contextlib.suppress(servers.Reply):
                    client(*words)
            client.send("EXEC")
            if blocker in select.select([blocker, client], [], [], servers.PATIENCE)[0]:
                return True
            self.assertRaisesRegex(servers.Reply, "^(EXECABORT|CLUSTERDOWN)", client.read)
            return False
        until(running, "the transaction to begin")
        blocker.until_running()
        return client, blocker

    def test_a_write_whose_fsync_outlasts_the_lease(self):
        self.primary("CONFIG", "SET", "appendonly", "yes", "appendfsync", "always")
        until(lambda: servers.info(self.primary)["aof_rewrites"] == "1", "the append-only file")
        client = self.client()
        self.faults.disk_stalls = 1
        client.send("SET", KEY, "late")
        until(lambda: self.faults.stalled_syncs, "the disk to stall")
        self.replace_primary()
        self.faults.disk_stalls = 0
        self.primary.resume()
        with self.assertRaises((servers.Reply, ConnectionError)):
            client.read()

    def test_a_machine_that_was_suspended(self):
        client, blocker = self.begin_long_command("SET", KEY, "late")
        began = time.monotonic()
        self.replace_primary()
        self.faults.suspended_s = math.ceil(time.monotonic() - began)
        blocker.release()
        self.primary.resume()
        with self.assertRaises((servers.Reply, ConnectionError)):
            client.read()


if __name__ == "__main__":
    case.main()
