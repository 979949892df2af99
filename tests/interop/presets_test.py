#!/usr/bin/env python3
"""Real client libraries and their simulated presets go through the same kill or pause of a primary, and must see about the same.

usage: presets_test.py <gossamer-server> <gossamer-sim> [unittest arguments]. A library that preset_libraries.py cannot install
is reported as skipped.
"""

import json
import os
import pathlib
import statistics
import subprocess
import time

import case
from preset_libraries import program_of
from servers import until

RATE = 60
NODE_TIMEOUT_S = 5
# Halfway between two of go-redis's refreshes, which is the median of the simulated clients.
FAULT_AT_S = 15
SEEDS = 15
# The real figure may differ from the simulated median by a share of the larger one, plus the slack. Real failure detection varies by
# 2 s. The slack for hanging requests is what one shard gets in 3 s. A refresh of go-redis that asks a paused node also waits for
# its connection pool, which the model leaves out.
SHARES = {"ioredis-5": 0.3, "node-redis-5": 0.3, "valkey-glide-2": 0.3, "redis-py-5": 0.3, "go-redis-9": 0.5}
SLACK = {"error seconds": 3, "hanging": RATE}

SCENARIO = """
version: 1
name: preset
rules: redis-7
cluster: {{shards: 3, replicas_per_shard: 1, config: {{cluster-node-timeout: {timeout}s}}}}
workload: {{library: {preset}, clients: 1, rate: {rate}}}
duration: {end}s
timeline:
  - {{at: {at}s, fault: {fault}, target: {{node: {victim}}}}}
"""


def figures_of(output, end_ms):
    """The figures of a real client, by the simulator's definitions: errors at most a second apart form one period."""
    began, periods = {}, []
    for line in output.split("\n")[:-1]:
        what, number, at = line.split()[:3]
        if int(at) > end_ms:
            continue
        if what == "begin":
            began[number] = int(at)
            continue
        start = began.pop(number)
        if what == "error":
            if periods and start <= periods[-1][1] + 1000:
                start = min(start, periods.pop()[0])
            periods.append((start, int(at)))
    return {"error seconds": sum(last - first for first, last in periods) / 1000, "hanging": len(began)}


def simulated(simulator, directory, preset, fault, victim, seconds):
    path = pathlib.Path(directory, "preset.yaml")
    path.write_text(SCENARIO.format(timeout=NODE_TIMEOUT_S, preset=preset, rate=RATE, at=FAULT_AT_S, end=FAULT_AT_S + seconds,
                                    fault=fault, victim=victim))
    runs = []
    for seed in range(1, SEEDS + 1):
        # A run whose clients do not recover may fail its verdict.
        done = subprocess.run([simulator, "run", path, "--seed", str(seed), "--json"], capture_output=True, text=True, check=False)
        assert done.stdout, done.stderr
        runs.append(json.loads(done.stdout)["clients"])
    return {"error seconds": statistics.median(one["error_time_us"] for one in runs) / 1e6,
            "hanging": statistics.median(one["waiting"] for one in runs)}


class Presets(case.Case):
    place = case.MEMORY

    def start_client(self, preset, program, ports):
        """Returns the file of its output and the time of its first request."""
        path = pathlib.Path(self.directory, preset)
        environment = {**os.environ, **program.environment, "NODES": ",".join(f"127.0.0.1:{port}" for port in ports)}
        with path.open("wb") as out:
            process = subprocess.Popen([*program.arguments, str(RATE)], stdout=out, stderr=subprocess.DEVNULL, env=environment)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        until(lambda: "\nok " in path.read_text(), f"the first answer for {preset}")
        return path, int(path.read_text().split()[2]) / 1000

    def real(self, programs, fault, victim, seconds):
        nodes = [self.fleet.redis(NODE_TIMEOUT_S * 1000) for _ in range(6)]
        self.fleet.form(nodes[:3], nodes[3:])
        for primary, replica in zip(nodes, nodes[3:]):
            self.fleet.attach(replica, primary, nodes)
        clients = {preset: self.start_client(preset, program, [node.port for node in nodes]) for preset, program in programs.items()}
        # The last to start is go-redis, the only one for which the moment matters.
        time.sleep(max(start for _, start in clients.values()) + FAULT_AT_S - time.time())
        getattr(nodes[victim], fault)()
        time.sleep(seconds)
        end_ms = time.time() * 1000
        self.assertEqual(nodes[3 + victim].role, "master")
        return {preset: figures_of(path.read_text(), end_ms) for preset, (path, _) in clients.items()}

    def compare(self, fault, victim, seconds):
        programs = {}
        for preset in SHARES:
            with self.subTest(preset):
                programs[preset] = program_of(preset)
        if not programs:
            self.skipTest("no library could be installed")
        real = self.real(programs, fault, victim, seconds)
        for preset in programs:
            with self.subTest(preset):
                ours, theirs = simulated(case.programs["simulator"], self.directory, preset, fault, victim, seconds), real[preset]
                text = ", ".join(f"{name} {theirs[name]:.1f} real, {ours[name]:.1f} simulated" for name in SLACK)
                print(f"{fault} of node {victim}, {preset}: {text}", flush=True)
                for name, slack in SLACK.items():
                    self.assertAlmostEqual(ours[name], theirs[name], delta=slack + SHARES[preset] * max(ours[name], theirs[name]), msg=text)

    def test_kill(self):
        self.compare("kill", 0, 30)

    def test_pause(self):
        # Long enough for the periodic refresh of Valkey GLIDE.
        self.compare("pause", 1, 75)

    def test_pause_of_the_first_node_that_clients_ask_for_a_map(self):
        self.compare("pause", 0, 30)


if __name__ == "__main__":
    case.main()
