#!/usr/bin/env python3
"""A scenario passes, and seed 1 gives the stored digest: verdict_and_digest.py PROGRAM run [OPTION]... scenarios/FILE.

One run checks both, unless the scenario has another seed.
"""

import pathlib
import re
import subprocess
import sys


def run(*options):
    return subprocess.run([*sys.argv[1:], *options], stdout=subprocess.PIPE, text=True, check=False)


def main():
    file = pathlib.Path(sys.argv[-1])
    digests = pathlib.Path("scenarios/digests.txt").read_text(encoding="utf-8")
    stored = re.search(rf"^{re.escape(str(file.relative_to('scenarios')))} 1 (\w+)$", digests, re.MULTILINE)
    if not stored:
        sys.exit(f"{file}: no stored digest; run gossamer-sim digests --check scenarios/digests.txt --update")
    done = run()
    if done.returncode != 0:
        sys.exit(f"{done.stdout}\n{file}: exit code {done.returncode}, expected 0")
    if "--seed" not in sys.argv and re.search(r"^seeds?: (?!1$)", file.read_text(encoding="utf-8"), re.MULTILINE):
        done = run("--seed", "1")
    if f"Digest: {stored[1]}\n" not in done.stdout:
        sys.exit(f"{done.stdout}\n{file}: expected the digest {stored[1]} for seed 1")


if __name__ == "__main__":
    main()
