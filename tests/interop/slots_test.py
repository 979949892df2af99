#!/usr/bin/env python3
"""Slots of a gossamer-server beside those of redis-server primaries: given, moved, contested, lost.

usage: slots_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import case
import servers
from servers import PATIENCE_MS, agree, detecting, owners, set_node_timeout, until, until_agree, until_current, until_ok


class SlotsTest(case.Case):
    place = case.MEMORY

    def mixed(self):
        """Two primaries of Redis's and one of ours, a third of the slots each."""
        voters = [self.fleet.redis(), self.fleet.redis(), self.fleet.ours()]
        self.fleet.form(voters)
        return voters

    def test_slots_added_and_deleted_are_seen_by_all(self):
        theirs, ours = self.fleet.redis(), self.fleet.ours(enable_debug_command="yes")
        self.fleet.form([theirs], [ours])
        theirs("CLUSTER", "DELSLOTS", 100, 101)
        # A claim that is still under way would assign the slots again after we have deleted them.
        until_current([ours], theirs)
        # Nobody tells others that a slot has no owner any more; until they hear a claim they believe the old one.
        with self.assertRaisesRegex(servers.Reply, "ERR Slot 100 is already busy"):
            ours("CLUSTER", "ADDSLOTS", 100)
        ours("CLUSTER", "DELSLOTS", 100, 101)
        with self.assertRaisesRegex(servers.Reply, "ERR Slot 100 is already unassigned"):
            ours("CLUSTER", "DELSLOTS", 100)
        with self.assertRaisesRegex(servers.Reply, "ERR Slot 100 specified multiple times"):
            ours("CLUSTER", "ADDSLOTS", 100, 100)
        with self.assertRaisesRegex(servers.Reply, "ERR Invalid or out of range slot"):
            ours("CLUSTER", "ADDSLOTS", 16384)
        until(lambda: ours.info()["cluster_state"] == "fail", "us to miss two slots")
        ours("CLUSTER", "ADDSLOTS", 100, 101)
        until_agree([theirs, ours], "both to know the new owner")
        self.assertEqual(theirs.nodes()[ours.id]["slots"], "100-101")
        until_ok([theirs, ours])

    def test_config_epochs_are_set_once_and_only_when_new(self):
        """What we refuse, Redis refuses with the same words."""
        theirs, ours = self.fleet.redis(), self.fleet.ours()
        for server in (theirs, ours):
            with self.assertRaisesRegex(servers.Reply, "ERR Invalid config epoch specified: -1"):
                server("CLUSTER", "SET-CONFIG-EPOCH", -1)
            self.assertEqual(server("CLUSTER", "SET-CONFIG-EPOCH", 7), "OK")
            with self.assertRaisesRegex(servers.Reply, "ERR Node config epoch is already non-zero"):
                server("CLUSTER", "SET-CONFIG-EPOCH", 8)
        theirs("CLUSTER", "MEET", "127.0.0.1", ours.port)
        # Both say 7: the smaller id takes the next epoch.
        smaller, greater = sorted((theirs, ours), key=lambda s: s.id)
        until_agree([theirs, ours], "both to meet")
        until(lambda: theirs.nodes()[smaller.id]["epoch"] == 8, "the collision to be resolved")
        until_agree([theirs, ours], "both to see the new epoch")
        self.assertEqual(ours.nodes()[greater.id]["epoch"], 7)
        for server in (theirs, ours):
            with self.assertRaisesRegex(servers.Reply, "ERR The user can assign a config epoch only when the node does "
                                                       "not know any other node."):
                server("CLUSTER", "SET-CONFIG-EPOCH", 9)
        self.assertEqual(smaller("CLUSTER", "BUMPEPOCH"), "STILL 8")
        self.assertEqual(greater("CLUSTER", "BUMPEPOCH"), "BUMPED 9")
        until_agree([theirs, ours], "both to see the bump")
        self.assertEqual(theirs.nodes()[greater.id]["epoch"], 9)

    def test_either_side_of_a_collision_gives_way(self):
        """Six in one epoch end in six epochs, whoever is whose."""
        six = [make() for _ in range(3) for make in (self.fleet.redis, self.fleet.ours)]
        for server in six:
            server("CLUSTER", "SET-CONFIG-EPOCH", 1)
        for server in six[1:]:
            six[0]("CLUSTER", "MEET", "127.0.0.1", server.port)

        def settled():
            return agree(six) and len({n["epoch"] for n in six[0].nodes().values()}) == 6

        until(settled, lambda: "\n".join(servers.differences(six)) or str(six[0].nodes()))
        greatest = max(six, key=lambda s: s.id)
        self.assertEqual(greatest.nodes()[greatest.id]["epoch"], 1)

    def test_a_slot_of_ours_goes_to_redis_and_back(self):
        voters = self.mixed()
        theirs, ours = voters[0], voters[2]
        slot = 16000
        key = next(f"k{i}" for i in range(100000) if theirs("CLUSTER", "KEYSLOT", f"k{i}") == slot)
        theirs("CLUSTER", "SETSLOT", slot, "IMPORTING", ours.id)
        ours("CLUSTER", "SETSLOT", slot, "MIGRATING", theirs.id)
        self.assertEqual(ours.nodes()[ours.id]["open"], f"[{slot}->-{theirs.id}]")
        with self.assertRaisesRegex(servers.Reply, f"^ASK {slot} 127.0.0.1:{theirs.port}$"):
            ours("GET", key)
        with self.assertRaisesRegex(servers.Reply, f"^MOVED {slot} 127.0.0.1:{ours.port}$"):
            theirs("GET", key)
        self.assertEqual(theirs("ASKING"), "OK")
        self.assertEqual(theirs("SET", key, "moving"), "OK")
        self.assertIn("moving", self.redis_cli("-c", "-p", ours.port, "GET", key))
        theirs("CLUSTER", "SETSLOT", slot, "NODE", theirs.id)
        # The new owner's epoch is the greatest, so its claim is enough.
        until_agree(voters, "the slot to be theirs everywhere")
        self.assertEqual(owners(voters[1])[slot], theirs.id)
        self.assertEqual(ours.nodes()[ours.id]["open"], "")
        with self.assertRaisesRegex(servers.Reply, f"^MOVED {slot} 127.0.0.1:{theirs.port}$"):
            ours("GET", key)
        self.assertEqual(theirs("DEL", key), 1)
        ours("CLUSTER", "SETSLOT", slot, "IMPORTING", theirs.id)
        theirs("CLUSTER", "SETSLOT", slot, "MIGRATING", ours.id)
        self.assertEqual(ours.nodes()[ours.id]["open"], f"[{slot}-<-{theirs.id}]")
        with self.assertRaisesRegex(servers.Reply, f"^ASK {slot} 127.0.0.1:{ours.port}$"):
            theirs("GET", key)
        ours("CLUSTER", "SETSLOT", slot, "NODE", ours.id)
        until_agree(voters, "the slot to be ours everywhere")
        self.assertEqual(owners(voters[1])[slot], ours.id)
        self.assertEqual(ours.nodes()[ours.id]["open"], "")
        # This release keeps its mark until it is told; 7.2 and we drop it with the slot.
        self.assertEqual(theirs.nodes()[theirs.id]["open"], f"[{slot}->-{ours.id}]")
        theirs("CLUSTER", "SETSLOT", slot, "NODE", ours.id)
        self.assertEqual(theirs.nodes()[theirs.id]["open"], "")

    def test_keys_go_with_their_slots(self):
        ours, redis = self.fleet.ours(), self.fleet.redis()
        self.fleet.form([ours, redis])

        def ask(*words):
            """Follows the keys from server to server."""
            try:
                return ours(*words)
            except servers.Reply as error:
                if not str(error).startswith("MOVED "):
                    raise
                return redis(*words)
        for i in range(300):
            ask("SET", f"text{i}", i)
            ask("HSET", f"hash{i}", "a", i, "b", "x")
            ask("ZADD", f"sorted{i}", i, "a")
            ask("EXPIRE", f"text{i}", 1000000)
        for source, target in ((ours, redis), (redis, ours), (ours, redis)):
            before = source("DBSIZE")
            self.redis_cli("--cluster", "reshard", f"127.0.0.1:{ours.port}", "--cluster-from", source.id, "--cluster-to", target.id,
                           "--cluster-slots", 1500, "--cluster-yes")
            self.assertLess(source("DBSIZE"), before)
            until_agree([ours, redis], "both to know the owners")
            self.assertEqual(ours("DBSIZE") + redis("DBSIZE"), 900)
        for i in range(300):
            self.assertEqual(ask("GET", f"text{i}"), str(i))
            self.assertEqual(ask("HGETALL", f"hash{i}"), ["a", str(i), "b", "x"])
            self.assertEqual(ask("ZSCORE", f"sorted{i}", "a"), str(i))
            self.assertGreater(ask("TTL", f"text{i}"), 990000)

    def test_a_cluster_is_filled_from_outside(self):
        """By redis-cli --cluster import, from each kind of server into a cluster of the other one."""
        for make_source, make_member in ((self.fleet.redis, self.fleet.ours), (self.fleet.ours, self.fleet.redis)):
            source, members = make_source(cluster_enabled="no"), [make_member() for _ in range(2)]
            self.fleet.form(members)
            for i in range(100):
                source("SET", f"text{i}", i)
                source("RPUSH", f"list{i}", i, "x" * i)
                source("SADD", f"set{i}", i, 5)
                source("HSET", f"hash{i}", "a", i, "b", "x")
                source("ZADD", f"sorted{i}", i, "a")
                source("PEXPIREAT", f"text{i}", 4000000000000)
            self.redis_cli("--cluster", "import", f"127.0.0.1:{members[0].port}", "--cluster-from", f"127.0.0.1:{source.port}")
            self.assertEqual(source("DBSIZE"), 0)
            self.assertEqual(sum(member("DBSIZE") for member in members), 500)

            def ask(*words, members=members):
                try:
                    return members[0](*words)
                except servers.Reply as error:
                    if not str(error).startswith("MOVED "):
                        raise
                    return members[1](*words)
            for i in range(100):
                self.assertEqual(ask("GET", f"text{i}"), str(i))
                # What is left of its time goes along, not the end.
                self.assertAlmostEqual(ask("PEXPIRETIME", f"text{i}"), 4000000000000, delta=10000000)
                self.assertEqual(ask("LRANGE", f"list{i}", 0, -1), [str(i), "x" * i])
                self.assertEqual(ask("HGETALL", f"hash{i}"), ["a", str(i), "b", "x"])
                self.assertEqual(ask("ZSCORE", f"sorted{i}", "a"), str(i))
                self.assertEqual(set(ask("SMEMBERS", f"set{i}")), {str(i), "5"})

    def test_a_pipeline_is_routed_by_the_setslot_before_it(self):
        source, _, ours = self.mixed()
        servers.until_ok([ours])
        pipeline = [("CLUSTER", "SETSLOT", 3300, "IMPORTING", source.id), ("ASKING",), ("SET", "b", 1),
                    ("MULTI",), ("CLUSTER", "SETSLOT", 3300, "NODE", ours.id), ("EXEC",), ("GET", "b")]
        ours.client.send_bytes(b"".join(servers.request(*words) for words in pipeline))
        self.assertEqual([ours.client.read() for _ in pipeline], ["OK"] * 4 + ["QUEUED", ["OK"], "1"])

    def test_what_setslot_refuses(self):
        voters = self.mixed()
        theirs, ours = voters[0], voters[2]
        other = "0" * 40
        for words, error in ((("MIGRATING", other), f"ERR I don't know about node {other}"),
                             (("IMPORTING", other), f"ERR I don't know about node {other}"),
                             (("NODE", other), f"ERR Unknown node {other}")):
            slot = {"MIGRATING": (0, 16000), "IMPORTING": (16000, 0), "NODE": (0, 0)}[words[0]]
            for server, its in ((theirs, slot[0]), (ours, slot[1])):
                with self.assertRaises(servers.Reply) as caught:
                    server("CLUSTER", "SETSLOT", its, *words)
                self.assertEqual(str(caught.exception), error)
        for server, not_its, its in ((theirs, 16000, 0), (ours, 0, 16000)):
            with self.assertRaisesRegex(servers.Reply, f"ERR I'm not the owner of hash slot {not_its}"):
                server("CLUSTER", "SETSLOT", not_its, "MIGRATING", voters[1].id)
            with self.assertRaisesRegex(servers.Reply, f"ERR I'm already the owner of hash slot {its}"):
                server("CLUSTER", "SETSLOT", its, "IMPORTING", voters[1].id)

    def test_an_owner_of_ours_that_slept_hears_that_its_slots_have_gone(self):
        """Its first words are answered with an UPDATE: it gives the slots up without having met the winner."""
        voters = [self.fleet.redis(), self.fleet.redis(), self.fleet.ours()]
        ours = voters[2]
        self.fleet.form(voters)
        slots = ours.nodes()[ours.id]["slots"]
        ours.pause()
        with detecting(voters[:2]):
            until(lambda: "fail" in voters[0].nodes()[ours.id]["flags"], "Redis to call our paused node failed")
        for slot in range(int(slots.split("-")[0]), 16384):
            voters[0]("CLUSTER", "SETSLOT", slot, "NODE", voters[0].id)
        self.assertEqual(voters[0]("CLUSTER", "BUMPEPOCH"), "BUMPED 4")
        servers.announce(voters[0], voters)
        until(lambda: slots == voters[1].nodes()[voters[0].id]["slots"].split()[-1], "the slots at their new owner")
        ours.resume()
        until_agree(voters, "our node to give its slots up", 90)
        self.assertEqual(set(owners(ours).values()), {voters[0].id, voters[1].id})
        # Who loses the last slot follows whoever has it now (cluster-allow-replica-migration).
        self.assertEqual(voters[1].nodes()[ours.id]["primary"], voters[0].id)

    def test_a_primary_of_ours_that_slept_becomes_its_heirs_replica(self):
        voters = [self.fleet.redis(), self.fleet.redis(), self.fleet.ours()]
        heir = self.fleet.ours(gossamer_failover_without_data="yes")
        everybody = [*voters, heir]
        self.fleet.form(voters, [heir])
        heir("CLUSTER", "REPLICATE", voters[2].id)
        until_agree(everybody, "all to know the replica")
        sleeper, slots = voters[2], voters[2].nodes()[voters[2].id]["slots"]
        servers.until_granted(heir, sleeper)
        servers.shorten_lease(sleeper, [heir])
        sleeper.pause()
        awake = [voters[0], voters[1], heir]
        with detecting(awake):
            until(lambda: heir.role == "master", "the heir to win")
        self.assertEqual(heir.nodes()[heir.id]["slots"], slots)
        until(lambda: all(s.nodes()[heir.id]["slots"] == slots for s in awake), "all to see the heir")
        sleeper.resume()
        until(lambda: sleeper.role == "slave", "the sleeper to step down")
        until_agree(everybody, "all to see who is whose")
        self.assertEqual(voters[0].nodes()[sleeper.id]["primary"], heir.id)
        self.assertRegex(sleeper.log(), "Now a replica of " + heir.id)

    def test_a_stale_owner_of_ours_starts_with_an_old_file(self):
        """Dead while its slots went to another: at its next start it claims them in an old epoch and gives way."""
        voters = self.mixed()
        ours = voters[2]
        ours.kill()
        # For the rest of the test: the FAIL of a primary with slots is cleared only after two node timeouts.
        set_node_timeout(voters[:2])
        until(lambda: "fail" in voters[0].nodes()[ours.id]["flags"], "Redis to call our dead node failed")
        self.assertIn(voters[1]("CLUSTER", "BUMPEPOCH").split()[0], ("BUMPED", "STILL"))
        for slot in range(10924, 11000):
            voters[1]("CLUSTER", "SETSLOT", slot, "NODE", voters[1].id)
        until(lambda: owners(voters[0])[10999] == voters[1].id, "the slots at their new owner")
        ours.start(**{"cluster-node-timeout": servers.SHORT_TIMEOUT_MS})
        until_agree(voters, "the stale owner to give way", 90)
        self.assertEqual(ours.nodes()[ours.id]["slots"], "11000-16383")
        until_ok(voters)

    def test_a_replica_obeys_setslot_before_its_primary_does(self):
        """Whoever succeeds the primary knows what an operator said of slots."""
        voters = [self.fleet.ours() for _ in range(3)]
        replica = self.fleet.ours()
        self.fleet.form(voters, [replica])
        self.fleet.attach(replica, voters[0], [*voters, replica])
        until(lambda: voters[0].replication().get("slave0", "").find("state=online") >= 0, "the replica to be in sync")
        slot = 16000
        voters[0]("CLUSTER", "SETSLOT", slot, "IMPORTING", voters[2].id, "TIMEOUT", PATIENCE_MS)
        self.assertEqual(replica.nodes()[replica.id]["open"], f"[{slot}-<-{voters[2].id}]")
        voters[0]("CLUSTER", "SETSLOT", slot, "NODE", voters[0].id, "TIMEOUT", PATIENCE_MS)
        self.assertEqual(owners(replica)[slot], voters[0].id)
        self.assertEqual(replica.nodes()[replica.id]["open"], "")
        with self.assertRaisesRegex(servers.Reply, "ERR Please use SETSLOT only with masters."):
            replica("CLUSTER", "SETSLOT", slot, "STABLE")
        replica.pause()
        with self.assertRaisesRegex(servers.Reply, "NOREPLICAS Not enough good replicas to write."):
            voters[0]("CLUSTER", "SETSLOT", slot, "STABLE", "TIMEOUT", 100)
        replica.resume()


if __name__ == "__main__":
    case.main()
