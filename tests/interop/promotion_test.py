#!/usr/bin/env python3
"""A promoted replica claims the unassigned slots whose keys it has, unless they may have another owner.

usage: promotion_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import case
from durable import cluster, fixture
from durable.fixture import until_served
from servers import Reply, until


class UnassignedSlots(fixture.Case):
    timeout_ms = 3000

    def setUp(self):
        super().setUp()
        first, second = self.form(2, 1, sync_replication="no", cluster_require_full_coverage="no", enable_debug_command="yes")
        self.primary, self.replica, self.other = first.primary, first.replicas[0], second.primary

    def leave_a_key_of_the_other_shard(self):
        slot = cluster.slot_of("a")
        self.primary("CLUSTER", "SETSLOT", slot, "IMPORTING", self.other.id)
        self.primary("ASKING")
        self.primary("SET", "a", "stray")
        self.primary("CLUSTER", "SETSLOT", slot, "STABLE")
        until(lambda: self.replica("DBSIZE") == 1, "the key to arrive")
        self.other.kill()

    def assert_not_claimed(self):
        self.replica("CLUSTER", "FAILOVER", "TAKEOVER")
        until(lambda: self.primary.role == "slave", "the failover")
        self.assertRaisesRegex(Reply, "not served", self.replica, "GET", "a")

    def assert_slot_of_its_primary_is_claimed(self, sync_replication):
        until_served(self.primary, "SET", "b", "kept")
        until(lambda: self.replica("DBSIZE") == 1, "the key to arrive")
        self.primary.kill()
        until(lambda: "disconnected" in self.replica("CLUSTER", "NODES"), "the last heartbeat")
        self.replica("CLUSTER", "DELSLOTS", cluster.slot_of("b"))
        self.replica("CONFIG", "SET", "sync-replication", sync_replication)
        self.replica("CLUSTER", "FAILOVER", "TAKEOVER")
        self.assertEqual(until_served(self.replica, "GET", "b"), "kept")

    def test_a_slot_of_its_primary_is_claimed(self):
        self.assert_slot_of_its_primary_is_claimed("no")

    def test_a_replica_that_expects_synchronous_replication_claims_it_too(self):
        self.assert_slot_of_its_primary_is_claimed("yes")

    def test_a_restart_that_enables_synchronous_replication_deletes_stray_keys(self):
        self.leave_a_key_of_the_other_shard()
        self.other.start()
        self.primary("SAVE")
        self.replica.pause()
        self.primary.kill()
        self.primary.start(sync_replication="yes", cluster_data_check_timeout=100)
        until(lambda: self.primary("DBSIZE") == 0, "the key to be deleted")

    def test_a_slot_of_a_forgotten_node_is_not_claimed(self):
        self.leave_a_key_of_the_other_shard()
        self.replica("CLUSTER", "FORGET", self.other.id)
        self.assert_not_claimed()

    def test_a_slot_that_its_primary_took_from_a_forgotten_node_is_claimed(self):
        self.other.kill()
        self.replica("DEBUG", "DROP-CLUSTER-PACKET-FILTER", -2)
        self.primary("CLUSTER", "FORGET", self.other.id)
        self.primary("CLUSTER", "ADDSLOTS", cluster.slot_of("a"))
        until_served(self.primary, "SET", "a", "kept")
        until(lambda: self.replica("DBSIZE") == 1, "the key to arrive")
        self.primary("CLIENT", "KILL", "TYPE", "replica")
        until(lambda: self.primary("WAIT", 1, 10) == 1, "a partial sync")
        self.primary.kill()
        self.replica("CLUSTER", "FORGET", self.other.id)
        self.replica("CLUSTER", "FAILOVER", "TAKEOVER")
        self.assertEqual(until_served(self.replica, "GET", "a"), "kept")

    def test_an_import_from_a_node_that_only_the_replica_has_forgotten_is_not_claimed(self):
        self.primary("DEBUG", "DROP-CLUSTER-PACKET-FILTER", -2)
        self.replica("CLUSTER", "FORGET", self.other.id)
        self.leave_a_key_of_the_other_shard()
        self.primary("DEBUG", "DROP-CLUSTER-PACKET-FILTER", -1)
        self.assert_not_claimed()

    def test_a_slot_of_a_node_that_it_has_never_heard_is_not_claimed(self):
        self.leave_a_key_of_the_other_shard()
        until(lambda: "disconnected" in self.replica("CLUSTER", "NODES"), "the last heartbeat")
        self.replica("CLUSTER", "DELSLOTSRANGE", 8192, 16383)
        self.assert_not_claimed()


if __name__ == "__main__":
    case.main()
