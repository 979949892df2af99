#!/usr/bin/env python3
"""--binary, with Debian's redis-server, gossamer-server and a faulty server.

usage: binary_test.py <gossamer-sim> <gossamer-server> <faulty_server> [Runs|Failures|Commands], from the root of the repository.
"""

import hashlib
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import jsonschema

REDIS = "/usr/bin/redis-server"
KILL = {"at": "1s", "fault": "kill", "target": {"node": 0}}
SIM = SERVER = FAULTY = ""


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.work = pathlib.Path(directory.name)

    def scenario(self, *timeline, cluster=(), **more):
        cluster = {"shards": 3, "replicas_per_shard": 1, "config": {"cluster-node-timeout": "1s"}, **dict(cluster)}
        text = json.dumps({"version": 1, "name": "s", "cluster": cluster, "duration": "12s", "timeline": timeline, **more})
        (self.work / "s.json").write_text(text)

    def sim(self, *arguments, code=0, text=""):
        done = subprocess.run([SIM, *map(str, arguments)], cwd=self.work, input=text, capture_output=True, text=True, timeout=300)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def report(self, binary, *arguments, code=0):
        return json.loads(self.sim("run", "s.json", "--json", "--binary", binary, *arguments, code=code).stdout)

    def log(self, node):
        return (self.work / f"logs/node-{node}.log").read_text()


def judged(report, name):
    return next(one["judged"] for one in report["invariants"] if one["invariant"] == name)


class Runs(Case):
    def test_a_new_gossamer_server_answers_its_first_command(self):
        self.scenario({"at": "3s", "action": "add-node", "to_shard": 0}, duration="15s")
        self.assertEqual(self.report(SERVER)["warnings"], [])

    def test_a_failover_is_reported_as_the_servers_log_it_and_observers_change_nothing(self):
        self.scenario(KILL)
        for binary in (REDIS, SERVER):
            report = self.report(binary, "--node-log", "logs", "--html", "a.html", "--events", "events", "--perfetto", "trace")
            jsonschema.validate(report, json.loads(pathlib.Path("tools/schema/report.schema.json").read_text()))
            self.assertIn(hashlib.sha256(pathlib.Path(binary).read_bytes()).hexdigest()[:12], report["binary"]["programs"])
            self.assertEqual(report["digest"], self.report(binary)["digest"])
            self.assertEqual([judged(report, name) for name in ("vote_once", "quorum_win", "one_writer")], [2, 1, 0])
            events = [json.loads(line) for line in (self.work / "events").read_text().splitlines()]
            won = re.search(r"00:00:(\d\d)\.(\d\d\d) . .*lection won", self.log(3))
            self.assertEqual([e["t_us"] // 1000 for e in events if e.get("event") == "promoted"], [int(won[1] + won[2])])
            # Redis logs no suspicion, so probes have found these.
            self.assertGreaterEqual({e["node"] for e in events if e.get("event") == "pfail-set"}, {1, 2})

    def test_a_power_loss_takes_only_what_was_not_synced(self):
        for persistence, code in (("aof-always", 0), ("aof-no", 1)):
            self.scenario({"at": "3s", "for": "1s", "fault": "host-loss", "target": {"all": True}}, cluster={"replicas_per_shard": 0},
                          workload={"rate": 100, "keys": 20, "persistence": persistence}, expect=[{"invariant": "no_lost_write"}])
            report = self.report(REDIS, code=code)
            self.assertEqual(bool(report["clients"]["lost_writes"]), code == 1)
            self.assertGreater(judged(report, "no_lost_write"), 100)

    def test_a_partition_loses_writes_unless_replication_is_synchronous(self):
        for binary, server, code in ((REDIS, {}, 1), (SERVER, {"sync-replication": "yes"}, 0)):
            self.scenario({"at": "1s", "for": "5s", "fault": "partition", "target": {"node": 0}}, duration="16s",
                          workload={"rate": 100, "keys": 20, "server": server},
                          expect=[{"invariant": "no_lost_write"}, {"invariant": "all"}])
            report = self.report(binary, code=code)
            self.assertEqual(bool(report["clients"]["lost_writes"]), code == 1)
            self.assertGreater(judged(report, "no_lost_write"), 100)

    def test_replicas_are_compared_although_the_primary_holds_back_its_functions(self):
        self.scenario(cluster={"shards": 1}, duration="3s", expect=[{"invariant": "all"}],
                      workload={"rate": 10, "persistence": "aof-always", "mixed": {"rate": 10, "functions": True},
                                "server": {"sync-replication": "yes", "sync-reads": "confirmed"}})
        report = self.report(SERVER)
        self.assertEqual(judged(report, "replica_progress"), 1)
        self.assertGreater(judged(report, "replica_data"), 0)

    def test_a_synchronous_shard_distinguishes_a_crash_from_a_reboot(self):
        for fault, code in (("kill", 0), ("host-loss", 1)):
            self.scenario({"at": "2s", "for": "1s", "fault": fault, "target": {"shard": 0}}, cluster={"shards": 1},
                          workload={"rate": 10, "keys": 5, "persistence": "aof-no", "server": {"sync-replication": "yes"}},
                          expect=[{"state": "served", "by": "end"}])
            self.report(SERVER, code=code)

    def test_a_shutdown_during_startup_is_no_crash(self):
        self.scenario({"at": "100ms", "for": "2s", "fault": "shutdown", "target": {"node": 0}}, cluster={"shards": 1, "start": "cold"},
                      disk={"fsync": "300ms"}, workload={"rate": 1, "persistence": "aof-no"})
        self.assertEqual(self.report(SERVER)["binary"]["failures"], [])

    def test_a_failed_fsync_does_not_lose_the_writes_of_the_next_process(self):
        node = {"target": {"node": 0}}
        self.scenario({"at": "2s", "for": "1s", "fault": "disk-error", "mode": "fsync", **node}, {"at": "4s", "action": "restart", **node},
                      {"at": "9s", "for": "1s", "fault": "host-loss", **node}, cluster={"shards": 1, "replicas_per_shard": 0},
                      duration="15s", workload={"rate": 50, "keys": 5, "persistence": "aof-always"}, expect=[{"invariant": "kept_writes"}])
        for binary, code in ((REDIS, 1), (SERVER, 0)):
            self.assertEqual(bool(self.report(binary, code=code)["clients"]["lost_writes"]), code == 1)

    def test_restarts_with_errors_lose_no_write(self):
        restarts = [{"at": f"{ms}ms", "action": "restart", "target": {"node": 0}} for ms in range(2000, 100_000, 2500)]
        for fault in ("disk-error", "syscall-error"):
            self.scenario({"at": "1s", "for": "95s", "fault": fault, "probability": "3%", "target": {"node": 0}}, *restarts,
                          cluster={"shards": 1, "replicas_per_shard": 0}, duration="105s",
                          workload={"rate": 20, "keys": 5, "persistence": "aof-always"}, expect=[{"invariant": "no_lost_write"}])
            report = self.report(SERVER)
            self.assertGreater(judged(report, "no_lost_write"), 10)
            self.assertIn("error at startup", [one["exemption"] for one in report["binary"]["failures"]])
        self.assertIn("'syscall-error' needs --binary", self.sim("run", "s.json", code=2).stderr)

    def test_writes_that_cannot_be_read_are_not_taken_for_kept(self):
        self.scenario(KILL, cluster={"replicas_per_shard": 0}, duration="5s", workload={"rate": 50},
                      expect=[{"metric": "client-lost-writes", "max": 0}])
        clients = self.report(REDIS, code=1)["clients"]
        self.assertGreater(clients["lost"], 0)
        self.assertEqual(clients["lost"] + clients["out_of_reach"], clients["acknowledged"])

    def test_the_promotion_of_a_replica_that_never_synced_empties_its_shard(self):
        self.scenario({"at": "1s", "action": "failover", "mode": "takeover", "target": {"node": [3, 4]}},
                      cluster={"nodes": [{"target": {"node": 3}, "never_synced": True}]})
        self.assertEqual(self.report(REDIS, code=1)["impact"]["emptied_shards"], [0])

    def test_a_primary_that_loads_its_data_is_neither_live_nor_a_second_owner(self):
        self.scenario({**KILL, "for": "100ms"}, cluster={"nodes": [{"target": {"node": 4}, "never_synced": True}]},
                      workload={"rate": 100, "keys": 60, "reads": "0%", "persistence": "aof-always", "server": {"key-load-delay": 200000}})
        report = self.report(REDIS)
        self.assertEqual(report["elections"]["won"], 1)
        self.assertRegex(report["warnings"][-1], "(shard 1 has|shards 0 and 1 have) no replica in sync at the end$")

    def test_a_sleeping_primary_is_unavailable_and_its_fail_is_not_false(self):
        for binary, seconds, won in ((REDIS, 1.5, 0), (SERVER, 1.5, 0), (REDIS, 6, 1)):
            self.scenario({"at": "1.3s", "action": "command", "target": {"node": 0}, "command": f"DEBUG SLEEP {seconds}"},
                          cluster={"config": {"cluster-node-timeout": "2s"}}, workload={"rate": 5}, expect=[{"invariant": "false_fail"}])
            self.assertEqual(self.report(binary)["elections"]["won"], won)
            if not won:
                self.assertIn("1.5 s", self.sim("run", "s.json", "--binary", binary).stdout)

    def test_a_primary_that_accepts_no_writes_does_not_serve(self):
        at = {"at": "2s", "target": {"node": 0}}
        for item, workload, cause in (({**at, "action": "command", "command": "CLIENT PAUSE 100000"}, {}, "CLIENT PAUSE"),
                                      ({**at, "fault": "disk-full"}, {"persistence": "aof-everysec"}, "MISCONF"),
                                      ({**KILL, "target": {"node": 3}}, {"min_replicas_to_write": 1}, "NOREPLICAS")):
            self.scenario(item, workload={"rate": 30, "keys": 20, **workload}, expect=[{"state": "served", "by": "end"}])
            for nodes in ((), ("--binary", REDIS), ("--binary", SERVER)):
                text = " ".join(self.sim("run", "s.json", *nodes, code=1).stdout.split())
                self.assertIn(f"node 0 accepts no writes ({cause}", text)

    def test_a_primary_below_min_sync_replicas_does_not_serve(self):
        for replicas, code in ((1, 0), (2, 1)):
            self.scenario({"at": "5s", "action": "command", "command": f"CONFIG SET min-sync-replicas {replicas}", "target": {"node": 0}},
                          workload={"rate": 10, "server": {"sync-replication": "yes"}}, expect=[{"state": "served", "by": "end"}])
            self.report(SERVER, code=code)

    def test_service_returns_after_a_client_pause(self):
        self.scenario({"at": "1.5s", "action": "command", "command": "CLIENT PAUSE 4000", "target": {"node": 0}}, workload={"rate": 30})
        self.assertEqual(self.report(REDIS)["impact"]["service"], "recovered")

    def test_a_blocked_server_gives_clients_no_slot_map(self):
        self.scenario({"at": "2s", "action": "command", "command": "DEBUG SLEEP 100", "target": {"node": 0}}, duration="25s",
                      workload={"library": "jedis-5", "rate": 30}, expect=[{"metric": "client-unrecovered", "max": 0}])
        self.report(REDIS)

    def test_the_view_of_a_server_that_pauses_its_clients_is_followed(self):
        self.scenario({"at": "2s", "action": "command", "command": "CLIENT PAUSE 100000", "target": {"node": 3}},
                      {"at": "3s", "action": "failover", "target": {"node": 4}}, workload={"rate": 10},
                      expect=[{"state": "converged", "by": "end"}])
        self.report(SERVER)

    def test_suspicions_are_seen_after_the_clock_has_stepped_back(self):
        self.scenario({"at": "1s", "fault": "clock-skew", "offset": "-5s", "target": {"node": [1, 2]}}, {**KILL, "at": "2s"})
        self.assertGreater(judged(self.report(REDIS), "quorum_fail"), 0)

    def test_an_upgrade_with_a_lost_node_keeps_the_keys(self):
        self.scenario({"at": "0s", "fault": "host-loss", "target": {"node": 5}},
                      {"at": "2s", "action": "rolling-restart", "target": {"shard": 0}, "rules": "gossamer", "order": "replicas-first",
                       "wait_for_sync": True},
                      duration="25s", workload={"rate": 50}, expect=[{"invariant": "no_lost_write"}, {"state": "served", "by": "end"}])
        self.assertIn("no program for the rules gossamer", self.sim("run", "s.json", "--binary", REDIS, code=2).stderr)
        self.report(f"{REDIS},gossamer={SERVER}", "--node-log", "logs")
        self.assertEqual([node for node in range(6) if "cluster bus on port" in self.log(node)], [0, 3])

    def test_operators_form_and_change_a_cluster_and_see_its_errors(self):
        self.scenario({"at": "8s", "action": "migrate-slots", "target": {"node": 0}, "to": {"node": 1}, "slots": "0-9"},
                      {"at": "9s", "action": "failover", "target": {"node": 0}},
                      {"at": "9s", "action": "add-node", "to_shard": 2}, cluster={"start": "meet"}, duration="20s")
        report = self.report(REDIS)
        self.assertEqual([step["refusals"] for step in report["timeline"]],
                         [[], ["node 0: ERR You should send CLUSTER FAILOVER to a replica"], []])
        self.assertEqual(report["live_nodes"], 7)
        self.assertIn("was refused: node 0: ERR You should", report["warnings"][0])


class Failures(Case):
    def faulty(self, fault):
        self.scenario(cluster={"shards": 1, "replicas_per_shard": 0, "start": "cold", "config": {}}, expect=[{"invariant": "all"}])
        script = self.work / "faulty"
        script.write_text(f'#!/bin/sh\nFAULT={fault} exec "{FAULTY}" "$@"\n')
        script.chmod(0o755)
        return script

    def test_a_hang_and_a_sanitizer_report_are_findings_with_a_backtrace(self):
        for fault, text in (("hang", "loops without a system call"), ("overflow", "AddressSanitizer: stack-buffer-overflow")):
            (failure,) = self.report(self.faulty(fault), code=1)["binary"]["failures"]
            self.assertIn(text, failure["text"])
            self.assertRegex(" ".join(failure["backtrace"]), r"Misbehave at faulty_server.cc:1\d")

    def test_an_optional_call_is_listed_and_the_run_goes_on(self):
        server = self.faulty("call")
        binary = self.report(server)["binary"]
        self.assertEqual((binary["not_simulated"], binary["failures"]), (["io_uring_setup"], []))
        self.assertIn("Not simulated: io_uring_setup", self.sim("run", "s.json", "--binary", server).stdout)

    def test_a_failure_directly_after_a_refused_call_is_inconclusive(self):
        for fault in ("call,abort", "call,print,abort", "call,print,exit"):
            report = self.report(self.faulty(fault), code=3)
            (failure,) = report["binary"]["failures"]
            self.assertEqual(failure["exemption"], "call that is not simulated")
            self.assertIn("needs io_uring_setup", failure["text"])

    def test_a_refused_call_excuses_no_crash_that_comes_later_or_has_begun_before(self):
        for fault in ("call,print,sleep,abort", "call,print,work,abort", "report-with-call"):
            (failure,) = self.report(self.faulty(fault), code=1)["binary"]["failures"]
            self.assertEqual(failure["exemption"], "", fault)

    def test_a_campaign_counts_the_runs_that_need_a_refused_call_and_goes_on(self):
        output = self.sim("fuzz", "--binary", self.faulty("call,abort"), "--seeds", "1..2", "--nodes", 3, code=3).stdout
        self.assertRegex(output, r"Inconclusive.*\n  io_uring_setup, in 2 runs")
        self.assertNotRegex(output, "Nothing broke|incomplete")

    def test_a_limit_of_the_kernel_ends_all_seeds_with_one_message(self):
        done = self.sim("run", "s.json", "--binary", self.faulty("stop"), "--seeds", "1..5", code=2)
        self.assertEqual(done.stderr.count("tgkill with a stop signal is not simulated"), 1)

    def test_a_campaign_that_stops_on_an_error_does_not_claim_success(self):
        output = self.sim("fuzz", "--binary", self.faulty("stop"), "--seeds", "1..1", "--nodes", 3, code=2).stdout
        self.assertIn("The campaign is incomplete", output)
        self.assertNotIn("Nothing broke", output)

    def test_a_crash_is_a_difference_from_the_model_and_its_finding_loads(self):
        command = ("fuzz", "--against", "model", "--seeds", "86..86", "--nodes", "3..6", "--binary", self.faulty("overflow"))
        self.assertIn("only on the binary", self.sim(*command, code=1).stdout)
        self.sim("check", *self.work.glob("findings/*.yaml"))

    def test_one_seed_in_50_is_repeated_and_a_difference_is_named(self):
        done = self.sim("run", "s.json", "--binary", self.faulty("differ"), "--seeds", "49..51", code=4)
        self.assertEqual(done.stderr.count("the first differing call is write on node 0"), 1)

    def test_an_exit_on_a_full_disk_is_no_crash(self):
        self.scenario({"at": "0s", "fault": "disk-full", "target": {"node": 4}}, KILL)
        report = self.report(REDIS)
        self.assertEqual([(one["node"], one["exemption"]) for one in report["binary"]["failures"]], [(4, "exit on a full disk")])
        self.assertEqual(report["live_nodes"], 4)
        self.assertIn("node 4 has exited", report["warnings"][0])

    def test_a_crash_of_gossamer_server_has_a_backtrace_and_a_busy_script_is_refused(self):
        for binary, command, code, text in ((SERVER, "DEBUG SEGFAULT", 1, "(?s)Backtrace of node 0.*gossamer::"),
                                            (REDIS, "EVAL 'while true do end' 0", 2, "as in a busy script")):
            self.scenario({"at": "1s", "action": "command", "target": {"node": 0}, "command": command}, duration="2s",
                          cluster={"shards": 1, "replicas_per_shard": 0}, workload={"rate": 1})
            done = self.sim("run", "s.json", "--binary", binary, code=code)
            self.assertRegex(done.stdout + done.stderr, text)

    def test_a_crash_is_listed_once(self):
        reasons = self.report(self.faulty("overflow"), code=1)["reasons"]
        self.assertEqual(sum("AddressSanitizer" in reason for reason in reasons), 1, reasons)

    def test_a_wrong_or_unused_program_is_reported(self):
        self.scenario(cluster={"shards": 1, "replicas_per_shard": 0}, duration="1s")
        for binary, code, text in (("./", 2, "is a directory"), ("./s.json", 2, "is not executable"), ("./none", 2, "No such file"),
                                   (f"{REDIS},gossamer={SERVER}", 0, "no node runs the --binary for gossamer")):
            self.assertIn(text, self.sim("run", "s.json", "--binary", binary, code=code).stderr)

    def test_what_a_binary_cannot_run_is_refused(self):
        self.scenario({"at": "1s", "fault": "slow", "factor": 2, "target": {"node": 0}},
                      cluster={"config": {"cluster-dead-node-timeout": "1s"}})
        errors = self.sim("run", "s.json", "--binary", REDIS, code=2).stderr
        self.assertIn("'slow' is not supported with --binary", errors)
        self.assertIn("does not have this setting", errors)
        self.assertIn("--pcap cannot be", self.sim("run", "s.json", "--binary", REDIS, "--pcap", "a", code=2).stderr)
        self.scenario(KILL, expect=[{"invariant": "one_writer"}])
        self.assertIn("cannot be judged on a binary", self.report(REDIS, code=3)["reasons"][0])


class Commands(Case):
    def test_a_failed_assertion_is_shrunk_and_replayed(self):
        self.scenario({"at": "1s", "for": "1s", "fault": "pause", "target": {"node": 0}},
                      {"at": "1s", "action": "command", "target": {"node": 0}, "command": "DEBUG ASSERT"}, duration="3s",
                      cluster={"shards": 1, "replicas_per_shard": 0}, workload={"rate": 1, "clients": 1, "keys": 1})
        self.assertIn("to 1 node and 1 event", self.sim("shrink", "s.json", "--binary", REDIS, "--jobs", 1, code=1).stdout)
        replay = self.sim("run", "s_small.yaml", "--binary", REDIS, code=1)
        self.assertRegex(replay.stdout, r"(?s)Backtrace of node 0 at 1000\d\d\dus.*debugCommand")
        self.assertNotIn("instead", replay.stderr)
        self.assertIn("this run uses the model instead", self.sim("run", "s_small.yaml", code=3).stderr)

    def test_a_short_campaign_runs_and_is_not_resumed_with_another_binary(self):
        # Redis 7.0 cannot load transactions from its files without a default user, and with this file none is drawn.
        (self.work / "my.conf").write_text("user other on nopass")
        command = ("fuzz", "--seeds", "1..8", "--nodes", "3..6", "--jobs", 1, "--out", "f.jsonl", "--config", "my.conf", "--binary")
        self.assertIn("8 runs", self.sim(*command, REDIS).stdout)
        self.assertIn("another campaign", self.sim(*command, SERVER, code=2).stderr)

    def test_a_campaign_compares_the_binary_with_its_model(self):
        command = ("fuzz", "--against", "model", "--seeds", "7..8", "--nodes", "3..4", "--jobs", 1)
        self.assertIn("differ in 0 runs", self.sim(*command, "--binary", REDIS).stdout)
        self.assertIn("needs --binary", self.sim(*command, code=2).stderr)
        self.assertIn("takes one program", self.sim(*command, "--binary", f"{REDIS}+{SERVER}", code=2).stderr)

    def test_sweep_and_compare_run_the_binary(self):
        self.scenario(KILL)
        self.sim("sweep", "s.json", "--binary", REDIS)
        self.assertIn(self.report(REDIS)["digest"], (self.work / "s.sweep.jsonl").read_text())
        self.sim("sweep", "s.json", code=2)
        compared = self.sim("compare", "s.json", "--binary", "model", REDIS, "--seeds", "1..2").stdout
        self.assertRegex(compared, r"(?s)rules redis-.*binary redis-server")

    def test_gdb_stops_at_a_breakpoint_and_changes_nothing(self):
        self.scenario(KILL)
        session = self.sim("run", "s.json", "--binary", REDIS, "--gdb", "3@1s", text="break clusterCron\ncontinue\nbacktrace\ndetach\n")
        self.assertRegex(session.stdout, r"#1 .*serverCron")
        self.assertIn(self.report(REDIS)["digest"], session.stdout)


if __name__ == "__main__":
    SIM, SERVER, FAULTY = sys.argv[1:4]
    del sys.argv[1:4]
    unittest.main()
