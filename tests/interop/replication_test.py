#!/usr/bin/env python3
"""A gossamer-server as a replica of real primaries: what it counts, and what it does when they go.

usage: replication_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import re

import case
from servers import detecting, memory_kb, until, until_agree

# What a full sync of 200 MiB may add to the memory of a replica, in kB.
MOST_GROWTH_KB = 250 << 10


def sync_counts(server):
    text = server("INFO", "stats")
    return {name: int(re.search(name + r":(\d+)", text)[1]) for name in ("sync_full", "sync_partial_ok")}


class ReplicationTest(case.Case):
    def cluster(self, **options):
        """Three primaries of Redis's, and two members that are to follow the first one: ours, and another of Redis's."""
        primaries = [self.fleet.redis(**options) for _ in range(3)]
        ours, other = self.fleet.ours(), self.fleet.redis()
        self.fleet.form(primaries, [ours, other])
        return primaries, ours, other

    def pair(self, **options):
        """A primary of Redis's with all slots, and a member of ours that is to follow it."""
        first, ours = self.fleet.redis(enable_debug_command="yes", **options), self.fleet.ours()
        self.fleet.form([first], [ours])
        return first, ours

    def write(self, server, count=500):
        """Keys in slots that `server` has."""
        low, high = map(int, server.nodes()[server.id]["slots"].split()[0].split("-"))
        tag = next(f"{{{i}}}" for i in range(10000) if low <= server("CLUSTER", "KEYSLOT", f"{{{i}}}") <= high)
        for i in range(count):
            server("SET", f"{tag}{i}", "x" * 100)

    def until_in_step(self, ours, primary, least=0):
        def in_step():
            mine, its = ours.replication(), primary.replication()
            return (mine["role"] == "slave" and mine["master_link_status"] == "up" and
                    int(mine["master_port"]) == primary.port and
                    int(mine["slave_repl_offset"]) == int(its["master_repl_offset"]) >= least)

        until(in_step, lambda: f"our offset to be the primary's\n{ours.replication()}\n{primary.replication()}")

    def test_we_follow_and_leave_elections_to_others_if_told_so(self):
        # A PING of the old primary between both links' ends would leave one replica ahead of the new primary.
        primaries, ours, other = self.cluster(repl_ping_replica_period="3600")
        ours("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        first = primaries[0]
        for replica in (ours, other):
            self.fleet.attach(replica, first, [*primaries, ours, other])
        until(lambda: first("INFO", "replication").count("state=online") == 2, "two replicas online")
        self.write(first)
        self.until_in_step(ours, first, 50000)
        self.assertEqual(ours("ROLE")[:1] + ours("ROLE")[3:4], ["slave", "connected"])
        acknowledged = rf"port={ours.port},state=online,offset=(\d+),lag=[01]"
        until(lambda: re.search(acknowledged, first("INFO", "replication")), "our acknowledgements")
        self.assertEqual(first("WAIT", 2, 0), 2)
        first.kill()
        with detecting([*primaries[1:], ours, other]):
            until(lambda: other.role == "master", "the other replica to win")
        self.assertNotIn("Asking for votes", ours.log())
        until(lambda: ours.nodes()[ours.id]["primary"] == other.id, "us to follow the winner")
        self.until_in_step(ours, other)
        first.start()
        until_agree([*primaries, ours, other], "the old primary to come back as a replica")

    def test_a_cut_link_goes_on_where_it_was(self):
        first, ours = self.pair()
        ours("CLUSTER", "REPLICATE", first.id)
        self.until_in_step(ours, first)
        self.write(first)
        self.until_in_step(ours, first, 50000)
        before = sync_counts(first)
        for round_ in range(3):
            self.assertEqual(first("CLIENT", "KILL", "TYPE", "slave"), 1)
            self.write(first, 100)
            self.until_in_step(ours, first)
            after = sync_counts(first)
            self.assertEqual(after["sync_full"], before["sync_full"])
            self.assertEqual(after["sync_partial_ok"], before["sync_partial_ok"] + round_ + 1)

    def test_a_primary_that_restarts_is_followed_in_its_new_history(self):
        first, ours = self.pair()
        ours("CLUSTER", "REPLICATE", first.id)
        self.until_in_step(ours, first)
        self.write(first)
        self.until_in_step(ours, first, 50000)
        first.stop()
        until(lambda: ours.replication()["master_link_status"] == "down", "us to notice")
        first.start()
        self.until_in_step(ours, first)
        # The replica has the last copy, which it saves before it accepts the empty snapshot.
        self.assertIn("The dataset was saved to", ours.log())
        self.assertEqual(sync_counts(first)["sync_full"], 2)
        until(lambda: first.info()["cluster_state"] == "ok", "the restarted primary to serve")
        self.write(first)
        self.until_in_step(ours, first, 50000)
        until_agree([first, ours], "the cluster to be as before")

    def test_a_failover_among_others_costs_no_full_sync(self):
        primaries, ours, other = self.cluster()
        first = primaries[0]
        for replica in (ours, other):
            self.fleet.attach(replica, first, [*primaries, ours, other])
        until(lambda: first("INFO", "replication").count("state=online") == 2, "two replicas online")
        self.write(first)
        self.until_in_step(ours, first, 50000)
        self.assertEqual(other("CLUSTER", "FAILOVER"), "OK")
        until(lambda: other.role == "master" and first.role == "slave", "the failover")
        self.until_in_step(ours, other, 50000)
        self.assertEqual(sync_counts(other)["sync_full"], 0)
        self.write(other)
        self.until_in_step(ours, other, 100000)
        until_agree([*primaries, ours, other], "all to know the new primary")
        self.assertEqual(ours.nodes()[ours.id]["primary"], other.id)

    def test_a_large_payload_takes_the_memory_of_its_keys(self):
        for diskless in ("yes", "no"):
            with self.subTest(diskless=diskless):
                first, ours = self.pair(rdbcompression="no", repl_diskless_sync=diskless)
                first("DEBUG", "POPULATE", 200, "key", 1 << 20)
                before = memory_kb(ours, "VmHWM")
                ours("CLUSTER", "REPLICATE", first.id)
                self.until_in_step(ours, first)
                self.assertEqual(sync_counts(first)["sync_full"], 1)
                sent = int(re.search(r"total_net_repl_output_bytes:(\d+)", first("INFO", "stats"))[1])
                self.assertGreater(sent, 200 << 20)
                self.assertLess(memory_kb(ours, "VmHWM") - before, MOST_GROWTH_KB)
                self.fleet.close()

    def test_siblings_follow_a_promoted_replica_without_a_full_sync(self):
        for program in (self.fleet.ours, self.fleet.redis):
            with self.subTest(program.__name__):
                # A PING between two of the steps would leave a sibling ahead of the new primary. Its period changes at once.
                first = program(cluster_enabled="no", repl_ping_replica_period=1)
                second, third = (self.fleet.ours(cluster_enabled="no") for _ in range(2))
                for replica in (second, third):
                    replica("REPLICAOF", "127.0.0.1", first.port)
                    self.until_in_step(replica, first)
                first("CONFIG", "SET", "repl-ping-replica-period", 3600)
                first("SET", "a", 1)
                for replica in (second, third):
                    self.until_in_step(replica, first)
                second("REPLICAOF", "NO", "ONE")
                # `third` hears the new name from the old primary, and goes on with the new one under it.
                first("REPLICAOF", "127.0.0.1", second.port)
                until(lambda: third.replication()["master_replid"] == second.replication()["master_replid"], "the new name")
                second("SET", "a", 2)
                third("REPLICAOF", "127.0.0.1", second.port)
                for replica in (first, third):
                    self.until_in_step(replica, second)
                    self.assertEqual(replica("GET", "a"), "2")
                self.assertEqual(sync_counts(first)["sync_full"], 2)
                self.assertEqual([sync_counts(server)["sync_full"] for server in (second, third)], [0, 0])


if __name__ == "__main__":
    case.main()
