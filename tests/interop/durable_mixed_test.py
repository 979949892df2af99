#!/usr/bin/env python3
"""Synchronous shards keep the writes of Valkey and Redis nodes that are, or once were, their members.

usage: durable_mixed_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import collections
import pathlib
import re
import time

import case
from durable import cluster, fixture
from durable.fixture import until_missing, until_served, until_sync
from servers import Reply, edit_state_file, info, until, until_agree

# With this delay for each key, a save lasts until the server restarts.
STALLED_US = 1_000_000_000
# Longer than a primary takes to give up a duplicate shard ID.
WITHOUT_ID_CHANGE_S = 15
# Longer than a change in CLUSTER NODES takes to reach synchronous replication.
VIEW_REFRESH_S = 0.5


class MemberWithoutTheMode(fixture.PatientCase):
    def setUp(self):
        super().setUp()
        self.primary, self.replica = self.pair(appendonly="yes")
        self.foreign = self.join(self.fleet.redis(cluster_replica_no_failover="yes"), self.primary)
        self.primary("SET", "key", "old")
        until(lambda: self.foreign("DBSIZE") == 1, "the write to arrive")
        until_agree(self.fleet.servers, "all nodes to know the replica")

    def assert_saves_and_follows(self, member):
        until(lambda: member.replication().get("master_port") == str(self.foreign.port) and
              member.replication().get("master_link_status") == "up", "the member to follow the new primary")
        member("READONLY")
        until(lambda: until_served(member, "GET", "key") == "new", "the new primary's write")
        until_missing(member, "the mode was disabled")
        [saved] = pathlib.Path(member.directory).glob("dump.rdb.newer-*")
        self.assertIn(b"key\x03old", saved.read_bytes())

    def test_a_planned_failover_times_out(self):
        self.foreign("CLUSTER", "FAILOVER")
        until(lambda: "Manual failover timed out" in self.foreign.log() or self.foreign.role == "master", "the attempt to end")
        self.assertEqual(self.primary("SET", "key", "new"), "OK")

    def test_its_writes_survive_a_takeover(self):
        self.primary.kill()
        self.foreign("CLUSTER", "FAILOVER", "TAKEOVER")
        until_served(self.foreign, "SET", "key", "new")
        self.assert_saves_and_follows(self.replica)
        self.primary.start()
        self.assert_saves_and_follows(self.primary)

        self.replica("CLUSTER", "FAILOVER")
        until(lambda: self.replica.role == "master", "the failover")
        self.replica("CLUSTER", "SYNC", "ENABLE")
        until_sync(self.replica, in_sync_copies=2, missing="")
        self.assertEqual(until_served(self.replica, "GET", "key"), "new")

    def test_members_that_return_while_it_is_down_wait_for_it(self):
        members = (self.replica, self.primary)
        self.primary.pause()
        for member in members:
            member.kill()
        self.foreign("CLUSTER", "FAILOVER", "TAKEOVER")
        until_served(self.foreign, "SET", "key", "new")
        until_sync(self.spares[0], witness_seats=0)
        self.foreign("SAVE")
        self.foreign.kill()
        self.spares[0].stop()
        self.spares[0].start()
        for member in members:
            member.start()
            until_missing(member, "the mode was disabled")
        self.foreign.start()
        for member in members:
            self.assert_saves_and_follows(member)

    def test_a_member_that_restarts_before_its_save_still_saves(self):
        self.replica("CONFIG", "SET", "rdb-key-save-delay", STALLED_US)
        self.primary.kill()
        self.foreign("CLUSTER", "FAILOVER", "TAKEOVER")
        until_served(self.foreign, "SET", "key", "new")
        until_missing(self.replica, "has to save its data")
        for _ in range(2):
            self.replica.kill()
            self.replica.start()
            self.assert_saves_and_follows(self.replica)

    def reset_and_give_slot(self):
        self.foreign("CLUSTER", "RESET", "SOFT")
        self.join(self.foreign)
        slot = cluster.slot_of("a")
        self.foreign("CLUSTER", "SETSLOT", slot, "IMPORTING", self.primary.id)
        self.foreign("CLUSTER", "SETSLOT", slot, "NODE", self.foreign.id)
        until_served(self.foreign, "SET", "a", "kept")
        until_missing(self.primary, "under the same shard ID")
        until_agree(self.fleet.servers, "all nodes to know the owner")

    def test_it_keeps_its_own_slot_after_a_soft_reset(self):
        self.reset_and_give_slot()
        self.primary("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, 0, "NODE", self.spares[0].id)
        until(lambda: "shard ID" in str(self.primary("CLUSTER", "GETSLOTMIGRATIONS")), "the migration to fail")
        self.assertEqual(self.foreign("GET", "a"), "kept")

    def test_replicas_that_could_not_sync_from_it_are_refused(self):
        self.foreign("CLUSTER", "RESET", "SOFT")
        self.join(self.foreign)
        time.sleep(VIEW_REFRESH_S)
        with self.assertRaisesRegex(Reply, "RESET HARD to that node"):
            self.spares[0]("CLUSTER", "REPLICATE", self.foreign.id)
        self.reset_and_give_slot()
        time.sleep(VIEW_REFRESH_S)
        with self.assertRaisesRegex(Reply, "RESET HARD to this node"):
            self.replica("CLUSTER", "REPLICATE", self.foreign.id)

    def test_a_listed_copy_cannot_follow_it_by_way_of_another_shard(self):
        self.reset_and_give_slot()
        self.primary("CONFIG", "SET", "min-sync-replicas", 1)
        self.replica("CLUSTER", "REPLICATE", self.spares[0].id)
        time.sleep(VIEW_REFRESH_S)
        with self.assertRaisesRegex(Reply, "RESET HARD to this node"):
            self.replica("CLUSTER", "REPLICATE", self.foreign.id)

    def test_an_in_sync_replica_that_follows_it_cannot_replace_it(self):
        self.reset_and_give_slot()
        self.primary("CONFIG", "SET", "min-sync-replicas", 1)
        self.replica.stop()
        edit_state_file(self.replica, "nodes.conf", r"(myself,slave\S*) \w+", rf"\1 {self.foreign.id}")
        self.replica.start()
        until_missing(self.replica, "under the same shard ID")
        with self.assertRaisesRegex(Reply, "lacks its primary's data"):
            self.replica("CLUSTER", "FAILOVER", "TAKEOVER")
        until(lambda: "myself,slave,nofailover" in self.replica("CLUSTER", "NODES"), "the replica to stay out of elections")
        self.assertEqual(self.foreign("GET", "a"), "kept")

    def test_a_witness_can_replace_it_after_a_soft_reset(self):
        self.reset_and_give_slot()
        witness, = self.spares
        witness("CLUSTER", "REPLICATE", self.foreign.id)
        until(lambda: witness.replication().get("master_link_status") == "up", "the witness to sync")
        until_sync(witness, enabled=0)
        witness("CLUSTER", "FAILOVER", "TAKEOVER")
        until_missing(self.primary, f"{witness.id} .* under the same shard ID")
        self.assertEqual(until_served(witness, "GET", "a"), "kept")


class BesideValkey(fixture.PatientCase):
    def test_a_shutdown_does_not_hand_over_to_it(self):
        primary = self.form(1, spares=2)[0].primary
        valkey = self.join(self.fleet.redis(program=case.valkey(), cluster_replica_no_failover="yes"), primary)
        until(lambda: primary("SET", "key", "value") and primary("WAIT", 1, 1000) == 1, "the replica to sync")
        primary("CONFIG", "SET", "shutdown-on-sigterm", "failover")
        self.assertEqual(primary.stop(), 0)
        self.assertIn("Skipping failover on shutdown", primary.log())
        self.assertEqual(valkey.role, "slave")

    def test_its_migration_is_refused_before_it_pauses_writes(self):
        primary, _ = self.pair()
        valkey = self.join(self.fleet.redis(program=case.valkey()))
        valkey("CLUSTER", "SETSLOT", 0, "IMPORTING", primary.id)
        valkey("CLUSTER", "SETSLOT", 0, "NODE", valkey.id)
        until_agree(self.fleet.servers, "Valkey to own the slot")
        valkey("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, 0, "NODE", primary.id)
        until(lambda: "failed" in valkey("CLUSTER", "GETSLOTMIGRATIONS")[0], "the migration to fail")
        self.assertIn("replicates synchronously", str(valkey("CLUSTER", "GETSLOTMIGRATIONS")))


class DuplicateShardId(fixture.Case):
    timeout_ms = 3000

    def setUp(self):
        super().setUp()
        self.first, self.second = self.form(2, 2, spares=1, sync_replication="no", appendonly="yes")
        self.values = ((self.first, "b", "first"), (self.second, "a", "second"))
        for shard, key, value in self.values:
            until_served(shard.primary, "SET", key, value)

    def stop_and_copy_id(self):
        kept, replaced = (shard.primary("CLUSTER", "MYSHARDID") for shard in self.shards)
        for server in self.fleet.servers:
            server.stop()
        for server in self.fleet.servers:
            edit_state_file(server, "nodes.conf", replaced, kept)

    def assert_both_serve(self):
        for shard, key, value in self.values:
            self.assertEqual(until_served(shard.primary, "SET", key, value, "GET"), value)
            self.assertEqual(shard.primary("WAIT", 1, 0), 1)

    def test_the_directive_takes_effect_once_the_ids_differ(self):
        self.stop_and_copy_id()
        for server in self.fleet.servers:
            server.start(sync_replication="yes")
        for shard in self.shards:
            until_sync(shard.primary, state="serving", in_sync_copies=2)
        self.assert_both_serve()

    def test_a_dead_replica_gets_the_new_id_in_every_file(self):
        dead = self.first.replicas[0]
        self.stop_and_copy_id()
        running = [server for server in self.fleet.servers if server is not dead]
        for server in running:
            server.start()

        def shard_sizes(server):
            ids = re.findall(r"shard-id=(\w+)", pathlib.Path(server.directory, "nodes.conf").read_text())
            return sorted(collections.Counter(ids).values())
        until(lambda: all(shard_sizes(server) == [1, 2, 2] for server in running), "two shards of two nodes")

    def test_the_id_changes_only_when_no_other_kind_of_server_runs(self):
        foreign = self.join(self.fleet.redis())
        until_agree(self.fleet.servers, "all nodes to know the new node")
        self.stop_and_copy_id()
        for server in reversed(self.fleet.servers):
            server.start()

        def shard_ids():
            return {shard.primary("CLUSTER", "MYSHARDID") for shard in self.shards}
        self.assert_both_serve()
        time.sleep(WITHOUT_ID_CHANGE_S)
        self.assertEqual(len(shard_ids()), 1)
        foreign.kill()
        until(lambda: len(shard_ids()) == 2, "a new shard ID")
        self.assert_both_serve()

    def test_a_synchronous_shard_leaves_the_other_one_alone(self):
        self.first.primary("CONFIG", "SET", "sync-witnesses", 0, "sync-replication", "yes")
        until_sync(self.first.primary, in_sync_copies=2, record_confirmed=1)
        self.second.primary("CLUSTER", "BUMPEPOCH")
        self.stop_and_copy_id()
        for server in (*self.first.members, *self.spares):
            server.start(sync_replication="yes")
        until_sync(self.first.primary, state="serving", committee_seats=3)
        for server in self.second.members:
            server.start(sync_replication="yes")
        self.assert_both_serve()
        until_sync(self.first.primary, in_sync_copies=2, committee_seats_up=3)
        self.assertIn("under the same shard ID", info(self.second.primary)["sync_missing"])
        self.assertIn("Synchronous replication is off", self.second.primary("CLUSTER", "EXPLAIN"))


if __name__ == "__main__":
    case.main()
