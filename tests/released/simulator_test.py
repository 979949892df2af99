"""gossamer-sim reads what each release stored.

simulator_test.py <gossamer-sim> [unittest arguments]
"""

import json
import pathlib
import re
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
import unittest

from releases import HERE, LATEST, for_each

sys.path.insert(0, str(HERE.parent / "interop"))

from servers import find_valkey  # noqa: E402

program = ""


def rows_of(file):
    return [json.loads(line) for line in file.read_text().splitlines()]


class Case(unittest.TestCase):
    def sim(self, file, command, codes=(0,), stdin=""):
        """Runs a command in a copy of stored/ of the release that has `file`. Returns out.json if it writes that, or else its output."""
        with tempfile.TemporaryDirectory() as directory:
            shutil.copytree(file.parents[1] / "stored", directory, dirs_exist_ok=True)
            done = subprocess.run([program, *shlex.split(command)], cwd=directory, input=stdin, capture_output=True, text=True, check=False)
            self.assertIn(done.returncode, codes, f"{command}\n{done.stdout}{done.stderr}")
            written = pathlib.Path(directory, "out.json")
            return written.read_text() if written.exists() else done.stdout

    def violations(self, file, options="", text=None):
        report = json.loads(self.sim(file, f"run - --json {options}", codes=(0, 1, 3), stdin=text or file.read_text()))
        return {violation["invariant"] for violation in report["violations"]}

    def assert_reproduces(self, file, seeds, options=""):
        """The finding violates the invariant that it names. A change of the model may move that to another seed."""
        invariant = re.search(r"^about: '(\w+):", file.read_text(), re.MULTILINE)[1]
        attempts = ["", *(f"--seed {seed}" for seed in range(1, seeds + 1))]
        self.assertTrue(any(invariant in self.violations(file, f"{options} {seed}") for seed in attempts), f"no seed violates {invariant}")


class StoredFiles(Case):
    seen = set()  # the texts of scenarios, of which releases share many

    def assert_shows_median(self, out, prefix, rows):
        """The number after `prefix` is the stored runs' median of `covered`, to the digits shown."""
        shown = re.search(prefix + r"(\d+\.(\d+))", out)
        self.assertIsNotNone(shown, out)
        median = statistics.median(row["figures"]["covered_us"] for row in rows) / 1e6
        self.assertAlmostEqual(float(shown[1]), median, delta=10 ** -len(shown[2]), msg=out)

    def assert_identical_runs_agree(self, file, command):
        """Stored runs show no difference from those of `command` that have the same digest."""
        today = {row["digest"]: row for row in map(json.loads, self.sim(file, command).splitlines())}
        stored = [row for row in rows_of(file) if row["digest"] in today]
        if not stored:
            self.assertNotEqual(file.parents[1].name, LATEST, "no digest is equal, so this test compares nothing")
            return
        with tempfile.TemporaryDirectory() as directory:
            for name, rows in (("a", stored), ("b", [today[row["digest"]] for row in stored])):
                pathlib.Path(directory, f"{name}.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
            self.assertRegex(self.sim(file, f"compare {directory}/a.jsonl {directory}/b.jsonl"), r"(?m)^No difference$")

    @for_each("stored/*.yaml")
    def test_scenario(self, file):
        text = file.read_text()
        if file.name == "values.yaml" or text in self.seen:
            return
        self.seen.add(text)
        # Findings and studies have tests of their own, and the others here need more programs.
        only_loads = file.name.startswith("finding-") or re.search(r"(?m)^(matrix|app|sentinel):", text)
        self.sim(file, f"check {file.name}" if only_loads else f"run {file.name} --brief")

    @for_each("stored/finding-audit.yaml")
    def test_finding_of_an_audit(self, file):
        self.assertIn("shard 0 is lost, 5461 slots", self.sim(file, f"run {file.name}", codes=(1,)))

    @for_each("stored/finding-[ds]*.yaml")
    def test_finding_of_a_planted_bug(self, file):
        self.assert_reproduces(file, seeds=10)
        self.assertEqual(self.violations(file, text=re.sub(r"(?m)^rules: .*", "rules: gossamer", file.read_text())), set())

    @for_each("stored/*.rec")
    def test_recording(self, file):
        # The run may differ once the rules have changed, and the output must then say that this is the reason.
        out = self.sim(file, f"replay {file.name}", codes=(0, 4))
        self.assertRegex(out, r"the same: [1-9]\d+ records|recorded by another build: rules")

    @for_each("stored/base.jsonl")
    def test_baseline(self, file):
        out = self.sim(file, "run clients.yaml --seeds 1..8 --baseline base.jsonl --max-worse covered=50%")
        self.assert_shows_median(out, r"covered: .*was ", rows_of(file))
        self.assertRegex(out, r"8\s+pairs")

    @for_each("stored/study.sweep.jsonl")
    def test_sweep_results(self, file):
        out = self.sim(file, "sweep study.yaml --out study.sweep.jsonl --report --figure covered")
        for cell in ("short", "long"):
            self.assert_shows_median(out, rf"\n{cell} +6 +0 +", [row for row in rows_of(file) if row["cell"]["timeout"] == cell])
        self.sim(file, "compare study.sweep.jsonl --cell-a timeout=short --cell-b timeout=long")
        self.sim(file, "plot study.sweep.jsonl --x bytes_per_s_node --y covered --out plot.svg")

    @for_each("stored/base.jsonl")
    def test_a_baseline_agrees_with_identical_runs(self, file):
        self.assert_identical_runs_agree(file, "run clients.yaml --seeds 1..8 --save-baseline out.json")

    @for_each("stored/study.sweep.jsonl")
    def test_sweep_results_agree_with_identical_runs(self, file):
        self.assert_identical_runs_agree(file, "sweep study.yaml --seeds 1..6 --out out.json")

    @for_each("stored/fuzz*.jsonl")
    def test_fuzz_results(self, file):
        has_findings = any(row["findings"] for row in rows_of(file))
        out = self.sim(file, f"merge {file.name} --out merged.jsonl", codes=(int(has_findings),))
        runs, virtual_us = (sum(row[key] for row in rows_of(file)) for key in ("runs", "virtual_us"))
        self.assertRegex(out, rf"\b{runs} runs? of {virtual_us // 1000000} virtual seconds")

    @for_each("stored/inputs*")
    def test_input_log(self, file):
        out = self.sim(file, f"replay-node {file.name}", codes=(0, 4))
        self.assertRegex(out, r"the same: \d+ inputs|note: if another version")
        scenario = self.sim(file, f"new --from-inputs {file.name}")
        self.assertRegex(scenario, rf"{out[:40]} \S+ myself")
        self.assertIn("fault: kill", scenario)

    @for_each("stored/server-nodes.conf")
    def test_nodes_conf_of_the_server(self, file):
        scenario = "{version: 1, name: own, cluster: {start: {nodes_conf: server-nodes.conf}}, duration: 30s}"
        # One of its primaries is marked as failed.
        self.assertIn("3 nodes (3 shards of 1)", self.sim(file, "run -", codes=(1,), stdin=scenario))


class BinaryFindings(Case):
    def setUp(self):
        self.valkey = pathlib.Path(shutil.which(find_valkey(program))).absolute()

    @for_each("stored/app.yaml")
    def test_scenario_of_an_application(self, file):
        self.sim(file, "run app.yaml --app 'python3 client.py' --app-env TIMEOUT=1")

    @for_each("stored/finding-binary.yaml")
    def test_finding_of_valkey(self, file):
        # The stored seed holds only for the build that found it, so the other seeds may be needed.
        self.assert_reproduces(file, seeds=100, options=f"--binary {self.valkey}")


if __name__ == "__main__":
    program = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main(verbosity=2)
