#!/usr/bin/env python3
"""Synchronous replication as operators use it. No case here depends on a timeout; durable_failover_test.py has those.

usage: durable_operations_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import functools
import os
import pathlib
import ssl

import case
from durable import cluster, fixture
from durable.cluster import sync_info
from durable.fixture import until_missing, until_served, until_sync
from durable.history import OK
from servers import Client, Reply, edit_state_file, info, owners, until, until_agree


class Operations(fixture.Case):
    def test_enable_and_disable_under_load(self):
        shards = self.form(2, 2, sync_replication="no")
        everybody = self.fleet.servers
        with self.load(shards) as workload:
            for command in ("ENABLE", "DISABLE", "ENABLE"):
                for shard in shards:
                    self.assertEqual(shard.primary("CLUSTER", "SYNC", command), "OK")
                    shard.sync = command == "ENABLE"
                for server in everybody:
                    until_sync(server, enabled=int(command == "ENABLE"))
                for shard in shards:
                    shard.until_whole()
                    workload.until_write(shard)
        self.assertEqual({operation.error for operation in workload.history.operations if operation.outcome != OK}, set())

    def test_enable_is_refused_while_two_primaries_have_one_shard_id(self):
        first, second = (shard.primary for shard in self.form(1, 1, spares=1, sync_replication="no"))
        kept, replaced = (server("CLUSTER", "MYSHARDID") for server in (first, second))
        for server in self.fleet.servers:
            server.stop()
        for server in self.fleet.servers:
            edit_state_file(server, "nodes.conf", replaced, kept)
            server.start()
        self.assertRaisesRegex(Reply, "Another primary with slots", first, "CLUSTER", "SYNC", "ENABLE")
        self.assertEqual(sync_info(first)["enabled"], "0")

    def enable_and_read_replica(self, shard):
        self.assertEqual(shard.primary("CLUSTER", "SYNC", "ENABLE"), "OK")
        shard.sync = True
        shard.until_whole()
        self.assertEqual(shard.primary("INCR", "n"), 101)
        replica = shard.members[1]
        replica("READONLY")
        return replica("GET", "n")

    def test_a_replica_that_has_evicted_keys_joins_by_a_full_sync(self):
        shard, = self.form(2, spares=1, sync_replication="no")
        primary, replica = shard.members
        primary("SET", "n", 100)
        until(lambda: replica("DBSIZE") == 1, "the key to be replicated")
        replica("CONFIG", "SET", "replica-ignore-maxmemory", "no", "maxmemory-policy", "allkeys-random", "maxmemory", 1)
        until(lambda: replica("DBSIZE") == 0, "the key to be evicted")
        replica("CONFIG", "SET", "maxmemory", 0)
        self.assertEqual(self.enable_and_read_replica(shard), "101")

    def test_a_replica_that_a_script_has_left_out_joins_by_a_full_sync(self):
        shard, = self.form(2, spares=1, sync_replication="no")
        shard.primary("EVAL", "redis.set_repl(redis.REPL_NONE) redis.call('SET', KEYS[1], 100)", 1, "n")
        self.assertEqual(self.enable_and_read_replica(shard), "101")

    def test_a_new_replication_id_forces_the_full_sync_after_a_restart(self):
        shard, = self.form(2, spares=1, sync_replication="no", save="3600 1", enable_debug_command="yes")
        primary, replica = shard.members
        primary("SET", "other", 1)
        primary("EVAL", "redis.set_repl(redis.REPL_NONE) redis.call('SET', KEYS[1], 100)", 1, "n")
        primary.stop()
        primary.start()
        cluster.until_settled([shard], self.spares)
        self.assertEqual(replica("DBSIZE"), 1)
        primary("DEBUG", "CHANGE-REPL-ID")
        self.assertEqual(self.enable_and_read_replica(shard), "101")

    def test_a_new_replication_id_outlasts_a_restart_without_writes(self):
        shard, = self.form(2, spares=1, appendonly="yes", enable_debug_command="yes", repl_ping_replica_period=3600)
        primary, replica = shard.members
        primary("SET", "n", 1)
        replica.stop()
        primary("DEBUG", "CHANGE-REPL-ID")
        primary.stop()
        primary.start()
        replica.start()
        shard.until_whole()
        self.assertEqual(info(primary)["sync_full"], "1")

    def test_a_long_uncommitted_write_is_restored_from_the_append_only_file(self):
        shard, = self.form(2, spares=1, appendonly="yes", min_sync_replicas=1, shutdown_timeout=1)
        primary, replica = shard.members
        primary("SET", "n", 1)
        replica.pause()
        self.connect(primary).send("SET", "big", "v" * 15_000_000)
        until(lambda: int(info(primary)["master_repl_offset"]) > 15_000_000, "the write to be logged")
        primary.stop()
        replica.kill()
        primary.start()
        replica.start()
        shard.until_whole()
        self.assertEqual([info(server)["sync_full"] for server in shard.members], ["0", "0"])

    def test_debug_loads_no_outdated_file(self):
        members = self.pair(appendonly="yes", enable_debug_command="yes")
        for member in members:
            member("SAVE")
            self.assertEqual(member("DEBUG", "LOADAOF"), "OK")
            member("CONFIG", "SET", "appendonly", "no")
        members[0]("SET", "b", 1)
        for member in members:
            self.assertRaisesRegex(Reply, "sync-replication", member, "DEBUG", "RELOAD", "NOSAVE")
            self.assertRaisesRegex(Reply, "sync-replication", member, "DEBUG", "LOADAOF")
            self.assertEqual(member("DEBUG", "RELOAD"), "OK")
            self.assertEqual(member("DBSIZE"), 1)

    def test_a_primary_that_reloads_a_damaged_file_is_replaced(self):
        primary, replica = self.pair(appendonly="yes", enable_debug_command="yes")
        primary("SET", "b", "kept")
        path = max(pathlib.Path(primary.directory, "appendonlydir").glob("*.incr.aof"))
        path.write_bytes(b"?" * path.stat().st_size)
        primary("DEBUG", "LOADAOF")
        self.assertEqual(until_served(replica, "GET", "b"), "kept")
        self.shards[0].until_whole()
        self.assertEqual(primary("DBSIZE"), 1)

    def test_a_replica_that_was_emptied_for_a_full_sync_shows_no_data_offset(self):
        primary, replica = self.pair(repl_diskless_load="flush-before-load", enable_debug_command="yes")
        primary("MSET", *(text for number in range(100) for text in (f"{{b}}{number}", os.urandom(50000).hex())))
        self.assertGreater(int(sync_info(replica)["data_offset"]), 0)
        primary("CONFIG", "SET", "rdb-key-save-delay", 200000, "sync-replica-timeout", 100)
        primary("DEBUG", "CHANGE-REPL-ID")
        primary("CLIENT", "KILL", "TYPE", "replica")
        until(lambda: info(replica)["loading"] == "1", "the full sync to begin")
        primary.kill()
        until(lambda: info(replica)["loading"] == "0", "the full sync to fail")
        self.assertEqual(sync_info(replica)["data_offset"], "0")

    def hold_write(self, primary, replica):
        """Pauses the replica, and returns a client that waits for the reply to its write of key b."""
        replica.pause()
        writer = self.connect(primary)
        writer.send("SET", "b", "held")
        until_sync(primary, held_clients=1)
        return writer

    def test_shutdown_acknowledges_no_held_write(self):
        primary, replica = self.pair()
        writer = self.hold_write(primary, replica)
        self.assertRaises(ConnectionError, primary, "SHUTDOWN", "NOW")
        self.assertRaises(ConnectionError, writer.read)

    def test_a_held_write_does_not_block_a_takeover(self):
        shard, = self.form(3, spares=2)
        primary, stalled, successor = shard.members
        writer = self.hold_write(primary, stalled)
        successor("CLUSTER", "FAILOVER", "TAKEOVER")
        self.assertRaises(ConnectionError, writer.read)
        stalled.resume()
        self.assertEqual(until_served(successor, "SET", "b", "after"), "OK")
        shard.until_whole()

    def test_a_former_primary_does_not_say_whether_watched_keys_have_changed(self):
        primary, replica = self.pair()
        watcher = self.connect(primary)
        watcher("WATCH", "b")
        watcher("MULTI")
        replica("CLUSTER", "FAILOVER")
        until_sync(primary, state="replica")
        self.assertRaisesRegex(Reply, "^MOVED ", watcher, "EXEC")

    def test_disable_releases_held_writes_and_reaches_a_replica_that_was_down(self):
        primary, replica = self.pair()
        writer = self.hold_write(primary, replica)
        primary("CLUSTER", "SYNC", "DISABLE")
        self.assertEqual(writer.read(), "OK")
        replica.kill()
        replica.start()
        until_sync(replica, enabled=0)
        replica("READONLY")
        until(lambda: replica.replication()["master_link_status"] == "up", "the replica to follow")
        self.assertEqual(until_served(replica, "GET", "b"), "held")

    def test_the_record_overrides_the_directive_after_a_restart(self):
        shard, = self.form(2, spares=1, sync_replication="no", appendonly="yes")
        for command, directive in (("ENABLE", "no"), ("DISABLE", "yes")):
            shard.sync = command == "ENABLE"
            shard.primary("CLUSTER", "SYNC", command)
            for member in shard.members:
                until_sync(member, enabled=int(shard.sync))
            shard.until_whole()
            until_served(shard.primary, "SET", "b", command)
            for member in shard.members:
                member.stop()
            for member in shard.members:
                member.start(sync_replication=directive)
            shard.until_whole()
            self.assertEqual(until_served(shard.primary, "GET", "b"), command)
            self.assertEqual(sync_info(shard.primary)["enabled"], str(int(shard.sync)))

    def test_info_and_explain_say_what_is_missing(self):
        primary = self.start()
        self.fleet.form([primary])
        self.assertRegex(sync_info(primary)["missing"], "no replica")
        replica = self.start()
        primary("CLUSTER", "MEET", replica.address, replica.port)
        until_agree([primary, replica], "the nodes to meet")
        replica("CLUSTER", "REPLICATE", primary.id)
        until_sync(primary, in_sync_copies=2, record_confirmed=1)
        self.assertRegex(sync_info(primary)["missing"], "three nodes")
        self.assertIn(sync_info(primary)["missing"], primary("CLUSTER", "EXPLAIN"))
        witness = self.start()
        primary("CLUSTER", "MEET", witness.address, witness.port)
        until_sync(primary, committee_seats=3, record_confirmed=1, missing="")
        self.assertCountEqual(sync_info(primary)["committee_nodes"].split(","), [primary.id, replica.id, witness.id])
        until_sync(witness, enabled=0, witness_seats=1)
        self.assertIn("sync_state:serving", primary("INFO"))
        for member in (primary, replica):
            self.assertRaisesRegex(Reply, "no loss to accept", member, "CLUSTER", "FAILOVER", "ACCEPT-LOSS")

    def test_a_cluster_made_and_reduced_by_redis_cli(self):
        servers = [self.start() for _ in range(6)]
        addresses = [f"{server.address}:{server.port}" for server in servers]
        self.redis_cli("--cluster", "create", *addresses, "--cluster-replicas", 1, "--cluster-yes")
        for primary in servers[:3]:
            until_sync(primary, state="serving", in_sync_copies=2, committee_seats=5, record_confirmed=1)
        removed = servers[-1].id
        self.redis_cli("--cluster", "del-node", addresses[0], removed)
        for primary in servers[:3]:
            until(lambda: removed not in primary("INFO", "sync"), lambda: f"the node to leave {sync_info(primary)}")
            until_sync(primary, state="serving", record_confirmed=1)

    def test_a_replica_changes_its_shard(self):
        old, new = self.form(2, 1)
        with self.load([old, new]):
            old.replicas[0]("CLUSTER", "REPLICATE", new.primary.id)
            until_sync(old.primary, in_sync_nodes=old.primary.id, record_confirmed=1)
            until_sync(new.primary, in_sync_copies=2, record_confirmed=1)

    def test_after_disable_a_write_does_not_wait(self):
        primary, replica = self.pair()
        self.assertRaises(Reply, replica, "CLUSTER", "SYNC", "DISABLE")
        primary("CLUSTER", "SYNC", "DISABLE")
        for server in (primary, replica):
            until_sync(server, enabled=0)
        replica.pause()
        self.assertEqual(primary("SET", "a", 1), "OK")

    def test_a_shard_serves_after_a_pending_enable_is_cancelled(self):
        primary, replica = self.pair(sync_replication="no")
        replica.pause()
        primary("CONFIG", "SET", "sync-replication", "yes")
        until_missing(primary, replica.id)
        primary("CLUSTER", "SYNC", "DISABLE")
        # The audit looks for this text.
        until_missing(primary, "sync-replication is set, but the mode was disabled")
        self.assertEqual(primary("SET", "a", 1), "OK")

    def test_a_shard_replicates_and_fails_over_while_an_enable_is_pending(self):
        shard, = self.form(3, spares=1, sync_replication="no")
        primary, replica, dead = shard.members
        dead.kill()
        primary("CONFIG", "SET", "sync-replication", "yes")
        until_missing(primary, dead.id)
        replica("CONFIG", "SET", "sync-replication", "yes")
        primary("SET", "a", 1)
        until(lambda: primary("WAIT", 1, 10) == 1, "the replica to have the write")
        until_sync(replica, enabled=0)
        replica("CLUSTER", "FAILOVER")
        self.assertEqual(until_served(replica, "INCR", "a"), 2)
        dead.start()
        until_sync(replica, in_sync_copies=3, record_confirmed=1)

    def test_a_pending_enable_finds_a_lost_record_at_a_witness(self):
        primary, replica = self.pair()
        until_served(primary, "SET", "a", 1)
        replica.pause()
        primary.kill()
        replica.kill()
        for path in pathlib.Path(primary.directory).glob("sync.conf*"):
            path.unlink()
        primary.start(sync_replication="no")
        primary("CONFIG", "SET", "sync-replication", "yes")
        until_sync(primary, enabled=1, state="waiting")
        self.assertRaises(Reply, primary, "GET", "a")

    def test_a_primary_that_cannot_save_the_first_record_is_replaced(self):
        shard, = self.form(3, spares=1, sync_replication="no", cluster_node_timeout=3000)
        primary, healthy, broken = shard.members
        until_served(primary, "SET", "a", 1)
        pathlib.Path(broken.directory, "sync.conf", "obstacle").mkdir(parents=True)
        primary("CLUSTER", "SYNC", "ENABLE")
        until_sync(primary, in_sync_copies=2, committee_seats=3, record_confirmed=1)
        until_missing(primary, f"{broken.id} has saved the record")
        broken("CONFIG", "SET", "sync-replication", "yes")
        broken("CLUSTER", "FAILOVER", "TAKEOVER")
        until(lambda: broken.role == "slave" and int(sync_info(healthy)["term"]) > 1, "a successor")
        self.assertEqual(until_served(primary if primary.role == "master" else healthy, "INCR", "a"), 2)

    def test_a_replica_joins_under_load_if_it_is_eligible(self):
        shard, = self.form(2, spares=1)
        joiner, = self.spares
        joiner("CONFIG", "SET", "sync-eligible", "no")
        with self.load([shard]) as workload:
            joiner("CLUSTER", "REPLICATE", shard.primary.id)
            until(lambda: shard.primary("WAIT", 2, 10) == 2, "the new replica to catch up")
            workload.until_write(shard)
            self.assertNotIn(joiner.id, sync_info(shard.primary)["in_sync_nodes"])
            until_missing(joiner, "sync-eligible no")
            joiner("CONFIG", "SET", "sync-eligible", "yes")
            until_sync(shard.primary, in_sync_copies=3, record_confirmed=1)
            joiner("CONFIG", "SET", "sync-eligible", "no")
            until_sync(shard.primary, in_sync_copies=2, record_confirmed=1)

    def fail_over(self, shard, connect=Client):
        primary, replica = shard.members
        term = int(sync_info(primary)["term"])
        with self.load([shard], connect) as workload:
            replica("CLUSTER", "FAILOVER")
            workload.until_write(shard, [replica])
            shard.until_whole()
        self.assertIs(shard.primary, replica)
        self.assertGreater(int(sync_info(replica)["term"]), term)

    def test_passwords(self):
        shard, = self.form(2, spares=1, sync_replication="no")
        for server in self.fleet.servers:
            server("CONFIG", "SET", "masterauth", "secret", "requirepass", "secret")
        self.assertRaisesRegex(Reply, "^NOAUTH", self.connect(shard.primary), "CLUSTER", "SYNC", "ENABLE")
        shard.primary("CLIENT", "KILL", "TYPE", "replica")
        shard.primary("CLUSTER", "SYNC", "ENABLE")
        shard.sync = True
        shard.until_whole()

        def connect(*address, **options):
            client = Client(*address, **options)
            client("AUTH", "secret")
            return client
        self.fail_over(shard, connect)

    def test_a_primary_without_the_password_says_so(self):
        primary, replica = self.pair()
        for server in (replica, *self.spares):
            server("CONFIG", "SET", "requirepass", "secret")
            server("CLIENT", "KILL", "TYPE", "normal")
        primary("CONFIG", "SET", "sync-replica-timeout", 200)
        until(lambda: "primaryauth" in sync_info(primary)["missing"], lambda: f"a hint in {sync_info(primary)}")
        primary("CONFIG", "SET", "primaryauth", "secret")
        self.shards[0].until_whole()

    def test_a_replication_user_needs_no_further_permissions(self):
        user = ("replicator", "on", ">secret", "+psync", "+replconf", "+ping")
        shard, = self.form(2, spares=1, user=user, primaryuser="replicator", primaryauth="secret")
        self.fail_over(shard)
        self.assertIn("user=replicator", self.spares[0]("CLIENT", "LIST"))
        self.assertEqual([server("ACL", "LOG") for server in self.fleet.servers], [[]] * 3)

    def test_io_threads(self):
        self.fail_over(self.form(2, spares=1, io_threads=3)[0])

    def test_tls(self):
        key, certificate = self.make_certificate("node")
        context = ssl.create_default_context(cafile=certificate)
        context.check_hostname = False
        context.load_cert_chain(certificate, key)
        shard, = self.form(2, spares=1, tls=context, tls_ca_cert_file=certificate, tls_cert_file=certificate, tls_key_file=key,
                           tls_cluster="yes", tls_replication="yes", io_threads=2)
        self.fail_over(shard, functools.partial(Client, tls=context))

    def test_slots_move_atomically_and_not_key_by_key(self):
        source, target = self.form(2, 2)
        slot, key = cluster.slot_of(source.tag), f"{{{source.tag}}}key"
        source.primary("SET", key, 1)
        for server, *command in ((source.primary, "CLUSTER", "SETSLOT", slot, "MIGRATING", target.primary.id),
                                 (target.primary, "CLUSTER", "SETSLOT", slot, "IMPORTING", source.primary.id),
                                 (source.primary, "MIGRATE", "127.0.0.1", target.primary.port, key, 0, 1000)):
            self.assertRaisesRegex(Reply, "(?i)sync", server, *command)
        with self.load([source]) as workload:
            for old, new in ((source, target), (target, source)):
                old.primary("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", new.primary.id)
                workload.until_write(source, [new.primary])
                until(lambda: all(owners(server)[slot] == new.primary.id for server in self.fleet.servers), "all to know the owner")
                until(lambda: not any(member("CLUSTER", "COUNTKEYSINSLOT", slot) for member in old.members), "the old keys to go")
                self.assertEqual(until_served(new.primary, "GET", key), "1")

    def test_slots_move_only_between_shards_in_the_same_mode(self):
        durable, other = self.form(2, 2)
        other.primary("CLUSTER", "SYNC", "DISABLE")
        until_sync(other.primary, enabled=0)
        for source, target in ((durable, other), (other, durable)):
            slot = cluster.slot_of(source.tag)
            source.primary("SET", source.tag, 1)
            source.primary("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", target.primary.id)
            until(lambda: {"EXPORT", "failed"} <= set(source.primary("CLUSTER", "GETSLOTMIGRATIONS")[0]), "the migration to fail")
            self.assertEqual(source.primary("INCR", source.tag), 2)
            until(lambda: target.primary("CLUSTER", "COUNTKEYSINSLOT", slot) == 0, "the target to delete its copy")


if __name__ == "__main__":
    case.main()
