#!/usr/bin/env python3
"""Changing the mode, and reusing and removing nodes. No case here depends on a timeout.

usage: durable_procedures_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import pathlib

import case
from durable import cluster, fixture
from durable.fixture import until_missing, until_served, until_sync
from servers import Reply


class Procedures(fixture.Case):
    def test_the_directive_lets_an_open_migration_finish(self):
        shards = self.form(1, 1, 1, sync_replication="no")
        source, target, bystander = (shard.primary for shard in shards)
        key, slot = shards[0].tag, cluster.slot_of(shards[0].tag)
        until_served(source, "SET", key, "kept")
        target("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
        source("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)
        self.assertRaisesRegex(Reply, "only copy.*slot migration", source, "CLUSTER", "CANREMOVE", source.id)
        for server in self.fleet.servers:
            server("CONFIG", "SET", "sync-replication", "yes")
        until_sync(bystander, mode="on")
        until_missing(source, "finish that migration")
        self.assertRaisesRegex(Reply, "MIGRATESLOTS", bystander, "CLUSTER", "SETSLOT", slot, "NODE", bystander.id)
        source("MIGRATE", target.address, target.port, key, 0, 60000)
        for server in (target, source, bystander):
            server("CLUSTER", "SETSLOT", slot, "NODE", target.id)
            until_sync(server, mode="on")
        self.assertEqual(until_served(target, "GET", key), "kept")

    def test_a_primary_without_the_directive_notices_a_lost_record(self):
        primary, replica = self.pair(sync_replication="no", appendonly="yes")
        self.assertRaisesRegex(Reply, "no other replica is online", primary, "CLUSTER", "CANREMOVE", replica.id)
        self.assertEqual(primary("CLUSTER", "CANREMOVE", self.spares[0].id), "OK")
        primary("CLUSTER", "SYNC", "ENABLE")
        until_sync(primary, mode="on", in_sync_copies=2, committee_seats=3, record_confirmed=1)
        primary("SET", "key", "kept")
        primary.kill()
        replica.kill()
        for path in pathlib.Path(primary.directory).glob("sync.conf*"):
            path.unlink()
        primary.start()
        until_sync(primary, state="waiting")
        replica.start()
        self.assertEqual(until_served(replica, "GET", "key"), "kept")

    def test_witnesses_grant_no_term_to_a_forgotten_shard(self):
        lost, *others = (shard.primary for shard in self.form(1, 1, 1, appendonly="yes", cluster_blacklist_ttl=3600))
        lost.kill()
        for server in others:
            with contextlib.suppress(Reply):  # gossip may have spread the first FORGET
                server("CLUSTER", "FORGET", lost.id)
        lost.start()
        until_missing(lost, f"a new term needs .* lost or cannot save: (?=.*{others[0].id})(?=.*{others[1].id})")

    def test_the_last_complete_copy_stays_in_its_shard(self):
        primary, replica = self.pair(cluster_replica_no_failover="yes")
        until_served(primary, "SET", "key", "kept")
        primary.kill()
        until_missing(replica, "the primary is down")
        for target in ([self.spares[0].id], ["NO", "ONE"]):
            self.assertRaisesRegex(Reply, "last complete copy", replica, "CLUSTER", "REPLICATE", *target)
        replica("CLUSTER", "FAILOVER", "TAKEOVER")
        self.assertEqual(until_served(replica, "GET", "key"), "kept")

    def test_a_node_without_nodes_conf_can_be_emptied(self):
        node = self.start(appendonly="yes")
        node("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        until_served(node, "SET", "key", 1)
        node.stop()
        pathlib.Path(node.directory, "nodes.conf").unlink()
        node.start()
        until_missing(node, "FLUSHALL")
        self.assertRaisesRegex(Reply, "it has keys", node, "CLUSTER", "CANREMOVE", node("CLUSTER", "MYID"))
        self.assertEqual(node("FLUSHALL"), "OK")
        until_sync(node, mode="new")


if __name__ == "__main__":
    case.main()
