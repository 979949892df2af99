#!/usr/bin/env python3
"""Host names work wherever Valkey takes them, and each address of a name is tried.

usage: host_names_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import case
from machine_faults import faulty_machine
from servers import Reply, until, until_ok

# Nothing listens on its first address.
NAME = "two.test"
OPEN_WARNING = "accepts connections from other machines and has no password"


class HostNamesTest(case.Case):
    place = case.MEMORY

    def server(self, **options):
        return self.fleet.ours(environment=faulty_machine(self.directory)[1], **options)

    def test_replicaof_and_migrate(self):
        first, second = self.server(cluster_enabled="no"), self.server(cluster_enabled="no")
        first("SET", "key", 1)
        self.assertRaisesRegex(Reply, "^IOERR", first, "MIGRATE", "unknown.test", second.port, "key", 0, 60000)
        self.assertEqual(first("MIGRATE", NAME, second.port, "key", 0, 60000), "OK")
        first("REPLICAOF", "unknown.test", second.port)
        until(lambda: "cannot resolve unknown.test" in first.log(), "the log to name the cause")
        first("REPLICAOF", NAME, second.port)
        until(lambda: first("GET", "key") == "1", "the replica to have the key")

    def test_a_lookup_that_hangs_delays_neither_others_nor_the_exit(self):
        primary, replica = self.server(cluster_enabled="no"), self.server(cluster_enabled="no")
        primary("SET", "key", 1)
        for port in range(1, 100):
            replica("REPLICAOF", "silent.test", port)
        replica("CONFIG", "SET", "bind-source-addr", "silent.test")
        replica("REPLICAOF", NAME, primary.port)
        until(lambda: replica("GET", "key") == "1", "the replica to have the key")
        replica.stop()

    def test_a_cluster_that_announces_names(self):
        source, target, replica = nodes = [self.server(cluster_announce_ip=NAME) for _ in range(3)]
        source("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        for epoch, node in enumerate(nodes, 1):
            node("CLUSTER", "SET-CONFIG-EPOCH", epoch)
        for node in nodes[1:]:
            source("CLUSTER", "MEET", "127.0.0.1", node.port)
        until(lambda: all(len(view := node.nodes()) == 3 and all(peer["address"].startswith(NAME) and peer["link"] == "connected"
                                                                 for peer in view.values()) for node in nodes), "the cluster to form")
        until_ok(nodes)
        source("SET", "b", 1)
        replica("CLUSTER", "REPLICATE", source.id)
        until(lambda: replica("DBSIZE") == 1, "the replica to have the key")
        source("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 3300, 3300, "NODE", target.id)
        until(lambda: target("DBSIZE") == 1, "the slot to move")

    def test_bind_and_the_source_address(self):
        primary = self.fleet.ours(cluster_enabled="no", bind="localhost")
        replica = self.server(cluster_enabled="no", bind_source_addr=NAME, bind=("127.0.0.1", "-unknown.test"))
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: "ip=127.0.0.2," in primary.replication().get("slave0", ""), "the replica to connect from its source address")
        self.assertRaisesRegex(Reply, "the name cannot be resolved", replica, "CONFIG", "SET", "bind", "unknown.test")


class OpenAccessTest(case.Case):
    def test_the_log_warns_of_a_server_that_anyone_can_use(self):
        self.assertIn(OPEN_WARNING, self.fleet.ours(bind="0.0.0.0").log())
        for options in ({}, {"bind": "0.0.0.0", "protected_mode": "yes"}):
            self.assertNotIn(OPEN_WARNING, self.fleet.ours(**options).log())


if __name__ == "__main__":
    case.main()
