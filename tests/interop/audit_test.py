#!/usr/bin/env python3
"""`gossamer-sim audit` on a badly placed cluster of real servers: valkey-server if the path has one, else redis-server.

The test depends on real times, so it belongs to the slow ones.
"""

import contextlib
import json
import os
import shutil
import subprocess
import time

import case
from judge.shell import Shell
from servers import until, until_agree, until_ok

PROGRAM = shutil.which("valkey-server") or "redis-server"
TIMEOUT_MS = 3000
SEEDS = 20
MARGIN_S = 1


class Audit(case.Case):
    def audit(self, hosts, expected):
        members = ",".join(f"{name}=" + ",".join(f"127.0.0.1:{server.port}" for server in servers) for name, servers in hosts.items())
        done = subprocess.run([case.programs["simulator"], "audit", f"127.0.0.1:{hosts['h1'][0].port}", "--hosts", members, "--json", "-q",
                               "--fault", "kill", "--seed-count", str(SEEDS)], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, expected, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def in_sync(self, servers):
        until(lambda: all(server.replication().get("master_link_status", "up") == "up" for server in servers), "all replicas to sync")
        until_agree(servers, "all to know the roles")

    def test_the_advice_lets_the_cluster_survive_the_worst_host(self):
        nodes = [self.fleet.redis(TIMEOUT_MS, PROGRAM, appendonly="yes", repl_ping_replica_period=1) for _ in range(6)]
        primaries, replicas = nodes[:3], nodes[3:]
        self.fleet.form(primaries, replicas)
        for primary, replica in zip(primaries, replicas):
            replica("CLUSTER", "REPLICATE", primary.id)
        self.in_sync(nodes)
        hosts = {"h1": [primaries[0], replicas[2]], "h2": [primaries[1], replicas[1]], "h3": [primaries[2], replicas[0]]}

        before = self.audit(hosts, 1)
        fatal = [finding for finding in before["findings"] if finding["today"]["risk"] == "critical"]
        self.assertEqual([finding["cases"] for finding in fatal], [[["h2"]]])
        with contextlib.closing(Shell(self.directory, nodes)) as shell:
            for item in before["advice"]:
                shell.follow(item)
        until_ok(nodes)
        after = self.audit(hosts, 0)
        # These servers have no configuration file that could keep the advised settings.
        self.assertEqual([problem["kind"] for problem in after["health"]], ["unsaved_settings"])
        self.assertEqual([item["commands"] for item in after["advice"]], [[]])

        # The simulated cluster has run for a while, so its heartbeats are spread out.
        time.sleep(TIMEOUT_MS / 1000)
        survivors = hosts["h1"] + hosts["h3"]
        began = time.monotonic()
        for server in hosts["h2"]:
            server.kill()
        until(lambda: sum(server.role == "master" and server.info()["cluster_state"] == "ok" for server in survivors) == 3,
              "a failover")
        took_s = time.monotonic() - began
        until_ok(survivors)
        predicted = fatal[0]["after"]
        low_s, high_s = predicted["shortest_outage_us"] / 1e6, predicted["outage_us"] / 1e6
        print(f"{before['server']} ({os.path.basename(PROGRAM)}) recovered in {took_s:.2f} s; {SEEDS} seeds: {low_s:.2f} to {high_s:.2f} s")
        self.assertTrue(low_s - MARGIN_S <= took_s <= high_s + MARGIN_S)


if __name__ == "__main__":
    case.main()
