#!/usr/bin/env python3
"""How many random mutations of the protocol, sync and replication code a short fuzzing campaign catches.

A mutation makes the condition of one `if` always true or always false. All are compiled into one copy of the simulator, and an
environment variable selects one. Prints a row of a table for each. A crash or a hang counts as caught.
"""

import argparse
import os
import pathlib
import random
import re
import subprocess
import tempfile
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Each campaign takes about 45 CPU-seconds.
CAMPAIGNS = {
    "core/cluster/protocol": "--protocol --nodes 3..12 --seeds 1..2560",
    "core/sync": "--sync --seeds 1..128",
    "core/node/sync": "--sync --seeds 1..128",
    "core/replication": "--data --seeds 1..256",
    "core/node/replication": "--data --seeds 1..256",
}
# One line, without a declaration, a planted bug or another rule set.
CONDITION = re.compile(r"^( +if \()((?!.*(?:;.*\) |Bug::|rules\.| = )).+?)(\)(?: \{| (?:return|continue|break)\b.*;)?)$")
SWITCH = """#ifndef MUTATED
#define MUTATED
#include <cstdio>
#include <cstdlib>
inline bool Mutated(int number, bool forced, bool value) {
  static const int chosen = std::atoi(std::getenv("MUTATION"));
  if (number != chosen || forced == value) return value;
  [[maybe_unused]] static const int once = std::fputs("mutation reached\\n", stderr);
  return forced;
}
#endif
"""
HANG_S = 600


class Mutation(NamedTuple):
    path: str
    line: int
    condition: str
    forced: bool
    campaign: str


def choose(seed: int, count: int) -> list[Mutation]:
    rng = random.Random(seed)
    sites = []
    for folder, campaign in CAMPAIGNS.items():
        for path in sorted((ROOT / folder).rglob("*.cc")):
            for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
                match = CONDITION.match(line)
                if match and match[2].count("(") == match[2].count(")"):
                    sites.append(Mutation(str(path.relative_to(ROOT)), number, match[2], rng.random() < 0.5, campaign))
    return rng.sample(sites, count)


def build(mutations: list[Mutation], tree: pathlib.Path) -> pathlib.Path:
    subprocess.run(["git", "clone", "--quiet", ROOT, tree], check=True)
    for path in {one.path for one in mutations}:
        lines = (tree / path).read_text(encoding="utf-8").splitlines()
        for number, one in enumerate(mutations):
            if one.path == path:
                call = rf"\1Mutated({number}, {int(one.forced)}, static_cast<bool>(\2))\3"
                lines[one.line - 1] = CONDITION.sub(call, lines[one.line - 1])
        (tree / path).write_text(SWITCH + "\n".join(lines) + "\n", encoding="utf-8")
    for command in (["cmake", "--preset", "release"], ["cmake", "--build", "--preset", "release", "--target", "gossamer-sim"]):
        subprocess.run(command, cwd=tree, stdout=subprocess.DEVNULL, check=True)
    return tree / "build/release/bin/gossamer-sim"


def fuzz(program: pathlib.Path, number: int, campaign: str) -> str:
    with tempfile.TemporaryDirectory() as folder:
        try:
            result = subprocess.run([str(program), "fuzz", "--quiet", "--fail-fast", "--findings", folder, *campaign.split()],
                                    env={**os.environ, "MUTATION": str(number)}, capture_output=True, text=True, timeout=HANG_S,
                                    check=False)
        except subprocess.TimeoutExpired:
            return "a hang"
        finding = next(pathlib.Path(folder).glob("*.yaml"), None)
    if finding:
        return "`{}` in run {}".format(*finding.stem.rsplit("_", 1))
    if result.returncode != 0:
        return "a crash or a failed assertion"
    return "survived" if "mutation reached" in result.stderr else "not reached"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tree", type=pathlib.Path, help="a directory for the mutated clone of HEAD; it is reused if it exists")
    parser.add_argument("numbers", type=int, nargs="*", help="the mutations to run; default: all")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=30)
    arguments = parser.parse_intermixed_args()
    mutations = choose(arguments.seed, arguments.count)
    program = arguments.tree / "build/release/bin/gossamer-sim"
    if not program.exists():
        program = build(mutations, arguments.tree)
    for number in arguments.numbers or range(len(mutations)):
        one = mutations[number]
        print(f"| {number} | {one.path}:{one.line} | `{one.condition}` always {str(one.forced).lower()} | "
              f"{fuzz(program, number, one.campaign)} |", flush=True)


if __name__ == "__main__":
    main()
