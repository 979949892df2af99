"""The commands of tools/dev that use the release build work, without the time that this build takes.

commands_test.py <build directory> [unittest arguments]. The commands run in a directory of their own, with the programs of the given
build. In place of cmake there is a script that only checks that this build has the targets that are asked for.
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

SOURCE = pathlib.Path(__file__).resolve().parents[3]
INCONCLUSIVE = 3
CMAKE = """#!/bin/sh
while [ $# -gt 0 ]; do
  if [ "$1" = --target ]; then grep -q "^$2:" "{targets}" || {{ echo "unknown target $2"; exit 1; }}; fi
  shift
done
"""
build = pathlib.Path()


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = pathlib.Path(directory.name)


class Presets(Case):
    def compile_commands(self, preset):
        """The flags of each source, without the options that change no code; a unity batch is named by its text."""
        directory = self.root / preset
        subprocess.run(["cmake", "--preset", preset, "-B", directory], cwd=SOURCE, stdout=subprocess.DEVNULL, check=True)
        found = {}
        for entry in json.loads((directory / "compile_commands.json").read_text()):
            source = pathlib.Path(entry["file"]).read_text() if "/Unity/" in entry["file"] else entry["file"]
            flags = [flag for flag in shlex.split(entry["command"].replace(str(directory), "")) if flag not in ("-Werror", "-g1")]
            found[source.replace(str(directory), "")] = flags
        return found

    def test_the_dev_preset_compiles_all_that_the_release_preset_does_and_in_the_same_way(self):
        release, dev = self.compile_commands("release"), self.compile_commands("dev")
        self.assertTrue(any("costs_bench.cc" in source for source in release))
        for source, flags in release.items():
            self.assertEqual(flags, dev.get(source), source)


class Commands(Case):
    def setUp(self):
        super().setUp()
        for name in ("scenarios", "tests", "tools"):
            (self.root / name).symlink_to(SOURCE / name)
        (self.root / "build/release").mkdir(parents=True)
        (self.root / "build/release/bin").symlink_to(build / "bin")
        (self.root / "targets").write_bytes(subprocess.check_output(["ninja", "-C", build, "-t", "targets", "all"]))
        (self.root / "cmake").write_text(CMAKE.format(targets=self.root / "targets"))
        (self.root / "cmake").chmod(0o755)

    def dev(self, line, expected=0):
        environment = {**os.environ, "GOSSAMER_INSTALL": "no", "PATH": f"{self.root}{os.pathsep}{os.environ['PATH']}"}
        done = subprocess.run([self.root / "tools/dev", *line.split()], cwd=self.root, env=environment, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, expected, done.stdout)
        return done.stdout

    def assert_picture(self, name):
        self.assertIn("<circle", (self.root / "build" / name).read_text())

    def test_demo_shows_a_failover_then_the_storm_and_then_what_to_try(self):
        output = self.dev("demo --stop-at 100ms", INCONCLUSIVE)
        self.assertRegex(output, r"(?s) 6 nodes, .*Verdict: pass\n.* 1,998 nodes .*\nTry next:\n  1\. .*build/storm\.html")
        self.assertIn("ten_percent_2000", (self.root / "build/storm.html").read_text())
        commands = re.findall(r"^ +tools/dev (sim .*)", output.split("Try next:")[1], re.MULTILINE)
        self.assertEqual([command.split()[1] for command in commands], ["new", "run", "audit"])
        for command in commands[:2]:
            self.dev(command.replace("HOST:PORT", "scenarios/example_nodes.txt"))

    def test_demo_without_options_builds_only_its_own_program(self):
        # A small scenario stands in for the storm.
        (self.root / "scenarios").unlink()
        (self.root / "scenarios/storm").mkdir(parents=True)
        for name in ("quickstart.yaml", "storm/ten_percent_2000.yaml"):
            (self.root / "scenarios" / name).symlink_to(SOURCE / "scenarios/quickstart.yaml")
        output = self.dev("demo")
        self.assertEqual(re.findall(r"==> build (.*)", output), ["release (gossamer-demo)"])
        self.assertIn("<html", (self.root / "build/storm.html").read_text())
        report = self.dev("sim run scenarios/quickstart.yaml --brief").split("(gossamer-sim)\n")[1]
        self.assertIn("Verdict: pass", report)
        self.assertIn(report, output)

    def test_the_demos_program_compiles_no_library_that_it_does_not_run(self):
        commands = subprocess.check_output(["ninja", "-C", build, "-t", "commands", "gossamer-demo"], text=True)
        built = set(re.findall(r"CMakeFiles/gossamer_(\w+)\.dir", commands))
        self.assertIn("sim_model", built)
        unused = re.compile("audit|inventory|health|fuzz|sweep|export|record|proto$|guest|real_|fidelity|input_log|sim_cli$|^net")
        self.assertEqual([name for name in built if unused.search(name)], [])

    def test_the_demos_program_refuses_options(self):
        for words in (["--seeds", "1..2"], ["scenarios/quickstart.yaml", "--json"], ["run", "scenarios/quickstart.yaml"]):
            done = subprocess.run([build / "bin/gossamer-demo", *words], cwd=self.root, capture_output=True, check=False)
            self.assertEqual((done.returncode, done.stdout), (2, b""), words)

    def test_study(self):
        self.dev("study --cell size=n100,loss=kill,knob=default --seeds 1..2")
        self.assert_picture("study/knobs.svg")

    def test_failover(self):
        self.dev("failover --cell nodes=100,loss=t15_kill_10 --seeds 1..2")
        self.assert_picture("study/failover.svg")

    def test_fidelity(self):
        self.assertRegex(self.dev("fidelity --runs 20 --rows 30-5000", INCONCLUSIVE), r"\nvalkey +single +30 +5 ")

    def test_bench(self):
        self.assertIn("BM_DecodeFail", self.dev("bench codec --benchmark_filter=DecodeFail --benchmark_min_time=0"))
        self.assertIn("| 100 |", self.dev("bench cost-curve --max-nodes 100"))
        self.assert_picture("cost_curve.svg")
        self.assertIn("| restart |", self.dev("bench data --rounds 1 --keys 1000"))
        self.assertRegex(self.dev("bench codecs", expected=1), "unknown benchmark 'codecs', expected one of: .* codec ")

    def test_the_manual_and_the_help_name_the_same_commands(self):
        documented = set(re.findall(r"tools/dev ([a-z-]+)", (SOURCE / "BUILD.md").read_text()))
        self.assertEqual(documented - {"help"}, set(re.findall(r"^  ([a-z][a-z-]+) ", self.dev("help"), re.MULTILINE)))


if __name__ == "__main__":
    build = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main(verbosity=2)
