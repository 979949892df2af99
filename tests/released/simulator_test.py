"""gossamer-sim still takes what each release took, and reads what it stored.

simulator_test.py <gossamer-sim> [unittest arguments]
"""

import functools
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
RELEASES = [HERE / "358e2e1", HERE / "402731e"]
program = ""


@functools.cache
def output_of(*arguments):
    return subprocess.run([program, *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout


def key_paths(value, path=""):
    """The dotted paths of all keys in a JSON value."""
    if isinstance(value, list):
        return set().union(*(key_paths(each, path) for each in value))
    if isinstance(value, dict):
        return {path}.union(*(key_paths(each, f"{path}.{key}") for key, each in value.items()))
    return {path}


class Names(unittest.TestCase):
    def test_flags(self):
        for release in RELEASES:
            flags = [line.split() for line in (release / "flags.txt").read_text().splitlines()]
            missing = [f"{command} {flag}" for command, flag in flags if flag not in re.split(r"[\s,|=]+", output_of(command, "--help"))]
            self.assertEqual(missing, [], release.name)

    def test_lists(self):
        for release in RELEASES:
            files = sorted((release / "words").iterdir())
            self.assertGreater(len(files), 10)
            for file in files:
                listed, names = output_of("list", file.stem), file.read_text().splitlines()
                missing = [name for name in names if not re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", listed)]
                self.assertEqual(missing, [], file)


class StoredFiles(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(shutil.copytree(HERE / "402731e/stored", directory.name, dirs_exist_ok=True))

    def sim(self, *arguments, codes=(0,)):
        done = subprocess.run([program, *arguments], cwd=self.directory, capture_output=True, text=True, check=False)
        self.assertIn(done.returncode, codes, done.stdout + done.stderr)
        return done.stdout

    def test_scenario_runs_and_its_report_keeps_its_keys(self):
        report = json.loads(self.sim("run", "clients.yaml", "--json"))
        released = json.loads((self.directory / "report.json").read_text())
        self.assertEqual(key_paths(released) - key_paths(report), set())

    def test_recording(self):
        # The run may differ once the rules have changed, and the output must then say that this is the reason.
        self.assertRegex(self.sim("replay", "run.rec", codes=(0, 4)), "the same: 10456 records|recorded by another build: rules")

    def test_baseline(self):
        out = self.sim("run", "clients.yaml", "--seeds", "1..8", "--baseline", "base.jsonl", "--max-worse", "covered=50%")
        self.assertRegex(out, r"was 5\.18")
        self.assertRegex(out, r"8\s+pairs")

    def test_sweep_results(self):
        out = self.sim("sweep", "study.yaml", "--out", "study.sweep.jsonl", "--report")
        self.assertRegex(out, r"\nshort +6 +0 +5\.18")
        self.assertRegex(out, r"\nlong +6 +0 +10\.1")

    def test_fuzz_results(self):
        self.assertIn("64 runs of 17788 virtual seconds", self.sim("merge", "fuzz.jsonl", "--out", "merged.jsonl"))

    def test_input_log(self):
        self.assertIn("daf873833af529abf73a748784fb36770a0bff31", self.sim("replay-node", "inputs", codes=(0, 1, 4)))
        self.assertIn("fault: kill", self.sim("new", "--from-inputs", "inputs"))


if __name__ == "__main__":
    program = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main(verbosity=2)
