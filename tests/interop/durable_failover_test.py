#!/usr/bin/env python3
"""What a shard with synchronous replication survives, and when it stays down. The node timeout is short, so the machine must not be busy.

usage: durable_failover_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import pathlib
import time

import case
from durable import cluster, fixture
from durable.cluster import cut_append_only_file, sync_info
from durable.fixture import until_served, until_sync
from servers import PATIENCE, Reply, owners, request, until

REFUSED = "^(CLUSTERDOWN|MOVED|NOSYNCREPLICAS) "


def until_export_reaches(source, stage):
    """Polls without a pause, since a stage lasts milliseconds. It may be over all the same."""
    stages = ("replicating", "failover-paused", "failover-granted", "success", "failed")
    end_s = time.monotonic() + PATIENCE
    while not set(stages[stages.index(stage):]) & set(source("CLUSTER", "GETSLOTMIGRATIONS")[0]):
        assert time.monotonic() < end_s, source("CLUSTER", "GETSLOTMIGRATIONS")


class Case(fixture.Case):
    timeout_ms = 1000

    def assert_stays_down(self, *members):
        """None of them serves within several node timeouts, and each says why."""
        for member in members:
            until(lambda: sync_info(member).get("missing"), lambda: f"port {member.port} to say what is missing: {sync_info(member)}")
        for _ in range(30):
            for member in members:
                self.assertRaisesRegex(Reply, REFUSED, member, "GET", "b")
                self.assertRaisesRegex(Reply, REFUSED, member, "SET", "b", "refused")
            time.sleep(self.timeout_ms / 1000 / 10)

    def drop(self, primary, replica):
        """Leaves the replica paused, without the value "new" of key b."""
        primary("SET", "b", "old")
        replica.pause()
        primary("CLIENT", "KILL", "TYPE", "replica")
        primary("CONFIG", "SET", "sync-replica-timeout", self.timeout_ms // 4)
        self.assertEqual(primary("SET", "b", "new"), "OK")
        until_sync(primary, in_sync_nodes=primary.id, record_confirmed=1)


class Failover(Case):
    def survive_either_death(self, shard):
        with self.load([shard]) as workload:
            for victim in ("replica", "primary", "primary"):
                dead, survivor = (shard.primary, *shard.replicas)[::1 if victim == "primary" else -1]
                dead.kill()
                workload.until_write(shard, [survivor])
                until_sync(survivor, state="serving", in_sync_nodes=survivor.id)
                dead.start()
                cluster.until_settled(self.shards, self.spares)

    def test_three_shards(self):
        self.survive_either_death(self.form(2, 2, 2)[0])

    def test_two_shards_on_three_nodes(self):
        self.survive_either_death(self.form(2, 1)[0])

    def test_one_shard_and_a_witness(self):
        self.survive_either_death(self.form(2, spares=1)[0])

    def test_one_shard_of_three_nodes(self):
        shard, = self.form(3)
        with self.load([shard]) as workload:
            shard.primary.kill()
            workload.until_write(shard, shard.replicas)

    def test_a_majority_of_the_primaries_dies(self):
        shards = self.form(2, 2, 2)
        dead = [shard.primary for shard in shards[:2]]
        with self.load(shards) as workload:
            for primary in dead:
                primary.kill()
            for shard in shards[:2]:
                workload.until_write(shard, shard.replicas)
            for primary in dead:
                primary.start()
            cluster.until_settled(shards)

    def test_a_shard_needs_no_other_primary(self):
        shard, *others = self.form(3, 3, 3, sync_witnesses=0, cluster_require_full_coverage="no")
        with self.load([shard]) as workload:
            for other in others:
                for member in other.members:
                    member.kill()
            shard.primary.pause()
            workload.until_write(shard, shard.replicas)
            for replica in shard.replicas:
                until(lambda: "cluster_state:ok" in replica("CLUSTER", "INFO"), "the cluster state to be ok")
            shard.primary.kill()
            # Neither its whole shard nor the voters can grant the successor a lease.
            time.sleep(2 * self.timeout_ms / 1000)
            successor, = [one for one in shard.replicas if sync_info(one)["state"] == "serving"]
            self.assertEqual(successor("EVAL", "return redis.call('set', KEYS[1], 1)", 1, "b"), "OK")

    def test_no_replica_migrates_to_a_shard_without_one(self):
        rich, poor, _ = self.form(3, 2, 1, cluster_allow_replica_migration="yes")
        poor.replicas[0].kill()
        # A primary is offered a replica after 5 s without one.
        time.sleep(8)
        self.assertEqual(sync_info(rich.primary)["in_sync_copies"], "3")

    def test_the_death_of_the_witness_stops_nothing(self):
        shard, = self.form(2, spares=1)
        with self.load([shard]):
            self.spares[0].kill()
            until(lambda: "fail" in str(shard.primary.nodes()[self.spares[0].id]["flags"]), "the witness to be missed")
        until_sync(shard.primary, committee_seats=3, committee_seats_up=2)
        self.assertRegex(sync_info(shard.primary)["missing"],
                         rf"no majority without this node.*: {self.spares[0].id} \(127.0.0.1:{self.spares[0].port}\);")
        self.assertRaisesRegex(Reply, "no loss to accept", shard.primary, "CLUSTER", "FAILOVER", "ACCEPT-LOSS")
        self.spares[0].start()
        until_sync(shard.primary, committee_seats_up=3, missing="")

    def test_a_witness_that_has_forgotten_the_dead_primary_agrees_to_the_takeover(self):
        primary, replica = self.pair(appendonly="yes")
        primary("SET", "b", "new")
        self.spares[0]("CLUSTER", "FORGET", primary.id)
        primary.kill()
        self.assertEqual(until_served(replica, "GET", "b"), "new")

    def test_a_primary_that_serves_reports_and_replaces_a_lost_committee(self):
        shard, = self.form(2, spares=3)
        primary, replica = shard.members
        until_sync(primary, committee_seats=5, record_confirmed=1)
        with self.load([shard]) as workload:
            for witness in self.spares:
                witness.kill()
            for witness in self.spares:
                cluster.erase_data(witness, "sync.conf")
                witness.start()
            until_sync(primary, committee_seats_up=2)
            self.assertRegex(sync_info(primary)["missing"], "^the committee has no majority, ")
            workload.until_write(shard)
            self.assertEqual(primary("CLUSTER", "FAILOVER", "ACCEPT-LOSS"), "OK")
            until_sync(primary, committee_seats=5, record_confirmed=1, missing="")
            cluster.until_settled([shard], self.spares)
            primary.kill()
            workload.until_write(shard, [replica])

    def test_a_pop_is_not_delivered_twice(self):
        primary, replica = self.pair()
        consumer = self.connect(primary)
        consumer.send("BLPOP", "queue", 0)
        primary("RPUSH", "queue", "first", "second")
        self.assertEqual(consumer.read(), ["queue", "first"])
        primary.kill()
        self.assertEqual(until_served(replica, "BLPOP", "queue", 0), ["queue", "second"])

    def test_a_reply_that_cannot_commit_ends_the_connection(self):
        primary, replica = self.pair()
        client = self.connect(primary)
        for server in (replica, *self.spares):
            server.pause()
        self.assertRaises(ConnectionError, client, "SET", "b", 1)
        until(lambda: sync_info(primary)["missing"], "the primary to say what is missing")

    def test_min_sync_replicas(self):
        shard, = self.form(3, spares=2, min_sync_replicas=1, appendonly="yes")
        primary, first, second = shard.members
        first.kill()
        until_sync(primary, in_sync_copies=2, record_confirmed=1)
        primary("SET", "b", "kept")
        second.kill()
        until(lambda: sync_info(primary)["missing"], "the primary to say what is missing")
        self.assertRaisesRegex(Reply, "^NOSYNCREPLICAS ", primary, "SET", "b", "refused")
        self.assertIn(second.id, sync_info(primary)["in_sync_nodes"])
        first.start()
        self.assertEqual(until_served(primary, "SET", "b", "again", "GET"), "kept")
        first.kill()
        primary("CONFIG", "SET", "min-sync-replicas", 0)
        until_sync(primary, in_sync_copies=1, record_confirmed=1)
        self.assertEqual(until_served(primary, "SET", "b", "alone", "GET"), "again")

    def test_a_replica_that_cannot_apply_a_write_leaves_the_set(self):
        primary, replica = self.start(cluster_databases=2, sync_replica_timeout=250), self.start(cluster_databases=1)
        cluster.form(self.fleet, [[primary, replica]], [self.start()])
        primary("SELECT", 1)
        self.assertEqual(primary("SET", "b", 1), "OK")
        self.assertEqual(sync_info(primary)["in_sync_nodes"], primary.id)

    def test_a_replica_rejoins_after_the_backlog_has_expired(self):
        primary, replica = self.pair(repl_backlog_ttl=1)
        replica.kill()
        until_sync(primary, in_sync_copies=1, record_confirmed=1)
        time.sleep(3)
        primary("SET", "b", "alone")
        replica.start()
        self.shards[0].until_whole()
        primary.kill()
        self.assertEqual(until_served(replica, "GET", "b"), "alone")

    def test_a_rolling_restart_of_all_nodes(self):
        shards = self.form(2, 2, 2, save="3600 1")
        with self.load(shards):
            for server in self.fleet.servers:
                server.stop()
                server.start()
                cluster.until_settled(shards)

    def test_a_witness_is_replaced_before_the_primary_dies(self):
        shard, = self.form(2, spares=2, sync_witnesses=1)
        primary, replica = shard.members
        witness, other = sorted(self.spares, key=lambda spare: spare.id not in sync_info(primary)["committee_nodes"])
        with self.load([shard]) as workload:
            witness.kill()
            until(lambda: other.id in sync_info(primary)["committee_nodes"], lambda: f"a new witness in {sync_info(primary)}")
            until_sync(primary, committee_seats=3, record_confirmed=1)
            primary.kill()
            workload.until_write(shard, [replica])

    def test_an_old_primary_rejoins_after_its_shard_has_given_a_slot_away(self):
        source, target, _ = self.form(2, 2, 2)
        old, successor = source.members
        old.kill()
        until_served(successor, "SET", source.tag, 1)
        slot = cluster.slot_of(source.tag)
        successor("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", target.primary.id)
        until_served(target.primary, "GET", source.tag)
        # It is to hear from its successor first, and lose its last slot to the other shard.
        for member in target.members:
            member.pause()
        old.start()
        until(lambda: old.nodes()[successor.id]["slots"], "the old primary to hear of its successor")
        for member in target.members:
            member.resume()
        cluster.until_settled(self.shards)

    def test_either_primary_dies_during_a_migration(self):
        source, target, _ = self.form(2, 2, 2)
        slot = cluster.slot_of(source.tag)
        with self.load([source]) as workload:
            for stage in ("replicating", "failover-paused", "failover-granted"):
                for side in (0, 1):
                    old, new = (source, target) if owners(source.primary)[slot] == source.primary.id else (target, source)
                    victim = (old, new)[side].primary
                    old.primary("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", new.primary.id)
                    until_export_reaches(old.primary, stage)
                    victim.kill()
                    victim.start()
                    cluster.until_settled(self.shards)
                    workload.until_write(source, source.members + target.members)
                    cluster.until_settled(self.shards)
            if owners(source.primary)[slot] != source.primary.id:
                target.primary("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", source.primary.id)


class Mixed(Case):
    """Other servers vote, own shards and follow asynchronously."""

    def survive(self, program):
        start_other = cluster.starter(self.fleet, program, self.timeout_ms, sync=False)
        primary, replica, witness = self.start(), self.start(), self.start()
        voters, follower = [start_other(), start_other()], start_other(cluster_replica_no_failover="yes")
        self.fleet.form([primary, *voters], [replica, witness, follower])
        replica("CLUSTER", "REPLICATE", primary.id)
        self.fleet.attach(follower, primary, self.fleet.servers)
        shard = cluster.Shard(0, [primary, replica], "b", sync=True)
        shard.until_whole()
        self.assertCountEqual(sync_info(primary)["committee_nodes"].split(","), [primary.id, replica.id, witness.id])
        with self.load([shard]) as workload:
            primary.kill()
            workload.until_write(shard, [replica])
        replica("SET", "b", 1)
        until(lambda: replica("WAIT", 1, 100) == 1, "the other server to follow the successor")
        self.assertEqual(sync_info(replica)["in_sync_nodes"], replica.id)

    def test_redis(self):
        self.survive("redis-server")

    def test_valkey(self):
        self.survive(case.valkey())


class NoCompleteCopy(Case):
    def test_a_dropped_replica_serves_only_after_accept_loss(self):
        primary, replica = self.form(2, 1, 1)[0].members
        self.drop(primary, replica)
        primary.kill()
        replica.resume()
        self.assert_stays_down(replica)
        self.assertIn("ACCEPT-LOSS", replica("CLUSTER", "EXPLAIN"))
        for option in ("FORCE", "TAKEOVER"):
            try:
                replica("CLUSTER", "FAILOVER", option)
            except Reply as error:
                self.assertRegex(str(error), "(?i)sync")
            self.assert_stays_down(replica)
        self.assertEqual(replica("CLUSTER", "FAILOVER", "ACCEPT-LOSS"), "OK")
        self.assertEqual(until_served(replica, "SET", "b", "accepted", "GET"), "old")
        primary.start()
        self.shards[0].until_whole()
        self.assertEqual(replica("GET", "b"), "accepted")

    def test_the_shard_returns_with_its_only_complete_copy(self):
        primary, replica = self.pair(appendonly="yes")
        self.drop(primary, replica)
        primary.kill()
        replica.resume()
        self.assert_stays_down(replica)
        primary.start()
        self.assertEqual(until_served(primary, "GET", "b"), "new")
        self.shards[0].until_whole()

    def test_a_replica_that_is_not_eligible_does_not_take_over(self):
        primary, replica = self.pair()
        replica("CONFIG", "SET", "sync-eligible", "no")
        until_sync(primary, in_sync_copies=1, record_confirmed=1)
        until_sync(replica, is_in_sync=0)
        self.assertRaisesRegex(Reply, "in-sync set", replica, "CLUSTER", "FAILOVER")
        primary.kill()
        self.assert_stays_down(replica)

    def test_the_last_complete_copy_returns_empty(self):
        primary, replica = self.pair(appendonly="yes")
        self.drop(primary, replica)
        primary.kill()
        cluster.erase_data(primary)
        primary.start()
        replica.resume()
        self.assert_stays_down(primary, replica)
        replica("CLUSTER", "FAILOVER", "ACCEPT-LOSS")
        self.assertEqual(until_served(replica, "GET", "b"), "old")
        self.shards[0].until_whole()

    def test_two_nodes_need_an_operator(self):
        primary, replica = self.start(), self.start()
        self.fleet.form([primary], [replica])
        replica("CLUSTER", "REPLICATE", primary.id)
        until_sync(replica, is_in_sync=1)
        primary("SET", "b", "new")
        primary.kill()
        self.assert_stays_down(replica)
        replica("CLUSTER", "FAILOVER", "ACCEPT-LOSS")
        self.assertEqual(until_served(replica, "GET", "b"), "new")


class Restarts(Case):
    def restart_both(self, end, **options):
        """Returns the members, whose key b was "new" when they ended."""
        primary, replica = self.pair(**options)
        primary("SET", "b", "old")
        primary("SAVE")
        primary("SET", "b", "new")
        for member in (primary, replica):
            end(member)
        for member in (replica, primary):
            member.start()
        return primary, replica

    def assert_recovers(self):
        self.shards[0].until_whole()
        self.assertEqual(until_served(self.shards[0].primary, "GET", "b"), "new")

    def test_orderly_shutdown_with_an_rdb_file(self):
        self.restart_both(lambda member: member.stop(), save="3600 1")
        self.assert_recovers()

    def test_kill_with_an_append_only_file(self):
        self.restart_both(lambda member: member.kill(), appendonly="yes")
        self.assert_recovers()

    def test_kill_with_appendfsync_always(self):
        self.restart_both(lambda member: member.kill(), appendonly="yes", appendfsync="always")
        self.assert_recovers()

    def test_an_append_only_file_that_was_turned_off_proves_nothing(self):
        primary, replica = self.pair(appendonly="yes")
        primary("SET", "b", "old")
        for member in (primary, replica):
            member("CONFIG", "SET", "appendonly", "no")
        primary("SET", "b", "new")
        for member in (primary, replica):
            member.kill()
        for member in (primary, replica):
            member.start()
        self.assert_stays_down(primary, replica)

    def test_an_append_only_file_of_an_earlier_configuration_proves_nothing(self):
        members = self.pair(appendonly="yes", save="3600 1", cluster_replica_no_failover="yes")
        members[0]("SET", "b", "old")
        for member in members:
            member.stop()
        for member in members:
            member.start(appenddirname="other")
        self.shards[0].until_whole()
        until_served(members[0], "SET", "b", "new")
        for member in members:
            member.kill()
        for member in members:
            member.start(appenddirname="appendonlydir")
        self.assert_stays_down(*members)

    def test_an_append_only_file_with_a_write_that_fails_proves_nothing(self):
        members = self.pair(appendonly="yes", cluster_databases=2)
        members[0]("SET", "b", 1)
        members[0]("MOVE", "b", 1)
        for member in members:
            member.kill()
        for member in members:
            member.start(cluster_databases=1)
        self.assert_stays_down(*members)

    def test_kill_with_an_old_rdb_file(self):
        primary, replica = self.restart_both(lambda member: member.kill(), save="3600 1")
        self.assert_stays_down(primary, replica)
        primary("CLUSTER", "FAILOVER", "ACCEPT-LOSS")
        self.assertEqual(until_served(primary, "GET", "b"), "old")
        self.shards[0].until_whole()

    def test_orderly_shutdown_without_persistence(self):
        self.assert_stays_down(*self.restart_both(lambda member: member.stop()))

    def test_an_orderly_shutdown_vouches_for_one_start_only(self):
        members = self.restart_both(lambda member: member.stop(), save="3600 1")
        self.assert_recovers()
        self.shards[0].primary("SET", "b", "newest")
        for member in members:
            member.kill()
        for member in members:
            member.start()
        self.assert_stays_down(*members)

    def restart_primary(self, damage):
        """The primary is back before anybody misses it, and the replica must take over."""
        primary, _ = self.pair(appendonly="yes")
        primary("SET", "b", "old")
        primary("SET", "b", "new")
        primary.kill()
        damage(primary)
        primary.start()
        self.assert_recovers()

    def test_a_primary_without_its_data(self):
        self.restart_primary(cluster.erase_data)

    def test_a_primary_without_its_data_and_sync_conf(self):
        self.restart_primary(lambda primary: cluster.erase_data(primary, "sync.conf"))

    def test_a_primary_without_sync_conf(self):
        self.restart_primary(lambda primary: pathlib.Path(primary.directory, "sync.conf").unlink())

    def test_a_primary_with_all_its_data_needs_no_successor(self):
        primary, _ = self.pair(appendonly="yes", cluster_replica_no_failover="yes")
        primary("SET", "b", "new")
        primary.kill()
        primary.start()
        self.assert_recovers()

    def test_a_primary_whose_append_only_file_ends_within_a_command(self):
        self.restart_primary(lambda primary: cut_append_only_file(primary, b"new"))

    def test_a_primary_whose_append_only_file_lacks_its_last_command(self):
        self.restart_primary(lambda primary: cut_append_only_file(primary, request("SET", "b", "new")))

    def test_the_longest_of_three_append_only_files_takes_over_although_it_ranks_last(self):
        shard, = self.form(3, appendonly="yes")
        shard.primary("SET", "b", "old")
        shard.primary("SET", "b", "new")
        ranks = sync_info(shard.primary)["in_sync_nodes"]
        *behind, ahead = sorted(shard.members, key=lambda member: ranks.index(member.id))
        for member in shard.members:
            member.kill()
        for member in behind:
            cut_append_only_file(member, request("SET", "b", "new"))
        for member in (ahead, *reversed(behind)):
            member.start()
        self.assert_recovers()

    def test_a_damaged_sync_conf_is_set_aside(self):
        members = self.pair(appendonly="yes")
        members[0]("SET", "b", "new")
        for number, damage in enumerate((lambda whole: whole[:len(whole) // 2], lambda _: b"", lambda _: b"\xff" * 100)):
            member = members[number % 2]
            member.kill()
            path = pathlib.Path(member.directory, "sync.conf")
            damaged = damage(path.read_bytes())
            path.write_bytes(damaged)
            member.start()
            self.assert_recovers()
            self.assertIn(damaged, [kept.read_bytes() for kept in path.parent.glob("sync.conf.corrupt-*")])


if __name__ == "__main__":
    case.main()
