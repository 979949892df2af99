#!/usr/bin/env python3
"""After how many runs the fuzzer finds each planted bug, and how small the finding gets.

Prints a row of a table for each bug. A run counts if it fails with the bug and passes without it. With --together, one campaign has
all the named bugs, and each finding is replayed with one at a time; that is much faster for rare ones.
"""

import argparse
import pathlib
import re
import shutil
import statistics
import subprocess
import tempfile
import time

# Where a bug cannot show in the usual campaign, that of 3 to 10 nodes with our rules and within the promise.
OPTIONS = {
    "--beyond": ["R-12921", "R-7287", "V-1191", "V-2788", "data-age-ignored", "epochs-unbounded", "forget-without-blacklist",
                 "takeover-without-epoch"],
    "--data": ["restart-unchecked"],
    "--procedures --sync": ["sync-seats-without-majority"],
    "--nodes 20..30": ["R-2285"],
    "--nodes 3..24": ["empty-claim-believed"],
    # A later rule of ours makes up for these.
    "--rules valkey-8.0": ["R-7395", "V-461"],
    "--rules valkey-9.0": ["V-1009"],
}
# From this one on, `list bugs` has those of the data plane.
FIRST_DATA_BUG = "aof-keeps-old-data"
# And from this one on, those of synchronous replication.
FIRST_SYNC_BUG = "sync-all-copies"


def run(*command):
    result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    return result.returncode, result.stdout


def control_of(finding):
    control = finding.with_name("control.txt")
    control.write_text(re.sub(r"(?m)^rules: \{base: ([^,]+),.*$", r"rules: \1", finding.read_text(encoding="utf-8")), encoding="utf-8")
    return control


def passes_without_bug(program, finding):
    # 3 is inconclusive: a line of the timeline has hit no node.
    return run(program, "run", "--quiet", control_of(finding))[0] in (0, 3)


def find(program, bugs, options, seeds, folder):
    """Yields each bug that is found, with the number of the first run that shows it and that run's file."""
    if "--data" not in options and "--sync" not in options:
        options += " --protocol" + ("" if "--nodes" in options else " --nodes 3..14")
    left = list(bugs)
    first = 1
    while left and first <= seeds:
        findings = folder / str(first)
        _, text = run(program, "fuzz", "--bugs", ",".join(left), "--fail-fast", "--quiet", "--seeds", f"{first}..{seeds}", "--findings",
                      findings, *options.split())
        before = re.search(r"the first after (\d+)", text)
        if not before:
            break
        number, finding = first + int(before.group(1)), next(findings.glob("*.yaml"))
        for bug in list(left) if passes_without_bug(program, finding) else []:
            if run(program, "run", "--quiet", "--bugs", bug, control_of(finding))[0] == 1:
                left.remove(bug)
                yield bug, number, finding
        first = number + 1


def shrink(program, finding):
    """Nodes and events that are left, and the seconds that it took."""
    begin = time.monotonic()
    _, text = run(program, "shrink", "--quiet", finding, "--out", finding.with_name("small.yaml"))
    nodes, events = re.search(r"to (\d+) nodes? and (\d+) events?, in", text).groups()
    return int(nodes), int(events), time.monotonic() - begin


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("bugs", nargs="*")
    parser.add_argument("--seeds", type=int, default=20_000)
    parser.add_argument("--no-shrink", action="store_true", help="only count the runs")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--keep", type=pathlib.Path, help="a directory for the findings, such as tests/fuzz/planted")
    mode.add_argument("--together", action="store_true", help="plant all bugs that need the same options at once")
    arguments = parser.parse_intermixed_args()
    listed = run(arguments.program, "list", "bugs")[1].splitlines()
    names = [line.split()[0] for line in listed]
    data_bugs = names[names.index(FIRST_DATA_BUG):]
    sync_bugs = names[names.index(FIRST_SYNC_BUG):]
    campaigns = {}
    for bug in arguments.bugs or names:
        usual = "--sync" if bug in sync_bugs else "--data" if bug in data_bugs else ""
        options = next((words for words, bugs in OPTIONS.items() if bug in bugs), usual)
        campaigns.setdefault((options, "" if arguments.together else bug), []).append(bug)
    shrunk = []
    for (options, _), bugs in campaigns.items():
        with tempfile.TemporaryDirectory() as folder:
            for bug, number, finding in find(arguments.program, bugs, options, arguments.seeds, pathlib.Path(folder)):
                bugs.remove(bug)
                if arguments.keep:
                    shutil.copy(finding, arguments.keep / f"{bug}.yaml")
                size = ""
                if not arguments.no_shrink and not arguments.together:
                    shrunk.append(shrink(arguments.program, finding))
                    size = f" {shrunk[-1][0]} | {shrunk[-1][1]} |"
                how = ", ".join(f"`{word}`" for word in (finding.name.rsplit("_", 1)[0], options) if word)
                print(f"| {bug} | {number:,} | {how} |{size}", flush=True)
        for bug in bugs:
            print(f"| {bug} | not in {arguments.seeds:,} | |", flush=True)
    if shrunk:
        nodes, events, seconds = zip(*shrunk)
        print(f"{len(shrunk)} found; shrunk to a median of {statistics.median(nodes):g} nodes and {statistics.median(events):g} events, "
              f"each within {max(seconds):.0f} s")


if __name__ == "__main__":
    main()
