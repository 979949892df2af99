"""Finds the recorded files of all releases, so that a new release needs only a new directory."""

import functools
import pathlib

HERE = pathlib.Path(__file__).resolve().parent
LATEST = "674ea31"  # 0.6.0


def for_each(pattern):
    """Decorates a test to run as one subtest for each path that matches `pattern` in any release's directory."""
    def decorate(test):
        @functools.wraps(test)
        def run(self):
            paths = sorted(HERE.glob(f"*/{pattern}"))
            self.assertTrue(paths, f"no release has {pattern}")
            for path in paths:
                with self.subTest(str(path.relative_to(HERE))):
                    test(self, path)
        return run
    return decorate
