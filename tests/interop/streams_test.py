#!/usr/bin/env python3
"""Streams beside a redis-server: the same replies, the same data in replicas and files of either kind, and readers that wait.

usage: streams_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import random
import re
import shutil

import case
from data_test import answer
from servers import PATIENCE_MS, Client, Reply, until

KEYS = ["a", "b"]
# k: a key, g: a group, c: a consumer, n: an id that is mostly new, i: a recent one, N: one above all, r: an end of a range,
# m: a number, v: a text. [..]: one of the words between the bars.
TEMPLATES = ["XADD k n f v", "XADD k n f v v v", "XREADGROUP GROUP g c [COUNT m|] [NOACK|||] STREAMS k >"] * 4 + """\
XADD k [NOMKSTREAM|] [MAXLEN 20|MAXLEN ~ 9|MINID ~ i|MAXLEN ~ 9 LIMIT m|LIMIT m] n f v
XADD k [0-0|0-*|x|i] f [v|]
XTRIM k [MAXLEN 15|MAXLEN ~ m|MINID i|MINID ~ i|MAXLEN = 9 MINID 1] [LIMIT m|]
XDEL k i i
XLEN k
[XRANGE|XREVRANGE] k r r [COUNT m|]
XREAD [COUNT m|] STREAMS k k i [i|$]
XREADGROUP GROUP g c [COUNT m|] STREAMS k k [0|i] [>|0]
XGROUP CREATE k g [0|$|i] [MKSTREAM|] [ENTRIESREAD m|]
XGROUP [SETID k g i|SETID k g $|DESTROY k g|DELCONSUMER k g c]
XACK k g i i i
XPENDING k g [r r m|- + 100 c|]
XCLAIM k g c [0|9999999] i i i [FORCE|] [JUSTID|] [RETRYCOUNT m|] [LASTID i|||]
XAUTOCLAIM k g c [0|9999999] r [COUNT m|] [JUSTID|]
XSETID k N [ENTRIESADDED 1000|]
[SORT k|TYPE k|OBJECT ENCODING k|LLEN k|COPY k k REPLACE]""".splitlines()
# Each form of a listpack's elements, at its limits.
TEXTS = ["", "f", "007", *("x" * size for size in (63, 64, 126, 240, 4095, 4096, 16379)),
         *(str(sign * 2**bits - less) for bits in (7, 12, 15, 23, 31, 63) for sign in (1, -1) for less in (0, 1))]


def commands(seed, count):
    rng = random.Random(seed)
    for step in range(count):
        ms = 10 + step // 8
        recent = [f"{ms - back}-{sequence}" for back in range(8) for sequence in range(2)]
        choices = {"k": KEYS, "g": ["g1", "g2"], "c": ["c1", "c2"], "n": [f"{ms}-*", f"{ms}-*", f"{ms}-{step % 8}"], "i": recent,
                   "r": ["-", "+", "-", "+", str(ms - 2), f"({ms - 4}", "(0-0", *recent[::4]], "v": TEXTS,
                   "N": [f"{ms}-20", "x"], "m": ["0", "1", "2", "5", "9", "-1", "x"]}
        line = re.sub(r"\[(.*?)\]", lambda found: rng.choice(found[1].split("|")), rng.choice(TEMPLATES))
        yield [rng.choice(choices.get(word, [word])) for word in line.split()]


def pairs(reply):
    return dict(zip(reply[::2], reply[1::2]))


def contents(server):
    """What all releases agree on. Redis 7.0 replicates neither deliveries of pending entries nor what a group has counted."""
    found = [server("DEBUG", "DIGEST")]
    for key in KEYS:
        stream = pairs(server("XINFO", "STREAM", key, "FULL", "COUNT", 0))
        found += [stream[name] for name in ("last-generated-id", "max-deleted-entry-id", "entries-added")]
        found.append(server("XREVRANGE", key, "+", "-"))
        for group in map(pairs, stream["groups"]):
            found += [group["name"], group["last-delivered-id"], [pending[:2] for pending in group["pending"]]]
    return found


class StreamsTest(case.Case):
    def start(self, kind, **options):
        return getattr(self.fleet, kind)(**{"cluster_enabled": "no", "enable_debug_command": "yes",
                                            "stream_node_max_entries": 4, "stream_node_max_bytes": 0, **options})

    def test_random_commands_have_the_same_replies(self):
        both = self.start("ours"), self.start("redis")
        for words in commands(1, 4000):
            # A tombstone at the end of a block keeps Redis from trimming it.
            if "MINID" in words and "~" in words:
                continue
            replies = [answer(server, words) for server in both]
            if words[0] == "XPENDING" and len(words) > 3 and isinstance(replies[0], list):
                replies = [[(name, owner, count) for name, owner, _, count in reply] for reply in replies]
            self.assertEqual(*replies, words)

    def test_streams_replicate_to_and_from_redis(self):
        for kinds in (("ours", "redis"), ("redis", "ours")):
            with self.subTest(primary=kinds[0]):
                primary = self.start(kinds[0])
                replica = self.start(kinds[1], stream_node_max_entries=7, sanitize_dump_payload="yes")
                for step, words in enumerate(commands(2, 1000), 1):
                    answer(primary, words)
                    if step == 500:
                        replica("REPLICAOF", "127.0.0.1", primary.port)
                    if step >= 500 and step % 100 == 0:
                        primary("SET", "step", step)
                        until(lambda: answer(replica, ["GET", "step"]) == str(step), "the replica to be in step")
                        self.assertEqual(contents(replica), contents(primary))

    def test_streams_migrate_there_and_back(self):
        ours, redis = self.start("ours"), self.start("redis", sanitize_dump_payload="yes")
        for words in [*commands(3, 500), *(["XADD", "a", "*", text, text] for text in TEXTS)]:
            answer(ours, words)
        before = contents(ours)
        for source, target in ((ours, redis), (redis, ours)):
            source("MIGRATE", "127.0.0.1", target.port, "", 0, PATIENCE_MS, "KEYS", *KEYS)
            self.assertEqual(contents(target), before)

    def test_a_rewritten_file_is_read_by_both_kinds(self):
        ours, redis = self.start("ours", appendonly="yes", aof_use_rdb_preamble="no"), self.start("redis")
        for step, words in enumerate(commands(4, 500)):
            answer(ours, words)
            if step == 450:
                until(lambda: "started" in answer(ours, ["BGREWRITEAOF"]), "a rewrite to begin")
        until(lambda: "aof_rewrite_in_progress:0" in ours("INFO", "persistence"), "the rewrite to end")
        before = contents(ours)
        ours.kill()
        redis.kill()
        shutil.copytree(f"{ours.directory}/appendonlydir", f"{redis.directory}/appendonlydir")
        for server in (ours, redis):
            server.start(appendonly="yes")
            self.assertEqual(contents(server), before)

    def test_an_entry_wakes_all_readers_and_one_consumer(self):
        server = self.start("ours", io_threads=2)
        server("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM")
        clients = []
        for line in ["XREAD BLOCK 0 STREAMS s $"] * 2 + [f"XREADGROUP GROUP g {name} BLOCK 0 STREAMS s >" for name in "abc"]:
            clients.append(Client(server.port))
            self.addCleanup(clients[-1].close)
            clients[-1].send(*line.split())
            until(lambda: f"blocked_clients:{len(clients)}" in server("INFO", "clients"), "the client to wait")
        self.assertIn("total_blocking_keys:1\r\ntotal_blocking_keys_on_nokey:1", server("INFO", "clients"))
        for name, woken in (("1-0", clients[:3]), ("2-0", clients[3:4])):
            server("XADD", "s", name, "f", "v")
            for client in woken:
                self.assertEqual(client.read(), [["s", [[name, ["f", "v"]]]]])
        server("XGROUP", "DESTROY", "s", "g")
        with self.assertRaisesRegex(Reply, "^NOGROUP"):
            clients[4].read()
        self.assertIsNone(server("XREAD", "BLOCK", 1, "STREAMS", "s", "$"))


if __name__ == "__main__":
    case.main()
