"""The scenarios that each release shipped still load and pass.

scenarios_test.py <gossamer-sim> [unittest arguments]
"""

import json
import pathlib
import re
import subprocess
import sys
import tarfile
import unittest

from releases import HERE

SYNC_DELAY = ("persistence: all}", "persistence: all, server: {repl-diskless-sync-delay: 5}}")
OLD_WAIT = ("timeout: 5s}", "timeout: 5s, cluster-data-check-timeout: 15s}")
# Each of these misses one expectation as shipped. It has the reason that the report gives, and the replacements with which it passes.
OUTDATED = {
    # These expect a defect that Gossamer no longer has, so a pass would be a regression.
    # A manual failover timed out although its partition ended in time.
    "358e2e1/operators/failover_again": ("manual-failover-timed-out never happened",
                                         "timeout: 5s}", "timeout: 5s, cluster-manual-failover-timeout: 3s}"),
    # A restarted primary overwrote its replica's newer data.
    "402731e/clients/quick_restart": ("client-lost-writes is 0", "timeout: 15s}", "timeout: 15s, cluster-data-check-timeout: 0s}"),
    # A restarted primary gave up waiting for a replica that might have newer data.
    "674ea31/regression/empty_replica": ("not ok at 74.5s", "timeout: 2s}", "timeout: 2s, cluster-data-check-timeout: 15s}"),
    "674ea31/regression/foreign_heir": ("not covered at 120s", *OLD_WAIT),
    "674ea31/restart/crash_with_dead_replica": ("not served at 126s", "shard: 1}", "shard: 1, config: {cluster-data-check-timeout: 15s}}"),
    # A successor that could not save its claim accepted writes, and lost them.
    "cbe9d7f/leases/forced_successor_unheard": ("client-lost-writes is 0",
                                                "22.1s, for: 14s, fault: disk-full", "22.3s, for: 14s, fault: partition, mode: bus"),

    # These no longer reach the situation that they test, so a pass would prove nothing.
    # Both need a replica without data, but a full sync does not wait 5 s any more.
    "402731e/operators/forced_heir": ("client-lost-writes is 0", *SYNC_DELAY),
    "402731e/regression/foreign_heir": ("promoted happened once", *SYNC_DELAY, *OLD_WAIT),
    # It needs the replica that was cut off to take over, as in 0.3.0. The one with the longer log does, so the second partition would
    # separate node 2 from itself. scenarios/sync/one_shard.yaml forces the original order.
    "cbe9d7f/sync/one_shard": ("hit no node", "{role: primary}, {node: 2}", "{role: primary}, {node: 1}"),

    # Its pass was wrong: it kills all copies of two shards, whose acknowledged writes no client can read again.
    "f7496e9/sync/without_voters": ("a shard that is down at the end has lost writes", "invariant: no_lost_write", "invariant: all"),
}
# Valkey still behaves as these expect.
PASS_AS_VALKEY = ("358e2e1/operators/failover_again", "402731e/clients/quick_restart", "402731e/operators/forced_heir")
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
        self.assertEqual({name.split("/")[0] for name in self.released}, {folder.parent.name for folder in HERE.glob("*/stored")})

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

    def test_outdated_scenarios_miss_only_the_stated_expectation_and_pass_when_edited(self):
        for name, (reason, *edits) in OUTDATED.items():
            with self.subTest(name):
                text = self.released[name]
                done = subprocess.run([program, "run", "--json", "-"], input=text, capture_output=True, text=True, check=False)
                report = json.loads(done.stdout)
                self.assertEqual(report["violations"], [])
                self.assertEqual([reason in one for one in report["reasons"]], [True], report["reasons"])
                for old, new in zip(edits[::2], edits[1::2]):
                    text = text.replace(old, new)
                self.assert_exit_code(0, text, "run", "--brief")

    def test_some_outdated_scenarios_pass_unchanged_with_the_rules_of_valkey(self):
        for name in PASS_AS_VALKEY:
            with self.subTest(name):
                self.assert_exit_code(0, self.released[name], "run", "--brief", "--rules", "valkey-9.1")


if __name__ == "__main__":
    program = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main(verbosity=2)
