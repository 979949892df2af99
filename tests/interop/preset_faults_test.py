#!/usr/bin/env python3
"""Real client libraries and their presets go through the common faults in virtual time, and must see about the same.

usage: preset_faults_test.py <gossamer-server> <gossamer-sim> [unittest arguments]. A library that preset_libraries.py cannot install is
reported as skipped.

A client has recovered if no request fails in the last 5 s of the run, and none has been waiting for more than a second at its end.
Requests that wait for so long count as failed.
"""

import dataclasses
import json
import pathlib
import re
import shlex
import statistics
import subprocess
import tempfile
import unittest

import case
from preset_libraries import program_of

RATE = 20
PRESET_RUNS = 20
# A library's runs are costly, so there are only a few at first. They cannot show a difference where the outcomes vary widely, so an
# unexpected result is decided by as many runs as the preset has.
LIBRARY_RUNS = (3, PRESET_RUNS)
QUIET_MS = 5000
HANGS_AFTER_MS = 1000
# Chance decides some recoveries, such as whether a request meets a short CLUSTERDOWN. So most of a library's runs must end like at
# least this share of the preset's. Their median of failed requests must lie in the range of those runs, widened by the tolerance.
LEAST_SHARE = 0.2
TOLERANCE_SHARE = 0.2
TOLERANCE_REQUESTS = 10
# The manual lists these.
KNOWN_DIFFERENCES = {("valkey-glide-2", "New addresses"): "failed requests"}

FAULTS = {
    "Primary killed": "fault: kill, target: {node: 1}",
    "Primary paused": "fault: pause, target: {node: 1}",
    "Host lost": "fault: host-loss, target: {node: 1}",
    "All nodes down for 5 s": "fault: kill, target: {all: true}, for: 5s",
    "Primary returns blank": "fault: kill, target: {node: 0}, for: 2s, with_disk: false",
    "Rolling restart": "action: rolling-restart, target: {all: true}",
    "New addresses": "action: rolling-restart, target: {all: true}, address: new",
}

SCENARIO = """
version: 1
name: preset
rules: valkey-9.1
cluster: {{shards: 3, replicas_per_shard: 1, config: {{cluster-node-timeout: 5s}}}}
duration: {end_ms}ms
timeline:
  - {{at: {at_ms}ms, {fault}}}
"""


@dataclasses.dataclass(frozen=True)
class Timing:
    """The faults of a library's runs are spread over the period of its refresh, whose phase the preset draws at random."""

    earliest_s: int = 5
    period_s: int = 0
    watched_s: int = 40


TIMINGS = {
    "ioredis-5": Timing(),
    "redis-py-5": Timing(),
    "go-redis-9": Timing(earliest_s=10, period_s=10, watched_s=60),
    "node-redis-5": Timing(),
    # It makes no refresh for up to 30 s after its start, while a preset stands for a client that has been running for long.
    "valkey-glide-2": Timing(earliest_s=30, period_s=30, watched_s=75),
}


@dataclasses.dataclass(frozen=True)
class Outcome:
    recovered: bool
    failed: int


def simulate(simulator, directory, preset, fault, index, runs, *, workload="", options=()):
    timing = TIMINGS[preset]
    at_ms = timing.earliest_s * 1000 + timing.period_s * 1000 * (2 * index + 1) // (2 * runs)
    path = pathlib.Path(directory, "preset.yaml")
    path.write_text(SCENARIO.format(at_ms=at_ms, end_ms=at_ms + timing.watched_s * 1000, fault=FAULTS[fault]) + workload)
    done = subprocess.run([simulator, "run", path, "--seed", str(index + 1), "--json", *options], capture_output=True, text=True,
                          check=False, timeout=600)
    # A run whose client does not recover fails its verdict.
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


def outcomes_of_preset(simulator, directory, preset, fault):
    outcomes = []
    for index in range(PRESET_RUNS):
        report = simulate(simulator, directory, preset, fault, index, PRESET_RUNS,
                          workload=f"workload: {{library: {preset}, clients: 1, rate: {RATE}}}\n")
        clients = report["clients"]
        late = any(period["until_us"] > report["virtual_us"] - QUIET_MS * 1000 for period in clients["error_times"])
        outcomes.append(Outcome(not late and clients["hanging"] == 0, sum(clients["errors"].values()) + clients["hanging"]))
    return outcomes


def outcome_of_log(log, virtual_s):
    began, errors, end_ms = {}, [], 0
    events = re.findall(r"\b(begin|ok|error) (\d+) (\d+)\b", log)
    for what, number, at_ms in events:
        end_ms = int(at_ms)
        if what == "begin":
            began[number] = end_ms
        else:
            del began[number]
            errors += [end_ms] if what == "error" else []
    assert events and end_ms - int(events[0][2]) > (virtual_s - 4) * 1000, f"the program did not run to the end:\n{log[-2000:]}"
    hanging = sum(end_ms - at_ms > HANGS_AFTER_MS for at_ms in began.values())
    return Outcome(hanging == 0 and all(at_ms <= end_ms - QUIET_MS for at_ms in errors), len(errors) + hanging)


def outcomes_of_library(simulator, directory, preset, program, fault, runs):
    logs = pathlib.Path(directory, "logs")
    options = ["--app", shlex.join([*program.arguments, str(RATE)]), "--node-log", logs]
    for name, value in program.environment.items():
        options += ["--app-env", f"{name}={value}"]
    outcomes = []
    for index in range(runs):
        report = simulate(simulator, directory, preset, fault, index, runs, options=options)
        outcomes.append(outcome_of_log((logs / "app-0.log").read_text(), report["virtual_us"] / 1e6))
    return outcomes


def summary(outcomes):
    recovered = sum(one.recovered for one in outcomes)
    return f"{recovered} of {len(outcomes)} recover, {statistics.median_low(one.failed for one in outcomes)} failed"


def difference(theirs, ours):
    """Returns in what the outcomes of a library and its preset differ, or None."""
    recovered = statistics.mode(one.recovered for one in theirs)
    alike = [one.failed for one in ours if one.recovered == recovered]
    if len(alike) < LEAST_SHARE * len(ours):
        return "recovery"
    failed = statistics.median(one.failed for one in theirs if one.recovered == recovered)
    least = min(alike) * (1 - TOLERANCE_SHARE) - TOLERANCE_REQUESTS
    most = max(alike) * (1 + TOLERANCE_SHARE) + TOLERANCE_REQUESTS
    return None if least <= failed <= most else "failed requests"


class Faults(unittest.TestCase):
    def compare(self, preset):
        program, simulator = program_of(preset), case.programs["simulator"]
        for fault in FAULTS:
            with self.subTest(fault), tempfile.TemporaryDirectory() as directory:
                expected = KNOWN_DIFFERENCES.get((preset, fault))
                ours = outcomes_of_preset(simulator, directory, preset, fault)
                for runs in LIBRARY_RUNS:
                    theirs = outcomes_of_library(simulator, directory, preset, program, fault, runs)
                    print(f"{preset}, {fault}: library {summary(theirs)}; preset {summary(ours)}", flush=True)
                    if difference(theirs, ours) == expected:
                        break
                self.assertEqual(difference(theirs, ours), expected, f"library: {theirs}\npreset: {ours}")

    def test_ioredis(self):
        self.compare("ioredis-5")

    def test_redis_py(self):
        self.compare("redis-py-5")

    def test_go_redis(self):
        self.compare("go-redis-9")

    def test_node_redis(self):
        self.compare("node-redis-5")

    def test_valkey_glide(self):
        self.compare("valkey-glide-2")


if __name__ == "__main__":
    case.main()
