"""The scenarios that each release shipped still load and pass.

scenarios_test.py <gossamer-sim> [unittest arguments]
"""

import pathlib
import re
import subprocess
import sys
import tarfile
import unittest

from releases import HERE

SYNC_DELAY = ("persistence: all}", "persistence: all, server: {repl-diskless-sync-delay: 5}}")
# These depend on behavior that has changed on purpose. Each has its exit code as shipped, and a replacement with which it passes.
OUTDATED = {
    # It expects a manual failover to time out, which succeeds when the partition ends.
    "358e2e1/operators/failover_again": (1, "timeout: 5s}", "timeout: 5s, cluster-manual-failover-timeout: 3s}"),
    # It expects a loss that the data check of a restarted primary prevents.
    "402731e/clients/quick_restart": (1, "timeout: 15s}", "timeout: 15s, cluster-data-check-timeout: 0s}"),
    # Both need a replica that waits 5 s for its full sync.
    "402731e/operators/forced_heir": (1, *SYNC_DELAY),
    "402731e/regression/foreign_heir": (1, *SYNC_DELAY),
    # It expects lost writes, but a successor that cannot save its claim accepts none.
    "cbe9d7f/leases/forced_successor_unheard": (1, "22.1s, for: 14s, fault: disk-full", "22.3s, for: 14s, fault: partition, mode: bus"),
    # Node 2 has the longer log and takes over, so the second partition would separate it from itself.
    "cbe9d7f/sync/one_shard": (3, "{role: primary}, {node: 2}", "{role: primary}, {node: 1}"),
    # It destroys all copies of two shards, so it cannot show that no write is lost.
    "f7496e9/sync/without_voters": (3, "invariant: no_lost_write", "invariant: all"),
}
program = ""


def without_prose(text):
    return re.sub(r"^(#|about:).*\n| +# .*", "", text, flags=re.MULTILINE)


def released_scenarios():
    """The text of each scenario by a name such as cbe9d7f/sync/one_shard."""
    scenarios = {}
    for path in sorted(HERE.glob("*/scenarios.tar.xz")):
        with tarfile.open(path) as archive:
            for file in filter(tarfile.TarInfo.isfile, archive):
                name = path.parent.name + file.name.removeprefix("scenarios").removesuffix(".yaml")
                scenarios[name] = archive.extractfile(file).read().decode()
    return scenarios


class Scenarios(unittest.TestCase):
    released = released_scenarios()

    def assert_exit_code(self, code, text, *command):
        done = subprocess.run([program, *command, "-"], input=text, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def test_every_release_has_scenarios(self):
        self.assertEqual({name.split("/")[0] for name in self.released}, {file.parent.name for file in HERE.glob("*/flags.txt")})

    def test_scenarios_pass(self):
        # A scenario that is still shipped has its own test.
        tested = {without_prose(file.read_text()) for file in HERE.parents[1].glob("scenarios/**/*.yaml")}
        tested.update(without_prose(self.released[name]) for name in OUTDATED)
        for name, text in self.released.items():
            if without_prose(text) in tested:
                continue
            tested.add(without_prose(text))
            with self.subTest(name):
                if cell := re.search(r"^# ctest-cell: (\S+)", text, re.MULTILINE):
                    self.assert_exit_code(0, text, "run", "--brief", "--cell", cell[1])
                elif re.search(r"^matrix:|^# ctest-labels:", text, re.MULTILINE):  # too costly to run
                    self.assert_exit_code(0, text, "check")
                else:
                    self.assert_exit_code(0, text, "run", "--brief")

    def test_outdated_scenarios_break_no_invariant_and_pass_with_one_edit(self):
        for name, (code, old, new) in OUTDATED.items():
            with self.subTest(name):
                text = self.released[name]
                self.assertNotIn("fail invariant", self.assert_exit_code(code, text, "run").lower())
                self.assert_exit_code(0, text.replace(old, new), "run", "--brief")


if __name__ == "__main__":
    program = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main(verbosity=2)
