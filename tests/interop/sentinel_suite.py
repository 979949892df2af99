#!/usr/bin/env python3
"""Runs Valkey's Sentinel test suite, with real Sentinels that manage the given server, and counts the steps that pass.

The suite runs unchanged, in a copy and a network namespace of its own. The server is started through a link named valkey-server. The
exit code is the suite's. It needs tclsh, unshare and ip.
"""

import argparse
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("server", type=pathlib.Path, help="gossamer-server, or Valkey for comparison")
    parser.add_argument("source", type=pathlib.Path, help="a tree of Valkey 9.1 with its tests")
    parser.add_argument("programs", type=pathlib.Path, help="the directory of Valkey's programs")
    parser.add_argument("--single", metavar="PATTERN", help="only the units that match")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        tree = pathlib.Path(directory)
        shutil.copytree(options.source / "tests", tree / "tests")
        (tree / "src").mkdir()
        (tree / "src/valkey-server").symlink_to(options.server.resolve())
        for name in ("cli", "benchmark", "check-aof", "check-rdb"):
            (tree / f"src/valkey-{name}").symlink_to(options.programs.resolve() / f"valkey-{name}")
        sentinel = tree / "src/valkey-sentinel"
        sentinel.write_text(f'#!/bin/sh\nexec {shlex.quote(str(options.programs.resolve() / "valkey-server"))} "$@" --sentinel\n')
        sentinel.chmod(0o755)
        words = ["unshare", "--net", *(["--map-root-user"] if os.geteuid() else []), "sh", "-c", 'ip link set lo up && exec "$@"', "-",
                 "tclsh", "tests/sentinel/run.tcl", *(["--single", options.single] if options.single else [])]
        with subprocess.Popen(words, cwd=tree, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              errors="replace", env={**os.environ, "TERM": "dumb"}) as suite:
            outcomes = []
            for line in suite.stdout:
                print(line, end="", flush=True)
                outcomes += re.findall(r"\b(OK|FAILED)\b", line)[:1]
    print(f"{outcomes.count('OK')} of {len(outcomes)} steps pass")
    sys.exit(suite.returncode)


if __name__ == "__main__":
    main()
