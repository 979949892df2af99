#!/usr/bin/env python3
"""Compares two builds of gossamer-sim on one command, and prints how many times faster the first is.

A shared machine changes its speed by a quarter from one minute to the next. So both builds run together, and take turns in slices of
a fraction of a second, while the other one is stopped. The slices of the slower build are made longer, so that both end together.
The exit code is 1 if they print different digests.

    builds_bench.py NEW --base OLD                    the 2000-node storm
    builds_bench.py NEW --base OLD -- fuzz --seeds 1..200 --jobs 1
"""

import argparse
import dataclasses
import os
import pathlib
import re
import select
import shlex
import signal
import statistics
import subprocess
import sys
import tempfile
import time

STORM = pathlib.Path(__file__).resolve().parents[2] / "scenarios/storm/ten_percent_2000.yaml"
SLICE_S = 0.4
PASSED, INCONCLUSIVE = 0, 3


@dataclasses.dataclass
class Cost:
    wall_s: float = 0
    cpu_s: float = 0
    memory_mib: float = 0
    digests: tuple[str, ...] = ()


class Run:
    """A process that runs only during advance()."""

    def __init__(self, command: list[str]) -> None:
        self.cost = Cost()
        self.ended = False
        self._command = command
        self._output = tempfile.TemporaryFile("w+")
        self._process = subprocess.Popen(command, stdout=self._output, stderr=subprocess.STDOUT, start_new_session=True)
        self._exit = os.pidfd_open(self._process.pid)
        os.killpg(self._process.pid, signal.SIGSTOP)

    def advance(self, slice_s: float) -> None:
        if self.ended:
            return
        began = time.monotonic()
        os.killpg(self._process.pid, signal.SIGCONT)
        self.ended = bool(select.select([self._exit], [], [], slice_s)[0])
        if not self.ended:
            os.killpg(self._process.pid, signal.SIGSTOP)
        self.cost.wall_s += time.monotonic() - began
        if self.ended:
            self._collect()

    def _collect(self) -> None:
        _, status, usage = os.wait4(self._process.pid, 0)
        self._process.returncode = os.waitstatus_to_exitcode(status)
        self._output.seek(0)
        text = self._output.read()
        if self._process.returncode not in (PASSED, INCONCLUSIVE):
            sys.exit(f"{shlex.join(self._command)} ended with {self._process.returncode}:\n{text[-2000:]}")
        self.cost.cpu_s = usage.ru_utime + usage.ru_stime
        self.cost.memory_mib = usage.ru_maxrss / 1024
        self.cost.digests = tuple(re.findall(r"\b[0-9a-f]{32}\b", text))

    def close(self) -> None:
        if not self.ended:
            os.killpg(self._process.pid, signal.SIGKILL)
            self._process.wait()
        os.close(self._exit)
        self._output.close()


def compare(new: list[str], base: list[str], expected_ratio: float) -> tuple[Cost, Cost]:
    runs: list[Run] = []
    try:
        for command in (new, base):
            runs.append(Run(command))
        while not all(run.ended for run in runs):
            runs[0].advance(SLICE_S)
            runs[1].advance(SLICE_S * expected_ratio)
    finally:
        for run in runs:
            run.close()
    return runs[0].cost, runs[1].cost


def summary(ratios: list[float]) -> str:
    return f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--base", required=True, help="the gossamer-sim to compare with")
    parser.add_argument("--rounds", type=int, default=3)
    own = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    options = parser.parse_args(sys.argv[1:own])
    arguments = sys.argv[own + 1:] or ["run", str(STORM)]
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    programs = [os.path.abspath(program) for program in (options.program, options.base)]
    for program in programs:
        if not (os.path.isfile(program) and os.access(program, os.X_OK)):
            parser.error(f"{program} is not a program")
    # A stopped process would stay for ever.
    for ending in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGQUIT):
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    pairs: list[tuple[Cost, Cost]] = []
    ratio = 1.0
    for number in range(1, options.rounds + 1):
        new, base = compare([programs[0], *arguments], [programs[1], *arguments], ratio)
        pairs.append((new, base))
        ratio = base.wall_s / new.wall_s
        print(f"round {number}: {new.wall_s:.1f} s against {base.wall_s:.1f} s, {new.cpu_s:.1f} CPU s against {base.cpu_s:.1f}, "
              f"{new.memory_mib:.0f} MiB against {base.memory_mib:.0f}", flush=True)
    print(f"times faster: {summary([base.wall_s / new.wall_s for new, base in pairs])}")
    print(f"in CPU time:  {summary([base.cpu_s / new.cpu_s for new, base in pairs])}")
    print(f"memory, as a share of the base's: {summary([new.memory_mib / base.memory_mib for new, base in pairs])}")
    if any(new.digests != base.digests for new, base in pairs):
        sys.exit("digests: DIFFERENT")
    print("digests:", "equal" if pairs[0][0].digests else "the command prints none")


if __name__ == "__main__":
    main()
