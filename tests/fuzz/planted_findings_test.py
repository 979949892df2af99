#!/usr/bin/env python3
"""Each finding in tests/fuzz/planted fails with the bug after which it is named, and passes without it. Those in tests/fuzz/fixed were
bugs or false alarms, and pass. Those in tests/fuzz/open show faults that the server still has, and violate the invariant that
their `about` names.

usage: planted_findings_test.py PROGRAM. `planted_bugs.py --keep` writes the files.
"""

import pathlib
import re
import shutil
import sys
import tempfile

from planted_bugs import passes_without_bug, run


def main():
    program = sys.argv[1]
    findings = sorted(pathlib.Path(__file__).with_name("planted").glob("*.yaml"))
    problems = [] if findings else ["no findings"]
    with tempfile.TemporaryDirectory() as folder:
        for finding in findings:
            copy = pathlib.Path(shutil.copy(finding, folder))
            if finding.stem not in finding.read_text(encoding="utf-8") or run(program, "run", "--quiet", copy)[0] != 1:
                problems.append(f"{finding.name} does not fail with its bug")
            if not passes_without_bug(program, copy):
                problems.append(f"{finding.name} fails without its bug")
    for finding in sorted(pathlib.Path(__file__).with_name("fixed").glob("*.yaml")):
        # 3 is inconclusive: the invariant has exempted its only case.
        if run(program, "run", "--quiet", finding)[0] not in (0, 3):
            problems.append(f"{finding.name} fails again")
    for finding in sorted(pathlib.Path(__file__).with_name("open").glob("*.yaml")):
        invariant = re.search(r"about: .(\w+):", finding.read_text(encoding="utf-8"))[1]
        if not re.search(rf'"invariant": "{invariant}",\s+"at_us"', run(program, "run", "--json", finding)[1]):
            problems.append(f"{finding.name} no longer violates {invariant}; if the server was fixed, move it to fixed/")
    print("\n".join(problems) or f"{len(findings)} findings")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
