#!/usr/bin/env python3
"""--app with real client libraries: a known bug is found, a sound client raises no alarm, and runs repeat exactly.

usage: app_libraries_test.py <gossamer-server> <gossamer-sim> [unittest arguments]. A library that cannot be installed is reported as
skipped. REPEATED_SEEDS in the environment sets how many seeds each runtime repeats, and FUZZED_SEEDS how many each sound service gets.
"""

import json
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import unittest

import case
from clients_test import PYTHON
from preset_libraries import Program, fetch, program_of

EXAMPLES = pathlib.Path(case.HERE).parents[1] / "scenarios/apps"
WORKERS = pathlib.Path(case.HERE, "workers")
FUZZED_SEEDS = int(os.environ.get("FUZZED_SEEDS", "8"))
REPEATED_SEEDS = int(os.environ.get("REPEATED_SEEDS", "20"))

# SOURCE: https://github.com/redis/redis-py/issues/2555
ASYNCIO_WORKER = """
import asyncio
from redis.asyncio import RedisCluster

async def work():
    cluster = RedisCluster("valkey", 6379)
    while True:
        try:
            print(await cluster.incr("counter"))
        except Exception as error:
            print(repr(error))
        await asyncio.sleep(0.2)

asyncio.run(work())
"""


class Applications(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.work = pathlib.Path(directory.name)

    def sim(self, *arguments, code=0):
        done = subprocess.run([case.programs["simulator"], *map(str, arguments)], cwd=self.work, capture_output=True, text=True,
                              check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def scenario(self, cluster, duration, fault):
        text = {"version": 1, "name": "s", "cluster": cluster, "duration": duration, "timeline": [fault]}
        (self.work / "s.json").write_text(json.dumps(text))

    def asyncio_worker(self, library):
        (self.work / "worker.py").write_text(ASYNCIO_WORKER)
        return f"PYTHONPATH={shlex.quote(program_of(library).environment['PYTHONPATH'])} {PYTHON} worker.py"

    def test_a_short_outage_breaks_only_the_old_redis_py(self):
        self.scenario({"shards": 1, "replicas_per_shard": 0}, "20s",
                      {"at": "3s", "fault": "kill", "target": {"all": True}, "for": "2s"})
        self.assertIn("had not recovered", self.sim("run", "s.json", "--app", self.asyncio_worker("redis-py-5"), code=1))
        # The run still fails, since the restart loses the application's key.
        text = self.sim("run", "s.json", "--app", self.asyncio_worker("redis-py-7"), code=1)
        self.assertIn("pass app-failures is 0", text)
        self.assertIn("fail emptied-shards is 1", text)

    def test_fuzz_finds_that_ioredis_needs_a_refresh(self):
        app = ("--app", f"node {shlex.quote(str(EXAMPLES / 'worker.js'))}", "--app-env",
               "NODE_PATH=" + program_of("ioredis-5").environment["NODE_PATH"])
        found = self.sim("fuzz", *app, "--seeds", "1..32", "--fail-fast", code=1)
        shrink = shlex.split(re.search(r"^  gossamer-sim (shrink .*)", found, re.MULTILINE)[1])
        self.assertRegex(self.sim(*shrink, code=1), r" and 1 event, in ")
        self.assertIn("Nothing broke", self.sim("fuzz", *app, "--app-env", "REFRESH=2", "--seeds", "1..32"))

    def assert_catches(self, command, flaws):
        self.assertIn("Nothing broke", self.sim("fuzz", "--app", command, "--seeds", f"1..{FUZZED_SEEDS}"))
        for flaw, text in flaws.items():
            with self.subTest(flaw):
                found = self.sim("fuzz", "--app", command, "--app-env", f"FLAW={flaw}", "--seeds", "1..32", "--fail-fast", code=1)
                self.assertIn(text, " ".join(found.split()))

    def test_a_python_service_and_its_flaws(self):
        path = program_of("redis-py-7").environment["PYTHONPATH"]
        command = shlex.join([f"PYTHONPATH={path}", PYTHON, "-B", str(WORKERS / "worker.py")])
        self.assert_catches(command, {
            "no-timeout": "had not recovered", "consumer-dies": "the queue 'jobs:a'", "no-watchdog": "a subscription ends"})
        # A consumer group only vanishes with the data of its shard.
        self.scenario({"shards": 3, "replicas_per_shard": 0}, "60s", {"at": "8s", "fault": "kill", "target": {"all": True}, "for": "5s"})
        for flaw, state in (("", "recovered"), ("group-created-once", "never")):
            report = json.loads(self.sim("run", "s.json", "--json", "--app", command, "--app-env", f"FLAW={flaw}", code=1))
            self.assertEqual(report["application"]["state"], state)

    def test_a_node_service_and_its_flaws(self):
        path = program_of("ioredis-5").environment["NODE_PATH"]
        self.assert_catches(shlex.join([f"NODE_PATH={path}", "node", "--no-opt", str(WORKERS / "worker.cjs")]), {
            "pattern-unwatched": "the pattern 'news.*'", "room-unwatched": "the shard channel 'room:b'",
            "group-reader-dies": "the group 'billing'"})

    def test_a_java_service_and_its_flaws(self):
        fetch("javac", "-d", self.work, WORKERS / "Worker.java")
        self.assert_catches("java -cp . Worker", {
            "no-refresh": "had not recovered", "subscriber-dies": "the channel 'news'", "poller-dies": "the queue 'jobs:b'"})

    def assert_follows_sentinel(self, command):
        text = {"version": 2, "name": "s", "sentinel": {"config": {"down-after-milliseconds": 2000}}, "workload": {"clients": 0},
                "duration": "40s", "timeline": [{"at": "8s", "fault": "kill", "target": {"role": "primary"}}]}
        (self.work / "s.json").write_text(json.dumps(text))
        report = json.loads(self.sim("run", "s.json", "--json", "--binary", "/usr/bin/redis-server", "--app", command))
        self.assertEqual(report["application"]["state"], "recovered")
        self.assertGreater(report["application"]["acknowledged_writes"], 20)

    def test_ioredis_follows_sentinel(self):
        path = program_of("ioredis-5").environment["NODE_PATH"]
        self.assert_follows_sentinel(shlex.join([f"NODE_PATH={path}", "node", str(WORKERS / "sentinel.cjs")]))

    def test_celery_and_rq_follow_sentinel(self):
        for library in ("celery", "rq"):
            with self.subTest(library):
                if subprocess.call([PYTHON, "-c", f"import {library}"], stderr=subprocess.DEVNULL) != 0:
                    self.skipTest(f"needs python3-{library}")
                self.assert_follows_sentinel(shlex.join([PYTHON, "-B", str(WORKERS / f"{library}_jobs.py")]))

    def assert_repeats(self, program):
        self.scenario({"shards": 3, "config": {"cluster-node-timeout": "500ms"}}, "4s",
                      {"at": "1s", "fault": "kill", "target": {"node": 0}})
        variables = [f"--app-env={name}={value}" for name, value in program.environment.items()]
        command = [case.programs["simulator"], "run", "s.json", "--seeds", f"1..{REPEATED_SEEDS}", "--digest-only", *variables,
                   "--app", shlex.join([*program.arguments, "20"])]
        # More jobs than cores make the machine busy.
        digests = [subprocess.run([*command, "--jobs", jobs], cwd=self.work, capture_output=True, text=True, check=False).stdout
                   for jobs in ("2", "8")]
        self.assertEqual(len(set(re.findall(r"\b[0-9a-f]{32}\b", digests[0]))), REPEATED_SEEDS)
        self.assertEqual(digests[0], digests[1])

    def test_python_repeats_exactly(self):
        self.assert_repeats(program_of("redis-py-5"))

    def test_node_repeats_exactly(self):
        self.assert_repeats(program_of("ioredis-5"))
        self.assert_repeats(program_of("valkey-glide-2"))

    def test_go_repeats_exactly(self):
        self.assert_repeats(program_of("go-redis-9"))

    def test_java_repeats_exactly(self):
        fetch("javac", "-d", self.work, pathlib.Path(case.HERE, "clients/Counter.java"))
        self.assert_repeats(Program(["java", "-cp", str(self.work), "Counter"], {}))


if __name__ == "__main__":
    case.main()
