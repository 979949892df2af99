#!/usr/bin/env python3
"""Runs the restart tables in scenarios/restart_table, from the root of the repository.

Every cell has to pass, except those that open.txt lists. With --valkey, the asynchronous table runs under Valkey's rules and on its
binary instead, and each cell has to end with the same data on both.
"""

import argparse
import dataclasses
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from typing import Any

TABLES = pathlib.Path("scenarios/restart_table")
# The two engines draw other latencies, so a restart can take up to a second of the tables' writes more on one of them.
WRITES_PER_SECOND = 12
MOST_LINES = 20

Run = dict[str, Any]


@dataclasses.dataclass
class OpenFailure:
    """A line of open.txt: a table, and the labels that each named axis may have."""

    text: str
    failures: int = 0

    def covers(self, table: str, cell: dict[str, str]) -> bool:
        name, *axes = self.text.split()
        return name == table and all(cell[axis] in labels.split("|") for axis, labels in (one.split("=") for one in axes))


def cell_text(run: Run) -> str:
    return ",".join(f"{axis}={label}" for axis, label in run["cell"].items())


def sweep(arguments: argparse.Namespace, table: str, *options: str) -> list[Run]:
    with tempfile.TemporaryDirectory() as directory:
        out = pathlib.Path(directory, "runs.jsonl")
        command = [arguments.program, "sweep", str(TABLES / f"{table}.yaml"), "--out", str(out), "--jobs", str(os.cpu_count())]
        command += ["--shard", arguments.shard, "--progress", "auto" if sys.stderr.isatty() else "none", *options]
        code = subprocess.run(command, stdout=subprocess.DEVNULL, check=False).returncode
        # 1 and 3 say that some runs have not passed.
        if code not in (0, 1, 3):
            sys.exit(f"{' '.join(command)}: exit code {code}")
        return [json.loads(line) for line in out.read_text(encoding="utf-8").splitlines()]


def check_server(arguments: argparse.Namespace) -> list[str]:
    lines = (TABLES / "open.txt").read_text(encoding="utf-8").splitlines()
    known = [OpenFailure(line) for line in lines if line and not line.startswith("#")]
    problems = []
    for table in ("sync_three",) if arguments.three else ("sync", "async"):
        runs = sweep(arguments, table)
        failed = [run for run in runs if run["verdict"] != "pass"]
        before = len(problems)
        for run in failed:
            causes = [one for one in known if one.covers(table, run["cell"])]
            for one in causes:
                one.failures += 1
            if not causes:
                problems.append(f"{run['verdict']}: gossamer-sim run {TABLES}/{table}.yaml --cell {cell_text(run)}")
        new = len(problems) - before
        print(f"{table}: {len(runs) - len(failed)} of {len(runs)} cells pass; {len(failed) - new} known failures, {new} new ones")
    if arguments.shard == "1/1" and not arguments.three:
        problems += [f"no cell fails any more; remove from open.txt: {one.text}" for one in known if one.failures == 0]
    return problems


def data_difference(model: dict[str, Any], binary: dict[str, Any]) -> str:
    for figure, tolerance in (("client_lost_writes", WRITES_PER_SECOND), ("emptied_shards", 0), ("never_recovers", 0)):
        ours, theirs = model[figure], binary[figure]
        if ours != theirs and (ours is None or theirs is None or abs(ours - theirs) > tolerance):
            return f"{figure} is {ours} under the rules and {theirs} on the binary"
    return ""


def check_rules(arguments: argparse.Namespace) -> list[str]:
    valkey = shutil.which(arguments.valkey)
    if valkey is None:
        sys.exit(f"{arguments.valkey} was not found; give the path of valkey-server after --valkey")
    version = re.search(r"^Valkey server v=(\d+\.\d+)", subprocess.check_output([valkey, "--version"], text=True))
    if version is None:
        sys.exit(f"{valkey} is not valkey-server")
    rules = f"valkey-{version[1]}"
    model = {cell_text(run): run["figures"] for run in sweep(arguments, "async", "--rules", rules)}
    binary = {cell_text(run): run["figures"] for run in sweep(arguments, "async", "--binary", valkey)}
    problems = [f"{cell}: {text}" for cell in model if (text := data_difference(model[cell], binary[cell]))]
    print(f"async: {len(model) - len(problems)} of {len(model)} cells end with the same data under {rules} and on {valkey}")
    return problems


def part_of_commit(parts: int) -> int:
    """Successive commits take successive parts."""
    count = subprocess.run(["sh", "-c", "git rev-list --count HEAD"], capture_output=True, text=True, check=False).stdout
    return int(count or 0) % parts + 1


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="gossamer-sim")
    parser.add_argument("--shard", default="1/1", metavar="I/N", help="run part I of N; with N alone, the commit selects the part")
    parser.add_argument("--three", action="store_true", help="run the table of a synchronous shard with three members instead")
    parser.add_argument("--valkey", nargs="?", const="valkey-server", metavar="PROGRAM", help="compare with this server")
    arguments = parser.parse_args()
    if arguments.shard.isdigit() and int(arguments.shard) > 0:
        arguments.shard = f"{part_of_commit(int(arguments.shard))}/{arguments.shard}"
        print(f"part {arguments.shard}")
    problems = check_rules(arguments) if arguments.valkey else check_server(arguments)
    for problem in problems[:MOST_LINES]:
        print(problem)
    if len(problems) > MOST_LINES:
        print(f"and {len(problems) - MOST_LINES} more")
    sys.exit(1 if problems else 0)


if __name__ == "__main__":
    main()
