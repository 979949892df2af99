#!/usr/bin/env python3
"""Summarizes ctest's JUnit files: the slowest tests, what was skipped and why, and what failed.

ctest counts a program as passed even if it has skipped some of its cases, so those are read from the program's output.
Exits with 1 if a test has failed or a skip was not expected.
"""

import argparse
import collections
import pathlib
import re
import sys
from typing import NamedTuple
from xml.etree import ElementTree

SLOWEST_SHOWN = 5
# How unittest and GoogleTest give the reason for a skipped case, and how they count such cases.
CASE_REASON = re.compile(r"(?:^|\.\.\. )skipped ['\"](.*)['\"]$|:\d+: Skipped\n(.*)", re.MULTILINE)
CASE_COUNT = re.compile(r"^(?:OK|FAILED) \(.*skipped=\d|^\[  SKIPPED \] \d", re.MULTILINE)
NO_REASON = "no reason given"


class Result(NamedTuple):
    name: str
    outcome: str  # passed, failed or skipped
    duration_s: float
    skip_reasons: list[str]  # one for the whole test, or one for each skipped case


def parse_result(test: ElementTree.Element) -> Result:
    output = test.findtext("system-out", "").strip()
    # ctest also marks a test as skipped if its program is missing.
    if test.find("skipped[@message='SKIP_RETURN_CODE=77']") is not None:
        outcome = "skipped"
        lines = output.splitlines()
        explanations = [line for line in lines if "skipped" in line] or lines or [NO_REASON]
        reasons = [explanations[-1].split("skipped: ", 1)[-1]]
    else:
        outcome = "passed" if test.get("status") == "run" else "failed"
        reasons = ["".join(groups) or NO_REASON for groups in CASE_REASON.findall(output)]
        if not reasons and CASE_COUNT.search(output):
            reasons = [NO_REASON]
    return Result(test.attrib["name"], outcome, float(test.attrib["time"]), reasons)


def read_expected(path: pathlib.Path) -> tuple[str, ...]:
    return tuple(line for line in path.read_text(encoding="utf-8").splitlines() if line.strip() and not line.startswith("#"))


def print_list(title: str, lines: list[str]) -> None:
    print(f"{title}:" if lines else f"{title}: none", *lines, sep="\n  ")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=pathlib.Path, help="holds the files of ctest --output-junit")
    parser.add_argument("--expected-skips", type=pathlib.Path, help="lines 'TEST: start of the reason'; any other skip is an error")
    arguments = parser.parse_args()
    results = sorted(parse_result(test) for file in arguments.directory.glob("*.xml") for test in ElementTree.parse(file).iter("testcase"))

    print()
    slowest = sorted(results, key=lambda result: -result.duration_s)[:SLOWEST_SHOWN]
    print_list("Slowest", [f"{result.name}: {result.duration_s:.0f} s" for result in slowest])
    skips = [f"{result.name}: {reason}" + ("" if result.outcome == "skipped" else f" ({count} of its cases)")
             for result in results for reason, count in collections.Counter(result.skip_reasons).items()]
    print_list("Skipped", skips)
    problems = [result.name for result in results if result.outcome == "failed"]
    if arguments.expected_skips:
        expected = read_expected(arguments.expected_skips)
        problems += [f"skip is not in {arguments.expected_skips}: {skip}" for skip in skips if not skip.startswith(expected)]
    if problems:
        print_list("Failed", problems)
    counts = collections.Counter(result.outcome for result in results)
    print(f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
