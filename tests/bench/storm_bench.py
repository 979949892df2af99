#!/usr/bin/env python3
"""Measures what servers and clients add to the 2000-node storm, and what the loss of a zone adds to its memory.

Each figure is a ratio of two commands that take turns, as in builds_bench.py. With --base, it also compares the fuzzers of the data
plane, and the storm without clients, with another build.

    storm_bench.py NEW                     3 minutes
    storm_bench.py NEW --base OLD          7 minutes
"""

import argparse
import pathlib
import re
import signal
import sys
import tempfile

from builds_bench import Cost, compare

STORM = pathlib.Path(__file__).resolve().parents[2] / "scenarios/storm/ten_percent_clients.yaml"


def replaced(text: str, pattern: str, replacement: str) -> str:
    result, count = re.subn(pattern, replacement, text, flags=re.MULTILINE)
    if count == 0:
        sys.exit(f"{STORM} has nothing that matches {pattern}")
    return result


def write_scenarios(folder: pathlib.Path, shards: int) -> dict[str, str]:
    """Returns the paths of the storm with clients, without them, and without them and with a zone lost."""
    clients = replaced(STORM.read_text(), r"shards: \d+$", f"shards: {shards}")
    clients = replaced(clients, r"^expect:\n(?: .*\n)+", "")
    plain = replaced(clients, r"^workload: .*\n", "")
    zone = replaced(plain, r"fault: kill, .*", "fault: host-loss, target: {zone: a}}")
    paths = {}
    for name, text in (("clients", clients), ("plain", plain), ("zone", zone)):
        path = folder / f"{name}.yaml"
        path.write_text(text)
        paths[name] = str(path)
    return paths


def show(what: str, first: float, second: float, unit: str) -> None:
    print(f"{what:<52} {first / second:5.2f}   {first:,.1f} against {second:,.1f} {unit}", flush=True)


def show_time_and_memory(what: str, first: Cost, second: Cost) -> None:
    show(f"{what}: wall time", first.wall_s, second.wall_s, "s")
    show(f"{what}: CPU time", first.cpu_s, second.cpu_s, "s")
    show(f"{what}: memory", first.memory_mib, second.memory_mib, "MiB")


def compare_builds(program: str, base: str, plain: str, folder: pathlib.Path, seeds: int) -> None:
    new, old = compare([program, "run", plain], [base, "run", plain], 1)
    show_time_and_memory("without clients / the base", new, old)
    for mode, runs in (("--data", 4 * seeds), ("--sync", seeds)):
        fuzz = ["fuzz", mode, "--seeds", f"1..{runs}", "--jobs", "1", "--findings", str(folder / "findings")]
        new, old = compare([program, *fuzz], [base, *fuzz], 2)
        show(f"fuzz {mode} / the base: runs per CPU-second", runs / new.cpu_s, runs / old.cpu_s, "runs")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--base", help="the gossamer-sim to compare with")
    parser.add_argument("--shards", type=int, default=666)
    parser.add_argument("--seeds", type=int, default=150, help="of fuzz --sync; fuzz --data gets four times as many")
    options = parser.parse_args()
    if options.shards < 4 or options.seeds < 1:
        parser.error("--shards must be at least 4, and --seeds at least 1")
    program = str(pathlib.Path(options.program).resolve())
    # A stopped process would stay for ever.
    for ending in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGQUIT):
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        paths = write_scenarios(folder, options.shards)
        plain, clients = compare([program, "run", paths["plain"]], [program, "run", paths["clients"]], 2.5)
        show_time_and_memory("with clients / without", clients, plain)
        plain, zone = compare([program, "run", paths["plain"]], [program, "run", paths["zone"]], 4)
        show_time_and_memory("zone lost / a tenth killed", zone, plain)
        if options.base:
            compare_builds(program, str(pathlib.Path(options.base).resolve()), paths["plain"], folder, options.seeds)


if __name__ == "__main__":
    main()
