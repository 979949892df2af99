#!/usr/bin/env python3
"""A primary that restarts without its latest data does not make its replicas drop theirs.

These are the cases that need real files or another server. The others are in tests/sim/node/restart_test.cc.

usage: restart_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import glob
import os
import shutil

import case
from servers import PATIENCE_MS, until, until_ok


class Shard(case.Case):
    place = case.MEMORY

    def ours(self, **options):
        # The check ends by the answers of the replicas, unless a test shortens it.
        return self.fleet.ours(**{"save": "", "repl_diskless_sync_delay": 0, "cluster_data_check_timeout": 10 * PATIENCE_MS, **options})

    def form(self, replicas=None, **options):
        """The first shard has the keys and the replicas."""
        voters = [self.ours(**options) for _ in range(3)]
        self.primary, self.replicas = voters[0], replicas or [self.ours(**options)]
        self.replica = self.replicas[0]
        self.everybody = [*voters, *self.replicas]
        self.fleet.form(voters, self.replicas)
        for replica in self.replicas:
            self.fleet.attach(replica, self.primary, self.everybody)
        self.keys = 0

    def write(self, count, replicas=1):
        until_ok([self.primary])
        for _ in range(count):
            self.keys += 1
            self.primary("SET", f"{{b}}{self.keys}", "x")
        self.assertGreaterEqual(self.primary("WAIT", replicas, 0), replicas)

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
        self.assertEqual(self.primary.log().count("was copied"), 1)


class UpgradeTest(Shard):
    def test_the_files_of_redis_continue_its_stream_and_leave_no_copies(self):
        options = {"appendonly": "yes", "save": "3600 1"}
        self.primary, redis, self.keys = self.fleet.redis(**options), self.fleet.redis(**options), 0
        self.fleet.form([self.primary], [redis])
        self.fleet.attach(redis, self.primary, [self.primary, redis])
        until(lambda: "aof_rewrite_in_progress:0" in redis("INFO", "persistence"), "the first rewrite")
        self.write(10)
        self.primary("HSET", "{b}1h", "field", 1)
        self.primary("DEL", "{b}1")
        self.write(1)
        redis.stop()
        self.primary("SET", "{b}2", "changed")
        ours = self.ours(**options)
        ours.stop()
        shutil.rmtree(ours.directory)
        shutil.copytree(redis.directory, ours.directory)
        ours.start(port=redis.port)
        self.replicas = [ours]
        self.check_shard(self.primary)
        self.assertEqual(glob.glob(self.file_of(ours) + ".*"), [])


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


if __name__ == "__main__":
    case.main()
