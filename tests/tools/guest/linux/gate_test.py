#!/usr/bin/env python3
"""fuzz --binary as the gate of a pull request, and the user's configuration file.

usage: gate_test.py <gossamer-sim> <data_faults library> <faulty_server> [Gate|SlowGate|Configuration], from the root of the repository.
"""

import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tarfile
import unittest

import yaml

import binary_test
from binary_test import KILL, REDIS, Case, judged

sys.path.insert(0, "tests/interop")
import servers  # noqa: E402

WORKFLOW = pathlib.Path("tools/github_actions/fuzz.yml").resolve()
REGRESSIONS = pathlib.Path("scenarios/regression").resolve()
CAMPAIGN = ("--data", "--seeds", "2..2", "--nodes", "6..6", "--jobs", "1")
CLIENTS = {"clients": 2, "rate": 20, "keys": 10}
# These seeds have append-only files and a script that fails, and a planned failover close to a fault.
WITH_FILES = ("--data", "--seeds", "10..10", "--nodes", "6..6", "--jobs", "1")
WITH_FAILOVER = ("--data", "--seeds", "7..7", "--nodes", "6..6", "--jobs", "1")
LIBRARY = FAULTY = ""


class FaultyCase(Case):
    def server(self, path, faults):
        script = self.work / path
        script.write_text(f'#!/bin/sh\nFAULT={faults} exec /lib64/ld-linux-x86-64.so.2 --preload "{LIBRARY}" {REDIS} "$@"\n')
        script.chmod(0o755)
        return script


class SlowGate(FaultyCase):
    def test_an_operation_that_only_the_base_finishes_is_a_finding_beside_faults(self):
        command = ("fuzz", *WITH_FAILOVER, "--binary", self.server("branch", "failover-ignored"))
        # Some versions of Redis have other findings with this seed.
        alone = subprocess.run([binary_test.SIM, *command], cwd=self.work, capture_output=True, text=True, check=False).stdout
        self.assertIn("1 run of", alone)
        self.assertNotIn("operations_finish:", alone)
        self.assertIn("operations_finish: a planned failover has not finished", self.sim(*command, "--against", REDIS, code=1).stdout)

    def test_a_new_error_is_listed_without_failing_the_gate(self):
        output = self.sim("fuzz", *WITH_FILES, "--binary", self.server("branch", "error-renamed"), "--against", REDIS).stdout
        self.assertRegex(output, r"Only the branch has shown.*\n  error: WRONGTYPE Operation towards")


class Gate(FaultyCase):
    def run_workflow(self, branch_faults, base_faults, options=CAMPAIGN):
        """Runs its commands as after a cache hit, on two checkouts whose builds have these faults. Says whether it passed."""
        for name, faults in (("branch", branch_faults), ("base", base_faults)):
            (self.work / name / "src").mkdir(parents=True)
            self.server(f"{name}.source", faults)
            (self.work / name / "Makefile").write_text("all:\n\tcp $(CURDIR).source src/valkey-server\n")
        (self.work / "bin").mkdir()
        (self.work / "bin/gossamer-sim").symlink_to(binary_test.SIM)
        workflow = yaml.safe_load(WORKFLOW.read_text())
        variables = {**os.environ, **workflow["env"], "GITHUB_STEP_SUMMARY": "summary.md", "GITHUB_RUN_NUMBER": "7",
                     "GITHUB_RUN_ATTEMPT": "2", "FUZZ_OPTIONS": " ".join(options)}
        failed = False
        for step in workflow["jobs"]["fuzz"]["steps"]:
            due = "always()" in step.get("if", "") or not (failed or "if" in step)
            if due and "run" in step and step.get("id") != "packages":
                code = subprocess.call(["bash", "-eo", "pipefail", "-c", step["run"]], cwd=self.work, env=variables)
                self.assertIn(code, (0, 1) if step.get("id") == "fuzz" else (0,), step["name"])
                failed = failed or code != 0
        return not failed

    def test_a_fault_of_the_base_passes_and_is_listed(self):
        self.assertTrue(self.run_workflow("replica-ignores-writes", "replica-ignores-writes"))
        self.assertRegex((self.work / "fuzz.txt").read_text(), r"(?s)Violated by the base too.*replica_data, in 1 run.*Nothing new broke")
        with tarfile.open(self.work / "findings.tar.gz") as artifact:
            self.assertIn(b"Also on the base", artifact.extractfile("findings/base/replica_data_2/README.md").read())

    def test_the_workflow_needs_no_variable_and_has_other_seeds_in_each_attempt(self):
        self.assertNotIn("vars.", WORKFLOW.read_text())
        first_seed_only = ("--block", "1", "--shard", "1/100000")
        self.assertTrue(self.run_workflow("none", "none", (*first_seed_only, "--protocol", "--nodes", "3..3", "--jobs", "1")))
        self.assertIn("--seeds 70200000..70299999", (self.work / "summary.md").read_text())

    def test_a_checker_that_judges_only_the_base_fails_the_gate(self):
        output = self.sim("fuzz", *WITH_FILES, "--binary", self.server("branch", "digest-unknown"), "--against", REDIS, code=1).stdout
        self.assertRegex(output, r"judged the base but nothing of the branch:[^.]*restored_data")

    def test_a_finding_about_files_has_them_with_the_message_of_the_server(self):
        self.sim("fuzz", *WITH_FILES, "--binary", self.server("branch", "aof-unreadable"), code=1)
        folder = next(path for path in self.work.glob("findings/restored_data_*") if path.is_dir())
        self.assertIn("Unknown command 'QPUSH'", " ".join((folder / "README.md").read_text().split()))
        self.assertTrue(any(b"QPUSH" in path.read_bytes() for path in folder.glob("node-*-reloaded/*/*.incr.aof")))

    def test_the_lines_of_a_diff_that_never_ran_are_named(self):
        source = pathlib.Path("tests/tools/guest/linux/faulty_server.cc")
        lines = source.read_text().splitlines(keepends=True)
        changed = [i + 1 for i, line in enumerate(lines) if "sleep(1)" in line or "std::puts" in line or "A server that" in line]
        hunks = "".join(f"@@ -{number},0 +{number} @@\n+{lines[number - 1]}" for number in changed)
        (self.work / "change.diff").write_text(f"--- a/{source}\n+++ b/{source}\n{hunks}")
        command = ("fuzz", "--protocol", "--seeds", "1..1", "--nodes", "3..3", "--diff", "change.diff", "--binary")
        output = subprocess.run([binary_test.SIM, *command, FAULTY], cwd=self.work, capture_output=True, text=True, check=False).stdout
        self.assertIn(f"Of 2 changed lines with code, 1 ran, the rarest in 1 run. These never ran:\n  {source}: {changed[1]}\n", output)
        self.assertIn("no debug information", self.sim(*command, REDIS, code=2).stderr)

    def test_a_green_gate_says_that_it_never_ran_the_change(self):
        self.sim("fuzz", "--protocol", "--seeds", "1..1", "--nodes", "3..3", "--binary", REDIS, "--out", "results.jsonl")
        block = json.loads((self.work / "results.jsonl").read_text())
        block["campaign"]["diff"], block["changed_lines"] = "change.diff", {"a.c:3": 0, "a.c:4": 0, "a.c:20": 0}
        (self.work / "results.jsonl").write_text(json.dumps(block, separators=(",", ":")) + "\n")
        self.assertRegex(self.sim("merge", "results.jsonl", "--out", "merged.jsonl").stdout,
                         r"(?s)a.c: 3-4, 20.*broke, but the change was never executed")

    def test_a_new_fault_fails_behind_one_of_the_base_and_the_artifact_replays_it(self):
        self.assertFalse(self.run_workflow("slots-malformed,replica-ignores-writes", "slots-malformed"))
        summary = (self.work / "summary.md").read_text()
        kind = re.match(r"## (replica_data|no_alarm), seed 2", summary)[1]
        with tarfile.open(self.work / "findings.tar.gz") as artifact:
            self.assertIn(b"Ready to accept", artifact.extractfile(f"findings/{kind}_2/node-0.log").read())
        subprocess.run(["tar", "xf", "findings.tar.gz", "--one-top-level=elsewhere"], cwd=self.work, check=True)
        self.work /= "elsewhere"
        replay = shlex.split(re.search(r"gossamer-sim (run .*)", summary)[1])
        self.assertIn(f"fail invariant {kind}", self.sim(*replay, code=1).stdout)

    def test_a_crash_while_the_settings_are_tried_is_a_finding_unless_the_base_has_it(self):
        branch = self.server("branch", "setting-aborts")
        command = ("fuzz", *CAMPAIGN, "--binary", branch, "--against")
        self.assertIn("crashes or hangs at CONFIG SET rdbcompression no", self.sim(*command, REDIS, code=1).stdout)
        self.assertIn("the base crashes", self.sim(*command, branch).stderr)
        self.assertIn("is empty", self.sim(*command, "", code=2).stderr)

    def test_a_command_that_no_client_sends_crashes_a_copy_and_the_run_goes_on(self):
        self.scenario(cluster={"shards": 1, "replicas_per_shard": 0}, duration="60s", workload={**CLIENTS, "mixed": {"rate": 1}})
        report = self.report(self.server("branch", "lastsave-aborts"), code=1)
        self.assertRegex(report["violations"][0]["text"], "Aborted.*only a copy of it, after .*`lastsave`$")
        self.assertEqual((report["live_nodes"], report["clients"]["lost"]), (1, 0))

    def test_the_workflow_passes_actionlint(self):
        linter = shutil.which("actionlint")
        if not linter:
            if not shutil.which("micromamba"):
                self.skipTest("needs actionlint, or micromamba to fetch it")
            subprocess.run(["micromamba", "create", "-y", "-q", "-p", self.work / "lint", "-c", "conda-forge", "actionlint"], check=True)
            linter = self.work / "lint/bin/actionlint"
        self.assertEqual(subprocess.call([linter, WORKFLOW]), 0)

    def test_known_bugs_are_named(self):
        for name in ("quorum_after_restart", "saved_suspicion", "vote_before_save", "clock_steps_back",
                     "failover_at_offset_zero", "aof_hole_after_short_write", "older_aof_torn", "dual_channel_skips_aof",
                     "rewrite_skips_import", "reset_keeps_aof", "pause_ends_before_handover", "rewrite_drops_pending",
                     "import_command_split", "source_resumes_after_handover", "setslot_after_failover"):
            output = self.sim("run", REGRESSIONS / f"{name}.yaml", "--binary", servers.find_valkey(binary_test.SIM), code=1).stdout
            self.assertIn(f"known bug {name}", " ".join(output.split()))

    def test_a_bug_of_redis_is_named_and_valkey_does_not_have_it(self):
        command = ("run", REGRESSIONS / "wait_in_script.yaml", "--binary")
        self.sim(*command, servers.find_valkey(binary_test.SIM))
        output = self.sim(*command, servers.find_peer(binary_test.SIM, "redis", "8.8"), code=1).stdout
        self.assertIn("known bug wait_in_script", " ".join(output.split()))

    def test_a_torn_transaction_is_named_in_a_version_without_the_fix(self):
        output = self.sim("run", REGRESSIONS / "torn_transaction.yaml", "--binary", REDIS, code=1).stdout
        self.assertIn("known bug torn_transaction", " ".join(output.split()))

    def test_a_transaction_with_a_script_is_named_if_a_migration_loses_its_write(self):
        scenario = pathlib.Path("tests/fuzz/valkey/export_skips_after_script.yaml").resolve()
        output = self.sim("run", scenario, "--binary", servers.find_valkey(binary_test.SIM), code=1).stdout
        self.assertIn("known bug export_skips_after_script", " ".join(output.split()))

    def test_a_bug_is_named_only_in_the_versions_that_have_it(self):
        script = self.work / "server"
        for version, is_named in (("9.2.2", True), ("255.255.255", False)):
            script.write_text(f'#!/bin/sh\n[ "$1" = --version ] && echo "Valkey server v={version}"\nexec {REDIS} "$@"\n')
            script.chmod(0o755)
            output = " ".join(self.sim("run", REGRESSIONS / "aof_hole_after_short_write.yaml", "--binary", script, code=1).stdout.split())
            self.assertIn("Bad file format", output)
            self.assertEqual("known bug aof_hole_after_short_write" in output, is_named, output)


class Configuration(Case):
    def with_file(self, binary, text, code=0):
        (self.work / "my.conf").write_bytes(text.encode())
        return self.sim("run", "s.json", "--binary", binary, "--config", "my.conf", "--node-log", "logs", code=code)

    def test_passwords_users_modules_and_included_files_work(self):
        self.scenario(KILL, workload=CLIENTS, expect=[{"invariant": "all"}, {"metric": "client-unrecovered", "max": 0}])
        (self.work / "users.acl").write_text("user default off\nuser replica on >secret +psync +replconf +ping\n")
        (self.work / "more.conf").write_text(f"loadmodule {LIBRARY} an-argument\ncluster-announce-client-ipv4 192.0.2.1\n")
        for access in ("requirepass secret", "aclfile users.acl\r\nmasteruser replica"):
            self.with_file(servers.find_valkey(binary_test.SIM),
                           f"\ufeff# Saved on Windows\r\nport 7000\r\n{access}\r\nmasterauth secret\r\ninclude more.conf\r\n")
            self.assertRegex(self.log(3), r"(?s)Module 'empty' loaded.*Finished with success.*election won")

    def test_a_wrong_file_is_refused_with_the_cause(self):
        self.scenario(KILL)
        for text, cause in (("no-such-setting 1", "no-such-setting"), ('hz 10\nsave "1', "my.conf:2: unbalanced quotes"),
                            ("include my.conf", "includes itself"), ("include none.conf", "cannot read none.conf")):
            self.assertIn(cause, self.with_file(REDIS, text, code=2).stderr)

    def test_a_failover_is_judged_with_io_threads_and_without_a_log(self):
        self.scenario(KILL, workload=CLIENTS, expect=[{"invariant": "all"}])
        for line in ("io-threads 3", "loglevel nothing"):
            (self.work / "my.conf").write_text(line)
            # This seed runs twice, and has to give the same digest.
            report = self.report(servers.find_valkey(binary_test.SIM), "--config", "my.conf", "--seed", 50)
            self.assertEqual([judged(report, name) for name in ("vote_once", "quorum_win")], [2, 1], line)
            self.assertGreater(min(judged(report, "quorum_fail"), judged(report, "replica_data")), 0, line)


if __name__ == "__main__":
    binary_test.SIM, LIBRARY, FAULTY = sys.argv[1:4]
    del sys.argv[1:4]
    unittest.main()
