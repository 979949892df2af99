#!/usr/bin/env python3
"""`gossamer-sim audit` on small clusters in files. Usage: audit_test.py GOSSAMER_SIM"""

import hashlib
import itertools
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

PROGRAM = ""
QUICK = {"--node-timeout": "1s", "--seed-count": "1"}
LOSSES = ("--skip", "restarts,settings")
ZONES = "abc"


def node_id(address):
    return hashlib.sha1(address.encode()).hexdigest()


def place(shards):
    """Turns ["ab", "cc"], the zones of each shard's primary and replicas, into lists of addresses."""
    number = itertools.count(1)
    return [[f"10.{ZONES.index(zone)}.0.{next(number)}:6379" for zone in shard] for shard in shards]


def nodes_text(shards):
    lines = []
    for i, (primary, *replicas) in enumerate(shards):
        slots = f"{16384 * i // len(shards)}-{16384 * (i + 1) // len(shards) - 1}"
        lines.append(f"{node_id(primary)} {primary}@16379 master - 0 0 {i + 1} connected {slots}\n")
        lines += [f"{node_id(one)} {one}@16379 slave {node_id(primary)} 0 0 {i + 1} connected\n" for one in replicas]
    return "".join(lines).replace(" master ", " myself,master ", 1)


def zone_of(address):
    return ZONES[int(address.split(".")[1])]


def applied(shards, advice):
    """The shards after the steps, which a saved list gets as commands or in words."""
    shards = [list(shard) for shard in shards]
    for item in (item for item in advice if item["kind"] == "step"):
        moves = re.findall(r"(\S+:6379) (follows|replaces) (\S+:6379)", item["note"])
        moves += [(f"{host}:6379", "replaces", None) for host in re.findall(r"-h (\S+) -p 6379 cluster failover", str(item["commands"]))]
        for node, verb, primary in moves:
            own = next(shard for shard in shards if node in shard[1:])
            own.remove(node)
            if verb == "replaces":
                own.insert(0, node)
            else:
                next(shard for shard in shards if shard[0] == primary).append(node)
    return shards


class Audit(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = directory.name

    def call(self, *words):
        return subprocess.run([PROGRAM, *words], cwd=self.directory, capture_output=True, text=True, check=False)

    def read(self, name):
        with open(os.path.join(self.directory, name), encoding="utf-8") as file:
            return file.read()

    def audit(self, shards, *words, name="nodes.txt", text=None, durability=False):
        with open(os.path.join(self.directory, name), "w", encoding="utf-8") as file:
            file.write(text or nodes_text(shards))
        zones = sorted({zone_of(node) for shard in shards for node in shard})
        members = ",".join(f"{zone}=10.{ZONES.index(zone)}.*" for zone in zones)
        quick = [word for option, value in QUICK.items() if option not in words for word in (option, value)]
        return self.call("audit", name, "-q", "--zones", members, *quick, *words, *([] if durability else ["--skip", "durability"]))

    def result(self, shards, *words, **options):
        done = self.audit(shards, "--json", *words, **options)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return json.loads(done.stdout)

    def finding(self, result, event, case=None):
        return next(one for one in result["findings"] if one["event"] == event and (case is None or case in one["cases"]))

    def test_a_shard_in_one_zone_ranks_first_and_one_swap_fixes_it(self):
        result = self.result(place(["ab", "bb", "ca"]), *LOSSES)
        worst = result["findings"][0]
        self.assertEqual((worst["cases"], worst["change"]), ([["b"]], "fixed"))
        self.assertEqual((worst["today"]["slots_lost"], worst["today"]["slots_unserved"]), (5461, 16384))
        self.assertEqual(worst["today"]["text"], "100 % stay down")
        self.assertFalse(worst["today"]["quorum_lost"])
        (swap,) = result["advice"]
        self.assertEqual((swap["commands"], swap["note"].count(" follows ")), ([], 2))
        self.assertEqual(swap["runbook"][0]["commands"], ["gossamer-sim audit 10.0.0.1:6379 --zones 'a=10.0.*,b=10.1.*,c=10.2.*'"])
        self.assertEqual(result["verdict"], "Losing zone b stops the cluster until it is restored.")

    def test_a_failover_restores_the_quorum_and_makes_another_loss_worse(self):
        result = self.result(place(["ab", "ac", "bc"]), *LOSSES)
        self.assertTrue(self.finding(result, "loss", ["a"])["today"]["quorum_lost"])
        self.assertEqual([item["commands"] for item in result["advice"]], [["valkey-cli -h 10.2.0.4 -p 6379 cluster failover"]])
        self.assertRegex(" ".join(block["kind"] for block in result["advice"][0]["runbook"]), "^check run wait$")
        self.assertEqual(self.finding(result, "loss", ["c"])["change"], "worse")

    def test_a_list_that_is_cut_short_is_audited_but_is_no_scenario(self):
        shards = place(["ab", "bc", "ca"])
        lines = nodes_text(shards).splitlines(keepends=True)
        self.assertIn("left out", str(self.result(shards, *LOSSES, text="".join(lines)[:-30])["unchecked"]))
        result = self.result(shards, text="".join(lines[:4])[:-30])
        self.assertEqual((result["status"], [one["kind"] for one in result["health"]]), ("Incomplete", ["partial_list"]))
        self.assertIn("truncated", self.call("new", "nodes.txt").stderr)

    def test_a_list_that_is_cut_short_passes_no_gate(self):
        shards = place(["abc", "bca", "cab"])
        whole = nodes_text(shards)
        self.assertEqual(self.audit(shards, *LOSSES).returncode, 0)
        for text in (whole[:-15], whole[:len(whole) // 2] + "\n...\n"):
            done = self.audit(shards, *LOSSES, text=text)
            self.assertEqual(done.returncode, 1)
            self.assertIn("the node list is incomplete", done.stderr)
            self.assertEqual(self.audit(shards, *LOSSES, "--fail-on", "never", text=text).returncode, 0)

    def test_the_commands_fix_every_shuffled_cluster(self):
        draw = random.Random(1)
        for count, size in [(3, 2), (3, 3), (5, 2), (6, 2)] * 3:
            zones = list(ZONES * count * size)[:count * size]
            draw.shuffle(zones)
            shards = place(["".join(zones[i:i + size]) for i in range(0, len(zones), size)])
            with self.subTest(shards=shards):
                result = self.result(shards, "--skip", "nodes,restarts,settings")
                after = applied(shards, result["advice"])
                self.assertEqual([len(shard) for shard in after], [size] * count)
                self.assertTrue(all(len(set(map(zone_of, shard))) > 1 for shard in after))
                self.assertLess(max(sum(zone_of(shard[0]) == zone for shard in after) for zone in ZONES) * 2, count)
                self.assertEqual({(one["after"] or one["today"])["risk"] for one in result["findings"]}, {"none"})

    def test_what_has_to_be_added(self):
        for shards, addition in [(["ab", "ab", "ba"], "Add 1 zone"), (["ab", "bc"], "Add 1 shard"), (["ab", "bc", "c"], "Add a replica")]:
            result = self.result(place(shards), *LOSSES)
            self.assertEqual((result["risk"], result["advice"]), ("critical", []))
            self.assertTrue(result["additions"][0].startswith(addition), result["additions"])

    def test_an_idle_primary_becomes_a_replica(self):
        shards = place(["ab", "bc", "c"])
        idle = f"{node_id('idle')} 10.0.0.9:6379@16379 master - 0 0 9 connected\n"
        result = self.result(shards, *LOSSES, text=nodes_text(shards) + idle)
        self.assertEqual(result["advice"][0]["commands"], [f"valkey-cli -h 10.0.0.9 -p 6379 cluster replicate {node_id(shards[2][0])}"])
        self.assertEqual((result["risk_after"], result["additions"]), ("none", []))

    def test_equivalent_cases_are_run_once(self):
        shards = place(["ab", "bc", "ca"])
        result = self.result(shards, *LOSSES)
        self.assertEqual((len(result["findings"]), result["runs"]), (3, 3))
        self.assertEqual(self.finding(result, "loss", [shards[0][0]])["cases"], [[shard[0]] for shard in shards])
        pairs = self.result(shards, *LOSSES, "--depth", "2")
        self.assertEqual(self.finding(pairs, "loss", shards[0])["today"]["slots_lost"], 5461)

    def test_exit_codes(self):
        good = place(["ab", "bc", "ca"])
        self.assertEqual(self.audit(good, "--skip", "restarts").returncode, 0)
        self.assertEqual(self.audit(good, "--skip", "restarts", "--fail-on", "warning").returncode, 1)
        self.assertEqual(self.audit(good, *LOSSES, "--max-outage", "500ms").returncode, 1)
        bad = place(["ab", "bb", "ca"])
        self.assertEqual(self.audit(bad, *LOSSES).returncode, 1)
        self.assertEqual(self.audit(bad, *LOSSES, "--fail-on", "never").returncode, 0)
        for words in (["--depth", "3"], ["--library", "jedi"], ["--skip", "zone"], ["--tolerate-pause", "3"], ["--seed-count", "0"]):
            done = self.audit(good, *words)
            self.assertEqual(done.returncode, 2)
            self.assertIn(words[0], done.stderr)

    def test_risky_settings_are_shown_and_fixed(self):
        result = self.result(place(["ab", "bc", "ca"]), "--skip", "nodes,zones", "--persistence", "no", "--node-timeout", "3s",
                             "--data-size", "4GB", "--write-rate", "20MB/s")
        self.assertEqual(self.finding(result, "restart")["today"]["data_loss"], "all")
        for event in ("restart", "full_restart", "stale_replica", "full_sync"):
            self.assertEqual(self.finding(result, event)["change"], "fixed", event)
        self.assertEqual(self.finding(result, "shard_loss")["change"], "better")  # that shard still stays down
        self.assertEqual(set(re.findall(r"(?:config set |\(.?\")([a-z-]+)", json.dumps(result["advice"]))),
                         {"appendonly", "cluster-require-full-coverage", "cluster-replica-validity-factor", "client-output-buffer-limit"})

    def test_what_is_not_checked_rules_out_ok(self):
        result = self.result(place(["ab", "bc", "ca"]), *LOSSES)
        self.assertEqual((result["risk"], result["status"]), ("none", "Incomplete"))
        self.assertLessEqual({"restarts", "full syncs", "the loss of hosts"}, set(result["unchecked"]))
        self.assertIn("Not checked: ", result["verdict"])
        self.assertIn("need three shards", self.result(place(["ab", "bc"]))["notes"][0])

    def test_the_buffer_comes_before_a_swap_and_settings_are_saved(self):
        result = self.result(place(["ab", "bb", "ca"]), "--skip", "nodes,restarts", "--node-timeout", "15s",
                             "--data-size", "200GB", "--write-rate", "1MB/s")
        buffer, save, swap, *_ = result["advice"]
        self.assertEqual([line.split(" config ")[1] for line in buffer["commands"]],
                         ["set client-output-buffer-limit 'replica 7680mb 0 0'"])
        self.assertEqual((save["remedy"], [buffer["step"], save["step"], swap["step"]]), ("rewrite_config", [1, 1, 2]))
        self.assertIn("shards 1 and 2 have no replica", swap["note"])
        self.assertEqual(self.finding(result, "full_sync")["change"], "fixed")

    def test_the_validity_factor_stays_finite(self):
        advice = self.result(place(["ab", "bc", "ca"]), "--skip", "nodes,zones,restarts")["advice"]
        self.assertTrue(advice[0]["title"].endswith('("cluster-replica-validity-factor 150")'), advice)

    def test_unknown_persistence_is_not_the_safe_kind(self):
        for words, loss in [((), "since_snapshot"), (("--persistence", "aof"), "none"), (("--persistence", "yes"), "none")]:
            result = self.result(place(["ab", "bc", "ca"]), "--skip", "nodes,zones,settings", "--node-timeout", "5s", *words)
            self.assertEqual(self.finding(result, "restart")["today"]["data_loss"], loss)

    def test_min_replicas_makes_a_replica_essential(self):
        shards = place(["ab", "bca", "cab"])
        result = self.result(shards, *LOSSES, "--min-replicas-to-write", "1")
        self.assertEqual(self.finding(result, "loss", [shards[0][1]])["today"]["text"], "33 % refuse writes")
        self.assertEqual(self.finding(result, "loss", [shards[1][1]])["today"]["text"], "no outage")
        self.assertTrue(result["additions"][0].startswith("Add a replica to shard 0,"))

    def audit_of_text(self, text, *words):
        command = [PROGRAM, "audit", "-", "--no-simulation", "--fail-on", "never", *words]
        return subprocess.run(command, input=text, capture_output=True, text=True, check=True, timeout=60).stdout

    def test_idle_nodes_end_a_refusal_of_writes(self):
        shards = place(["ab", "bc", "c"])
        primary = shards[2][0]
        idle = [primary.replace("6379", "6380"), "10.0.0.9:6379"]
        text = nodes_text(shards) + "".join(f"{node_id(one)} {one}@16380 master - 0 0 0 connected\n" for one in idle)

        def commands(minimum):
            advice = json.loads(self.audit_of_text(text, "--json", "--min-replicas-to-write", minimum))["advice"]
            return json.dumps([item["commands"] for item in advice])

        self.assertIn(f"-h 10.0.0.9 -p 6379 cluster replicate {node_id(primary)}", commands("1"))
        self.assertEqual(commands("1").count("cluster replicate"), 1)
        # No node is used twice, or for a shard that would still refuse writes.
        self.assertEqual(commands("2").count("cluster replicate"), 2)
        self.assertNotIn("cluster replicate", commands("4"))

    def test_verbose_names_every_node_of_a_problem(self):
        shards = place(["a", "a", "b", "b", "c"])
        report = self.audit_of_text(nodes_text(shards), "--min-replicas-to-write", "1", "--verbose")
        problems = report[report.index("Wrong now"):report.index("If you")]
        for (primary,) in shards:
            self.assertIn(primary, problems)

    def test_pods_return_at_new_addresses_and_without_an_empty_dir(self):
        shards = place(["ab", "bc", "ca"])
        server = {"name": "valkey", "image": "valkey", "volumeMounts": [{"name": "data", "mountPath": "/data"}]}
        for volume, text in [("persistentVolumeClaim", "100 % stay down"), ("emptyDir", "all data lost")]:
            pods = [{"kind": "Pod", "metadata": {"name": f"db-{i}"}, "status": {"podIP": node.split(":")[0]},
                     "spec": {"nodeName": f"w{i}", "containers": [server], "volumes": [{"name": "data", volume: {}}]}}
                    for i, node in enumerate(sum(shards, []))]
            with open(os.path.join(self.directory, "pods.json"), "w", encoding="utf-8") as file:
                json.dump({"kind": "List", "items": pods}, file)
            result = self.result(shards, "--kubernetes", "pods.json", "--persistence", "aof", "--node-timeout", "15s",
                                 "--skip", "nodes,hosts,zones,settings")
            self.assertEqual(self.finding(result, "full_restart")["today"]["text"], text)

    def test_a_managed_service_gets_no_command(self):
        shards = place(["ab"])
        result = self.result(shards, text=nodes_text(shards).replace("@16379", "@1122"))
        self.assertEqual([result[key] for key in ("service", "risk", "advice", "additions")], ["elasticache", "warning", [], []])

    def test_a_managed_service_gets_its_repair_once(self):
        shards = place(["ab", "bc"])
        text = nodes_text(shards).replace("@16379", "@1122").replace("0-8191", f"0-8000 [5->-{node_id(shards[1][0])}]")
        result = json.loads(self.audit_of_text(text, "--json"))
        self.assertEqual(len(result["advice"]), 1)

    def test_clients_that_never_recover_get_an_option_that_helps(self):
        for library in ("lettuce", "node-redis-5", "redis-py"):
            result = self.result(place(["ab", "bc", "ca"]), "--skip", "zones,restarts,settings", "--library", library)
            self.assertEqual((result["risk"], result["risk_after"], result["advice"][0]["kind"]), ("critical", "none", "client"), library)

    def test_the_node_timeout_for_a_pause(self):
        result = self.result(place(["ab", "bc", "ca"]), *LOSSES, "--node-timeout", "15s", "--tolerate-pause", "3s")
        search = result["node_timeout_search"]
        self.assertGreater(search["candidates"][0]["failures"], 0)
        self.assertTrue(2_700_000 <= search["advised_us"] <= 3_500_000, search)
        self.assertEqual(result["findings"][0]["change"], "better")

    def test_clients_see_the_outage(self):
        worst = self.result(place(["ab", "bc", "ca"]), "--skip", "zones,restarts,settings", "--node-timeout", "15s", "--library", "jedis-5")
        self.assertGreater(worst["findings"][0]["today"]["clients"]["error_time_us"], 15_000_000)

    def test_a_damaged_cluster_is_the_first_finding(self):
        shards = place(["ab", "bc", "c"])
        text = nodes_text(shards).replace("master - 0 0 3", "master,fail - 0 0 3")
        result = self.result(shards, text=text)
        self.assertEqual(result["verdict"], "The cluster is down: primary 10.2.0.5:6379 is unreachable and not replaced.")
        self.assertEqual((result["status"], [one["event"] for one in result["findings"]]), ("Down", ["none"]))

    def test_uncovered_slots_count_as_down(self):
        shards = place(["ab", "bc", "ca"])
        result = self.result(shards, text=nodes_text(shards).replace(" 0-5460", ""))
        self.assertEqual(result["findings"][0]["today"]["slots_unserved"], 16384)

    def test_a_connection_error_in_a_later_block_counts(self):
        shards = place(["ab", "bb", "ca"])
        error = f"Could not connect to Valkey at {shards[0][0]}: No route to host"
        result = self.result(shards, *LOSSES, text=f"```\n{nodes_text(shards)}```\nand then\n```\n{error}\n```\n")
        self.assertEqual([(one["kind"], one["risk"], one["nodes"]) for one in result["health"]], [("no_reply", "critical", [shards[0][0]])])
        self.assertEqual([command for item in result["advice"] for command in item["commands"]], [])

    def test_cluster_slots_may_hide_a_replica(self):
        shards = place(["ab", "bc", "c"])
        text = "cluster slots\n"
        for i, shard in enumerate(shards):
            text += f"{16384 * i // 3}\n{16384 * (i + 1) // 3 - 1}\n"
            text += "".join(node.replace(":", "\n") + f"\n{node_id(node)}\n" for node in shard)
        report = " ".join(self.audit(shards, *LOSSES, text=text).stdout.split())
        self.assertIn("omits replicas that are down or have not synced", report)
        self.assertIn("a primary may be down already", report)
        self.assertNotIn("has to be added", report)

    def test_the_headline_says_down_once(self):
        shards = place(["ab", "bc", "ca"])
        report = self.audit(shards, *LOSSES, text=nodes_text(shards).replace(" 0-5460", "")).stdout
        self.assertIn("Down: no node owns slots 0-5460, unless the list was cut short.", report)

    def test_lost_line_breaks(self):
        shards = place(["ab", "bc", "ca"])
        result = self.result(shards, *LOSSES, text=nodes_text(shards).replace("\n", ""))
        self.assertEqual((result["health"], len(result["nodes"])), ([], 6))

    def test_a_takeover_is_rehearsed_and_conditional(self):
        shards = place(["ab", "bc", "ca"])
        repair, resort = self.result(shards, text=nodes_text(shards).replace(" master ", " master,fail? "))["advice"]
        self.assertRegex(repair["title"], "^Bring back ")
        self.assertEqual(resort["title"], "Or give up 10.1.0.3:6379 and 10.2.0.5:6379, and promote 10.0.0.6:6379 and 10.2.0.4:6379")
        self.assertEqual((repair["runbook"], resort["commands"], resort["conditional"]["commands"]), ([], [], []))
        self.assertRegex(resort["conditional"]["condition"], "files are lost.* all slots are then served")

    def test_the_example_fits_a_screen(self):
        example = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../scenarios/example_nodes.txt")
        shutil.copy(example, os.path.join(self.directory, "example_nodes.txt"))
        zones = ("--server-version", "valkey-8.1", "--zones", "a=10.1.0.0/16,b=10.2.0.0/16,c=10.3.0.0/16")
        for options in ((), zones):
            report = self.call("audit", "example_nodes.txt", "-q", *options).stdout
            self.assertIn("appendonly yes", report)
            self.assertLessEqual(report.count("\n"), 40, report)

    def test_a_finding_runs_as_a_scenario(self):
        result = self.result(place(["ab", "bb", "ca"]), *LOSSES, "--scenarios", "found")
        self.assertEqual(len(os.listdir(os.path.join(self.directory, "found"))), len(result["findings"]))
        self.assertEqual(self.call("run", "found/finding-1.yaml").returncode, 1)
        self.assertEqual(self.call("run", "found/finding-2.yaml").returncode, 0)

    def test_what_sync_replication_would_save_and_cost(self):
        result = self.result(place(["ab", "bc", "ca"]), *LOSSES, "--html", "a.html", "--markdown", "a.md", durability=True)
        today, synchronous = (result["replication_comparison"][mode] for mode in ("asynchronous", "synchronous"))
        self.assertFalse(result["sync_replication"])
        self.assertGreater(today["primary_cut_off"]["lost_writes"], 50)
        self.assertEqual({event["lost_writes"] for event in synchronous.values()}, {0})
        self.assertGreater(synchronous["no_failure"]["median_write_latency_us"], today["no_failure"]["median_write_latency_us"])
        self.assertGreater(synchronous["replica_lost"]["write_gap_us"], 5 * today["replica_lost"]["write_gap_us"])
        for page in ("a.html", "a.md"):
            self.assertIn("What sync-replication would save and cost", self.read(page))

    def test_a_large_cluster_is_compared_at_a_smaller_size(self):
        result = self.result(place(["ab", "bc", "ca"] * 6), "--skip", "nodes,restarts,settings", durability=True)
        comparison = result["replication_comparison"]
        self.assertEqual(comparison["reduced_to_shards"], 15)
        self.assertGreater(comparison["asynchronous"]["primary_cut_off"]["lost_writes"], 50)

    def test_a_cluster_without_replicas_is_not_compared(self):
        result = self.result(place(["a", "b", "c"]), *LOSSES, durability=True)
        self.assertIsNone(result["replication_comparison"])
        self.assertTrue(any(note.startswith("Not compared:") for note in result["notes"]))

    def test_no_replica_migrates_before_the_fault_and_the_worst_finding_leads(self):
        shards = place(["ab", "bca", "ca"])
        result = self.result(shards, "--skip", "zones,restarts,settings", text=nodes_text(shards).replace(" slave ", " slave,fail ", 1))
        today = self.finding(result, "loss", [shards[0][0]])["today"]
        self.assertEqual((today["text"], today["simulated"]), ("100 % stay down", True))
        self.assertTrue(result["verdict"].startswith(f"Losing node {shards[0][0]} stops the cluster"), result["verdict"])

    def test_no_host_or_port_is_invented(self):
        shards = [["10.0.0.1:6379", "fd::1:6380"], ["fd::1:6379", "fd::2:6380"], ["fd::2:6379", "fd::3:6379"]]
        text = nodes_text(shards).replace("10.0.0.1:6379@16379", ":0@0").replace("6380@16379", "6380@16380")
        done = subprocess.run([PROGRAM, "audit", "-", "--json", "--persistence", "none", "--seed-count", "1", "--skip", "durability"],
                              input=text, capture_output=True, text=True, check=False)
        result = json.loads(done.stdout)
        self.assertEqual({node["host"] for node in result["nodes"]}, {None, "fd::1", "fd::2", "fd::3"})
        self.assertEqual({one["today"]["data_loss"] for one in result["findings"] if one["event"] == "restart"}, {"all"})
        self.assertIn("--cluster call fd::1:6380 config set cluster-require-full-coverage no", done.stdout)
        self.assertNotRegex(done.stdout, "-p 0|:0 |unknown-|ipv6-")

    def test_a_nodes_conf_does_not_show_that_nodes_run(self):
        text = nodes_text(place(["ab", "bc", "ca"])) + "vars currentEpoch 3 lastVoteEpoch 0\n"
        self.assertIn("whether the nodes run", self.audit_of_text(text, "--json"))

    def test_names_stay_text(self):
        done = self.audit(place(["ab", "bb", "ca"]), *LOSSES, "--html", "a.html", "--markdown", "a.md", name="<script>\x1b[31m|.txt")
        self.assertNotIn("\x1b", done.stdout)
        self.assertIn("&lt;script&gt;", self.read("a.html"))
        self.assertNotIn("<script>", self.read("a.html") + self.read("a.md"))


if __name__ == "__main__":
    PROGRAM = os.path.abspath(sys.argv.pop(1))
    unittest.main()
