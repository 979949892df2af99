#!/usr/bin/env python3
"""Measures what --app costs: the CPU time of a virtual minute with a failover, for Python and Node at two request rates.

tests/interop/preset_libraries.py installs the libraries, and needs micromamba, npm and Node.js 26.
"""

import argparse
import json
import pathlib
import resource
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "interop"))

import case  # noqa: E402
from preset_libraries import Program, program_of  # noqa: E402

SCENARIO = {"version": 1, "name": "minute", "cluster": {"shards": 3, "config": {"cluster-node-timeout": "5s"}}, "duration": "60s",
            "timeline": [{"at": "20s", "fault": "kill", "target": {"node": 0}}]}


def cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(command: list[str]) -> tuple[float, float]:
    """Returns the CPU time and the wall time of a run, with its guests."""
    cpu_before_s, began_s = cpu_s(), time.monotonic()
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{shlex.join(command)} did not pass:\n{done.stdout}{done.stderr}")
    return cpu_s() - cpu_before_s, time.monotonic() - began_s


def options_of(program: Program, rate: int) -> list[str]:
    variables = [f"--app-env={name}={value}" for name, value in program.environment.items()]
    return ["--app", shlex.join([*program.arguments, str(rate)]), *variables]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("simulator", type=pathlib.Path)
    parser.add_argument("--rounds", type=int, default=3, help="runs of which the median is shown")
    arguments = parser.parse_args()
    case.programs["simulator"] = str(arguments.simulator.resolve())
    print(f"{'library':12}{'requests/s':>12}{'CPU s':>8}{'x real time':>13}")
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(SCENARIO, file)
        file.flush()
        for preset in ("redis-py-5", "ioredis-5"):
            try:
                program = program_of(preset)
            except unittest.SkipTest as reason:
                print(f"{preset}: {reason}")
                continue
            for rate in (20, 1000):
                command = [case.programs["simulator"], "run", file.name, *options_of(program, rate)]
                cpu, wall = zip(*(measure(command) for _ in range(arguments.rounds)))
                print(f"{preset:12}{rate:12}{statistics.median(cpu):8.1f}{60 / statistics.median(wall):13.1f}", flush=True)


if __name__ == "__main__":
    main()
