#!/usr/bin/env python3
"""Random commands to a gossamer-server and to Valkey: the same replies, events and data.

usage: replies_test.py <gossamer-server> <gossamer-sim> [unittest arguments]

An episode is 200 commands that one seed determines. The modules are in differential/.

GOSSAMER_INTEROP_SEED    the first seed (1)
GOSSAMER_INTEROP_ROUNDS  a multiple of the usual number of episodes (1)
GOSSAMER_VALKEY          a valkey-server of release 9.1 or 9.2; by default conda-forge's, which
                         micromamba installs into the build directory
"""

import os
import re

import case
from differential import episodes, known, values
from differential.grammar import ARITY_ONLY
from differential.pair import Pair

SEED = int(os.environ.get("GOSSAMER_INTEROP_SEED", "1"))
EPISODES = 70 * int(os.environ.get("GOSSAMER_INTEROP_ROUNDS", "1"))
MOST_REPORTED = 5
OPTIONS = {
    "cluster_enabled": "no", "save": "", "databases": values.DATABASES,
    # Timeouts of blocking commands are checked at this rate.
    "hz": 500,
    # A large offset gets an error instead of half a gigabyte.
    "proto_max_bulk_len": "1mb",
    "notify_keyspace_events": "EAn",
    # What is slow depends on the machine.
    "slowlog_log_slower_than": -1, "commandlog_request_larger_than": -1,
    "commandlog_reply_larger_than": -1,
}
# These cannot succeed without a slow script or a latency event.
ALWAYS_FAIL = {"function|kill", "script|kill", "latency|graph"}


class Replies(case.Case):
    place = case.MEMORY

    def setUp(self):
        super().setUp()
        ours = self.fleet.ours(**OPTIONS)
        valkey = self.fleet.redis(program=case.valkey(), **OPTIONS)
        version = re.search(r"valkey_version:9\.([12])\.(\d+)", valkey("INFO", "server"))
        self.assertTrue(version, f"{case.valkey()} is neither Valkey 9.1 nor 9.2")
        self.pair = Pair(ours.port, valkey.port, (9, int(version[1]), int(version[2])))
        self.addCleanup(self.pair.close)
        self.grammar = episodes.make_grammar(self.pair.theirs)

    def compare(self, commands_by_seed):
        reports = {}
        for seed, commands in commands_by_seed:
            difference = episodes.difference_of(self.pair, commands)
            if difference and difference.subject not in reports:
                shortest = episodes.shrink(self.pair, commands, difference)
                reports[difference.subject] = episodes.describe(seed, shortest)
                if len(reports) == MOST_REPORTED:
                    break
        if reports:
            self.fail("\n" + "\n\n".join(reports.values()))

    def test_wrong_arities(self):
        wrong = [words for command in self.grammar.commands.values()
                 for words in self.grammar.wrong_arities(command)]
        queued = [one for words in wrong for one in (["MULTI"], words, ["EXEC"])]
        self.compare([("none", wrong), ("none", [["HELLO", "3"], *queued])])

    def test_command_table(self):
        questions = [["COMMAND"], ["COMMAND", "DOCS"], ["COMMAND", "LIST"], ["COMMAND", "COUNT"]]
        self.compare([("none", [*questions, ["HELLO", "3"], *questions])])

    def test_episodes(self):
        self.compare((seed, episodes.draw(self.grammar, seed)) for seed in range(SEED, SEED + EPISODES))
        names = set(self.grammar.commands)
        containers = {name.partition("|")[0] for name in names if "|" in name}
        wanted = names - containers - ALWAYS_FAIL - set(" ".join(ARITY_ONLY.values()).split())
        if self.pair.version < (9, 1, 2):
            wanted -= known.CHANGED_IN_9_1_2
        missed = wanted - self.pair.succeeded
        print(f"{self.pair.count} commands; {len(wanted - missed)} of {len(wanted)} kinds succeeded")
        # A generator that produced little but errors would find no difference either.
        self.assertLessEqual(len(missed), len(wanted) // 30, sorted(missed))


if __name__ == "__main__":
    case.main()
