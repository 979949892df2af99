#!/usr/bin/env python3
"""A primary that restarts without its latest data does not make its replicas drop theirs.

usage: restart_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import glob
import os
import shutil

import case
from servers import PATIENCE_MS, Reply, until, until_agree, until_ok


class Shard(case.Case):
    place = case.MEMORY

    def ours(self, **options):
        # The check ends by the answers of the replicas, unless a test shortens it.
        return self.fleet.ours(**{"save": "", "repl_diskless_sync_delay": 0, "cluster_data_check_timeout": 10 * PATIENCE_MS, **options})

    def form(self, shards=3, replicas=None, **options):
        """The first shard has the keys and the replicas."""
        voters = [self.ours(**options) for _ in range(shards)]
        self.primary, self.replicas = voters[0], replicas or [self.ours(**options)]
        self.replica = self.replicas[0]
        self.everybody = [*voters, *self.replicas]
        self.fleet.form(voters, self.replicas)
        for replica in self.replicas:
            self.fleet.attach(replica, self.primary, self.everybody)
        self.keys = 0

    def write(self, count, replicas=1, server=None):
        server = server or self.primary
        until_ok([server])
        for _ in range(count):
            self.keys += 1
            server("SET", f"{{b}}{self.keys}", "x")
        self.assertGreaterEqual(server("WAIT", replicas, 0), replicas)

    def restart(self, **changes):
        self.primary.kill()
        self.primary.start(**changes)

    def check_shard(self, primary, keys=None):
        """`primary` serves the shard, and all members have the keys."""
        members = [self.primary, *self.replicas]
        others = [member for member in members if member is not primary]
        until(lambda: primary.role == "master" and all(m.replication().get("master_link_status") == "up" for m in others),
              "the replicas to follow the right primary")
        until_ok([primary])
        self.assertEqual([m("DBSIZE") for m in members], [self.keys if keys is None else keys] * len(members))

    def file_of(self, server):
        return os.path.join(server.directory, "dump.rdb")


class NewerReplicaTest(Shard):
    def test_it_takes_over_from_an_empty_primary(self):
        for shards in (1, 2, 3):
            with self.subTest(shards=shards):
                self.form(shards)
                self.write(10)
                self.restart()
                self.check_shard(self.replica)
                self.fleet.close()

    def test_it_takes_over_from_an_old_rdb_file(self):
        self.form()
        self.write(10)
        self.primary("SAVE")
        self.write(1)
        self.restart()
        self.check_shard(self.replica)

    def test_a_file_from_before_the_first_replica(self):
        self.primary, self.replica, self.keys = self.ours(), self.ours(), 0
        self.replicas = [self.replica]
        self.fleet.form([self.primary], self.replicas)
        self.write(5, replicas=0)
        self.primary("SAVE")
        self.write(5, replicas=0)
        self.fleet.attach(self.replica, self.primary, [self.primary, self.replica])
        self.restart()
        self.check_shard(self.replica)

    def test_a_file_from_before_the_promotion(self):
        self.form()
        self.write(10)
        self.replica("SAVE")
        self.replica("CLUSTER", "FAILOVER")
        self.check_shard(self.replica)
        until_agree(self.everybody, "all to know the successor")
        self.write(1, server=self.replica)
        self.replica.kill()
        self.replica.start()
        self.check_shard(self.primary)

    def test_a_second_start_from_the_file_of_a_clean_shutdown(self):
        self.form(save="3600 1000000")
        self.write(10)
        self.primary.stop()
        self.primary.start()
        self.check_shard(self.primary)
        self.write(1)
        self.restart()
        self.check_shard(self.replica)

    def test_an_append_only_file_that_lost_its_end(self):
        self.form(appendonly="yes")
        self.write(10)
        [path] = glob.glob(os.path.join(self.primary.directory, "appendonlydir", "*.incr.aof"))
        size = os.path.getsize(path)
        self.write(1)
        self.primary.kill()
        os.truncate(path, size)
        self.primary.start()
        self.check_shard(self.replica)

    def test_flushed_keys_do_not_come_back(self):
        self.form()
        self.write(10)
        self.primary("SAVE")
        self.primary("FLUSHALL")
        self.write(0)
        self.restart()
        self.check_shard(self.replica, keys=0)

    def test_only_one_of_two_is_newer(self):
        self.form(replicas=[self.ours(), self.ours()])
        self.write(10, replicas=2)
        self.primary("SAVE")
        self.replica("SAVE")
        self.replica.kill()
        self.write(1)
        self.primary.kill()
        self.replica.start()
        self.primary.start()
        self.check_shard(self.replicas[1])

    def test_a_replica_of_redis(self):
        self.form(replicas=[self.fleet.redis()])
        self.write(10)
        self.restart()
        self.check_shard(self.replica)

    def test_the_primary_copies_from_one_that_may_not_fail_over(self):
        self.form(cluster_replica_no_failover="yes", appendonly="yes")
        self.write(10)
        self.primary.kill()
        shutil.rmtree(os.path.join(self.primary.directory, "appendonlydir"))
        self.primary.start()
        self.check_shard(self.primary)
        self.write(1)
        self.restart()
        self.check_shard(self.primary)
        self.assertEqual(self.primary.log().count("were copied"), 1)

    def test_all_restart_and_the_replica_is_the_last(self):
        self.form()
        self.write(10)
        self.replica("SAVE")
        for server in self.everybody:
            server.kill()
        for server in self.everybody[:-1]:
            server.start(cluster_allow_reads_when_down="yes")
        with self.assertRaisesRegex(Reply, "^CLUSTERDOWN"):
            self.primary("GET", "{b}1")
        with self.assertRaisesRegex(Reply, "^LOADING"):
            self.primary("PSYNC", "?", -1)
        # The empty file must not pass for the latest data.
        self.primary("SAVE")
        self.primary.stop()
        self.primary.start()
        self.replica.start()
        self.check_shard(self.replica)


class NoNewerReplicaTest(Shard):
    def test_a_complete_append_only_file_beats_a_lagging_replica(self):
        self.form(appendonly="yes")
        self.write(10)
        self.replica.kill()
        self.write(1, replicas=0)
        self.restart()
        self.replica.start()
        self.check_shard(self.primary)

    def test_a_complete_append_only_file_is_as_new_as_the_replica(self):
        self.form(appendonly="yes", repl_ping_replica_period=3600)
        for _ in range(2):
            self.write(10)
            self.restart()
            self.check_shard(self.primary)

    def test_a_higher_offset_on_a_diverged_stream(self):
        self.form()
        self.write(1)
        self.primary("SAVE")
        self.write(100)
        self.replica("SAVE")
        self.replica.kill()
        self.restart(cluster_data_check_timeout=0)
        self.write(1, replicas=0)
        self.primary("SAVE")
        self.restart(cluster_data_check_timeout=10 * PATIENCE_MS)
        self.replica.start()
        self.check_shard(self.primary, keys=2)

    def test_a_ping_between_the_last_save_and_the_shutdown_is_no_write(self):
        self.form(repl_ping_replica_period=1)
        self.write(10)
        self.primary("SAVE")
        saved = self.primary.replication()["master_repl_offset"]
        until(lambda: int(self.replica.replication()["master_repl_offset"]) > int(saved), "a PING to reach the replica")
        self.primary.stop()
        self.primary.start()
        self.check_shard(self.primary)

    def test_after_a_clean_shutdown_it_waits_for_no_replica(self):
        for options in ({"save": "3600 1000000"}, {"appendonly": "yes"}):
            with self.subTest(options):
                self.form(**options)
                self.write(10)
                self.replica.kill()
                self.primary.stop()
                self.primary.start()
                until_ok([self.primary])
                self.assertNotIn("Checking whether", self.primary.log())
                self.fleet.close()


class RemainingLossTest(Shard):
    def test_a_late_replica_saves_its_data_first(self):
        self.form()
        self.write(10)
        self.replica("SAVE")
        self.replica.kill()
        self.restart(cluster_data_check_timeout=100)
        until_ok([self.primary])
        self.assertIn("Serving data that may lack acknowledged writes", self.primary.log())
        self.replica.start()
        self.check_shard(self.primary, keys=0)
        [saved] = glob.glob(self.file_of(self.replica) + ".newer-*")
        reader = self.ours(cluster_enabled="no")
        reader.kill()
        shutil.copy(saved, self.file_of(reader))
        reader.start()
        self.assertEqual(reader("DBSIZE"), 10)

    def test_the_directive_restores_the_behaviour_of_valkey(self):
        self.form(cluster_data_check_timeout=0)
        self.write(10)
        self.restart()
        until(lambda: self.replica("DBSIZE") == 0, "the replica to copy the empty primary")
        self.check_shard(self.primary, keys=0)
        self.assertEqual(glob.glob(self.file_of(self.replica) + ".newer-*"), [])


if __name__ == "__main__":
    case.main()
