#!/usr/bin/env python3
"""What `run` prints to a terminal and to a pipe, and how the commands that write a page refuse bad files.

usage: terminal_test.py <gossamer-sim>, from the root of the repository.
"""

import ctypes
import os
import pathlib
import pty
import re
import signal
import subprocess
import sys
import tempfile
import termios
import unittest

GOSSAMER_SIM = ""
QUICKSTART = "scenarios/quickstart.yaml"


def piped(*arguments):
    return subprocess.run([GOSSAMER_SIM, *map(str, arguments), "--quiet"], capture_output=True, text=True)


def read_until_closed(terminal):
    output = b""
    try:
        while chunk := terminal.read(4096):
            output += chunk
    except OSError:  # how Linux says that the other side is closed
        pass
    return output


def on_terminal(*arguments, columns=0, quiet=True):
    options = ["--color", "never", *(["--quiet"] if quiet else [])]
    reader, writer = pty.openpty()
    termios.tcsetwinsize(writer, (24, columns))
    with subprocess.Popen([GOSSAMER_SIM, *arguments, *options], stdout=writer) as program, open(reader, "rb", 0) as terminal:
        os.close(writer)
        output = read_until_closed(terminal)
        assert program.wait() >= 0, f"{arguments} ended with signal {-program.returncode}"
        # A read first checks for input and then for the close, so it misses what the program writes between the two checks.
        output += read_until_closed(terminal)
    return output.decode().replace("\r\n", "\n")


def script_lines(text):
    return re.findall(r"^(?:Digest|Verdict).*", text, re.MULTILINE)


class TerminalTest(unittest.TestCase):
    def test_a_terminal_gets_one_screen_with_the_lines_that_scripts_read(self):
        for more in ((), ("--seeds", "1..3"), ("--bugs", "no-fail-broadcast"), ("--stop-at", "70s")):
            with self.subTest(more):
                text = on_terminal("run", QUICKSTART, *more)
                self.assertRegex(text, r"(?s)Killing a primary.*Slots unavailable.*Recovery.*Detection.*Digest.*Verdict:")
                self.assertLessEqual(len(text.splitlines()), 24)
                self.assertLessEqual(max(map(len, text.splitlines())), 100)
                self.assertEqual(script_lines(text), script_lines(piped("run", QUICKSTART, *more).stdout))

    def test_text_fits_a_narrow_terminal(self):
        with tempfile.TemporaryDirectory() as out:
            for command in (f"run {QUICKSTART}", f"run {QUICKSTART} -v", f"run {QUICKSTART} -v --seeds 1..3",
                            f"compare {QUICKSTART} --rules gossamer redis-7 --seeds 1..8", f"sweep {QUICKSTART} -v --out {out}/s",
                            "fuzz --protocol --seeds 1..2 --nodes 3", "audit scenarios/example_nodes.txt --skip durability,restarts"):
                lines = on_terminal(*command.split(), columns=80).splitlines()
                self.assertGreater(len(lines), 3, command)
                self.assertEqual([line for line in lines if len(line) > 80 and "-cli " not in line], [], command)

    def test_the_header_fits_a_narrow_terminal(self):
        text = on_terminal("run", QUICKSTART, "--seeds", "1000000000..1000000001", columns=80, quiet=False)
        self.assertIn("seed 1000000000 and 1 more\n", text)
        self.assertLessEqual(len(text.splitlines()[0]), 80)

    def test_lists_wrap_only_on_a_terminal(self):
        for what in ("faults", "actions", "rules", "bugs", "metrics", "figures", "options", "invariants"):
            with self.subTest(what):
                wrapped, plain = on_terminal("list", what, columns=80), piped("list", what).stdout
                self.assertLessEqual(max(map(len, wrapped.splitlines())), 80)
                self.assertEqual([row.split() for row in re.split(r"\n(?=\S)", wrapped)], [row.split() for row in plain.splitlines()])

    def test_a_gate_fails_when_a_change_erases_a_shard(self):
        with tempfile.TemporaryDirectory() as out:
            for keep in ("true", "false"):
                pathlib.Path(f"{out}/{keep}.yaml").write_text(
                    "version: 1\nname: s\nrules: redis-7\nduration: 20s\nexpect: [{state: served, by: end}]\n"
                    f"timeline: [{{at: 5s, for: 1s, fault: kill, target: {{node: 0}}, with_data: {keep}}}]")
            good, bad, base = f"{out}/true.yaml", f"{out}/false.yaml", f"{out}/base.jsonl"
            gate = ("--seeds", "1..6", "--max-worse", "slots_out_worst=50%")
            self.assertEqual(piped("run", good, "--seeds", "1..6", "--save-baseline", base).returncode, 0)
            failed = piped("run", bad, "--baseline", base, *gate)
            self.assertEqual(failed.returncode, 1)
            self.assertIn("shards lose all their data in 6 of 6 runs, was 0", failed.stdout)
            self.assertIn("Verdict: fail (worse than the baseline)", failed.stdout)
            self.assertEqual(piped("compare", good, bad, *gate).returncode, 1)
            self.assertEqual(piped("compare", bad, good, *gate).returncode, 0)

    def test_a_campaign_names_the_checkers_that_judged_nothing(self):
        text = piped("fuzz", "--protocol", "--seeds", "1..4", "--nodes", "6").stdout
        idle = text.partition("judged nothing in 4 runs:")[2]
        self.assertIn("linearizable", idle)
        self.assertNotIn("epochs_monotonic", idle)

    def test_hints(self):
        for line, code, hint in (("rules: redis-5", 0, "--bugs R-7395,"), ("rules: redis-6.2", 0, "--bugs R-8435,"),
                                 ("workload: {library: jedis}", 0, ""), ("workload: {library: redisson}", 2, "for another library"),
                                 ("cluster: {config: {maxmemory: 1gb}}", 2, "workload.server")):
            done = subprocess.run([GOSSAMER_SIM, "check", "-"], input=f"version: 1\nname: s\n{line}\n", capture_output=True, text=True)
            self.assertEqual(done.returncode, code, done.stderr)
            self.assertIn(hint, done.stderr)

    def test_a_pipe_begins_with_the_summary_of_a_terminal(self):
        for more in ((), ("--seeds", "1..3")):
            with self.subTest(more):
                summary, found, _ = on_terminal("run", QUICKSTART, *more).partition("  Detection")
                self.assertTrue(found)
                self.assertEqual(piped("run", QUICKSTART, *more).stdout[:len(summary)], summary)

    def test_a_pipe_gets_the_tables_and_only_verbose_the_internals(self):
        def without_wall_time(text):
            return re.sub(r"(?s)Peak memory:.*?\nDigest", "", text)

        tables = piped("run", QUICKSTART).stdout
        full = piped("run", QUICKSTART, "--verbose").stdout
        self.assertIn("Victims of incident 0", tables)
        for internal in ("Invariants", "vote_once", "Peak memory"):
            self.assertIn(internal, full)
            self.assertNotIn(internal, tables)
        self.assertEqual(without_wall_time(on_terminal("run", QUICKSTART, "--verbose")), without_wall_time(full))
        self.assertEqual(piped("run", QUICKSTART, "--verbose", "--json").returncode, 2)

    def test_brief_gives_a_pipe_the_summary(self):
        self.assertEqual(piped("run", QUICKSTART, "--brief").stdout, on_terminal("run", QUICKSTART))
        self.assertEqual(piped("run", QUICKSTART, "--brief", "--verbose").returncode, 2)

    def test_a_failed_assertion_in_a_campaign_prints_the_scenario(self):
        def busy_worker(pid):
            for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
                user_ticks = int((task / "stat").read_text().split()[13])
                if task.name != str(pid) and user_ticks >= 20:
                    return int(task.name)

        # One run of this size takes many seconds.
        command = [GOSSAMER_SIM, "fuzz", "--quiet", "--protocol", "--nodes", "1000", "--seeds", "1..1", "--jobs", "1"]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as campaign:
            while not (worker := busy_worker(campaign.pid)):
                self.assertIsNone(campaign.poll())
            ctypes.CDLL(None).tgkill(campaign.pid, worker, signal.SIGABRT)
            message, _, scenario = campaign.stderr.read().partition("\n")
        self.assertIn("please report it with this scenario", message)
        checked = subprocess.run([GOSSAMER_SIM, "check", "-"], input=scenario, capture_output=True, text=True)
        self.assertEqual(checked.returncode, 0, checked.stderr)
        self.assertIn("1000 nodes", checked.stdout)

    def test_sync_replication_under_valkey_rules_gets_a_warning(self):
        run = ("run", "tests/fuzz/fixed/sync_primary_cut_off_from_voters.yaml", "--brief")
        self.assertIn("valkey-9.1 has no sync-replication", piped(*run, "--rules", "valkey-9.1").stdout)
        self.assertNotIn("has no sync-replication", piped(*run).stdout)

    def brief(self, text, config=""):
        text = "version: 1\nname: s\nduration: 35s\n" + text
        text += "\ncluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 1s" + config + "}}\n"
        return subprocess.run([GOSSAMER_SIM, "run", "-", "--brief"], input=text, capture_output=True, text=True).stdout

    def test_no_lost_write_does_not_pass_when_a_shard_loses_all_copies(self):
        text = self.brief("workload: {rate: 30, keys: 60}\nexpect: [{invariant: no_lost_write}]\n"
                          "timeline: [{at: 5s, for: 1s, fault: kill, with_disk: false, target: {shard: 0}}]")
        self.assertIn("No node is left of shard 0", text)
        self.assertIn("Verdict: fail", text)

    def test_a_shard_that_drops_a_slot_is_not_reported_as_lost(self):
        text = self.brief("workload: {rate: 30}\ntimeline: [{at: 5s, action: command, command: CLUSTER DELSLOTS 0, target: {node: 0}}]")
        self.assertIn("Slots unavailable", text)
        self.assertNotIn("wipes out", text)

    def test_periods_of_errors_do_not_overlap(self):
        # Requests to the dead node fail at once, and those to the paused one only after several such periods.
        text = self.brief("workload: {rate: 30, timeout: 20s, give_up_after: 20s, retries: 0}\n"
                          "expect: [{metric: client-error-time, max: 30s}]\n"
                          "timeline: [{at: 5s, fault: pause, target: {node: 0}}, {at: 5s, for: 8s, fault: kill, target: {node: 1}}, "
                          "{at: 19s, for: 1s, fault: kill, target: {node: 1}}]", ", cluster-require-full-coverage: false")
        self.assertIn("Verdict: pass", text)

    def test_clients_are_not_judged_while_it_is_too_soon_to_judge_the_service(self):
        text = self.brief("workload: {rate: 30, persistence: all}\ntimeline: [{at: 20s, for: 11.7s, fault: kill, target: {node: 0}}, "
                          "{at: 34.2s, for: 100ms, fault: kill, target: {node: 1}}]")
        self.assertIn("Verdict: inconclusive", text)

    def test_a_page_overwrites_no_results_and_is_opened_before_the_runs(self):
        with tempfile.TemporaryDirectory() as name:
            directory = pathlib.Path(name)
            sweep = ("sweep", QUICKSTART, "--out", directory / "results")
            compare = ("compare", QUICKSTART, "--rules", "gossamer", "valkey-9.1", "--json", directory / "results")
            for command in (sweep, compare):
                with self.subTest(command[0]):
                    self.assertEqual(piped(*command, "--html", f"{directory}/./results").returncode, 2)
                    self.assertEqual(piped(*command, "--html", "-").returncode, 2)
                    self.assertEqual(piped(*command, "--html", directory / "missing" / "page.html").returncode, 5)
                    self.assertEqual(list(directory.iterdir()), [])


if __name__ == "__main__":
    GOSSAMER_SIM = sys.argv.pop(1)
    unittest.main()
