#!/usr/bin/env python3
"""The chart's scripts, agents and jobs with real servers on this machine.

    scripts_test.py <gossamer-server> <gossamer-reconcile> [unittest arguments]
"""

import collections
import functools
import os
import pathlib
import re
import socket
import sys
import tempfile
import unittest

from load import Load
from pods import PATIENCE, Client, Pods, Reply, free_ports, until
from servers import detecting, find_valkey, is_loading  # pods.py has put its directory on the path
from stateful_sets import StatefulSets

SERVER = TOOL = ""
# Another server of this protocol: VALKEY=/usr/bin/valkey-server takes Valkey's.
PEER = os.environ.get("VALKEY", "/usr/bin/redis-server")
# Every slot that moves is written down by every node, which takes minutes on a disk.
MEMORY = "/dev/shm" if os.path.isdir("/dev/shm") else None
# Unlike an operator, the job that retires nodes may name some that have already left.
AS_THE_JOB = {"SKIP_UNKNOWN": "yes"}


class Case(unittest.TestCase):
    def setUp(self):
        self._directory = tempfile.TemporaryDirectory(dir=MEMORY)
        self.addCleanup(self._directory.cleanup)
        self.pods = self.make_pods(SERVER)

    def make_pods(self, program):
        """A place for the nodes of one release."""
        pods = Pods(program, TOOL, tempfile.mkdtemp(dir=self._directory.name))
        self.addCleanup(pods.close)
        return pods

    def tearDown(self):
        failed = any(test is self for test, _ in self._outcome.result.failures + self._outcome.result.errors)
        if failed:
            print(self.pods.logs())

    def start(self, shards, replicas=1, pods=None, **config):
        """The pods of new shards."""
        if (pods or self.pods).program == SERVER:
            # News travels with pings, whose default interval is half the node timeout. Redis 7.0 lacks the directive.
            config = {"cluster-ping-interval": 200, **config}
        for shard in shards:
            for ordinal in range(replicas + 1):
                (pods or self.pods).add(shard, ordinal, **config).start()

    def form(self, shards, pods=None, **environment):
        """As the chart's job calls it."""
        pods = pods or self.pods
        words = [" ".join(pod.node for pod in pods.pods if pod.host.startswith(f"db-{shard}-")) for shard in range(shards)]
        return pods.run("apply", *words, **environment)

    def start_under_load(self):
        """Three shards, a client of theirs, and what stands for Kubernetes."""
        self.start(range(3))
        self.form(3)
        for pod in self.pods.pods:
            pod.until_ready()
        load = Load(*self.pods.entry())
        load.start()
        sets = StatefulSets(self.pods, load.go_on)
        self.addCleanup(sets.close)
        return load, sets

    def form_pair(self):
        """A cluster of two primaries, formed by hand. The second has only slot 0."""
        pods = first, second = self.pods.pods
        until(lambda: all(pod.answers() and not is_loading(pod) for pod in pods), "the servers")
        first("CLUSTER", "ADDSLOTSRANGE", 1, 16383)
        second("CLUSTER", "ADDSLOTS", 0)
        second("CLUSTER", "MEET", first.address, first.port)
        until(lambda: all(pod("CLUSTER", "NODES").count(".db-nodes.test") == 2 for pod in pods), "both to know the host names")
        return pods

    def recreate(self, addresses):
        """Ends all pods, and gives them these addresses for their next start."""
        for pod in self.pods.pods:
            pod("CLUSTER", "SAVECONFIG")
            pod.process.terminate()
        for pod, address in zip(self.pods.pods, addresses, strict=True):
            pod.process.wait()
            pod.address = address
        self.pods.tell_names()

    def start_with_old_addresses_silent(self):
        """Connection attempts to 127.0.0.1 get no answer, as at the address of a deleted pod: a full listen queue ignores them."""
        for pod in self.pods.pods:
            listener = self.enterContext(socket.create_server(("127.0.0.1", pod.port + 10000), backlog=0))
            self.enterContext(socket.create_connection(listener.getsockname()))
        for pod in self.pods.pods:
            pod.start()
        for pod in self.pods.pods:
            until(lambda: pod.answers() and not is_loading(pod), "the server")

    def heal(self):
        pods = self.pods.pods
        until(lambda: all(f" {peer.address}:{peer.port}@" in pod("CLUSTER", "NODES") for pod in pods for peer in pods),
              "the pods to find one another")

    def with_role(self, role):
        return [pod for pod in self.pods.pods if pod("ROLE")[0] == role]

    def shares(self):
        """How many slots each primary has, in rising order."""
        counts = collections.Counter()
        for first, last, primary, *_ in self.pods.pods[0]("CLUSTER", "SLOTS"):
            counts[primary[2]] += last - first + 1
        return sorted(counts.values())

    def scale_out_and_in(self, **config):
        """Under load, three shards become five and three again, by atomic migration."""
        load = Load(*self.pods.entry(), forgiving=True)
        load.start()
        self.start([3, 4], **config)
        self.assertIn(" move from ", self.form(5))
        self.assertEqual(self.shares(), [3276] + [3277] * 4)
        self.assertNotIn(" move from ", self.form(5))
        self.pods.run("retire", self.pods.pods[0].node, *(pod.node for pod in self.pods.pods[6:]))
        self.assertEqual(self.shares(), [5461, 5461, 5462])
        self.assertIn("cluster_known_nodes:6\r", self.pods.pods[0]("CLUSTER", "INFO"))
        self.assertEqual(load.finish(), [])
        self.assertGreater(load.redirections, 0)
        self.assertNotIn("cluster|setslot", "".join(pod("INFO", "commandstats") for pod in self.pods.pods))

    def upgrade(self, sets, program):
        """All replicas restart first, and each shard fails over once."""
        primaries, replicas = self.with_role("master"), self.with_role("slave")
        self.pods.program = program
        sets.revision += 1
        sets.restarted.clear()
        self.form(3, **sets.environment)
        self.assertEqual(sets.restarted, replicas + primaries)
        self.assertEqual(self.with_role("master"), replicas)
        for pod in self.pods.pods:
            self.assertEqual(pod("CONFIG", "GET", "gossamer-rules") != [], program == SERVER)


class Scripts(Case):
    def test_restart_with_new_addresses(self):
        """All pods are recreated at once, so that no address in nodes.conf is right. CLUSTER NODES shows them as `connected`."""
        self.start(range(3))
        self.form(3)
        Load(*self.pods.entry())("SET", "greeting", "hello")
        self.recreate(f"127.0.1.{i + 1}" for i in range(6))
        self.start_with_old_addresses_silent()
        self.heal()
        for pod in self.pods.pods:
            pod.until_ready()
        self.assertEqual(Load(*self.pods.entry())("GET", "greeting"), "hello")

    def test_restart_with_addresses_that_strangers_have_taken(self):
        """A node erases the address and the ports of a peer when another node answers there."""
        (port,) = free_ports(1)
        pods = [self.pods.add(shard, 0, f"127.0.1.{shard + 1}", port, **{"cluster-ping-interval": 200}) for shard in range(2)]
        for pod in pods:
            pod.start()
        self.form_pair()
        others = self.make_pods(SERVER)
        strangers = [others.add(shard, 1, pod.address, port) for shard, pod in enumerate(pods)]
        self.pods.cached = {pod: pod.address for pod in pods}
        self.recreate(["127.0.2.1", "127.0.2.2"])
        for pod in strangers + pods:
            pod.start()
        until(lambda: all(pod.answers() and not is_loading(pod) for pod in strangers + pods), "the servers")
        until(lambda: all("noaddr" in pod("CLUSTER", "NODES") for pod in pods), "the strangers to answer")
        for pod, stranger in zip(pods, strangers):
            pod.until_logged("not every slot is served")
            self.assertNotIn(f"{stranger.address}:", pod("CLUSTER", "NODES"))
        self.pods.cached.clear()
        self.pods.tell_names()
        self.heal()
        # A primary stays marked as failed for two node timeouts.
        with detecting(pods):
            for pod in pods:
                pod.until_ready()
        self.assertEqual([stranger("CLUSTER", "NODES").count("\n") for stranger in strangers], [1, 1])

    def test_crashed_primary_finds_a_replica_whose_address_it_erased(self):
        (port,) = free_ports(1)
        crashed, successor = self.pods.add(0, 0, "127.0.1.1", port), self.pods.add(0, 1, "127.0.1.2", port)
        successor.start()
        until(lambda: successor.answers() and not is_loading(successor), "the successor")
        successor("CLUSTER", "ADDSLOTS", 0)
        pathlib.Path(crashed.data, "running").touch()
        pathlib.Path(crashed.data, "nodes.conf").write_text(
            f"{'a' * 40} {crashed.address}:{port}@{port + 10000},{crashed.host} myself,master - 0 0 1 connected 0-16383\n"
            f"{'b' * 40} :0@0,{successor.host} slave,noaddr {'a' * 40} 0 0 1 disconnected\n"
            "vars currentEpoch 1 lastVoteEpoch 0\n", encoding="ascii")
        crashed.start(FAILOVER_S="3")
        until(lambda: crashed.answers(), "the server")
        self.assertIn("a replica has 3 s to take over", crashed.log())
        self.assertIn("a replica has taken over", crashed.log())

    def test_retire_over_ipv6(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("needs IPv6 on the loopback interface")
        self.start(range(2), replicas=0, address="::1")
        staying, leaving = self.form_pair()
        for pod in (staying, leaving):
            pod.until_ready()
        # This key is in slot 0.
        leaving("SET", "k596", "moved")
        self.assertIn(" leaves", self.pods.run("retire", f"[::1]:{staying.port}", f"[::1]:{leaving.port}"))
        self.assertRegex(staying("CLUSTER", "NODES"), rf"^\w+ ::1:{staying.port}@\S+ myself,master .* 0-16383\n$")
        self.assertEqual(staying("GET", "k596"), "moved")

    def test_crashed_primary_waits(self):
        """What its last dump lacks is with its replica, which must have taken over before it is back."""
        # Then nodes.conf has the replica's port in another place.
        self.pods.use_tls()
        self.start(range(3))
        self.form(3)
        crashed, replica = self.pods.pods[:2]
        # Its slot, 866, is the first shard's.
        crashed("SET", "hello", "written")
        until(lambda: replica("DBSIZE") == 1, "the replica to have it")
        until(lambda: all(pod("CLUSTER", "NODES").count("slave ") == 3 for pod in self.pods.pods), "all to know the replicas")
        crashed.kill()
        crashed.start(FAILOVER_S=str(PATIENCE))
        with detecting(self.pods.pods[1:]):
            until(lambda: replica("ROLE")[0] == "master", "the replica to take over")
        crashed.until_ready()
        self.assertEqual(replica("ROLE")[0], "master")
        self.assertEqual(crashed("ROLE")[0], "slave")
        self.assertEqual(replica("GET", "hello"), "written")

    def test_form_goes_on_where_it_broke_off(self):
        self.start(range(3))
        first, second = self.pods.pods[0], self.pods.pods[2]
        until(lambda: first.answers() and second.answers(), "two servers")
        until(lambda: not is_loading(first) and not is_loading(second), "both to load their data")
        self.assertFalse(first.is_ready())
        # An earlier run ended early: two nodes have met, one has its slots.
        first("CLUSTER", "MEET", second.address, second.port)
        second("CLUSTER", "ADDSLOTSRANGE", 5461, 10921)
        self.assertIn("joins", self.form(3))
        for pod in self.pods.pods:
            pod.until_ready()
        slots = first("CLUSTER", "NODES")
        again = self.form(3)
        self.assertNotIn("joins", again)
        self.assertNotIn("follows", again)
        for line in slots.splitlines():
            name, *_, = line.split()
            self.assertIn(name, first("CLUSTER", "NODES"))

    def test_tls_and_users(self):
        users = pathlib.Path(self.pods.directory, "users.acl")
        users.write_text('user default on nopass ~* +@all\nuser "default" on nopass\nrequirepass ""\n'
                         "user shop on >bread ~shop:* +@read", encoding="ascii")
        self.pods.environment["USERS"] = str(users)
        self.pods.use_tls()
        self.start(range(3))
        self.form(3)
        primary, replica = self.pods.pods[:2]
        self.assertEqual(self.pods.run("cli.sh", "config", "get", "port", NODE=primary.node), "port\n0\n")
        self.assertRaisesRegex(Reply, "WRONGPASS", replica, "AUTH", "default", "anything")
        self.assertEqual(replica("AUTH", "shop", "bread"), "OK")
        self.assertIn("no permissions", replica("ACL", "DRYRUN", "shop", "GET", "other"))
        # The only replica that can take over is the node that is asked.
        self.assertIn("takes over", self.pods.run("retire", replica.node, primary.node))
        self.assertEqual(replica("ROLE")[0], "master")

    def test_the_exporter_can_only_monitor(self):
        password = 'its "own" \\ word'
        users = pathlib.Path(self.pods.directory, "users.acl")
        users.write_text("user gossamer-metrics on nopass ~* +@all", encoding="ascii")
        pod = self.pods.add(0, 0)
        pod.start(METRICS_PASSWORD=password, USERS=str(users))
        until(lambda: pod.answers() and not is_loading(pod), "the server")
        exporter = Client(pod.port)
        self.addCleanup(exporter.close)
        self.assertRaisesRegex(Reply, "WRONGPASS", exporter, "AUTH", "default", password)
        self.assertRaisesRegex(Reply, "WRONGPASS", exporter, "AUTH", "gossamer-metrics", self.pods.environment["REDISCLI_AUTH"])
        self.assertEqual(exporter("AUTH", "gossamer-metrics", password), "OK")
        self.assertEqual(exporter("CLIENT", "SETNAME", "redis_exporter"), "OK")
        self.assertIn("\nmaxmemory:", exporter("INFO", "ALL"))
        self.assertIn("cluster_slots_ok:", exporter("CLUSTER", "INFO"))
        self.assertIn("info", exporter("LATENCY", "HISTOGRAM"))
        self.assertEqual(exporter("LATENCY", "LATEST"), [])
        self.assertIsInstance(exporter("SLOWLOG", "LEN"), int)
        for command in ("GET a", "SET a 1", "SCAN 0", "RANDOMKEY", "CONFIG GET *", "SLOWLOG GET", "COMMANDLOG GET 1 slow", "MONITOR",
                        "CLIENT LIST", "ACL LIST", "EVAL 1 0", "PSUBSCRIBE *", "PSYNC ? -1", "CLUSTER GETKEYSINSLOT 0 1",
                        "CLUSTER RESET", "LATENCY RESET", "SHUTDOWN"):
            with self.subTest(command):
                self.assertRaisesRegex(Reply, "NOPERM", exporter, *command.split())

    def test_retire_fails_unless_it_knows_that_the_slots_are_gone(self):
        """Helm deletes the leaving pods when it succeeds."""
        seed, leaving = self.pods.add(0, 0), self.pods.add(3, 0)
        leaving.start()
        until(lambda: leaving.answers() and not is_loading(leaving), "the server")
        leaving("CLUSTER", "ADDSLOTS", 1)
        self.assertIn("does not answer", self.pods.run("retire", seed.node, leaving.node, expected=1, PATIENCE_S="1", **AS_THE_JOB))
        seed.start()
        until(lambda: seed.answers() and not is_loading(seed), "the other server")
        self.assertIn("has slots", self.pods.run("retire", seed.node, leaving.node, expected=1, **AS_THE_JOB))
        leaving("CLUSTER", "DELSLOTS", 1)
        self.assertIn("none of these nodes is a member", self.pods.run("retire", seed.node, leaving.node, **AS_THE_JOB))


class Zones(Case):
    def announced(self, config=None, **environment):
        """The zone of a new pod; None if its server lacks the directive."""
        pod = self.pods.add(len(self.pods.pods), 0, **(config or {}))
        pod.start(**environment)
        until(lambda: pod.answers(), "the server to answer")
        reply = pod("CONFIG", "GET", "availability-zone")
        return reply[1] if reply else None

    def test_from_the_label_of_the_pod(self):
        self.assertEqual([self.announced(ZONE=zone) for zone in ("east-1a", "")], ["east-1a", ""])

    def test_the_configuration_takes_precedence(self):
        self.assertEqual([self.announced({"Availability-Zone": own}, ZONE="east-1a") for own in ("rack", '""')], ["rack", ""])

    def test_other_images(self):
        self.pods.program = "/usr/bin/redis-server"
        self.assertIsNone(self.announced(ZONE="east-1a"))
        self.pods.program = find_valkey(SERVER)
        self.assertEqual(self.announced(ZONE="east-1a"), "east-1a")

    def test_from_the_node(self):
        api = StatefulSets(self.pods, lambda: None)
        self.addCleanup(api.close)
        api.node_labels = {"labeled": {"topology.kubernetes.io/region": "east", "topology.kubernetes.io/zone": "east-1b"}, "plain": {}}
        self.assertEqual([self.announced(ZONE="", MACHINE=name, **api.environment) for name in api.node_labels], ["east-1b", ""])
        api.close()
        self.assertEqual(self.announced(MACHINE="labeled", **api.environment), "")
        self.assertIn("cannot read the zone of Node labeled", self.pods.pods[-1].log())


class Spread(Case):
    def place(self, *shards):
        """Gives the primary and the replica of each shard the zones with these letters; "-" is none."""
        for zones, *pods in zip(shards, self.with_role("master"), self.with_role("slave"), strict=True):
            for pod, zone in zip(pods, zones, strict=True):
                pod("CONFIG", "SET", "availability-zone", zone.strip("-"))

    def primary_zones(self):
        return "".join(pod("CONFIG", "GET", "availability-zone")[1] for pod in self.with_role("master"))

    def test_no_zone_keeps_half_of_the_primaries(self):
        load, sets = self.start_under_load()
        self.place("ab", "ac", "ba")
        self.form(3, SPREAD="no", **sets.environment)
        self.assertEqual(self.primary_zones(), "aab")
        for shards, expected, failovers in (("ab ac ba", "acb", 1), ("ab ab bc", "bac", 2), ("ab ba ca", "abc", 0)):
            self.place(*shards.split())
            before = self.pods.elections_won()
            self.assertNotIn("may stop", self.form(3, SPREAD="yes", **sets.environment))
            self.assertEqual((self.primary_zones(), self.pods.elections_won() - before), (expected, failovers))
        self.assertEqual(load.finish(), [])

    def test_no_failover_unless_it_helps(self):
        self.start(range(3))
        self.form(3)
        for shards, reason in (("ab ab ab", "any choice"), ("ab a- ba", "any choice"), ("ab ac -a", "no zone")):
            self.place(*shards.split())
            self.assertIn(reason, self.form(3, SPREAD="yes"))
        self.place("ab", "ac", "ba")
        self.assertIn("any choice", self.form(3, SPREAD="yes", DNS_CACHE_S="86400"))
        self.assertEqual(self.pods.elections_won(), 0)


class Restarts(Case):
    """Every pod is restarted while a client works."""

    def test_rolling_restart_under_load(self):
        self.start(range(3))
        self.form(3)
        load = Load(*self.pods.entry())
        load.start()
        for pod in reversed(self.pods.pods):
            pod.stop(load.go_on)
            pod.start()
            pod.until_ready()
        self.assertEqual(load.finish(), [])

    def test_two_upgrades_under_load(self):
        load, sets = self.start_under_load()
        self.upgrade(sets, SERVER)
        self.upgrade(sets, SERVER)
        self.assertEqual(load.finish(), [])
        self.assertEqual(self.pods.elections_won(), 6)


class Moves(Case):
    """The slow tests. Most take minutes: thousands of slots move one by one, or all nodes are replaced twice."""

    def test_form_does_not_take_a_connection_attempt_for_a_link(self):
        self.start(range(2), replicas=0)
        self.form_pair()
        self.recreate(["127.0.1.1", "127.0.1.2"])
        self.start_with_old_addresses_silent()
        for pod in self.pods.pods:
            pod.agent.kill()
        self.form(2, REBALANCE="no")
        self.heal()

    def test_scale_out_and_in_under_load(self):
        self.start(range(3), replicas=0)
        self.form(3)
        load = Load(*self.pods.entry(), forgiving=True)
        load.start()
        self.start([3])
        self.form(4)
        added = self.pods.pods[3:]
        self.assertIn(" 0-", added[0]("CLUSTER", "NODES"))
        self.assertGreater(added[0]("DBSIZE"), 0)
        self.pods.run("retire", self.pods.pods[0].node, *(pod.node for pod in added))
        self.assertEqual(added[0]("CLUSTER", "INFO").count("cluster_known_nodes:1\r"), 1)
        for pod in added:
            pod.stop()
        again = self.pods.run("retire", self.pods.pods[0].node, *(pod.node for pod in added), **AS_THE_JOB)
        self.assertIn("none of these nodes is a member", again)
        self.assertEqual(load.finish(), [])
        self.assertGreater(load.redirections, 0)

    def test_scale_out_and_in_by_atomic_migration(self):
        self.pods.environment["MIGRATION"] = "atomic"
        self.start(range(3))
        self.form(3)
        self.scale_out_and_in()

    def test_atomic_migration_gives_up_with_the_reason(self):
        self.start(range(2), replicas=0)
        source, target = self.form_pair()
        for pod in (source, target):
            pod.until_ready()
        target("ACL", "SETUSER", "default", "-cluster|syncslots")
        self.assertIn("failed", self.form(2, expected=1, MIGRATION="atomic", PATIENCE_S="3"))
        target("ACL", "SETUSER", "default", "+@all")
        self.form(2, MIGRATION="atomic")
        self.assertEqual(self.shares(), [8192, 8192])

    def test_upgrade_from_valkey_and_back(self):
        """Each server goes on with the files of the other one."""
        self.pods.program = valkey = os.environ.get("VALKEY") or find_valkey(SERVER)
        load, sets = self.start_under_load()
        self.upgrade(sets, SERVER)
        self.upgrade(sets, valkey)
        self.assertEqual(load.finish(), [])
        self.assertEqual(self.pods.elections_won(), 6)

    def test_bad_upgrade_stops_at_the_first_replica(self):
        load, sets = self.start_under_load()
        self.pods.environment["USERS"] = os.path.join(self.pods.directory, "missing")
        sets.revision += 1
        self.assertIn("timed out: db-0-1", self.form(3, expected=1, PATIENCE_S="10", **sets.environment))
        self.assertEqual(sets.restarted, [self.pods.pods[1]])
        del self.pods.environment["USERS"]
        sets.revision += 1
        self.form(3, **sets.environment)
        self.assertEqual(set(sets.revisions.values()), {sets.revision})
        self.assertEqual(load.finish(), [])

    def test_an_upgrade_spares_the_last_copy(self):
        self.start(range(3))
        self.form(3)
        for pod in self.pods.pods:
            pod.until_ready()
        sets = StatefulSets(self.pods, lambda: None)
        self.addCleanup(sets.close)
        primary, replica = self.pods.pods[:2]
        replica("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        primary("SET", "b", "kept")
        until(lambda: replica("DBSIZE") == 1, "the replica to have the key")
        primary.kill()
        # As in the chart, it waits for a failover. Back at once, it would end the danger within the script's patience.
        primary.start = functools.partial(primary.start, FAILOVER_S=str(PATIENCE))
        sets.revision += 1
        self.form(3, expected=1, PATIENCE_S="3", **sets.environment)
        self.assertNotIn(replica, sets.restarted)
        self.assertEqual(replica("DBSIZE"), 1)

    def test_from_another_server_and_back(self):
        """Under load a cluster of PEER becomes one of ours, and one of PEER again."""
        old, new = self.make_pods(PEER), self.make_pods(PEER)
        self.start(range(3), pods=old)
        self.form(3, old)
        load = Load(*old.entry())
        load.start()
        for before, after in ((old, self.pods), (self.pods, new)):
            self.start(range(3), pods=after)
            first = after.pods[0]
            self.assertIn("follows", self.form(3, after, JOIN=f"127.0.0.1:{before.pods[0].port}"))
            for pod in after.pods:
                pod.until_ready()
            load.go_on()
            after.run("retire", first.node, *(f"127.0.0.1:{pod.port}" for pod in before.pods), LINGER_S="2")
            self.assertEqual(first("CLUSTER", "INFO").count("cluster_known_nodes:6\r"), 1)
            self.form(3, after)
            before.close()
        self.assertEqual(load.finish(), [])


class Sync(Case):
    """Synchronous replication."""

    ON = {"sync-replication": "yes"}

    def facts(self, pod):
        return dict(line.split(":", 1) for line in pod("INFO", "sync").splitlines() if ":" in line)

    def install(self, **config):
        self.pods.environment["SYNC"] = "yes"
        self.start(range(3), **self.ON, **config)
        self.form(3)
        self.assert_all_in_sync(self.pods.pods)

    def assert_all_in_sync(self, pods):
        ids = {pod("CLUSTER", "MYID") for pod in pods}
        for pod in pods:
            pod.until_ready()
            facts = self.facts(pod)
            self.assertEqual((facts["sync_is_in_sync"], facts["sync_in_sync_copies"]), ("1", "2"), pod.node)
            committee = set(facts["sync_committee_nodes"].split(","))
            self.assertTrue(len(committee) >= 3 and committee <= ids, facts)

    def change(self, wanted):
        """What an upgrade of syncReplication.enabled does before its job runs."""
        self.pods.environment["SYNC"] = wanted
        for pod in self.pods.pods:
            pod.configure(**{"sync-replication": wanted})

    def test_on_and_off_under_load(self):
        load, sets = self.start_under_load()
        self.change("yes")
        self.upgrade(sets, SERVER)
        self.assert_all_in_sync(self.pods.pods)
        self.change("no")
        self.upgrade(sets, SERVER)
        self.assertEqual([self.facts(pod)["sync_enabled"] for pod in self.pods.pods], ["0"] * 6)
        self.assertEqual(load.finish(), [])

    def test_scale_out_and_in(self):
        """The four nodes that leave are witnesses of the shards that stay."""
        self.install()
        self.scale_out_and_in(**self.ON)
        self.assert_all_in_sync(self.pods.pods[:6])

    def test_replica_outside_the_set_is_not_ready_and_holds_up_an_upgrade(self):
        self.install()
        primary, replica = self.pods.pods[:2]
        replica.configure(**{"sync-eligible": "no"})
        sets = StatefulSets(self.pods, lambda: None)
        self.addCleanup(sets.close)
        sets.revision += 1
        self.assertIn("timed out: db-0-1", self.form(3, expected=1, PATIENCE_S="6", **sets.environment))
        self.assertEqual(sets.restarted, [replica])
        until(lambda: re.search("not ready: .*sync-eligible no", replica.log()), "the agent to name the cause")
        self.assertIn("sync-eligible no", self.form(3, expected=1, PATIENCE_S="2"))
        primary.until_ready()

    def test_all_pods_return_at_the_addresses_of_others(self):
        (port,) = free_ports(1)
        addresses = [f"127.0.1.{i + 1}" for i in range(6)]
        for i, address in enumerate(addresses):
            self.pods.add(i // 2, i % 2, address, port, **self.ON, **{"cluster-ping-interval": 200, "save": "3600 1"}).start()
        self.form(3, SYNC="yes")
        Load(*self.pods.entry())("SET", "greeting", "hello")
        self.recreate(addresses[1:] + addresses[:1])
        for pod in self.pods.pods:
            pod.start()
        # Only the agents introduce the pods to one another.
        until(lambda: sum(pod.is_ready() for pod in self.pods.pods) == 6, "all pods to be ready")
        self.assert_all_in_sync(self.pods.pods)
        self.assertEqual(Load(*self.pods.entry())("GET", "greeting"), "hello")

    def test_retire_keeps_the_replicas_that_a_shard_needs(self):
        self.pods.use_tls()
        self.install(**{"min-sync-replicas": 1})
        self.assertIn("lower that first", self.pods.run("retire", self.pods.pods[0].node, self.pods.pods[3].node, expected=1))
        self.assert_all_in_sync(self.pods.pods)

    def test_the_job_releases_a_primary_that_waits_for_a_record(self):
        """Such a primary reports cluster_state:fail, which must not keep the job from changing the mode."""
        self.start(range(3), replicas=0)
        self.form(3)
        primary = self.pods.pods[0]
        primary.kill()
        # It stands for a node that was in the mode before, and so does not enable it by itself. A shutdown would have recorded the mode.
        pathlib.Path(primary.data, "sync.conf.term").touch()
        primary.configure(**self.ON)
        primary.start()
        until(lambda: re.search("not ready: .*has no record", primary.log()), "the agent to name the cause")
        self.form(3, SYNC="no")
        primary.until_ready()

    def test_image_without_the_mode_is_refused(self):
        """A pod that has restarted with the new values meanwhile keeps replicating asynchronously."""
        self.pods.program = PEER
        self.start(range(3))
        self.form(3)
        replica = self.pods.pods[1]
        replica.stop()
        self.pods.program = SERVER
        replica.configure(**self.ON)
        replica.start()
        self.assertIn("upgrade the image first", self.form(3, expected=1, SYNC="yes"))
        replica.until_ready()
        self.form(3, SYNC="no")
        replica.until_ready()


def main():
    global SERVER, TOOL
    SERVER, TOOL = (os.path.abspath(sys.argv.pop(1)) for _ in range(2))
    unittest.main(verbosity=2)


if __name__ == "__main__":
    main()
