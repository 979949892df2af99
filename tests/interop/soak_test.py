#!/usr/bin/env python3
"""A gossamer-server in a cluster of three Redis primaries: minutes in which nobody suspects anybody.

usage: soak_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
GOSSAMER_INTEROP_SOAK: for so many seconds, 300 without it.

A process that is descheduled for a second fails this test, so it needs a quiet machine.
"""

import os
import time

import case
from servers import SHORT_TIMEOUT_MS, differences

SOAK = float(os.environ.get("GOSSAMER_INTEROP_SOAK", "300"))
SUSPICION = "possibly failing|as failing|FAIL message received|FAIL message about|No longer|given up"


class SoakTest(case.Case):
    def test_nobody_suspects_anybody_and_all_see_the_same(self):
        primaries = [self.fleet.redis(SHORT_TIMEOUT_MS, cluster_announce_hostname=f"redis-{i}.example.org") for i in range(3)]
        ours = self.fleet.ours(SHORT_TIMEOUT_MS, cluster_announce_hostname="ours.example.org")
        self.fleet.form(primaries, [ours])
        everybody = [*primaries, ours]
        before = ours.info()
        end = time.monotonic() + SOAK
        while time.monotonic() < end:
            time.sleep(min(5, SOAK))
            self.assertEqual(differences(everybody), [])
        for server in everybody:
            self.assertNotRegex(server.log(), SUSPICION)
            self.assertEqual(server.info()["cluster_state"], "ok")
        after = ours.info()
        for name in ("cluster_stats_messages_ping_received", "cluster_stats_messages_pong_received"):
            # Everybody pings everybody at least once in a node timeout of one second.
            self.assertGreater(int(after[name]) - int(before.get(name, 0)), 3 * SOAK)


if __name__ == "__main__":
    case.main()
