#!/usr/bin/env python3
"""What the chart's agents and jobs do about lost volumes, cached names and old files. The arguments are those of scripts_test.py."""

import concurrent.futures
import os
import pathlib
import signal
import subprocess

import scripts_test
from load import Load
from pods import PATIENCE, Reply, until
from servers import find_valkey, is_loading  # pods.py has put its directory on the path
from stateful_sets import StatefulSets

LIBRARY = "#!lua name=library\nredis.register_function('answer', function() return 42 end)"


def offset_of(pod):
    return pod("INFO", "replication").split("master_repl_offset:")[1].split()[0]


class Case(scripts_test.Case):
    CONFIG = {}
    KEYS = [f"key:{i}" for i in range(60)]

    def install(self, shards=3, replicas=1, **config):
        """Returns the pods of a cluster in which every copy has the keys. Only losses need the short timeout."""
        self.start(range(shards), replicas, **{"cluster-node-timeout": 3000, **self.CONFIG, **config})
        self.form(shards)
        self.moves = 0
        until(lambda: self.for_all_keys("SET", "kept"), "the keys to be written")
        until(lambda: sum(pod("DBSIZE") for pod in self.pods.pods) == len(self.KEYS) * (replicas + 1), "the replicas to have the keys")
        return self.pods.pods

    def for_all_keys(self, command, *arguments):
        """The replies, or None while a false suspicion stops the cluster."""
        try:
            client = Load(*self.pods.entry())
            return [client(command, key, *arguments) for key in self.KEYS]
        except (Reply, OSError):
            return None

    def values(self):
        """The distinct values that a client reads, once the cluster serves."""
        replies = []
        until(lambda: replies.extend(self.for_all_keys("GET") or []) or replies, "the keys to be read")
        return set(replies)

    def open_slot(self, source, target, *keys):
        """Begins to move the slot of these keys, moves only them, and returns the slot."""
        slot = source("CLUSTER", "KEYSLOT", keys[0])
        target("CLUSTER", "SETSLOT", slot, "IMPORTING", source("CLUSTER", "MYID"))
        source("CLUSTER", "SETSLOT", slot, "MIGRATING", target("CLUSTER", "MYID"))
        source("MIGRATE", target.address, target.port, "", 0, 60000, "AUTH", self.pods.environment["REDISCLI_AUTH"], "KEYS", *keys)
        return slot

    def replace(self, *pods):
        for pod in pods:
            pod.lose_volume()
            self.moves += 1
            pod.address = f"127.0.3.{self.moves}"
        self.pods.tell_names()
        for pod in pods:
            pod.start()

    def change_persistence(self, mode):
        """Restarts all pods, with the chart's directives for that mode."""
        for pod in self.pods.pods:
            pod.stop()
        for pod in self.pods.pods:
            pod.configure(save='""' if mode == "none" else "3600 1", appendonly="yes" if mode == "aof" else "no")
            pod.start()
        for pod in self.pods.pods:
            pod.until_ready()

    def assert_modes_keep_the_latest_values(self, steps):
        """Each step is a mode, and whether the values that were written just before it survive the restart."""
        self.install(shards=1, replicas=0, save="3600 1")
        for number, (mode, survive) in enumerate(steps):
            until(lambda: self.for_all_keys("SET", number), "the keys to be written")
            self.change_persistence(mode)
            self.assertEqual(set(self.for_all_keys("GET")), {str(number) if survive else None}, (number, mode))

    def assert_whole(self, pods=None, lost_keys=0):
        pods = pods or self.pods.pods
        for pod in pods:
            pod.until_ready()
        ids = {pod("CLUSTER", "MYID") for pod in pods}
        until(lambda: all({line[:40] for line in pod("CLUSTER", "NODES").splitlines()} == ids for pod in pods), "exactly these members")
        expected = len(self.KEYS) - lost_keys
        until(lambda: (self.for_all_keys("GET") or [None] * 99).count(None) == lost_keys, f"{expected} keys")
        for pod in pods:
            mates = [other for other in pods if other.host[:5] == pod.host[:5]]
            until(lambda: len({mate("DBSIZE") for mate in mates}) == 1, "equal copies")
        until(lambda: self.for_all_keys("SET", "kept"), "every shard to take writes")


class Healing(Case):
    def test_a_primary_and_a_replica_lose_their_volumes(self):
        pods = self.install()
        self.replace(pods[0], pods[3])
        self.assert_whole()

    def test_retiring_moves_every_database_and_leaves_an_empty_volume(self):
        self.start(range(2), 0, **{"cluster-databases": 3})
        staying, leaving = self.form_pair()
        until(lambda: all("cluster_state:ok" in pod("CLUSTER", "INFO") for pod in self.pods.pods), "the cluster")
        key = "{06S}"  # in slot 0
        leaving("SET", key, "kept")
        leaving("COPY", key, key, "DB", 2)
        leaving("SAVE")
        self.pods.run("retire", staying.node, leaving.node)
        self.assertRegex(staying("INFO", "keyspace"), r"db0:keys=1,.*\sdb2:keys=1,")
        self.assertNotIn(key.encode(), pathlib.Path(leaving.data, "dump.rdb").read_bytes())

    def test_no_handover_to_a_name_that_leads_elsewhere(self):
        primary, replica, *_ = self.install(**{"cluster-node-timeout": 15000})
        self.pods.cached[replica] = replica.address
        replica.stop()
        replica.address = "127.0.3.1"
        self.pods.tell_names()
        pathlib.Path(replica.data, "output").unlink()
        replica.start()
        until(lambda: "state=online" in primary("INFO", "replication"), "the replica to sync")
        replica.until_logged("not ready: its host name does not lead to it yet")
        pathlib.Path(primary.data, "agent", "stopping").touch()
        primary.until_logged("no replica can take over")
        self.assertFalse(replica.is_ready())
        self.pods.cached.clear()
        self.pods.tell_names()
        until(lambda: replica("ROLE")[0] == "master", "the handover")

    def test_no_handover_to_a_terminating_replica(self):
        primary, terminating, staying = self.install(shards=1, replicas=2, **{"cluster-node-timeout": 15000})
        self.pods.run("ask.sh", "stopping", str(PATIENCE), RUN=terminating.data)
        primary.stop()
        self.assertEqual([pod("ROLE")[0] for pod in (terminating, staying)], ["slave", "master"])

    def test_a_short_grace_period_ends_the_wait_for_dns(self):
        self.pods.environment["HANDOVER_S"] = "2"
        primary, replica = self.install(shards=1, **{"cluster-node-timeout": 15000})
        self.pods.cached[replica] = "127.0.3.1"
        self.pods.tell_names()
        primary.stop()
        self.assertIn("no replica can take over", primary.log())
        self.assertEqual(replica("ROLE")[0], "master")

    def test_old_files_do_not_return_without_persistence(self):
        self.assert_modes_keep_the_latest_values([("aof", True), ("none", True), ("none", False), ("aof", False), ("none", True),
                                                  ("rdb", False), ("none", True)])
        (pod,) = self.pods.pods
        for command, expected in ((["SAVE"], None), (["CONFIG", "SET", "save", "3600 1"], "kept")):
            self.change_persistence("none")
            pod("SET", "key", "kept")
            pod(*command)
            self.change_persistence("rdb")
            self.assertEqual(pod("GET", "key"), expected)

    def test_a_crash_keeps_the_append_only_file_on(self):
        (pod,) = self.install(shards=1, replicas=0, appendonly="yes", save="3600 1")
        pod.configure(appendonly="no")
        for expected in ("yes", "no"):
            pod.start()
            pod.until_ready()
            self.assertEqual((set(self.for_all_keys("GET")), pod("CONFIG", "GET", "appendonly")[1]), ({"kept"}, expected))
            pod.stop()

    def test_a_mistyped_name_retires_nobody(self):
        primary, replica = self.install(shards=1)
        for name in (replica.node.replace("db-0-1", "db-0-7"), "f" * 40):
            self.assertIn(f"{name} is no member", self.pods.run("retire", primary.node, replica.node, name, expected=1))
        self.assertEqual(replica("ROLE")[0], "slave")
        for _ in range(2):
            self.pods.run("retire", primary.node, replica.node)

    def test_passwords(self):
        self.pods.environment["REDISCLI_AUTH"] = "from a fïle\n"
        self.install(shards=1)
        self.assertIn("rejects the password", self.form(1, expected=1, PATIENCE_S="0", REDISCLI_AUTH="from a fïle"))

    def crash_beside_a_silent_replica(self):
        primary, replica = self.install(shards=1)
        primary("CLUSTER", "SAVECONFIG")
        replica.process.send_signal(signal.SIGSTOP)
        primary.kill()
        return primary, replica

    def test_the_wait_of_a_crashed_primary_ends(self):
        """If attempts were counted instead of seconds, the script's own limit would end it."""
        primary, replica = self.crash_beside_a_silent_replica()
        primary.start(FAILOVER_S="4")
        until(primary.answers, "the server")
        primary.until_logged("timed out: no replica has taken over")
        hangs = pathlib.Path(replica.data, "agent", "unresponsive")
        until(hangs.exists, "the liveness probe to fail")
        replica.process.send_signal(signal.SIGCONT)
        until(lambda: not hangs.exists(), "the liveness probe to succeed")

    def test_a_waiting_pod_ends_at_sigterm(self):
        # Without namespaces the exit code still shows that a handler has run.
        wrapper = ["unshare", "--map-current-user", "--pid", "--fork", "--kill-child"]
        if subprocess.run([*wrapper, "true"], capture_output=True, check=False).returncode != 0:
            wrapper = []
        primary, _ = self.crash_beside_a_silent_replica()
        primary.start(wrapper, FAILOVER_S=str(10 * PATIENCE))
        primary.until_logged("to take over")
        pid = primary.process.pid
        os.kill(int(pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text(encoding="ascii")) if wrapper else pid, signal.SIGTERM)
        primary.agent.terminate()
        self.assertEqual((primary.process.wait(PATIENCE), primary.agent.wait(PATIENCE)), (143, 0))

    def test_a_half_moved_slot_is_finished(self):
        source, target = self.install(shards=2, replicas=0, **{"cluster-node-timeout": 15000})
        source("MSET", "{b}1", 1, "{b}2", 2)
        self.open_slot(source, target, "{b}1")
        self.form(2)
        self.assertEqual(Load(*self.pods.entry())("MGET", "{b}1", "{b}2"), ["1", "2"])
        self.assertNotIn("[", source("CLUSTER", "NODES") + target("CLUSTER", "NODES"))


class Losses(Case):
    def test_most_primaries_lose_their_volumes(self):
        pods = self.install()
        self.replace(pods[0], pods[2])
        self.assert_whole()

    def test_a_primary_loses_its_volume_while_its_replica_is_away(self):
        self.pods.recreates_lost_shards = True
        primary, replica, *_ = self.install(save="3600 1")
        replica.process.send_signal(signal.SIGSTOP)
        self.replace(primary)
        primary.until_logged("no primary answers")
        self.assertIn("does not answer", self.pods.run("recover", expected=1, PATIENCE_S="8"))
        self.assertIn("cluster_known_nodes:1\r", primary("CLUSTER", "INFO"))
        replica.process.send_signal(signal.SIGCONT)
        replica.stop()
        replica.start()
        self.assert_whole()

    def test_a_replica_loses_its_volume_while_its_primary_crashes(self):
        primary, replica, *_ = self.install(shards=1, appendonly="yes")
        replica.lose_volume()
        primary.kill()
        primary.start()
        self.replace(replica)
        self.assert_whole()

    def test_all_primaries_lose_their_volumes(self):
        pods = self.install()
        self.replace(*pods[::2])
        self.pods.run("recover")
        self.assert_whole()

    def test_all_replicas_lose_their_volumes(self):
        pods = self.install()
        self.replace(*pods[1::2])
        self.pods.run("recover")
        self.assert_whole()

    def test_most_shards_lose_every_copy(self):
        pods = self.install()
        keys = pods[2]("DBSIZE") + pods[4]("DBSIZE")
        self.replace(*pods[2:])
        self.pods.run("recover")
        self.assert_whole(lost_keys=keys)

    def test_an_upgrade_does_not_hide_the_loss_of_all_volumes(self):
        self.replace(*self.install())
        self.assertIn("gossamer-reconcile recover", self.form(3, expected=1, PATIENCE_S="8", FORMED="yes"))
        self.pods.run("recover")
        self.form(3, FORMED="yes")
        self.assert_whole(lost_keys=len(self.KEYS))

    def test_pods_that_were_not_retired_are_forgotten(self):
        """The job begins while they still run, and one of them is a primary that crashes."""
        pods = self.install(replicas=2)
        pods[2]("CLUSTER", "FAILOVER")
        until(lambda: pods[2]("ROLE")[0] == "master", "the failover")
        self.form(3)
        surplus = pods[2::3]
        self.addCleanup(lambda: [pod.kill() for pod in surplus])
        self.pods.pods = [pod for pod in pods if pod not in surplus]
        self.assertIn("it still knows", self.form(3, expected=1, PATIENCE_S="2"))
        for pod in surplus:
            pod.kill()
        self.form(3)
        self.assert_whole()

    def test_a_lost_shard_waits_for_the_operator(self):
        pods = self.install()
        pods[0]("FUNCTION", "LOAD", LIBRARY)
        keys = pods[2]("DBSIZE")
        self.replace(*pods[2:4])
        pods[2].until_logged("has lost every complete copy")
        self.assertIn("gossamer-reconcile recover", self.form(3, expected=1, PATIENCE_S="1"))
        self.pods.run("recover")
        self.assert_whole(lost_keys=keys)
        self.assertEqual(self.pods.pods[2]("FCALL", "answer", 0), 42)

    def test_a_cache_comes_back_empty(self):
        self.pods.recreates_lost_shards = True
        pods = self.install()
        for lost in (pods[:2], pods):
            keys = sum(pod("DBSIZE") for pod in lost[::2])
            self.replace(*lost)
            self.assert_whole(lost_keys=keys)

    def test_jobs_cope_with_lost_nodes_while_the_agents_are_down(self):
        self.pods.environment["MIGRATION"] = "atomic"
        pods = self.install(shards=4)
        for pod in pods:
            pod.agent.kill()
        for lost, job in ((pods[2], lambda: self.form(4)),
                          (pods[5], lambda: self.pods.run("retire", pods[0].node, pods[6].node, pods[7].node, SKIP_UNKNOWN="yes"))):
            # Without a list of members, its agent only lets the server start.
            lost.lose_volume()
            lost.start(MEMBERS=os.devnull)
            until(lambda: lost.answers() and not is_loading(lost), "the server")
            lost.agent.kill()
            job()
        self.form(3)
        self.assertEqual(self.shares(), [5461, 5461, 5462])
        until(lambda: pods[0]("CLUSTER", "NODES").count("\n") == 6, "six members")
        until(lambda: self.for_all_keys("GET") == ["kept"] * len(self.KEYS), "all keys")

    def test_a_retired_pod_stays_out(self):
        first, *others = self.install(replicas=2)
        self.pods.run("retire", others[0].node, first.node)
        first.stop()
        pathlib.Path(first.data, "output").unlink()
        first.start()
        first.until_logged("not every slot is served")
        self.pods.pods.reverse()
        self.assert_whole(others)
        self.assertIn("cluster_known_nodes:1\r", first("CLUSTER", "INFO"))

    def test_the_persistence_mode_changes_and_changes_back(self):
        pods = self.install(appendonly="yes", save="3600 1")
        for value in ("no", "yes"):
            until(lambda: self.for_all_keys("SET", value), "the keys to be written")
            self.recreate([pod.address for pod in pods])
            for pod in pods:
                pod.configure(appendonly=value)
                pod.start()
            self.form(3)
            until(lambda: self.for_all_keys("GET") == [value] * len(self.KEYS), "the latest values")


class Scaling(Case):
    def test_a_new_shard_gets_the_functions(self):
        self.pods.environment["MIGRATION"] = "atomic"
        self.install(shards=1)[0]("FUNCTION", "LOAD", LIBRARY)
        self.start([1])
        self.form(2)
        self.assertEqual(self.pods.pods[2]("FCALL", "answer", 0), 42)

    def test_a_full_new_shard_gets_no_part_of_a_slot(self):
        (source,) = self.install(shards=1, replicas=0)
        source("SET", "{06S}", "in slot 0")
        self.start([1], replicas=0)
        target = self.pods.pods[1]
        self.form(2, REBALANCE="no")
        target("CONFIG", "SET", "maxmemory", 1)
        self.form(2, expected=1, PATIENCE_S="3")
        self.assertNotIn("[", source("CLUSTER", "NODES") + target("CLUSTER", "NODES"))

    def test_a_pod_that_was_retired_while_it_was_down_is_named(self):
        self.pods.environment["MIGRATION"] = "atomic"
        first, *_, leaving, stopped = self.install()
        leaving("FUNCTION", "LOAD", LIBRARY)
        stopped("SAVE")
        stopped.stop()
        self.assertIn("without a reset", self.pods.run("retire", first.node, leaving.node, stopped.node))
        self.assertEqual(leaving("FUNCTION", "LIST"), [])
        stopped.start()
        self.assertIn(f"{stopped.node} has left the cluster but has old keys", self.form(3, expected=1, PATIENCE_S="8"))
        self.replace(stopped)
        self.form(3)
        self.assert_whole()

    def test_more_memory_reaches_the_full_target_of_a_migration(self):
        self.start([0], replicas=0)
        self.start([1], replicas=0, maxmemory=1)
        source, target = self.form_pair()
        for pod in (source, target):
            pod.until_ready()
        source("SET", "{b}", "kept")
        self.assertIn("OOM", self.form(2, expected=1, PATIENCE_S="3"))
        target.configure(maxmemory=0)
        sets = StatefulSets(self.pods, lambda: None)
        self.addCleanup(sets.close)
        sets.revision += 1
        self.form(2, MIGRATION="atomic", **sets.environment)
        self.assertEqual((self.shares(), target("GET", "{b}")), ([8192, 8192], "kept"))

    def test_a_node_with_old_keys_gets_no_slots(self):
        self.install(shards=1, replicas=0)
        self.start([1], replicas=0)
        used = self.pods.pods[1]
        until(lambda: used.answers() and not is_loading(used), "the server")
        used("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        used.until_ready()
        used("SET", "deleted", "old")
        used("CLUSTER", "DELSLOTSRANGE", 0, 16383)
        self.assertIn("has old keys but no slots", self.form(2, expected=1, PATIENCE_S="15"))


class Valkey(Case):
    """Its servers neither protect the last copy nor notice old files."""

    def setUp(self):
        super().setUp()
        self.pods.program = find_valkey(scripts_test.SERVER)

    def test_replicas_do_not_copy_an_empty_pod_at_the_same_address(self):
        pods = self.install()
        for lost in (pods[:1], pods[2::2]):
            for pod in lost:
                pod.lose_volume()
                pod.start()
            self.assert_whole()
        self.assertEqual({pod("CONFIG", "GET", "repl-diskless-sync-delay")[1] for pod in pods}, {"0"})

    def test_replicas_do_not_copy_old_snapshots_when_most_primaries_crash(self):
        crashed = self.install()[:4:2]
        for pod in crashed:
            pod.kill()
        for pod in crashed:
            pod.start(FAILOVER_S="9")
        for pod in crashed:
            until(pod.answers, "the server")
        self.assert_whole()

    def test_a_stale_replica_does_not_replace_a_newer_snapshot(self):
        primary, replica = self.install(shards=1, save="3600 1")
        replica("CONFIG", "SET", "masterauth", "wrong")
        primary("CLIENT", "KILL", "TYPE", "replica")
        self.for_all_keys("SET", "later")
        primary("SAVE")
        primary.start(FAILOVER_S="9")
        primary.until_ready()
        self.assertEqual((primary("ROLE")[0], set(self.for_all_keys("GET"))), ("master", {"later"}))

    def crash_after_writes(self, primary, replica, leave, wait_s="1"):
        """Only the replica has the value `later`."""
        if primary("CONFIG", "GET", "save")[1]:
            primary("SAVE")
        until(lambda: self.for_all_keys("SET", "later"), "the keys to be written")
        until(lambda: offset_of(replica) == offset_of(primary), "the replica to have them")
        leave()
        primary.start(FAILOVER_S=wait_s)

    def assert_a_late_replica_takes_over(self, restarts, **config):
        primary, replica, *_ = self.install(**config)
        self.crash_after_writes(primary, replica, replica.stop if restarts else lambda: replica.process.send_signal(signal.SIGSTOP))
        primary.until_ready()
        if restarts:
            replica.start()
        replica.process.send_signal(signal.SIGCONT)
        replica.until_ready()
        until(lambda: "master_link_status:up" in primary("INFO") + replica("INFO"), "one to copy the other")
        self.assertEqual(self.values(), {"later"})
        self.assert_whole()
        until(lambda: primary("CONFIG", "GET", "repl-diskless-sync-delay")[1] == "0", "full syncs to be allowed")

    def test_a_replica_that_returns_late_replaces_an_old_snapshot(self):
        self.assert_a_late_replica_takes_over(restarts=True, save="3600 1")

    def test_a_replica_that_returns_late_replaces_an_empty_primary(self):
        self.assert_a_late_replica_takes_over(restarts=False, save='""')

    def test_a_replica_takes_over_when_a_majority_returns(self):
        """Until then, the replica that is away may have been elected."""
        pods = self.install(replicas=2, save="3600 1")
        away = pods[2:]
        self.crash_after_writes(pods[0], pods[1], lambda: [pod.process.send_signal(signal.SIGSTOP) for pod in away], "15")
        pods[0].until_logged("takes over with FORCE")
        for pod in away:
            pod.process.send_signal(signal.SIGCONT)
        until(lambda: "master_link_status:up" in pods[0]("INFO"), "the former primary to sync")
        self.assertEqual(self.values(), {"later"})

    def diverge(self):
        """Returns a primary and its replica, each with writes that the other lacks."""
        self.pods.environment["HANDOVER_S"] = "1"
        primary, replica = self.install(shards=1, save="3600 1")
        self.crash_after_writes(primary, replica, replica.stop)
        primary.until_ready()
        # This takes the primary's offset beyond the replica's, and the restart puts it into the snapshot.
        primary("SET", self.KEYS[0], "x" * 10000)
        primary("SET", self.KEYS[0], "meanwhile")
        primary.stop()
        for pod in (primary, replica):
            pod.start()
        until(lambda: "each have writes" in primary.log() or replica.is_ready(), "the replica to return")
        reader = self.pods.entry()[0](f"{replica.address}:{replica.port}")
        self.addCleanup(reader.close)
        reader("READONLY")
        for pod in (primary, replica):
            until(lambda: "cluster_state:ok" in pod("CLUSTER", "INFO"), "the cluster")
        self.assertEqual(({reader("GET", key) for key in self.KEYS}, self.values()), ({"later"}, {"kept", "meanwhile"}))
        return primary, replica

    def test_an_operator_keeps_the_writes_of_the_primary(self):
        primary, replica = self.diverge()
        self.replace(replica)
        replica.until_ready()
        self.assertEqual(self.values(), {"kept", "meanwhile"})
        until(lambda: not pathlib.Path(primary.data, "crash-offset").exists(), "the crash to be forgotten")

    def test_an_operator_keeps_the_writes_of_the_replica(self):
        primary, replica = self.diverge()
        replica("CLUSTER", "FAILOVER", "FORCE")
        until(lambda: "master_link_status:up" in primary("INFO"), "the former primary to sync")
        self.assertEqual(self.values(), {"later"})

    def lose_nodes_conf(self, *pods):
        for pod in pods:
            pod.kill()
            pathlib.Path(pod.data, "nodes.conf").unlink()
        for pod in pods:
            pod.start()

    def test_primaries_without_replicas_lose_only_nodes_conf(self):
        pods = self.install(replicas=0, save="3600 1")
        for lost in (pods[:1], pods[1:]):
            for pod in lost:
                pod.stop()
            self.lose_nodes_conf(*lost)
            self.assert_whole()

    def test_an_old_snapshot_without_nodes_conf_does_not_replace_a_replica(self):
        primary, replica, *_ = self.install(save="3600 1")
        primary("SAVE")
        until(lambda: self.for_all_keys("SET", "later"), "the keys to be written")
        until(lambda: offset_of(replica) == offset_of(primary), "the replica to have them")
        self.lose_nodes_conf(primary)
        until(lambda: replica("ROLE")[0] == "master", "the failover")
        self.pods.pods.reverse()
        self.assertEqual(self.values(), {"later"})
        self.pods.pods.reverse()
        until(lambda: primary.restart_if_ended() or primary.is_ready(), "the former primary to rejoin")
        self.assertEqual(self.values(), {"later"})

    def test_a_snapshot_without_nodes_conf_takes_no_slot_of_another_shard(self):
        first, second, _ = self.install(replicas=0, save="3600 1")
        first("SET", "{b}", "old")
        first("SAVE")
        slot = self.open_slot(first, second, "{b}")
        for pod in (second, first):
            pod("CLUSTER", "SETSLOT", slot, "NODE", second("CLUSTER", "MYID"))
        second("SET", "{b}", "new")
        self.lose_nodes_conf(first)
        first.until_logged("gossamer-reconcile recover")
        self.pods.run("recover")
        self.assert_whole()
        self.assertEqual(Load(*self.pods.entry())("GET", "{b}"), "new")

    def test_a_primary_that_crashed_in_another_mode_waits(self):
        primary, *_ = self.install(save="3600 1")
        primary.configure(appendonly="yes")
        primary.start(FAILOVER_S=str(PATIENCE))
        until(primary.answers, "the server")
        self.assert_whole()

    def test_persistence_modes(self):
        self.assert_modes_keep_the_latest_values([("aof", True), ("aof", True), ("rdb", True), ("aof", True), ("none", True),
                                                  ("aof", False)])

    def test_a_retired_node_keeps_no_keys_in_its_append_only_file(self):
        primary, replica = self.install(shards=1, appendonly="yes")
        until(lambda: "aof_rewrite_in_progress:0" in replica("INFO"), "the rewrite")
        self.pods.run("retire", primary.node, replica.node)
        replica.start()
        until(lambda: replica.answers() and not is_loading(replica), "the server")
        self.assertEqual(replica("DBSIZE"), 0)

    def test_gossamer_takes_over_from_an_outdated_append_only_file(self):
        self.install(shards=1, replicas=0, appendonly="yes", save="3600 1")
        self.change_persistence("rdb")
        until(lambda: self.for_all_keys("SET", "later"), "the keys to be written")
        self.pods.program = scripts_test.SERVER
        self.change_persistence("aof")
        self.assertEqual(set(self.for_all_keys("GET")), {"later"})


class Evictions(Case):
    """A pod without persistence ends while a slot moves key by key. The replicas of Redis 7 do not know of such a slot."""

    CONFIG = {"save": '""', "cluster-node-timeout": 15000}
    KEYS = [f"{{b}}{i}" for i in range(10)]

    def setUp(self):
        super().setUp()
        self.pods.program = scripts_test.PEER

    def add_shard(self):
        """Returns the primary with all slots, and a new one."""
        source, _ = self.install(shards=1)
        self.start([1], **self.CONFIG)
        self.form(2, REBALANCE="no")
        for pod in self.pods.pods:
            pod.until_ready()
        return source, self.pods.pods[2]

    def evict(self, pod):
        pod.stop()
        pod.start()
        pod.until_ready()
        self.assertEqual(self.values(), {"kept"})

    def test_the_target_of_a_first_slot(self):
        source, target = self.add_shard()
        self.open_slot(source, target, *self.KEYS[:5])
        self.evict(target)

    def test_a_target_that_cannot_finish_its_first_slot(self):
        self.pods.environment["HANDOVER_S"] = "2"
        source, target = self.add_shard()
        self.open_slot(source, target, *self.KEYS[:5])
        target("CONFIG", "SET", "maxmemory", 1)
        self.evict(target)

    def test_a_target_that_has_no_time_for_its_first_slot(self):
        self.pods.environment["HANDOVER_S"] = "1"
        source, target = self.add_shard()
        source("EVAL", "for i = 1, 300000 do redis.call('SET', KEYS[1] .. i, '') end", 1, "{b}more")
        until(lambda: offset_of(self.pods.pods[1]) == offset_of(source), "the replica to have the keys")
        self.open_slot(source, target, *self.KEYS[:5])
        self.evict(target)
        self.assertIn("run out of time", target.log())
        self.assertEqual(source("DBSIZE") + target("DBSIZE"), 300000 + len(self.KEYS))

    def test_the_source(self):
        source, target = self.add_shard()
        self.open_slot(source, target, *self.KEYS[:5])
        self.evict(source)

    def test_both_sides_of_a_last_slot(self):
        source, target = self.add_shard()
        slot = self.open_slot(source, target, *self.KEYS)
        for pod in (target, source):
            pod("CLUSTER", "SETSLOT", slot, "NODE", target("CLUSTER", "MYID"))
        self.open_slot(target, source, *self.KEYS[:5])
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda pod: pod.stop(), (source, target)))
        self.pods.pods.reverse()
        self.assertEqual(self.values(), {"kept"})

    def test_both_sides_while_a_job_moves_slots(self):
        self.KEYS = [f"key:{i}" for i in range(5000)]
        source, target = self.add_shard()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            job = pool.submit(self.form, 2)
            for pod in (target, source):
                moved = sum(one("DBSIZE") for one in self.pods.pods[2:])
                until(lambda: sum(one("DBSIZE") for one in self.pods.pods[2:]) > moved + 20, "keys to move")
                pod.stop()
                pod.start()
                pod.until_ready()
            self.assertIn("is terminating", job.result())
        self.assertEqual((self.shares(), self.values()), ([8192, 8192], {"kept"}))


class SyncLosses(Losses):
    CONFIG = {"sync-replication": "yes"}

    def setUp(self):
        super().setUp()
        self.pods.environment["SYNC"] = "yes"

    def assert_whole(self, pods=None, lost_keys=0):
        super().assert_whole(pods, lost_keys)
        until(lambda: all("sync_is_in_sync:1" in pod("INFO", "sync") for pod in pods or self.pods.pods), "every copy to be in sync")

    def crash(self, pods):
        for pod in pods:
            pod.kill()
        for pod in pods:
            pod.start()

    def test_recover_keeps_the_best_snapshot(self):
        pods = self.install()
        pods[3]("SAVE")
        self.crash(pods[2:4])
        self.pods.run("recover")
        self.assert_whole()

    def test_a_cache_without_persistence_restarts(self):
        self.pods.recreates_lost_shards = True
        pods = self.install(save='""')
        keys = pods[2]("DBSIZE")
        self.crash(pods[2:4])
        self.assert_whole(lost_keys=keys)


if __name__ == "__main__":
    scripts_test.main()
