""".ci/run runs its required steps whatever time is left, and only the time limit excuses another step.

ci_test.py [unittest arguments]. Scripts stand in for tools/dev and for timeout.
"""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[3]
DEV = """#!/bin/sh
echo "$*" >>calls
if [ "$*" = "$FAILING" ]; then echo '1/1 Test #1: one ***Failed'; exit 1; fi
"""
TIMEOUT = """#!/bin/sh
shift 3
"$@"
code=$?
case "$*" in *"tools/dev $STOPPED") exit 124 ;; esac
exit $code
"""
REQUIRED = ["test", "install-deps", "test --data", "test --rest", "tidy --commits 1", "test --tsan", "test --asan-programs"]


class Steps(unittest.TestCase):
    def run_ci(self, code, minutes=50, failing="none", stopped="none"):
        """Returns the arguments of each call of tools/dev, and the summary."""
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(SOURCE / ".ci", root / ".ci")
        for name, text in (("tools/dev", DEV), ("bin/timeout", TIMEOUT), ("bin/git", "#!/bin/sh\necho 1\n")):
            (root / name).parent.mkdir(exist_ok=True)
            (root / name).write_text(text)
            (root / name).chmod(0o755)
        environment = {"PATH": f"{root}/bin:{os.environ['PATH']}", "CI_MINUTES": str(minutes), "FAILING": failing, "STOPPED": stopped}
        done = subprocess.run([root / ".ci/run"], env=environment, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        calls = (root / "calls").read_text().splitlines()
        # The build runs beside other steps, but must have ended before its programs are tested.
        self.assertLess(calls.index("build --sanitizers"), calls.index("test --tsan"))
        calls.remove("build --sanitizers")
        return calls, done.stdout.split("##### summary")[1]

    def test_with_enough_time_all_steps_run(self):
        calls, _ = self.run_ci(0)
        self.assertEqual(calls[:-1], [*REQUIRED, "test --asan-server"])

    def test_without_time_the_required_steps_run(self):
        calls, summary = self.run_ci(0, minutes=0)
        self.assertEqual(calls, [*REQUIRED, "test --slow 0"])
        self.assertIn("asan-server DID NOT RUN", summary)

    def test_a_failure_of_any_step_fails_the_run(self):
        for failing in ("test --data", "test --tsan", "test --asan-programs"):
            self.run_ci(1, minutes=0, failing=failing)
        self.run_ci(1, failing="test --asan-server")

    def test_a_stopped_step_is_reported_and_hides_no_failure(self):
        stopped = "test --asan-server"
        self.assertIn("asan-server WAS STOPPED", self.run_ci(0, stopped=stopped)[1])
        self.assertIn("asan-server FAILED", self.run_ci(1, stopped=stopped, failing=stopped)[1])
        self.run_ci(1, stopped=stopped, failing="test --data")


if __name__ == "__main__":
    unittest.main(verbosity=2)
