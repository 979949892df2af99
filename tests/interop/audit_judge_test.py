#!/usr/bin/env python3
"""Judges `gossamer-sim audit` on random, damaged clusters of real servers; see judge/README.md."""

import argparse
import collections
import concurrent.futures
import os
import sys
import textwrap

import case
from judge import plan
from judge.cluster import PROGRAM
from judge.trial import Trial

KINDS = {kind.__name__: kind for kind in plan.KINDS}


def seed_list(text):
    ranges = [part.split("-") for part in text.split(",")]
    return [seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", help="gossamer-server; unused, but passed to every interop test")
    parser.add_argument("simulator", type=os.path.abspath, help="gossamer-sim")
    parser.add_argument("--seeds", type=seed_list, default="1-7", metavar="FIRST[-LAST],...")
    parser.add_argument("--parallel", type=int, default=4, help="clusters that run at a time")
    parser.add_argument("--damage", action="append", choices=KINDS, default=[],
                        help="inject this instead of the seed's damage; repeatable")
    parser.add_argument("--access", choices=plan.ACCESS, help="give the audit this instead of the seed's access")
    parser.add_argument("--by-steps", action=argparse.BooleanOptionalAction,
                        help="audit again after each step, or follow each report as a script; by default the seed decides")
    parser.add_argument("--verbose", action="store_true", help="describe passing seeds too")
    return parser.parse_args()


def show(trial, arguments):
    print(f"seed {trial.seed}: {trial.result}: {'; '.join(trial.summary)}")
    if trial.problems or arguments.verbose:
        again = [sys.argv[0], arguments.server, arguments.simulator, f"--seeds {trial.seed}",
                 *(f"--damage {kind}" for kind in arguments.damage),
                 *([f"--access {arguments.access}"] if arguments.access else []),
                 *{None: [], True: ["--by-steps"], False: ["--no-by-steps"]}[arguments.by_steps]]
        lines = [*(f"problem: {problem}" for problem in trial.problems),
                 f"repeat with {PROGRAM}: {' '.join(again)}", *trial.details]
        print(textwrap.indent("\n".join(lines), "    "))
    sys.stdout.flush()


def main():
    arguments = parse_arguments()
    case.need(PROGRAM, "redis-server")
    case.need("redis-cli", "redis-tools")
    kinds = [KINDS[name] for name in arguments.damage]
    trials = [Trial(arguments.simulator, seed, kinds, arguments.access, arguments.by_steps) for seed in arguments.seeds]
    pool = concurrent.futures.ThreadPoolExecutor(arguments.parallel)
    try:
        for done in concurrent.futures.as_completed([pool.submit(one.run) for one in trials]):
            show(done.result(), arguments)
    finally:
        pool.shutdown(cancel_futures=True)
    count = collections.Counter(trial.result for trial in trials)
    print(f"{count['pass']} passed, {count['FAIL']} failed, {count['inconclusive']} inconclusive")
    return 1 if count["FAIL"] or not count["pass"] else 0


if __name__ == "__main__":
    sys.exit(main())
