#!/usr/bin/env python3
"""Groups: Sentinel, standalone and managed endpoints, with Debian's redis-server and redis-py.

usage: group_test.py <gossamer-sim>
"""

import json
import pathlib
import re
import shlex
import sys

import jsonschema
import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "app"))

import app_test  # noqa: E402
from app_test import HERE, PYTHON, Case  # noqa: E402

EXAMPLES = HERE.parents[3] / "scenarios/groups"
REDIS = ("--binary", "/usr/bin/redis-server")
SENTINEL = {"config": {"down-after-milliseconds": 1000, "failover-timeout": 3000}}
WORKLOAD = {"clients": 1, "rate": 20, "keys": 10, "server": {"repl-diskless-sync-delay": 0}}
KILL = {"at": "2s", "fault": "kill", "target": {"role": "primary"}}


class Group(Case):
    def group(self, *timeline, **more):
        topology = {} if "standalone" in more else {"sentinel": SENTINEL}
        text = {"version": 2, "name": "s", **topology, "workload": WORKLOAD, "duration": "10s", "timeline": timeline, **more}
        (self.work / "s.json").write_text(json.dumps(text))

    def run_group(self, *arguments, code=0, file="s.json", binary=REDIS):
        return json.loads(self.sim("run", file, "--json", *binary, *arguments, code=code).stdout)

    def obstacle(self, code=1):
        return self.run_group(code=code)["group"]["failovers"][-1]["obstacle"]


class Incidents(Group):
    def example(self, name, code):
        text = " ".join(self.sim("run", EXAMPLES / f"{name}.yaml", *REDIS, "--html", "page.html", code=code).stdout.split())
        self.assertNotRegex(text, r"(?i)slot|voting|cluster|PFAIL")
        page = re.sub(r"(?s)<(script|style).*?</\1>|<.*?>", " ", (self.work / "page.html").read_text())
        self.assertNotRegex(page, r"(?i)slot|voting|PFAIL")
        return text

    def test_a_quick_restart(self):
        text = self.example("quick_restart", 1)
        self.assertIn("loses all data", text)
        self.assertIn("No failover: no Sentinel has noticed, which takes 5.000 s (down-after-milliseconds), and it is back at 6.", text)

    def test_a_partition(self):
        self.assertRegex(self.example("partition", 1), r"Loses writes: .* Two primaries accepted writes for [12]\d\.")
        self.assertNotIn("Two primaries", self.example("partition_min_replicas", 0))

    def test_replaced_sentinels(self):
        self.assertIn("needs 3 votes of the 4 Sentinels that it knows", self.example("replaced_sentinels", 1))

    def test_a_frozen_primary(self):
        self.assertRegex(self.example("frozen_primary", 1), r"leaves 2 of 2 clients hanging.* promoted at")


class Sentinels(Group):
    def test_the_times_of_a_failover_are_those_in_the_logs(self):
        self.group({**KILL, "for": "4s"}, duration="25s")
        report = self.run_group("--node-log", "logs")
        jsonschema.validate(report, json.loads(self.sim("schema", "report").stdout))
        (failover,) = report["group"]["failovers"]
        times = [failover[f"{name}_at_us"] for name in ("down", "sdown", "odown", "elected", "promoted")]
        self.assertEqual(times, sorted(set(times)))
        self.assertAlmostEqual(times[1] - times[0], 1.1e6, delta=1.1e5)
        self.assertEqual([(one["from_us"], one["until_us"]) for one in report["outages"]], [(times[0], times[-1])])
        self.assertIn("MASTER MODE enabled", (self.work / f"logs/node-{failover['successor']}.log").read_text())
        # The old primary has kept its role, until a Sentinel turns it into a replica.
        self.assertAlmostEqual(report["group"]["two_primaries_us"], 13e6, delta=6e6)
        self.assertEqual(self.run_group()["digest"], report["digest"])

    def test_rewritten_files_survive_a_restart_of_everything(self):
        self.group(KILL, {"at": "9s", "for": "1s", "fault": "host-loss", "target": {"node": [1, 2]}},
                   workload={**WORKLOAD, "persistence": "aof-always"}, duration="15s")
        report = self.run_group()
        self.assertEqual([one["promoted_at_us"] is not None for one in report["group"]["failovers"]], [True, False])
        self.assertEqual(report["clients"]["lost"], 0)

    def test_why_there_is_no_failover(self):
        self.group({**KILL, "at": "1s", "target": {"process": "sentinel", "count": 2}}, KILL)
        self.assertEqual(self.obstacle(), "only 1 of the quorum of 2 Sentinels sees it down")
        self.group({**KILL, "target": {"all": True}})
        self.assertIn("no replica can be promoted", self.obstacle())
        self.group({**KILL, "fault": "host-loss"}, sentinel={**SENTINEL, "replicas": 1, "quorum": 1})
        self.assertIn("it needs 2 votes of the 2 Sentinels", self.obstacle())

    def test_which_replica_cannot_be_promoted_and_why(self):
        self.group({**KILL, "at": "1s", "target": {"node": 1}}, KILL, workload={**WORKLOAD, "server": {"replica-priority": 0}})
        for seed in ("1", "2", "3"):
            self.assertEqual(self.run_group("--seed", seed, code=1)["group"]["failovers"][0]["obstacle"],
                             "no replica can be promoted: node 1 is down, node 2 has replica-priority 0")

    def test_settings_that_an_operator_has_changed_count(self):
        for command, obstacle in (("SET mymaster quorum 4", "only 3 of the quorum of 4"), ("REMOVE mymaster", "monitoring it")):
            self.group({"at": "1s", "action": "command", "target": {"process": "sentinel"}, "command": f"SENTINEL {command}"}, KILL)
            self.assertIn(obstacle, self.obstacle())

    def test_an_outdated_sentinel_brings_back_the_old_primary_and_loses_the_writes_since(self):
        self.group({**KILL, "for": "12s", "target": {"node": 0, "process": "host"}},
                   {**KILL, "at": "12s", "target": {"node": [1, 2], "process": "host"}},
                   workload={**WORKLOAD, "persistence": "aof-always"}, duration="20s")
        report = self.run_group(code=1)
        self.assertGreater(report["clients"]["lost"], 0)
        self.assertIn("have missed a failover", report["group"]["failovers"][-1]["obstacle"])

    def test_a_primary_that_nobody_names_is_no_service(self):
        quiet = {"workload": {"clients": 0, "persistence": "aof-always"}}
        self.group({**KILL, "for": "500ms", "target": {"node": [0, 1]}, "address": "reused"}, **quiet, duration="20s")
        self.assertIn("its address belongs to a replica", self.obstacle())
        self.group({**KILL, "target": {"process": "sentinel"}}, KILL,
                   {"at": "3s", "action": "command", "command": "REPLICAOF NO ONE", "target": {"node": 1}}, **quiet)
        self.assertIn("no Sentinel is running", self.obstacle())

    def test_servers_serve_while_all_sentinels_are_cut_off(self):
        self.group({"at": "2s", "fault": "partition", "target": {"process": "sentinel"}}, sentinel={**SENTINEL, "own_hosts": True})
        self.assertEqual(self.run_group()["outages"], [])

    def test_a_primary_that_pauses_its_clients_is_no_second_primary(self):
        self.group({"at": "2s", "action": "command", "command": "CLIENT PAUSE 60000 ALL", "target": {"node": 0}}, workload={"clients": 0})
        group = self.run_group()["group"]
        self.assertEqual((len(group["failovers"]), group["two_primaries_us"]), (1, 0))

    def test_no_output_speaks_of_slots(self):
        self.group(KILL, sentinel={**SENTINEL, "quorum": 4}, expect=[{"state": "served", "by": "end"}])
        done = self.sim("run", "s.json", *REDIS, "--prometheus", "s.prom", "--markdown", "s.md", "--junit", "s.xml", code=1)
        self.assertIn("the quorum exceeds the number of Sentinels", done.stderr)
        self.assertRegex((self.work / "s.prom").read_text(), r"gossamer_group_unavailable_seconds\{.*\} 8\.0")
        for text in (done.stdout, *((self.work / f"s.{kind}").read_text() for kind in ("prom", "md", "xml"))):
            self.assertNotRegex(text, r"(?i)slot|voting|PFAIL")

    def test_sentinels_that_cannot_save_fail_over(self):
        self.group({"at": "1s", "fault": "disk-full", "target": {"process": "sentinel"}}, KILL)
        self.assertIsNotNone(self.run_group()["group"]["failovers"][0]["promoted_at_us"])

    def test_a_slow_failover_names_what_delayed_it(self):
        self.group({"at": "1s", "for": "3s", "fault": "pause", "target": {"process": "sentinel"}}, {**KILL, "at": "5s"},
                   sentinel={"config": {"down-after-milliseconds": 5000}}, duration="45s")
        (failover,) = self.run_group()["group"]["failovers"]
        self.assertIn("TILT", failover["delays"][0])
        self.assertTrue(failover["successor_had_synced"])

    def test_a_refused_request_is_an_occasion_of_its_own(self):
        self.group({"at": "1s", "action": "failover", "target": {"node": 1}}, {**KILL, "for": "200ms"},
                   workload={**WORKLOAD, "persistence": "aof-always", "server": {"replica-priority": 0}})
        self.assertEqual([one["requested_at_us"] for one in self.run_group()["group"]["failovers"]], [1e6, None])

    def test_a_fault_can_wait_for_an_election(self):
        leader = {"triggered": True, "process": "sentinel"}
        self.group(KILL, {"at": ["2s", "8s"], "when": "election-won", "fault": "kill", "target": leader},
                   sentinel={**SENTINEL, "own_hosts": True}, duration="25s")
        (failover,) = self.run_group()["group"]["failovers"]
        self.assertGreater(failover["attempts"], 1)

    def test_sentinels_with_hosts_of_their_own_outlive_the_primarys(self):
        self.group({**KILL, "fault": "host-loss"}, sentinel={**SENTINEL, "replicas": 1, "own_hosts": True})
        self.assertEqual(self.run_group()["group"]["failovers"][0]["successor"], 1)

    def test_a_blank_server_follows_the_primary_and_a_password_reaches_the_sentinels(self):
        server = {**WORKLOAD["server"], "requirepass": "secret", "primaryauth": "secret"}
        self.group({**KILL, "for": "5s", "with_disk": False}, workload={**WORKLOAD, "server": server})
        self.assertEqual(self.run_group()["group"]["two_primaries_us"], 0)

    def test_gossamer_server_runs_beside_their_sentinel(self):
        self.group(KILL)
        server = str(pathlib.Path(self.program).with_name("gossamer-server"))
        report = self.run_group(binary=("--binary", server))
        self.assertIn(", Sentinel ", report["binary"]["programs"])
        self.assertIsNotNone(report["group"]["failovers"][0]["promoted_at_us"])

    def test_sweep_and_compare_speak_of_no_cluster(self):
        matrix = {"down": {name: {"sentinel": {"config": {"down-after-milliseconds": ms}}} for name, ms in (("a", 1000), ("b", 3000))}}
        self.group(KILL, matrix=matrix, seeds="1..2")
        text = self.sim("sweep", "s.json", *REDIS, "--out", "s.jsonl", "--verbose").stdout
        text += self.sim("compare", "s.jsonl", "--cell-a", "down=a", "--cell-b", "down=b").stdout
        self.assertRegex(text, r"outage, s +2 +[12]\.\d+ +[34]\.")
        self.assertNotRegex(text, r"(?i)slot|FAILs|PFAIL|bus ")

    def test_fuzz(self):
        self.assertIn("Nothing broke", self.sim("fuzz", "--topology", "sentinel", *REDIS, "--seeds", "1..2").stdout)


class Invariants(Group):
    """Each is broken by a Sentinel in whose program one string is changed."""

    def damaged(self, old, new):
        program, copy = pathlib.Path(REDIS[1]).read_bytes(), self.work / "redis-server"
        self.assertIn(old, program)
        copy.write_bytes(program.replace(old, new))
        copy.chmod(0o755)
        return self.sim("run", "s.json", "--binary", f"{REDIS[1]},sentinel={copy}", code=1).stdout

    def test_a_sentinel_that_cannot_promote(self):
        self.group(KILL, duration="70s", workload={**WORKLOAD, "rate": 2})
        self.run_group()
        self.assertRegex(" ".join(self.damaged(b"SLAVEOF\0", b"SLAVEOX\0").split()), "group_settles.*there is no primary")

    def test_a_group_that_cannot_fail_over_violates_nothing(self):
        self.group({**KILL, "for": "1s", "target": {"process": "host"}, "address": "new"}, duration="70s", workload={"clients": 0})
        self.assertEqual(self.run_group(code=1)["violations"], [])

    def test_two_leaders_of_one_epoch(self):
        sentinel = {**SENTINEL, "own_hosts": True}
        self.group(KILL, sentinel=sentinel)
        leader = int(re.search(r"node\s+(\d+)\s+\S+\s+elected", self.sim("run", "s.json", *REDIS).stdout)[1])
        self.group(KILL, {**KILL, "at": "8s", "target": {"process": "sentinel", "node": leader}}, {**KILL, "at": "9s"},
                   sentinel=sentinel, duration="25s")
        self.run_group()
        self.assertIn("are both elected in epoch 0", " ".join(self.damaged(b"+new-epoch", b"+old-epoch").split()))

    def test_shrink_removes_what_a_violation_does_not_need(self):
        self.group({**KILL, "at": "1s", "for": "200ms", "target": {"process": "sentinel", "node": 1}}, KILL, duration="70s",
                   workload={"clients": 0})
        self.damaged(b"SLAVEOF\0", b"SLAVEOX\0")
        self.sim("shrink", "s.json", "--binary", f"{REDIS[1]},sentinel={self.work}/redis-server", "--out", "small.yaml", code=1)
        small = yaml.safe_load((self.work / "small.yaml").read_text())
        self.assertEqual((len(small["timeline"]), small["sentinel"]["config"]), (1, SENTINEL["config"]))


class Standalone(Group):
    def test_only_an_operator_replaces_the_primary(self):
        self.group(KILL, standalone={}, duration="25s")
        self.assertIn("nothing replaces the primary", self.obstacle())
        self.group(KILL, {"at": "4s", "action": "failover", "target": {"node": 1}}, standalone={})
        self.assertAlmostEqual(self.run_group()["outages"][0]["until_us"], 4e6, delta=1e4)

    def test_no_write_is_lost_when_the_servers_swap_their_roles_behind_the_clients(self):
        self.group({"at": "2s", "action": "command", "command": "FAILOVER", "target": {"node": 0}}, standalone={}, duration="30s")
        report = self.run_group(code=1)
        self.assertEqual((report["clients"]["lost"], report["violations"]), (0, []))

    def test_clients_of_a_former_primary_get_readonly_until_the_name_moves(self):
        self.group({"at": "2s", "action": "failover", "target": {"node": 1}}, standalone={"endpoint": {"dns_ttl": "3s"}})
        self.assertRegex(" ".join(self.sim("run", "s.json", *REDIS).stdout.split()), r"for [23](\.\d)? s \(READONLY\)")

    def test_what_needs_a_cluster_is_refused(self):
        for more, text in (({"timeline": [{"at": "1s", "action": "rebalance"}]}, "'rebalance' needs a cluster"),
                           ({"expect": [{"metric": "elections", "max": 0}]}, "'elections' needs a cluster"),
                           ({"expect": [{"event": "vote-granted", "never": True}]}, "'vote-granted' needs a cluster"),
                           ({"timeline": [{**KILL, "fault": "shutdown", "shutdown_on_sigterm": "failover"}]}, "needs a cluster"),
                           ({"cluster": {}}, "one of cluster, sentinel and standalone"),
                           ({"workload": {"library": "ioredis"}}, "clients of a cluster"),
                           ({"timeline": [{**KILL, "target": {"process": "sentinel"}}]}, "'process' needs Sentinels")):
            self.group(**{"standalone": {}, **more})
            self.assertIn(text, self.sim("run", "s.json", code=2).stderr)


class Applications(Group):
    def worker(self, connect):
        (self.work / "worker.py").write_text(f"""import os, time, redis, redis.sentinel
client = {connect}
for number in range(10**9):
    try: client.rpush("orders", number)
    except redis.RedisError as error: print(repr(error))
    time.sleep(0.05)
""")
        return "--app", shlex.join([PYTHON, "worker.py"])

    def test_it_finds_the_primary_through_the_sentinels(self):
        self.group(KILL, workload={"clients": 0}, app={"grace": "4s"})
        app = self.run_group(*self.worker("""redis.sentinel.Sentinel([one.split(":") for one in os.environ["SENTINELS"].split(",")]
    ).master_for(os.environ["PRIMARY_NAME"])"""))["application"]
        self.assertEqual((app["state"], app["lost_writes"]), ("recovered", 0))
        self.assertGreater(app["acknowledged_writes"], 100)

    def test_a_client_keeps_writing_to_the_old_primary_of_an_endpoint(self):
        worker = self.worker("redis.Redis('valkey')")
        more = {"standalone": {"endpoint": {"failover_after": "1s", "dns_ttl": "2s"}}, "workload": {"clients": 0}, "app": {"grace": "4s"}}
        self.group(KILL, **more)
        self.assertAlmostEqual(self.run_group(*worker)["application"]["recovery_us"], 2.1e6, delta=1.5e5)
        self.group({"at": "2s", "action": "failover", "target": {"node": 1}}, **more)
        app = self.run_group(*worker, code=1)["application"]
        self.assertEqual(app["state"], "never")
        self.assertIn("its commands keep failing", app["text"])
        self.assertIn("read only replica", app["last_output"][0]["text"])


if __name__ == "__main__":
    app_test.main()
