#!/usr/bin/env python3
"""What gossamer-server has to do within a node timeout while it is busy. A descheduled process fails these: they need a quiet machine.

usage: real_times_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import os
import sys

import case
import lease_test
from servers import SHORT_TIMEOUT_MS

sys.path.insert(0, os.path.join(case.HERE, "..", "tools", "gossamer_server"))
import server_test  # noqa: E402


class SlowCommandTest(case.Case):
    def test_a_slow_command_is_no_failure(self):
        members = [self.fleet.ours(SHORT_TIMEOUT_MS, enable_debug_command="yes", data_plane_stall_timeout=10000) for _ in range(4)]
        self.fleet.form(members[:3], members[3:])
        self.fleet.attach(members[3], members[0], members)
        members[0]("DEBUG", "SLEEP", 3)
        for member in members:
            self.assertNotIn("possibly failing", member.log())
            self.assertEqual(member.info()["cluster_state"], "ok")


class LeaseTest(lease_test.Shard):
    def test_the_lease_is_renewed_during_a_long_command(self):
        client = self.client()
        client("MULTI")
        client("DEBUG", "SLEEP", 1.25 * lease_test.LEASE_MS / 1000)
        client("SET", lease_test.KEY, "slow")
        self.assertEqual(client("EXEC"), ["OK", "OK"])


class HostileTest(server_test.HostileTest):
    """Nobody is suspected while one member is flooded."""

    NODE_TIMEOUT_MS = 3000

    def setUp(self):
        server_test.PROGRAM = case.programs["server"]
        super().setUp()

    def test_ten_thousand_connections(self):
        self.NODE_TIMEOUT_MS = 5000
        super().test_ten_thousand_connections()


if __name__ == "__main__":
    case.main()
