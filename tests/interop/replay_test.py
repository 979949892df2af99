#!/usr/bin/env python3
"""What a gossamer-server among real servers was told, told again to the same core in gossamer-sim.

usage: replay_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import os
import subprocess

import case
from servers import set_node_timeout, until


def records_of(log):
    """The whole records of a log of inputs, each with the length in front of it."""
    records, at = [], 0
    while at < len(log):
        begin, size, shift = at, 0, 0
        while at < len(log):
            byte = log[at]
            at += 1
            size |= (byte & 0x7F) << shift
            shift += 7
            if byte < 0x80:
                break
        if byte >= 0x80 or at + size > len(log):
            break
        at += size
        records.append(log[begin:at])
    return records


def is_pong(record):
    at = record.find(b"RCmb")
    return at >= 0 and record[at + 12:at + 14] == b"\0\1"


def replay(log, *options):
    return subprocess.run([case.programs["simulator"], "replay-node", log, *options], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)


class ReplayTest(case.Case):
    def test_what_we_were_told_gives_the_same_in_the_simulators_program(self):
        logs = [os.path.join(self.directory, f"inputs{i}") for i in range(2)]
        voters = [self.fleet.redis(), self.fleet.redis(), self.fleet.ours(gossamer_record_inputs=logs[0])]
        replica = self.fleet.ours(gossamer_record_inputs=logs[1], gossamer_failover_without_data="yes")
        self.fleet.form(voters, [replica])
        self.fleet.attach(replica, voters[0], [*voters, replica])
        voters[0].kill()
        set_node_timeout([*voters[1:], replica])
        until(lambda: "master" in replica.nodes()[replica.id]["flags"], "our replica to win")
        for server, log in ((voters[2], logs[0]), (replica, logs[1])):
            name = server.id
            # An input is sure to survive the process only after the next tick.
            until(lambda: "event fail-set" in replay(log, "--events").stdout, "the failure to be in the log")
            server.kill()
            done = replay(log, "--events")
            self.assertEqual(done.returncode, 0, done.stdout)
            self.assertRegex(done.stdout, r"the same: \d+ inputs, \d\d+ of them messages")
            self.assertIn(name, done.stdout)
            self.assertIn("event fail-set", done.stdout)
            with open(log, "rb") as whole:
                records = records_of(whole.read())
            # The lack of pings may leave no trace in so small a cluster, but without pongs no handshake ends.
            with open(log, "wb") as changed:
                changed.write(b"".join(record for record in records if not is_pong(record)))
            done = replay(log)
            self.assertEqual(done.returncode, 4, done.stdout)
            self.assertRegex(done.stdout, r"different from input \d+ on \(")
            self.assertIn("another version", done.stdout)
            # A log that is cut between two records looks whole.
            with open(log, "wb") as cut:
                cut.write(b"".join(records[:len(records) // 2])[:-1])
            done = replay(log)
            self.assertEqual(done.returncode, 0, done.stdout)
            self.assertIn("breaks off", done.stdout)


if __name__ == "__main__":
    case.main()
