"""tools/dev and .ci/run answer --help and reject wrong arguments before they start any work.

The scripts run in a copy without sources, so they cannot build or change anything.
"""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[3]


class Arguments(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="with space ")))
        for name in (".ci", "tools/workflow", "tools/gossamer_server"):
            shutil.copytree(SOURCE / name, self.root / name)
        shutil.copy(SOURCE / "tools/dev", self.root / "tools")

    def output(self, line, expected=0, **environment):
        done = subprocess.run(line.split(), cwd=self.root, env={"PATH": os.environ["PATH"], "GOSSAMER_INSTALL": "no", **environment},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, expected, done.stdout)
        self.assertNotIn("==>", done.stdout)
        return done.stdout

    def test_every_command_has_help(self):
        for command in re.findall(r"^  ([a-z][a-z-]+) ", self.output("tools/dev help"), re.MULTILINE):
            self.assertIn(command, self.output(f"tools/dev {command} --help"))
        self.assertIn("--port", self.output("tools/dev cluster -h"))
        self.assertIn("CI_BASE", self.output(".ci/run --help"))

    def test_surplus_arguments_are_rejected(self):
        for command in ("format", "generate", "picture", "site", "coverage", "install-deps", "package arm64", "fuzz peer 10"):
            self.assertIn("unexpected argument '--check'", self.output(f"tools/dev {command} --check", 1))
        self.assertIn("'tidy'", self.output(".ci/run tidy", 2))

    def test_wrong_ci_variables_are_rejected(self):
        self.assertIn("CI_MINUTES is '50m'", self.output(".ci/run", 2, CI_MINUTES="50m"))
        self.assertIn("CI_BASE is 'missing'", self.output(".ci/run", 2, CI_BASE="missing"))

    def test_cdpath_is_ignored(self):
        self.output("tools/dev help", CDPATH=".")
        self.output(".ci/run --help", CDPATH=".")


if __name__ == "__main__":
    unittest.main(verbosity=2)
