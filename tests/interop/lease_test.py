#!/usr/bin/env python3
"""A gossamer-server that was replaced while it stood still acknowledges no write, and CLUSTER EXPLAIN tells of it.

usage: lease_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import time

import case
import servers
from servers import until

# Its slot, 3300, belongs to the first of three shards.
KEY = "b"


class LeaseTest(case.Case):
    def setUp(self):
        super().setUp()
        everybody = [self.fleet.ours(timeout_ms=2000, enable_debug_command="yes") for _ in range(4)]
        self.primary, self.replica = everybody[0], everybody[3]
        self.fleet.form(everybody[:3], [self.replica])
        self.fleet.attach(self.replica, self.primary, everybody)
        self.primary("SET", KEY, "before")
        self.assertEqual(self.primary("WAIT", 1, 0), 1)
        until(lambda: "Its lease lasts" in self.primary("CLUSTER", "EXPLAIN"), "the primary's first lease")

    def client(self):
        client = servers.Client(self.primary.port)
        self.addCleanup(client.close)
        client("PING")
        return client

    def replace_primary(self):
        self.primary.pause()
        until(lambda: self.replica("ROLE")[0] == "master", "the replica to take over")

    def test_writes_that_wait_in_its_sockets(self):
        name = self.primary.id
        plain, script = self.client(), self.client()
        self.replace_primary()
        self.assertIn("It has been FAIL for", self.replica("CLUSTER", "EXPLAIN", name))
        plain.send("SET", KEY, "late")
        script.send("EVAL", f"return redis.call('set', '{KEY}', 'late')", 0)
        self.primary.resume()
        for client in (plain, script):
            with self.assertRaises((servers.Reply, ConnectionError)):
                client.read()

    def test_a_write_that_outlasts_the_lease(self):
        client = self.client()
        client("MULTI")
        client("DEBUG", "SLEEP", 5)
        client("SET", KEY, "late")
        client.send("EXEC")
        time.sleep(0.2)
        self.replace_primary()
        self.primary.resume()
        with self.assertRaises((servers.Reply, ConnectionError)):
            client.read()

    def test_the_lease_is_renewed_during_a_long_command(self):
        client = self.client()
        client("MULTI")
        client("DEBUG", "SLEEP", 2.5)
        client("SET", KEY, "slow")
        self.assertEqual(client("EXEC"), ["OK", "OK"])


if __name__ == "__main__":
    case.main()
