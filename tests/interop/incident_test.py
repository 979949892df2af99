#!/usr/bin/env python3
"""Something happens to real servers, and `gossamer-sim new --from-inputs` finds it in what they recorded."""

import contextlib
import os
import sys
import time

import yaml

import case
import network
from servers import Client, Reply, until, until_agree


def named(server):
    return {"node": f"{server.address}:{server.port}"}


class Incident(case.Case):
    def cluster(self, timeout_ms, hosts=(None,) * 5):
        """Three primaries, and replicas of the first two."""
        self.all = [self.fleet.ours(timeout_ms, host=host, gossamer_record_inputs=f"{self.directory}/{i}/inputs",
                                    cluster_blacklist_ttl=77) for i, host in enumerate(hosts)]
        self.fleet.form(self.all[:3], self.all[3:])
        for primary, replica in zip(self.all, self.all[3:]):
            self.fleet.attach(replica, primary, self.all)
        self.primary, self.witness, self.replica = self.all[0], self.all[2], self.all[3]

    def until_promoted(self):
        until(lambda: self.witness.nodes()[self.replica.id]["slots"], "the replica to take over")

    def end(self):
        """All logs are written up to here, and nobody sees another one end."""
        running = [server for server in self.all if server.process.poll() is None]
        for server in running:
            self.assertRaises(Reply, server, "CLUSTER", "FORGET", "the-end")
        for server in running:
            with open(f"{server.directory}/inputs", "rb") as log:
                until(lambda: log.seek(0) == 0 and b"the-end" in log.read(), "the log to be written")
        for server in running:
            server.pause()

    def scenario(self, path):
        """The scenario of a log. It runs, with as many promotions as the node saw."""
        out = f"{self.directory}/incident.yaml"
        self.run_program(case.programs["simulator"], "new", "--from-inputs", path, "--out", out, "--force")
        with open(out, encoding="utf-8") as file:
            text = file.read()
        print(text.split("\ncluster:")[0])
        self.run_program(case.programs["simulator"], "run", out)
        return yaml.safe_load(text)

    def check(self, server, *items, promotions=1):
        """What `server` saw is `items`, which say of times only whether there is an end."""
        scenario = self.scenario(f"{server.directory}/inputs")
        self.assertEqual([{key: key == "for" or value for key, value in item.items() if key != "at"}
                          for item in scenario["timeline"]], list(items))
        self.assertEqual(sum(expected.get("min", 0) for expected in scenario["expect"]), promotions)
        return scenario


class Quick(Incident):
    def test_failover_and_restart(self):
        # So long that a busy machine adds no fault.
        self.cluster(30000)
        self.replica("CLUSTER", "FAILOVER")
        self.until_promoted()
        until_agree(self.all, "all to know")
        # Its links must have been in use, or their end could be that of a handshake.
        listeners = [self.enterContext(contextlib.closing(Client(server.port))) for server in self.all[1:]]
        for listener in listeners:
            listener("SUBSCRIBE", "news")
        self.primary("PUBLISH", "news", "soon")
        for listener in listeners:
            listener.read()
        # The simulated failover begins where the real one asked for votes, and needs its time.
        time.sleep(0.5)
        self.primary.stop()
        self.primary.start()
        until(lambda: self.primary("CLUSTER", "NODES").count(" connected") == 5, "its links")
        until_agree(self.all, "the node to be back")
        self.end()
        for server in (self.witness, self.replica):
            scenario = self.check(server, {"action": "failover", "target": named(self.replica)},
                                  {"fault": "kill", "target": named(self.primary), "for": True})
            self.assertEqual(scenario["cluster"]["config"], {"cluster-node-timeout": "30s", "cluster-blacklist-ttl": "77s"})
            self.assertRegex(scenario["cluster"]["start"]["cluster_nodes"], f"{self.primary.id} .* master .* 0-5461")
        self.assertEqual(self.scenario(f"{self.primary.directory}/inputs.1")["timeline"][0]["action"], "failover")

    def test_log_of_a_release(self):
        scenario = self.scenario(os.path.join(case.HERE, "../released/358e2e1/stored/inputs"))
        self.assertIn("myself", scenario["cluster"]["start"]["cluster_nodes"])

    def test_errors(self):
        new = [case.programs["simulator"], "new", "--from-inputs"]
        self.assertIn("not an input log", self.run_program(*new, __file__, expected=2))
        self.assertIn("cannot read", self.run_program(*new, f"{self.directory}/none", expected=5))
        self.assertIn("--lose", self.run_program(*new, __file__, "--lose", 1, expected=2))


class Kinds(Incident):
    TIMEOUT_S = 4

    def setUp(self):
        super().setUp()
        self.network = network.Network(5)
        self.addCleanup(self.network.close)
        self.cluster(self.TIMEOUT_S * 1000, self.network.hosts)
        # A silence is dated back, and the cluster has to be complete by then.
        time.sleep(self.TIMEOUT_S)

    def test_kill(self):
        self.primary.kill()
        self.until_promoted()
        self.end()
        for server in (self.witness, self.replica):
            self.check(server, {"fault": "kill", "target": named(self.primary)})

    def test_pause(self):
        self.primary.pause()
        self.until_promoted()
        time.sleep(self.TIMEOUT_S)
        self.primary.resume()
        until_agree(self.all, "the node to be back")
        self.end()
        for server in (self.witness, self.primary):
            self.check(server, {"fault": "pause", "target": named(self.primary), "for": True})

    def test_lost_machine(self):
        self.network.pull(self.primary.host)
        self.until_promoted()
        time.sleep(self.TIMEOUT_S)
        self.end()
        self.check(self.witness, {"fault": "host-loss", "target": named(self.primary)})

    def test_partition_from_both_sides(self):
        self.network.part(self.network.hosts[1:], [self.primary.host])
        self.until_promoted()
        time.sleep(self.TIMEOUT_S)
        self.network.heal()
        until_agree(self.all, "the node to be back")
        self.end()
        self.check(self.witness, {"fault": "partition", "target": named(self.primary), "for": True})
        item, = self.scenario(f"{self.primary.directory}/inputs")["timeline"]
        self.assertCountEqual(item["target"]["node"], [named(server)["node"] for server in self.all[1:]])

    def test_one_link(self):
        self.run_program(*self.primary.host.enter, "ip", "route", "add", "blackhole", self.witness.address)
        time.sleep(4 * self.TIMEOUT_S)
        self.end()
        self.check(self.witness, {"fault": "partition", "between": [named(self.witness), named(self.primary)]}, promotions=0)

    def test_takeover(self):
        self.replica("CLUSTER", "FAILOVER", "TAKEOVER")
        self.until_promoted()
        self.end()
        for server in (self.witness, self.replica):
            self.check(server, {"action": "failover", "mode": "takeover", "target": named(self.replica)})

    def test_down_before_the_log_begins(self):
        self.replica.kill()
        until(lambda: "fail" in self.witness.nodes()[self.replica.id]["flags"], "FAIL")
        self.witness.stop()
        self.witness.start()
        time.sleep(1.5 * self.TIMEOUT_S)
        self.replica.start()
        until_agree(self.all, "the node to be back")
        self.end()
        scenario = self.check(self.witness, {"action": "restart", "target": named(self.replica)}, promotions=0)
        self.assertIn("slave,fail", scenario["cluster"]["start"]["cluster_nodes"])


if __name__ == "__main__":
    if "Quick" not in sys.argv:
        network.enter()
    case.main()
