#!/usr/bin/env python3
"""Random writes to a real Redis 8 arrive by replication and in its files.

usage: redis_8_test.py <gossamer-server> <gossamer-sim> [unittest arguments]

GOSSAMER_REDIS  a redis-server of release 8.8 or later; by default conda-forge's. Writes that it lacks are left out.
"""

import contextlib
import random
import shutil
from typing import Any

import case
from servers import Reply, Server, find_peer, info, until

WRITES = (
    *["XADD {s} {next} f v"] * 8, "XADD {s} {policy} MAXLEN {n} {next} f v", "XTRIM {s} MINID {id} {policy}",
    "XTRIM {s} {policy} MAXLEN {n}", "XGROUP CREATE {s} {g} 0",
    *["XREADGROUP GROUP {g} c{n} COUNT 5 STREAMS {s} >"] * 4, "XACK {s} {g} {id}",
    "XNACK {s} {g} {mode} IDS 2 {id} {next}", "XNACK {s} {g} {mode} FORCE RETRYCOUNT {n} IDS 1 {id}",
    "XAUTOCLAIM {s} {g} c{n} 0 {id} COUNT 2", "XREADGROUP GROUP {g} c{n} COUNT 2 CLAIM 0 STREAMS {s} >",
    "XADD {s}i IDMP p {n} * f {id}", "XADD {s}i IDMPAUTO p * f {n}", "XCFGSET {s}i IDMP-MAXSIZE 1{n}",
    "XDELEX {s} {policy} IDS 1 {id}", "XACKDEL {s} {g} IDS 2 {id} {next} {policy}", "XACKDEL {s} {g} {policy} IDS 1 {id}",
    "HSET {h} {n} 1", "HINCRBYFLOAT {h} {n} 0.5", "HEXPIRE {h} 900{id} GT FIELDS 2 {n} 1", "HEXPIRE {h} 900{id} FIELDS 1 {n} NX",
    "HSETEX {h} FNX EX 900{id} FIELDS 1 {n} 2", "HSETEX {h} FIELDS 1 {n} 3 EX 900{id}", "HGETEX {h} PERSIST FIELDS 1 {n}",
    "HGETDEL {h} FIELDS 1 {n}", "HSETEX {h} FXX KEEPTTL FIELDS 1 {n} 4", "HINCRBY {h} {n} 1", "HPERSIST {h} FIELDS 2 {n} 1",
    "SET v{a} {n} IFNE 1", "SET v{a} {n} IFDNE 0123456789abcdef GET", "DELEX v{a}", "DELEX v{a} IFNE {n}",
    "INCREX v{a} BYINT {n} UBOUND 40 SATURATE", "MSETEX 2 v{a} {n} v{b} 1 XX EX 900{id}", "SETBIT v{a} {id} 1",
    "BITOP {operation} v{a} v{b} v{c} v{a}", "PFADD p{a} {n} {id}", "PFMERGE p{a} p{b}", "RPUSH l{a} {n} {id} x",
    "LMOVEM l{a} l{b} {end} {other_end} COUNT 3 {order}", "BLMOVEM l{a} l{b} {end} {other_end} 0.001 EXACTLY 2 {order}",
    "ZADD z{a} {n} {id} {id} {n}", "ZUNIONSTORE z{a} 2 z{b} z{c} WEIGHTS 2 {n} AGGREGATE COUNT",
    "ZINTERSTORE z{a} 2 z{b} z{c} AGGREGATE COUNT", "ZMOVE z{a} z{b} MAX COUNT 2", "ZMOVE z{a} z{b} BYSCORE ({id} {n}",
    "ZMOVEMEMBER z{a} z{b} NX MEMBERS 2 {n} {id}", "ZREMRANGEBYLEX z{a} [{id} ({n}")
CHOICES = {"policy": ("", "KEEPREF", "DELREF", "ACKED"), "mode": ("SILENT", "FAIL", "FATAL"), "order": ("OBO", "BULK"),
           "operation": ("DIFF", "DIFF1", "ANDOR", "ONE"), "end": ("LEFT", "RIGHT"), "other_end": ("LEFT", "RIGHT")}


def write(redis: Server, keys: range) -> None:
    for key in keys:
        rng = random.Random(key)
        last = 0
        for _ in range(400):
            line = rng.choice(WRITES)
            last += line.startswith("XADD {s} ")
            with contextlib.suppress(Reply):
                redis(*line.format(s=f"s{key}", h=f"h{key}", g=rng.choice("gh"), next=last, id=max(1, last - rng.randrange(20)),
                                   n=rng.randrange(30), **{name: f"{key}.{rng.randrange(2)}" for name in "abc"},
                                   **{name: rng.choice(words) for name, words in CHOICES.items()}).split())


def value(server: Server, key: str) -> Any:
    if key.startswith("v"):
        return server("BITFIELD_RO", key, "GET", "i64", 0, "GET", "i64", 64), server("BITPOS", key, 0, -1), server("PEXPIRETIME", key)
    if key.startswith("p"):
        return server("PFCOUNT", key)
    if key.startswith("l"):
        return server("LRANGE", key, 0, -1)
    if key.startswith("z"):
        return server("ZRANGE", key, 0, -1, "WITHSCORES")
    if key.startswith("h"):
        fields = sorted(server("HKEYS", key))
        return fields, server("HMGET", key, *fields), server("HPEXPIRETIME", key, "FIELDS", len(fields), *fields)
    reply = server("XINFO", "STREAM", key, "FULL", "COUNT", 0)
    stream = dict(zip(reply[::2], reply[1::2]))
    groups = [dict(zip(group[::2], group[1::2])) for group in stream["groups"]]
    return ([stream[name] for name in ("entries", "last-generated-id", "max-deleted-entry-id", "entries-added")],
            [[group[name] for name in ("name", "last-delivered-id", "pending")] for group in groups])


class Redis8Test(case.Case):
    place = case.MEMORY

    def assert_same(self, ours: Server, redis: Server) -> None:
        self.assertEqual(ours("DBSIZE"), redis("DBSIZE"))
        for key in redis("KEYS", "*"):
            self.assertEqual(value(ours, key), value(redis, key), key)

    def test_replication_and_files(self) -> None:
        options = {"program": find_peer(case.programs["server"], "redis", "8.8"), "cluster_enabled": "no", "hash_max_listpack_entries": 16}
        redis = self.fleet.redis(stream_node_max_entries=4, **options)
        write(redis, range(20))
        for field in range(3000):
            redis("HSETEX", "huge", *(("EX", 9000 + field) if field % 3 else ()), "FIELDS", 1, field, field)
        ours = self.fleet.ours(cluster_enabled="no", replicaof=("127.0.0.1", str(redis.port)))
        # Redis does not propagate an XDELEX DELREF that finds only references, so its own replica is the reference.
        theirs = self.fleet.redis(replicaof=("127.0.0.1", str(redis.port)), **options)
        redis("CONFIG", "SET", "appendonly", "yes")
        until(lambda: all(info(replica)["master_link_status"] == "up" for replica in (ours, theirs)), "the full syncs")
        until(lambda: info(redis)["aof_rewrite_scheduled"] == info(redis)["aof_rewrite_in_progress"] == "0", "the rewrite")
        write(redis, range(20, 80))
        until(lambda: redis("WAIT", 2, 100) == 2, "the replicas to catch up")
        self.assertEqual(info(redis)["sync_full"], "2")
        self.assert_same(ours, theirs)

        redis("SAVE")
        for append_only, reference in (("no", redis), ("yes", theirs)):
            ours = self.fleet.ours(cluster_enabled="no")
            ours.kill()
            shutil.copytree(redis.directory, ours.directory, dirs_exist_ok=True)
            ours.start(appendonly=append_only)
            self.assert_same(ours, reference)


if __name__ == "__main__":
    case.main()
