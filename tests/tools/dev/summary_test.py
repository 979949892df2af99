"""The summary of `tools/dev test` finds every kind of skip in what ctest really writes."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

SUMMARY = pathlib.Path(__file__).resolve().parents[3] / "tools/workflow/test_summary.py"
CASES = '''
import unittest
class Test(unittest.TestCase):
    def test_passes(self): pass
    def test_plain(self): self.skipTest("needs a <GPU>")
    def test_noisy(self):
        """Has a description."""
        print("output", flush=True)
        self.skipTest("needs a <GPU>")
unittest.main(verbosity={})
'''
PROGRAMS = {
    "passes": "print('3 keys skipped')",
    "whole": "print('skipped: needs root'); raise SystemExit(77)",
    "cases": CASES.format(2),
    "quiet": CASES.format(1),
    "gtest": r"print('a_test.cc:7: Skipped\nneeds more memory\n[  SKIPPED ] 1 test.')",
}
SKIPS = """Skipped:
  cases: needs a <GPU> (2 of its cases)
  gtest: needs more memory (1 of its cases)
  quiet: no reason given (1 of its cases)
  whole: needs root
4 passed, 0 failed, 1 skipped
"""


class Summary(unittest.TestCase):
    def summarize(self, expected_code, expected_skips=None, more_tests=""):
        with tempfile.TemporaryDirectory() as name:
            directory = pathlib.Path(name)
            for test, program in PROGRAMS.items():
                (directory / f"{test}.py").write_text(program)
                more_tests += f"\nadd_test({test} {sys.executable} {test}.py)\nset_tests_properties({test} PROPERTIES SKIP_RETURN_CODE 77)"
            (directory / "CTestTestfile.cmake").write_text(more_tests)
            subprocess.run(["ctest", "--output-junit", "results.xml"], cwd=directory, capture_output=True, check=False)
            (directory / "skips").write_text(expected_skips or "")
            options = ["--expected-skips", "skips"] if expected_skips else []
            done = subprocess.run([sys.executable, SUMMARY, ".", *options], cwd=directory, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, expected_code, done.stdout + done.stderr)
        return done.stdout

    def test_it_ends_with_the_skips_and_their_reasons(self):
        self.assertEqual(self.summarize(0)[-len(SKIPS):], SKIPS)

    def test_only_listed_skips_are_accepted(self):
        others = "# A comment.\n\ngtest: needs\nquiet: no reason\nwhole: needs root\n"
        self.summarize(0, others + "cases: needs a")
        self.assertIn("Failed:\n  skip is not in skips: cases: needs a <GPU>", self.summarize(1, others + "cases: another reason"))

    def test_a_missing_program_is_a_failure(self):
        text = self.summarize(1, more_tests="add_test(absent /nonexistent)\nadd_test(fails false)")
        self.assertIn("Failed:\n  absent\n  fails\n4 passed, 2 failed, 1 skipped\n", text)


if __name__ == "__main__":
    unittest.main(verbosity=2)
