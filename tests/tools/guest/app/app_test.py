#!/usr/bin/env python3
"""--app, with Debian's Python, redis-py and redis-server.

usage: app_test.py <gossamer-sim> [Verdicts|Messages|Commands]
"""

import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

import jsonschema
import yaml

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLES = HERE.parents[3] / "scenarios/apps"
PYTHON = "/usr/bin/python3"
HOST_LOSS = {"at": "5s", "fault": "host-loss", "target": {"node": 0}}
KILL = {**HOST_LOSS, "fault": "kill"}


def client(flaw=""):
    return shlex.join([PYTHON, "-S", str(HERE / "client.py"), flaw])


def script(code):
    return shlex.join([PYTHON, "-S", "-c", "import os, socket, sys, time\n" + code])


class Case(unittest.TestCase):
    program = ""

    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.work = pathlib.Path(directory.name)
        self.scenario(KILL)

    def scenario(self, *timeline, **more):
        config = {"cluster-node-timeout": "1s", "cluster-require-full-coverage": "no"}
        cluster = {"shards": 3, "replicas_per_shard": 1, "config": config}
        text = {"version": 1, "name": "s", "cluster": cluster, "duration": "20s", "timeline": timeline, **more}
        (self.work / "s.json").write_text(json.dumps(text))

    def sim(self, *arguments, code=0):
        done = subprocess.run([self.program, *map(str, arguments)], cwd=self.work, capture_output=True, text=True, timeout=280, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def report(self, command, *arguments, code=0):
        return json.loads(self.sim("run", "s.json", "--json", "--app", command, *arguments, code=code).stdout)

    def application(self, command, *arguments, code=0):
        return self.report(command, *arguments, code=code)["application"]


class Verdicts(Case):
    def test_a_sound_client_recovers_and_repeats_exactly(self):
        self.scenario(HOST_LOSS)
        report = self.report(client(), "--node-log", "logs")
        jsonschema.validate(report, json.loads(self.sim("schema", "report").stdout))
        app = report["application"]
        self.assertEqual((app["state"], app["hanging"], report["clients"]), ("recovered", 0, None))
        # The program's own log is the independent witness.
        lines = [line.split() for line in (self.work / "logs/app-0.log").read_text().splitlines()]
        served_s = report["outages"][0]["until_us"] / 1e6
        back_s = next(float(line[0]) for line in lines if line[1:3] == ["ok", "b"] and float(line[0]) > 5.1)
        self.assertAlmostEqual(app["recovery_us"] / 1e6, back_s - served_s, delta=0.01)
        self.assertEqual(self.report(client())["digest"], report["digest"])
        self.assertNotEqual(self.report(client(), "--seed", 2)["digest"], report["digest"])

    def test_a_hang_fails_whatever_the_scenario_expects(self):
        self.scenario(HOST_LOSS, expect=[{"invariant": "all"}])
        text = " ".join(self.sim("run", "s.json", "--app", client("no-timeout"), "--html", "page.html", code=1).stdout.split())
        self.assertRegex(text, r"The application had not recovered after 1\d s")
        self.assertRegex(text, r"1 command hangs on 1 connection; the first is INCR to [\d.]+:6379 \(node 0\), sent at 5\.\d+ s")
        self.assertRegex(text, r"last output: .* [45]\.\d+ s ok")
        self.assertIn("1 command hangs on 1 connection", (self.work / "page.html").read_text())
        self.assertIn("--app '", text)

    def test_a_stale_slot_map_names_the_address(self):
        app = self.application(client("no-refresh"), code=1)
        self.assertEqual(app["state"], "never")
        self.assertRegex(app["evidence"][0], r"^it keeps dialing [\d.]+:6379 \(node 0\): \d+ attempts since 5\.")

    def test_the_same_holds_for_a_binary(self):
        self.assertEqual(self.application(client(), "--binary", "/usr/bin/redis-server")["state"], "recovered")
        self.assertEqual(self.application(client("no-refresh"), "--binary", "/usr/bin/redis-server", code=1)["state"], "never")

    def test_an_exit_code_or_a_crash_fails(self):
        app = self.application(client("raises"), "--stop-at", "8s", code=1)
        self.assertIn("exits with code 1; at 5.", app["text"])
        self.assertIn("Error", app["last_output"][-1]["text"])
        self.assertIn("SIGABRT", self.application(script("os.abort()"), code=1)["text"])

    def test_a_failure_at_the_start_is_not_blamed_on_the_fault(self):
        text = " ".join(self.sim("run", "s.json", "--app", script("import missing"), code=1).stdout.split())
        self.assertIn("The application fails before its first command on data. Killing a primary", text)
        self.assertNotIn("ends with a failed application", text)

    def test_nodes_can_have_loopback_addresses(self):
        nodes = re.sub(r"10\.(\d)\.0\.(\d):6379@16379", r"127.0.0.1:70\1\2@170\1\2", (EXAMPLES.parent / "example_nodes.txt").read_text())
        self.scenario(KILL, cluster={"start": {"cluster_nodes": nodes}, "config": {"cluster-node-timeout": "1s"}})
        self.assertEqual(self.application(client())["state"], "recovered")

    def test_a_long_stack_trace_does_not_displace_its_error(self) -> None:
        lines = ["throw err;", "Error: Cannot find module 'ioredis'", *(f"    at frame {i}" for i in range(20)), "Node.js"]
        app = self.application(script(f"print(*{lines}, sep='\\n'); sys.exit(1)"), "--stop-at", "2s", code=1)
        self.assertEqual([line["text"] for line in app["last_output"]], [lines[1], "...", *lines[-8:]])

    def test_too_little_traffic_is_inconclusive(self):
        self.assertIn("too little traffic", self.application(script("time.sleep(99)"), code=3)["text"])

    def test_a_lost_shard_is_not_blamed_on_it(self):
        self.scenario({**KILL, "target": {"shard": 0}}, expect=[{"metric": "lost-shards", "min": 1}])
        self.assertEqual(self.application(client())["state"], "works-in-part")

    def test_a_partition_of_its_own_machine_is_not_blamed_on_it(self):
        self.scenario({**KILL, "fault": "partition", "target": {"node": 4}}, app={"beside": {"node": 4}}, expect=[{"invariant": "all"}])
        app = self.application(client(), code=3)
        self.assertEqual((app["state"], app["unrecovered"]), ("undecided", 0))
        self.assertGreater(app["failed_connects"], 0)

    def test_a_hang_on_a_replaced_primary_behind_a_partition_fails(self):
        self.scenario({**KILL, "fault": "partition"}, app={"beside": {"node": 1}}, expect=[{"invariant": "all"}])
        self.assertEqual(self.application(client("no-timeout"), code=1)["state"], "never")
        self.assertEqual(self.application(client())["state"], "recovered")

    def test_expectations(self):
        self.scenario(KILL, app={"copies": 2}, expect=[
            {"output": "order lost", "never": True}, {"output": "ok b"}, {"metric": "app-recovery", "max": "3s"}])
        report = self.report(client(), code=1)
        self.assertEqual([one["verdict"] for one in report["expectations"]], ["fail", "pass", "pass", "pass", "pass"])
        self.assertEqual(report["application"]["copies"], 2)

    def test_the_example_needs_its_timeout(self):
        arguments = ("run", EXAMPLES / "host_loss.yaml", "--app", shlex.join([PYTHON, str(EXAMPLES / "worker.py")]))
        self.assertIn("had not recovered", self.sim(*arguments, code=1).stdout)
        self.assertIn("The application recovers", " ".join(self.sim(*arguments, "--app-env", "TIMEOUT=0.2").stdout.split()))


class Messages(Case):
    def refusal(self, command, *arguments):
        return self.sim("run", "s.json", "--app", command, *arguments, code=2).stderr

    def test_names_and_variables(self):
        self.scenario(KILL, app={"names": ["cache.internal"]})
        code = """
def ips(name): return sorted({one[4][0] for one in socket.getaddrinfo(name, 6379)})
nodes = [node.split(":")[0] for node in os.environ["NODES"].split(",")]
assert ips("valkey") == ips("cache.internal") == sorted(nodes) and ips("node-1") == [nodes[1]]
time.sleep(6)
assert ips("valkey") == sorted(nodes[1:])
print(os.environ["GIVEN"], os.environ["APP_COPY"], "\\x1b[31m\\x01")"""
        app = self.application(script(code), "--app-env", "GIVEN=a b=c", code=3)
        self.assertEqual(app["last_output"], [{"at_us": app["ended_at_us"], "text": "a b=c 0 \\x01", "repeats": 0}])

    def test_the_command_and_a_start_script_see_the_nodes(self):
        start = self.work / "start"
        start.write_text(f'#!/bin/sh\nexec {script("print(sys.argv[1:])")} "${{NODES##*,}}" "$@"\n')
        start.chmod(0o755)
        self.scenario(KILL, cluster={"shards": 4, "replicas_per_shard": 0}, expect=[{"output": "["}])
        last, nodes = re.findall(r"'(.*?)'", self.application("./start $NODES", code=3)["last_output"][0]["text"])
        self.assertEqual(nodes.split(",")[3:], [last])
        start.write_bytes(b"#!/bin/sh\r\nexec true\r\n")
        self.assertIn("carriage return", self.refusal("./start"))

    def test_a_failure_after_a_call_that_is_not_simulated_names_it(self):
        text = self.refusal(script("import subprocess\ntry: subprocess.run(['git'])\nexcept OSError: os._exit(1)"))
        self.assertIn("not simulated: subprocess git", text)

    def test_other_services(self):
        self.assertIn("connects to 127.0.0.1:6379, which is no node", self.refusal(script("socket.create_connection(('localhost', 6379))")))
        self.assertIn(":5432, which is no node", self.refusal(script("socket.create_connection(('valkey', 5432))")))
        self.assertIn("looks up the host 'db.test'", self.refusal(script("socket.gethostbyname('db.test')")))
        self.assertIn("TLS is not simulated", self.refusal(script("socket.create_connection(('valkey', 6379)).send(b'\\x16\\x03\\x01')")))

    def test_a_workload_keeps_its_keys(self):
        self.scenario(KILL, workload={"rate": 20})
        self.assertIn("changes 'key:1'", self.refusal(script("socket.create_connection(('valkey', 6379)).send(b'SET key:1 x\\r\\n')")))
        report = self.report(client())
        self.assertEqual((report["application"]["state"], report["clients"]["lost"]), ("recovered", 0))

    def test_a_scenario_never_names_the_program(self):
        self.scenario(KILL, app={"command": "true"})
        self.assertIn("unknown key 'command'", self.refusal(client()))
        for more in ({"app": {"copies": 2}}, {"expect": [{"output": "x"}]}):
            self.scenario(KILL, **more)
            self.sim("check", "s.json")
            self.assertIn("needs an application", self.sim("run", "s.json", code=2).stderr)

    def test_options_that_cannot_work(self):
        self.assertIn("--record cannot be combined with --app", self.refusal(client(), "--record", "file"))
        self.assertIn("no-such-program", self.refusal("no-such-program"))
        self.scenario(KILL, workload={"clients": 0, "rate": 5})
        self.assertIn("rate has no effect with clients: 0", self.refusal(client()))


class Commands(Case):
    def test_fuzz_finds_a_hang_and_shrink_leaves_one_fault(self):
        found = self.sim("fuzz", "--app", client("no-timeout"), "--seeds", "1..8", "--jobs", 2, "--fail-fast", code=1).stdout
        command = shlex.split(re.search(r"^  gossamer-sim (shrink .*)", found, re.MULTILINE)[1])
        finding = self.work / command[1]
        self.assertRegex(finding.read_text(), r"^# Found with --app: .*\n# It has read \d+ files, hash [0-9a-f]{16}\n")
        self.assertIn("hang", (finding.with_suffix("") / "README.md").read_text())
        self.assertIn(" ok ", (finding.with_suffix("") / "app-0.log").read_text())
        self.scenario({**KILL, "target": {"node": 4}, "for": "1s"}, {**HOST_LOSS, "at": "7s"},
                      {"at": "8s", "action": "failover", "target": {"node": 5}}, duration="30s")
        self.sim("shrink", "s.json", "--app", client("no-timeout"), "--out", "small.yaml", code=1)
        self.assertEqual([item["fault"] for item in yaml.safe_load((self.work / "small.yaml").read_text())["timeline"]], ["host-loss"])
        self.sim("run", "small.yaml", "--app", client("no-timeout"), code=1)

    def test_fuzz_passes_only_what_it_has_judged(self):
        self.assertIn("judged in 3 of 3 runs", self.sim("fuzz", "--app", client(), "--seeds", "1..3", "--jobs", 2).stdout)
        self.assertIn("judged in 0 of 2 runs", self.sim("fuzz", "--app", script("time.sleep(999)"), "--seeds", "1..2", code=3).stdout)

    def test_compare_takes_an_application_on_either_side(self):
        for options in (("--app", client("no-refresh"), client()), ("--app", client("no-refresh"), "--app", client())):
            self.sim("compare", "s.json", *options, "--seeds", "1..2", "--json", "c.json", code=1)
            figures = {one["figure"]: one for one in json.loads((self.work / "c.json").read_text())["figures"]}
            self.assertEqual([figures["app_unrecovered"][f"median_{side}"] for side in "ab"], [1, 0])

    def test_fuzz_stops_if_the_program_fails_without_a_fault(self):
        done = self.sim("fuzz", "--app", f"{PYTHON} missing.py", "--seeds", "1..50", code=1)
        self.assertRegex(done.stderr, r"without any fault, the application exits with code 2.*\n.*can't open file")
        self.assertFalse((self.work / "findings").exists())

    def test_stored_runs_do_not_count_for_an_edited_program(self):
        for command in (("sweep", "s.json", "--out", "s.jsonl"), ("fuzz", "--out", "f.jsonl")):
            (self.work / "worker.py").write_text((HERE / "client.py").read_text())
            arguments = (*command, "--app", f"{PYTHON} -S worker.py", "--seeds", "1..1")
            self.sim(*arguments)
            self.sim(*arguments)
            (self.work / "worker.py").write_text((HERE / "client.py").read_text() + "# edited\n")
            self.assertRegex(self.sim(*arguments, code=2).stderr, "files changed|app_files")

    def test_sweep_does_not_mix_applications(self):
        self.sim("sweep", "s.json", "--app", client(), "--seeds", "1..2", "--out", "r.jsonl")
        other = ("sweep", "s.json", "--app", client("no-refresh"), "--seeds", "1..2", "--out", "r.jsonl")
        self.assertIn("another application", self.sim(*other, code=2).stderr)
        runs = [json.loads(line) for line in (self.work / "r.jsonl").read_text().splitlines()]
        self.assertEqual([run["figures"]["app_unrecovered"] for run in runs], [0, 0])


def main():
    Case.program = os.path.abspath(sys.argv.pop(1))
    unittest.main()


if __name__ == "__main__":
    main()
