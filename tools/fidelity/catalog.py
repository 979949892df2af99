#!/usr/bin/env python3
"""Runs the scenarios of the bug catalog on a server binary and on its model, and writes that binary's column of the page.

    tools/fidelity/catalog.py tools/manual/evidence/bugs.md valkey-server --seeds 20

A run reproduces a bug if it fails an expectation or invariant that also fails with the scenario's planted bug ("# Fails with: BUG"), or
the invariant that the scenario names ("# Binaries violate: INVARIANT").
"""

import argparse
import json
import pathlib
import re
import subprocess
import sys
from typing import Any

MODEL_SEEDS = 100
TABLE = re.compile(r"(<!-- binaries: begin[^\n]*\n)(.*?)(<!-- binaries: end)", re.DOTALL)


def run(simulator: str, scenario: pathlib.Path, *options: str) -> Any:
    """Returns the JSON report, or None if the binary lacks a setting of the scenario."""
    done = subprocess.run([simulator, "run", scenario, "--json", "--quiet", *options], capture_output=True, text=True, check=False)
    if "does not have this setting" in done.stderr:
        return None
    if done.returncode not in (0, 1, 3):
        sys.exit(done.stderr)
    return json.loads(done.stdout)


def failures(report: Any) -> set[str]:
    expectations = {one["expect"] for one in report["expectations"] if one["verdict"] == "fail"}
    return (expectations - {"invariant all"}) | {one["invariant"] for one in report["violations"]}


def symptoms_of(simulator: str, scenario: pathlib.Path) -> set[str]:
    notes = dict(re.findall(r"^# (Fails with|Binaries violate): (\S+)$", scenario.read_text(encoding="utf-8"), re.MULTILINE))
    if "Binaries violate" in notes:
        return {notes["Binaries violate"]}
    return failures(run(simulator, scenario, "--bugs", notes["Fails with"]))


def model_share(simulator: str, scenario: pathlib.Path, rules: str, symptoms: set[str]) -> str:
    model = run(simulator, scenario, "--rules", rules, "--seeds", f"1..{MODEL_SEEDS}")
    failed = sum(bool(failures(one) & symptoms) for one in model["runs"])
    return f"({100 * failed // MODEL_SEEDS}%)"


def measure(options: argparse.Namespace, scenario: pathlib.Path) -> tuple[str, str] | None:
    """Returns the heading of the binary's column, and the scenario's cell."""
    symptoms = symptoms_of(options.simulator, scenario)
    result = f"none of {options.seeds}"
    for seed in range(1, options.seeds + 1):
        report = run(options.simulator, scenario, "--binary", options.binary, "--seed", str(seed))
        if report is None:
            return None
        if failures(report) & symptoms:
            result = f"**seed {seed}**"
            break
    share = model_share(options.simulator, scenario, report["rules"], symptoms)
    return report["binary"]["programs"].partition(" (")[0], f"{result} {share}"


def read_columns(table: str) -> dict[str, dict[str, str]]:
    rows = [line.strip("| ").split(" | ") for line in table.splitlines() if line.startswith("| ")]
    return {heading: {row[0]: row[i] for row in rows[1:]} for i, heading in enumerate(rows[0]) if i > 0} if rows else {}


def table_text(names: list[str], columns: dict[str, dict[str, str]]) -> str:
    lines = [f"| Scenario | {' | '.join(columns)} |", "|---" * (len(columns) + 1) + "|"]
    lines += [f"| {name} | {' | '.join(cells.get(name, 'not run') for cells in columns.values())} |" for name in names]
    return "\n".join(lines) + "\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("page", type=pathlib.Path)
    parser.add_argument("binary")
    parser.add_argument("--seeds", type=int, default=20, help="the most seeds to try on the binary")
    parser.add_argument("--only", nargs="+", metavar="SCENARIO", help="keep the other rows")
    parser.add_argument("--simulator", default="build/release/bin/gossamer-sim")
    options = parser.parse_args()
    page = options.page.read_text(encoding="utf-8")
    table = TABLE.search(page)
    if table is None or options.seeds < 1:
        parser.error("expected at least one seed, and a page with '<!-- binaries: begin' and '<!-- binaries: end'")
    columns = read_columns(table[2])
    scenarios = dict(re.findall(r"^\| \[(\w+)\]\((\S+\.yaml)\)", page, re.MULTILINE))
    for name in options.only or scenarios:
        if result := measure(options, options.page.parent / scenarios[name]):
            heading, cell = result
            print(f"{name}: {cell}", flush=True)
            columns.setdefault(heading, {})[name] = cell
        options.page.write_text(page[:table.start(2)] + table_text(list(scenarios), columns) + page[table.end(2):], encoding="utf-8")


if __name__ == "__main__":
    main()
