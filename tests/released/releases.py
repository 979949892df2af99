"""Finds the recorded files of all releases, so that a new release needs only a new directory."""

import functools
import pathlib
import re
import subprocess
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
LATEST, LATEST_VERSION = "674ea31", "0.6.0"


def for_each(pattern):
    """Decorates a test to run as one subtest for each path that matches `pattern` in any release's directory.

    Paths below data/ are unpacked from data.tar.xz for this test alone, so it may change them.
    """
    def decorate(test):
        @functools.wraps(test)
        def run(self):
            root = HERE
            if pattern.startswith("data/"):
                root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=self.place)))
                for archive in HERE.glob("*/data.tar.xz"):
                    (root / archive.parent.name).mkdir()
                    # Unlike tarfile, tar keeps the exact times of the files, to which a marker of the chart refers.
                    subprocess.run(["tar", "-xf", archive, "-C", root / archive.parent.name], check=True)
            paths = sorted(root.glob(f"*/{pattern}"))
            self.assertTrue(paths, f"no release has {pattern}")
            for path in paths:
                with self.subTest(str(path.relative_to(root))):
                    test(self, path)
        return run
    return decorate


def move_nodes(directory, new_port):
    """Gives each node in the directory's nodes.conf the port `new_port(old one)`, since another test may have the old one."""
    table = directory / "nodes.conf"
    table.write_text(re.sub(r":(\d+)@\d+", lambda old: f":{(port := new_port(int(old[1])))}@{port + 10000}", table.read_text()))
