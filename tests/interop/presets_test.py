#!/usr/bin/env python3
"""Real client libraries and their simulated presets go through the same kill or pause of a primary, and must see about the same.

usage: presets_test.py <gossamer-server> <gossamer-sim> [unittest arguments]. Installs the libraries into a temporary directory:
three by npm (Node 20), redis-py and a Go compiler by micromamba, and go-redis from Debian's suite forky. A library whose installer
is missing is reported as skipped.

Each program in presets/ sends requests at a steady rate, whatever becomes of earlier ones. It prints `begin`, and then `ok` or
`error`, with the number of the request and the time in milliseconds.
"""

import json
import os
import pathlib
import shutil
import statistics
import subprocess
import tempfile
import time

import case
from clients_test import PYTHON
from servers import until

SOURCES = pathlib.Path(case.HERE, "presets")
RATE = 60
NODE_TIMEOUT_S = 5
# Halfway between two of go-redis's refreshes, which is the median of the simulated clients.
FAULT_AT_S = 15
SEEDS = 15
# The real figure may differ from the simulated median by a share of the larger one, plus the slack. Real failure detection varies by
# 2 s. The slack for hanging requests is what one shard gets in 3 s. Requests of go-redis to a paused node also wait up to 4 s per
# attempt for its connection pool, which the model lacks.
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


def run(*words, **options):
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, check=False, timeout=600, **options)
    assert done.returncode == 0, f"{' '.join(map(str, words))}\n{done.stdout}{done.stderr}"
    return done.stdout


def install_node_libraries(directory):
    for name in ("package.json", "package-lock.json", "load.cjs"):
        shutil.copy(SOURCES / name, directory)
    run("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", cwd=directory)
    return {preset: ["node", directory / "load.cjs", preset] for preset in ("ioredis-5", "node-redis-5", "valkey-glide-2")}


def install_redis_py(directory):
    run("micromamba", "create", "-y", "-q", "-p", directory / "py", "-c", "conda-forge", "--no-deps", "redis-py=5.3")
    packages = next((directory / "py").rglob("redis/backoff.py")).parent.parent
    return ["env", f"PYTHONPATH={packages}", PYTHON, "-B", SOURCES / "load.py"]


def install_go_redis(directory):
    """Debian 12 has no go-redis 9. Private package lists leave the machine's own as they are."""
    apt = directory / "apt"
    (apt / "lists/partial").mkdir(parents=True)
    mirror = run("apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian").split()[0]
    (apt / "sources.list").write_text(f"deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] {mirror} forky main\n")
    options = [f"-oDir::Etc::sourcelist={apt}/sources.list", f"-oDir::Etc::sourceparts={apt}/none", f"-oDir::State::lists={apt}/lists",
               f"-oDir::Cache={apt}"]
    run("apt-get", *options, "update")
    run("apt-get", *options, "download", "golang-github-redis-go-redis-dev", "golang-github-cespare-xxhash-v2-dev",
        "golang-github-dgryski-go-rendezvous-dev", cwd=apt)
    for package in apt.glob("*.deb"):
        run("dpkg", "-x", package, apt / "root")
    path = apt / "root/usr/share/gocode"
    # Without modules, the import path must exist as a directory.
    versioned = path / "src/github.com/redis/go-redis/v9"
    if not versioned.exists():
        versioned.symlink_to(".")
    run("micromamba", "create", "-y", "-q", "-p", directory / "go", "-c", "conda-forge", "go-nocgo")
    run(directory / "go/bin/go", "build", "-o", directory / "load", SOURCES / "load.go",
        env={**os.environ, "GO111MODULE": "off", "GOPATH": str(path), "GOCACHE": str(directory / "cache"), "CGO_ENABLED": "0"})
    return [directory / "load"]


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
        # Not by run(): a run whose clients do not recover may fail its verdict.
        done = subprocess.run([simulator, "run", path, "--seed", str(seed), "--json"], capture_output=True, text=True, check=False)
        assert done.stdout, done.stderr
        runs.append(json.loads(done.stdout)["clients"])
    return {"error seconds": statistics.median(one["error_time_us"] for one in runs) / 1e6,
            "hanging": statistics.median(one["waiting"] for one in runs)}


class Presets(case.Case):
    place = case.MEMORY

    @classmethod
    def setUpClass(cls):
        temporary = tempfile.TemporaryDirectory()
        cls.addClassCleanup(temporary.cleanup)
        directory = pathlib.Path(temporary.name)
        cls.commands = {}
        if shutil.which("npm") and int(run("node", "--version")[1:].split(".")[0]) >= 20:
            cls.commands |= install_node_libraries(directory)
        if shutil.which("micromamba"):
            cls.commands["redis-py-5"] = install_redis_py(directory)
            if shutil.which("apt-get"):
                cls.commands["go-redis-9"] = install_go_redis(directory)

    def start_client(self, preset, ports):
        """Returns the file of its output and the time of its first request."""
        path = pathlib.Path(self.directory, preset)
        with path.open("wb") as out:
            process = subprocess.Popen([str(word) for word in (*self.commands[preset], RATE, *ports)], stdout=out,
                                       stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        until(lambda: "\nok " in path.read_text(), f"the first answer for {preset}")
        return path, int(path.read_text().split()[2]) / 1000

    def real(self, fault, victim, seconds):
        nodes = [self.fleet.redis(NODE_TIMEOUT_S * 1000) for _ in range(6)]
        self.fleet.form(nodes[:3], nodes[3:])
        for primary, replica in zip(nodes, nodes[3:]):
            self.fleet.attach(replica, primary, nodes)
        clients = {preset: self.start_client(preset, [node.port for node in nodes]) for preset in self.commands}
        # The last to start is go-redis, the only one for which the moment matters.
        time.sleep(max(start for _, start in clients.values()) + FAULT_AT_S - time.time())
        getattr(nodes[victim], fault)()
        time.sleep(seconds)
        end_ms = time.time() * 1000
        self.assertEqual(nodes[3 + victim].role, "master")
        return {preset: figures_of(path.read_text(), end_ms) for preset, (path, _) in clients.items()}

    def compare(self, fault, victim, seconds):
        if not self.commands:
            self.skipTest("needs npm with Node 20, or micromamba")
        real = self.real(fault, victim, seconds)
        for preset, share in SHARES.items():
            with self.subTest(preset):
                if preset not in real:
                    self.skipTest("its installer is missing")
                ours, theirs = simulated(case.programs["simulator"], self.directory, preset, fault, victim, seconds), real[preset]
                text = ", ".join(f"{name} {theirs[name]:.1f} real, {ours[name]:.1f} simulated" for name in SLACK)
                print(f"{fault} of node {victim}, {preset}: {text}", flush=True)
                for name, slack in SLACK.items():
                    self.assertAlmostEqual(ours[name], theirs[name], delta=slack + share * max(ours[name], theirs[name]), msg=text)

    def test_kill(self):
        self.compare("kill", 0, 30)

    def test_pause(self):
        # Long enough for the periodic refresh of Valkey GLIDE.
        self.compare("pause", 1, 75)

    def test_pause_of_the_first_node_that_clients_ask_for_a_map(self):
        self.compare("pause", 0, 30)


if __name__ == "__main__":
    case.main()
