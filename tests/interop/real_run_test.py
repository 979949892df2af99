#!/usr/bin/env python3
"""gossamer-sim run --real: one scenario against redis-server, gossamer-server and both, beside the simulation.

usage: real_run_test.py <gossamer-sim> [unittest arguments]. gossamer-server is found beside it. Needs redis-server and the
packages python3-jsonschema and python3-yaml.

A timeline runs by the clock, so class Timed, whose failover has to be over at a fixed time, needs a quiet machine.
"""

import contextlib
import copy
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import unittest

from servers import PATIENCE, Client, until

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tools", "gossamer_sim"))
DEBIAN = "/usr/bin/python3"
try:
    import jsonschema
    import yaml  # noqa: F401
except ImportError as error:
    # Debian's packages belong to Debian's interpreter, which need not be the first in the path.
    if os.path.exists(DEBIAN) and os.path.realpath(sys.executable) != os.path.realpath(DEBIAN):
        os.execv(DEBIAN, [DEBIAN, *sys.argv])
    sys.exit(f"{error}: apt-get install -y python3-jsonschema python3-yaml")
import schema_test  # noqa: E402

SIMULATOR = ""

TIMED = """
version: 1
name: real
about: Six nodes, a primary dies, its replica takes over.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 1s}}
duration: 14s
timeline:
  - {at: 3s, fault: kill, target: {role: primary, one: true}}
  - {at: 9s, action: restart, target: {killed: true}}
expect:
  - {state: covered, by: end}
  - {event: election-won, min: 1}
  - {state: converged, by: end}
  - {invariant: all}
"""

# The node timeout is long until the fault, and nothing is expected at any time.
UNTIMED = """
version: 1
name: real
about: Six nodes, a primary dies, and then the others get a short node timeout.
cluster: {shards: 3, replicas_per_shard: 1, config: {cluster-node-timeout: 60s, cluster-replica-validity-factor: 1000}}
duration: 6s
timeline:
  - {at: 0s, fault: kill, target: {role: primary, one: true}}
  - {at: 0s, action: config-set, target: {killed: false}, config: {cluster-node-timeout: 1s}}
expect:
  - {metric: primary-victims, min: 1}
  - {invariant: all}
"""
# The primary has no replica and no files, so a restart loses all that it has acknowledged.
FORGETFUL = """
version: 1
name: real
about: Clients write to three primaries, and one restarts without its data.
cluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 60s}}
workload: {clients: 3, rate: 300, keys: 100, reads: 20%, persistence: none}
duration: 6s
timeline:
  - {at: 3s, action: restart, target: {node: 1}}
expect:
  - {metric: client-lost-writes, min: 1}
  - {metric: client-stale-reads, max: 0}
"""
# Until the test interrupts it.
ENDLESS = UNTIMED.replace("duration: 6s", "duration: 10m")

# In the order in which they must happen.
PHASES = ["first_pfail", "first_fail", "election", "promoted", "slots_covered", "cluster_ok"]


def servers_in(directory):
    """The pids of all processes that name the directory, or are in it."""
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/cmdline", "rb") as words:
                named = directory.encode() in words.read()
            # redis-server writes another text over its command line.
            inside = os.readlink(f"/proc/{pid}/cwd").startswith(directory)
        except OSError:
            continue
        if named or inside:
            found.append(int(pid))
    return found


class Case(unittest.TestCase):
    def setUp(self):
        self._temporary = tempfile.TemporaryDirectory()
        self.path = self._temporary.name
        self.nodes = os.path.join(self.path, "nodes")
        self.scenario = os.path.join(self.path, "real.yaml")
        self.addCleanup(self._temporary.cleanup)

    def command(self, scenario, program, *options):
        pathlib.Path(self.scenario).write_text(scenario, encoding="utf-8")
        return [SIMULATOR, "run", self.scenario, "--real", program, "--real-dir", self.nodes, "--simulated-seeds", "20",
                *options]

    def compare(self, scenario, program):
        """Runs it to its end. Returns the comparison, the phases of its first incident, and the verdicts of its expectations."""
        done = subprocess.run(self.command(scenario, program, "--json", "--quiet"), stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(servers_in(self.nodes), [])
        found = json.loads(done.stdout)
        self.check_schema(found)
        self.assertEqual(found["verdict"], "pass")
        incident = found["incidents"][0]
        # A seed hits the same nodes in both worlds.
        self.assertEqual(incident["victims"], [self.simulated_victims()])
        self.assertEqual(len(incident["victims"][0]), 1)
        phases = {row["phase"]: row for row in incident["phases"]}
        for name in PHASES:
            self.assertEqual(phases[name]["simulated"]["runs"], 20, name)
        return found, phases, sorted(e["verdict"] for e in found["real"]["runs"][0]["expectations"])

    def check_order(self, phases, names):
        times = [phases[name]["real_us"][0] for name in names]
        self.assertNotIn(None, times)
        self.assertEqual(times, sorted(times))

    def check_schema(self, found):
        """What it prints is what `schema real` says, key by key, and other things are not."""
        schema = json.loads(subprocess.run([SIMULATOR, "schema", "real"], stdout=subprocess.PIPE, check=True).stdout)
        jsonschema.Draft7Validator.check_schema(schema)
        validator = jsonschema.Draft7Validator(schema)
        self.assertEqual(schema_test.problems(validator, found), [])
        self.assertEqual(schema_test.unnamed(schema, found, schema["definitions"]), [])
        if not found["incidents"]:
            return

        def broken(change):
            other = copy.deepcopy(found)
            change(other)
            return not validator.is_valid(other)
        self.assertFalse(broken(lambda f: f["simulated"].update(seeds=[])))  # interrupted before the simulation
        self.assertFalse(broken(lambda f: f["incidents"][0]["phases"][0]["simulated"].update(p50_us=None)))
        for wrong in (lambda f: f.update(comparison_version=2), lambda f: f.update(verdict="passed"),
                      lambda f: f["real"]["runs"][0].pop("notes"), lambda f: f["incidents"][0]["victims"].append(3),
                      lambda f: f["incidents"][0]["phases"][0].update(phase="pfail"),
                      lambda f: f["incidents"][0]["phases"][0].update(real_us=[1.5]),
                      lambda f: f["incidents"][0]["phases"][0].update(real_rank_percent=[101])):
            self.assertTrue(broken(wrong))

    def simulated_victims(self):
        done = subprocess.run([SIMULATOR, "run", self.scenario, "--json", "--quiet"], stdout=subprocess.PIPE, text=True,
                              check=True)
        return json.loads(done.stdout)["timeline"][0]["nodes"]


class Timed(Case):
    def check(self, program):
        found, phases, verdicts = self.compare(TIMED, program)
        self.assertEqual(len(found["incidents"]), 1)
        self.check_order(phases, PHASES)
        # Everybody learns of a FAIL after the first; a candidate need not wait for it.
        self.check_order(phases, ["first_fail", "all_fail"])
        # Nobody is suspected before the node timeout is over.
        self.assertGreaterEqual(phases["first_pfail"]["real_us"][0], 1000000)
        self.assertEqual(verdicts, ["not judged", "pass", "pass", "pass"])

    def test_redis(self):
        self.check("redis-server")

    def test_ours(self):
        self.check("gossamer-server")

    def test_mixed_by_shard(self):
        self.check("redis-server,gossamer-server")


class Untimed(Case):
    def test_mixed_by_shard(self):
        found, _, verdicts = self.compare(UNTIMED, "redis-server,gossamer-server")
        self.assertEqual(verdicts, ["not judged", "pass"])
        self.assertIn("redis-7 (nearest to redis-server", found["simulated"]["rules"])
        self.assertEqual(len(found["real"]["programs"]), 2)
        for node, ours in enumerate([False, True, False, False, True, False]):
            # Ours names its rules on the command line; Redis would refuse the option.
            with open(os.path.join(self.nodes, "seed-1", f"node-{node}", "log"), encoding="utf-8") as log:
                self.assertEqual("Redis version" in log.read(), not ours, node)

    def clients(self, scenario):
        done = subprocess.run(self.command(scenario, "redis-server,gossamer-server", "--json", "--quiet"), stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        found = json.loads(done.stdout)
        verdicts = [e["verdict"] for e in found["real"]["runs"][0]["expectations"]]
        self.assertEqual(verdicts, ["pass", "not judged"])
        return found, {row["figure"]: row for row in found["clients"]}

    def test_clients_lose_the_writes_of_a_primary_without_files(self):
        found, figures = self.clients(FORGETFUL)
        self.check_schema(found)
        self.assertGreater(figures["lost_writes"]["real"][0], 0)
        self.assertGreater(figures["lost_writes"]["simulated"]["p5"], 0)

    def test_an_erased_shard_does_not_pass_the_default_limits(self):
        scenario = FORGETFUL[:FORGETFUL.index("expect:")].replace("version: 1", "version: 2").replace("timeout: 60s", "timeout: 500ms")
        done = subprocess.run(self.command(scenario.replace("duration: 6s", "duration: 8s"), "redis-server", "--quiet"),
                              capture_output=True, text=True, check=False)
        self.assertIn(done.returncode, (1, 3), done.stdout + done.stderr)
        self.assertIn("loss-window is unknown", done.stdout)

    def test_clients_lose_nothing_with_an_append_only_file(self):
        _, figures = self.clients(FORGETFUL.replace("persistence: none", "persistence: aof-always").replace("min: 1", "max: 0"))
        self.assertEqual(figures["lost_writes"]["real"], [0])
        self.assertEqual(figures["lost_writes"]["simulated"]["p95"], 0)

    def start(self, scenario, program, *options, until_line="ready after"):
        process = self.enterContext(subprocess.Popen(self.command(scenario, program, *options), stdout=subprocess.PIPE,
                                                     stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        for line in process.stderr:
            if until_line in line:
                return process, line
        self.fail(f"it never said '{until_line}'")

    def ask(self, node, *command):
        conf = pathlib.Path(self.nodes, "seed-1", f"node-{node}", "nodes.conf").read_text()
        with contextlib.closing(Client(int(re.search(r":(\d+)@\S+ myself", conf)[1]))) as client:
            return client(*command)

    def test_redis_replicas_under_our_primaries(self):
        process, line = self.start(ENDLESS, "gossamer-server+redis-server", until_line=" s: kill")
        victim = int(line.split()[-1])
        other = (victim + 1) % 3
        self.assertEqual(self.ask(other, "CONFIG", "GET", "gossamer-failover-without-data")[1], "no")
        self.assertIn("master_link_status:up", self.ask(other + 3, "INFO", "replication"))
        self.assertEqual(["server_name:gossamer" in self.ask(node, "INFO", "server") for node in (other, other + 3)], [True, False])
        self.until_replaced(victim)
        process.send_signal(signal.SIGINT)
        output, _ = process.communicate(timeout=PATIENCE)
        self.assertIn("with replicas of redis-server", output)

    def test_a_redis_node_is_told_to_replicate_ours(self):
        scenario = ENDLESS[:ENDLESS.index("  - {at: 0s")] + "  - {at: 0s, action: replicate, target: {node: 3}, to: {node: 1}}\n"
        self.start(scenario, "redis-server,gossamer-server")
        until(lambda: self.ask(1, "INFO", "replication").count("state=online") == 2, "our primary to have two replicas")

    def until_replaced(self, victim):
        """Asks the victim's replica, whose reply comes after its lines in the log."""
        conf = pathlib.Path(self.nodes, "seed-1", f"node-{victim + 3}", "nodes.conf")
        until(lambda: "myself,master" in conf.read_text(), "the replica to take over")
        with contextlib.closing(Client(int(re.search(r":(\d+)@\S+ myself", conf.read_text())[1]))) as client:
            until(lambda: "cluster_state:ok" in client("CLUSTER", "INFO"), "the new primary to serve")

    def check_phases(self, program):
        process, line = self.start(ENDLESS, program, "--json", until_line=" s: kill")
        self.until_replaced(int(line.split()[-1]))
        process.send_signal(signal.SIGINT)
        output, _ = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, 130)
        self.check_order({row["phase"]: row for row in json.loads(output)["incidents"][0]["phases"]}, PHASES[:4])

    def test_phases_are_read_from_the_logs_of_redis(self):
        self.check_phases("redis-server")

    def test_phases_are_read_from_our_logs(self):
        self.check_phases("gossamer-server")

    def test_interrupted_it_tells_what_it_knows_and_leaves_nobody(self):
        process, _ = self.start(ENDLESS.replace("at: 0s", "at: 9m"), "redis-server")
        process.send_signal(signal.SIGINT)
        output, _ = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, 130)
        self.assertIn("Verdict: inconclusive", output)
        self.assertEqual(servers_in(self.nodes), [])

    def test_killed_it_leaves_nobody_either(self):
        process, _ = self.start(ENDLESS.replace("at: 0s", "at: 9m"), "redis-server,gossamer-server")
        self.assertEqual(len(servers_in(self.nodes)), 7)  # six, and itself
        process.kill()
        process.communicate(timeout=PATIENCE)
        # The kernel kills them; it may take a moment.
        until(lambda: not servers_in(self.nodes), "the servers to end")

    def test_an_option_that_the_program_refuses_is_named(self):
        scenario = TIMED.replace("cluster-node-timeout: 1s", "cluster-ping-interval: 200ms")
        done = subprocess.run(self.command(scenario, "redis-server"), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                              check=False)
        self.assertEqual(done.returncode, 5)
        self.assertIn("cluster-ping-interval", done.stderr)
        self.assertIn("Bad directive", done.stderr)
        self.assertEqual(servers_in(self.nodes), [])


if __name__ == "__main__":
    SIMULATOR = os.path.abspath(sys.argv.pop(1))
    unittest.main()
