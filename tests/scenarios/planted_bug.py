#!/usr/bin/env python3
"""A scenario finds the bug of its line "# Fails with: NAME": planted_bug.py PROGRAM run [OPTION]... FILE."""

import re
import subprocess
import sys


def main():
    command = sys.argv[1:]
    file = command[-1]
    with open(file, encoding="utf-8") as text:
        bugs = re.findall(r"^# Fails with: (\S+)$", text.read(), re.MULTILINE)
    if len(bugs) != 1:
        sys.exit(f"{file}: {len(bugs)} lines '# Fails with: NAME', expected one")
    code = subprocess.run([*command, "--quiet", "--bugs", bugs[0]], check=False).returncode
    if code != 1:
        sys.exit(f"{file}: exit code {code} with {bugs[0]}, expected 1")


if __name__ == "__main__":
    main()
