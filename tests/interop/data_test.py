#!/usr/bin/env python3
"""Commands on keys to a gossamer-server and to a redis-server: the same replies, whatever the order.

usage: data_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import random
import time

import case
from servers import Reply, until_ok

# Under `{t}` all keys are in one slot.
KEYS = [f"{{t}}{name}" for name in "abcdef"]
NUMBERS = ["0", "1", "-1", "2", "3", "5", "10", "-3", "100", "9223372036854775807", "-9223372036854775808", "x", "1.5", ""]
VALUES = [*NUMBERS, "hello", "hello world", "a" * 50, "3.0e3", "0.1", " 1", "\x00\x01"]
# Times that are over at once, or not before the test is.
SECONDS = ["0", "-1", "10000", "20000", "10000000", "x"]
STAMPS = ["1", "0", "4000000000", "5000000000", "x"]
# h, l, q, z: keys that mostly hold a hash, a list, a set, a sorted set; y: sorted sets with one score; r: a score, R and L: ends of
# ranges; f: a field or a member; i, c: whole numbers, the latter perhaps none; o: an offset; D: an end of a list; b: the place of a bit,
# w: the width of a number.
# g: places, e: the name of one, X and Y: its longitude and latitude, N and U: a distance; H: HyperLogLogs, E: an element of one.
# k: a key, v: a value, n: a number, p and P: times to come, s: seconds from now on, m: milliseconds from now on, S and M:
# Unix times. [..]: one or none of the words between the bars.
TEMPLATES = """
GET k
SET k v
SET k v [NX|XX] [GET|]
SET k v [EX s|PX m|EXAT S|PXAT M|KEEPTTL]
SET k v [NX|XX] [EX s|KEEPTTL]
SETNX k v
SETEX k s v
PSETEX k m v
GETSET k v
GETDEL k
GETEX k [EX p|EXAT P|PERSIST]
APPEND k v
STRLEN k
GETRANGE k n n
SUBSTR k n n
SETRANGE k 0 v
SETRANGE k 7 v
SETRANGE k n v
INCR k
DECR k
INCRBY k n
DECRBY k n
MGET k k k
MSET k v k v
MSETNX k v k v
LCS k k
LCS k k LEN
LCS k k IDX
LCS k k IDX MINMATCHLEN 2 WITHMATCHLEN
DEL k k
UNLINK k
EXISTS k k k
TOUCH k k
TYPE k
RENAME k k
RENAMENX k k
COPY k k
COPY k k REPLACE
EXPIRE k s [NX|XX|GT|LT]
PEXPIRE k m [NX|XX|GT|LT]
EXPIREAT k S [NX|XX|GT|LT]
PEXPIREAT k M
EXPIRE k s NX XX
EXPIRETIME k
PERSIST k
TTL k
OBJECT ENCODING k
OBJECT REFCOUNT none
RANDOMKEY x
GET
SET k
SET k v x
SET k v EX
SET k v NX XX
GETEX k x
HSET h f v
HSET h f v f v
HSET h f
HMSET h f v f v
HSETNX h f v
HGET h f
HMGET h f f f
HGETALL h
HKEYS h
HVALS h
HLEN h
HEXISTS h f
HSTRLEN h f
HDEL h f f
HINCRBY h f n
HRANDFIELD h 0
HRANDFIELD h x
HSCAN h 0 MATCH f* COUNT 1000
HSCAN h 0 COUNT 1000
RPUSH l v
RPUSH l f f f
LPUSH l f v
LPUSHX l f
RPUSHX l v
LPOP l
RPOP l
LPOP l [c]
RPOP l c
LLEN l
LINDEX l c
LRANGE l c c
LRANGE l 0 -1
LSET l c v
LINSERT l [BEFORE|AFTER] f v
LREM l c f
LTRIM l c c
LPOS l f
LPOS l f [RANK c] [COUNT c] [MAXLEN c]
LMOVE l l D D
RPOPLPUSH l l
LMPOP 2 l l D
LMPOP 1 l D COUNT c
LMPOP 0 l D
SADD q f
SADD q f f v
SREM q f v
SISMEMBER q f
SMISMEMBER q f v
SCARD q
SMEMBERS q
SMOVE q q f
SRANDMEMBER q 0
SPOP q 0
SINTER q q
SUNION q q q
SDIFF q q q
SDIFF q q
SINTERSTORE q q q
SUNIONSTORE q q q
SDIFFSTORE q q q
SINTERCARD 2 q q
SINTERCARD 2 q q LIMIT c
SSCAN q 0 MATCH f* COUNT 1000
TYPE [h|l|q|z]
DEL [h|l|q|z]
ZADD z r f
ZADD z r f r f r v
ZADD z [NX|XX] [CH] r f r f
ZADD z [GT|LT] [CH] r f
ZADD z INCR r f
ZADD z NX GT r f
ZADD z INCR r f r f
ZADD z r
ZINCRBY z r f
ZADD y 0 f 0 f 0 v
ZREM y f
ZREM z f f
ZCARD z
ZSCORE z f
ZMSCORE z f f
ZRANK z f
ZREVRANK z f
ZPOPMIN z
ZPOPMAX z c
ZMPOP 2 z z [MIN|MAX|x]
ZMPOP 1 z MIN COUNT c
ZRANDMEMBER z 0
ZCOUNT z R R
ZLEXCOUNT y L L
ZRANGE z c c [REV|] [WITHSCORES|]
ZRANGE z R R BYSCORE [REV|] [LIMIT o c|] [WITHSCORES|]
ZRANGE y L L BYLEX [REV|] [LIMIT o c|]
ZRANGE z 0 -1 WITHSCORES
ZRANGE z 0 1 LIMIT 0 1
ZRANGE y L L BYLEX WITHSCORES
ZREVRANGE z c c [WITHSCORES|]
ZRANGEBYSCORE z R R [LIMIT o c|] [WITHSCORES|]
ZREVRANGEBYSCORE z R R [WITHSCORES|]
ZRANGEBYLEX y L L
ZREVRANGEBYLEX y L L [LIMIT o c|]
ZREMRANGEBYRANK z c c
ZREMRANGEBYSCORE z R R
ZREMRANGEBYLEX y L L
ZRANGESTORE z z c c
ZRANGESTORE z z R R BYSCORE LIMIT o c
ZUNION 2 z z [WITHSCORES|]
ZUNION 2 z q [WEIGHTS r r|] [AGGREGATE MIN|AGGREGATE MAX|AGGREGATE SUM] [WITHSCORES|]
ZINTER 2 z z [WEIGHTS r r|] [WITHSCORES|]
ZDIFF 2 z z [WITHSCORES|]
ZDIFF 1 z WEIGHTS 1
ZUNIONSTORE z 2 z z
ZINTERSTORE z 2 z q AGGREGATE MAX
ZDIFFSTORE z 3 z z z
ZINTERCARD 2 z z [LIMIT c|]
ZUNION 0 z
ZSCAN z 0 COUNT 1000
COPY z k REPLACE
SETBIT k b 1
SETBIT k b [0|2]
GETBIT k b
BITCOUNT k
BITCOUNT k i i [BIT|BYTE]
BITPOS k 1
BITPOS k 0 [i|]
BITPOS k 1 i i [BIT|BYTE]
BITOP [AND|OR|XOR|NOT] k k k
BITOP NOT k k
BITFIELD k GET w b GET w #1
BITFIELD k SET w b n INCRBY w b 100
BITFIELD k OVERFLOW [SAT|FAIL|WRAP|x] INCRBY w b n
BITFIELD_RO k GET w b
GEOADD g [NX|XX] [CH] X Y e X Y e
GEOADD g X Y e X Y e X Y e
GEOADD g X Y
GEODIST g e e [U|x]
GEOHASH g e e none
GEOPOS g e none
GEORADIUS g X Y N U [WITHDIST] [WITHCOORD] [WITHHASH] [ASC|DESC] [COUNT c]
GEORADIUS g X Y N U [STORE g|STOREDIST g] [WITHDIST]
GEORADIUSBYMEMBER g e N U [STORE g|ASC|DESC|ANY]
GEORADIUSBYMEMBER_RO g e N U [STORE g|ASC]
GEOSEARCH g FROMLONLAT X Y BYRADIUS N U [ASC|DESC] [COUNT c] [WITHDIST]
GEOSEARCH g FROMMEMBER e BYBOX N N U [ASC|DESC] [WITHDIST] [WITHHASH]
GEOSEARCH g FROMLONLAT X Y FROMMEMBER e BYBOX N N U
GEOSEARCHSTORE g g FROMLONLAT X Y BYBOX N N U [STOREDIST]
GEOSEARCHSTORE g g FROMMEMBER e BYRADIUS N U COUNT 2
ZRANGE g 0 -1
PFADD H
PFADD H E
PFADD H E E E E E E E E E E E E
PFCOUNT H
PFCOUNT H H
PFCOUNT H k
PFMERGE H H
PFMERGE H H H
GET H
PFDEBUG [ENCODING|DECODE|TODENSE|x] H
"""
ENCODINGS = {"intset", "listpack", "hashtable", "skiplist", "btree", "quicklist"}
# Whose order is nobody's business.
UNORDERED = ("HGETALL", "HKEYS", "HVALS", "SMEMBERS", "SINTER", "SUNION", "SDIFF", "HSCAN", "SSCAN", "ZSCAN")


def words_of(rng, template):
    """One command that the template describes."""
    words = []
    choices = {"k": KEYS, "p": ["10000", "300000"], "P": ["4000000000"], "v": VALUES, "n": NUMBERS, "s": SECONDS, "S": STAMPS,
               "m": [s if s == "x" else s + "000" for s in SECONDS], "M": [s if s == "x" else s + "000" for s in STAMPS]}
    collections = {letter: [f"{{t}}{letter}{i}" for i in range(3)] for letter in "hlqz"}
    for letter, names in collections.items():
        choices[letter] = [*names * 4, *KEYS]
    # Ranges of names have a meaning where all have one score.
    choices["y"] = [f"{{t}}y{i}" for i in range(3)]
    choices.update({
        "i": ["0", "1", "2", "5", "-1", "-2"], "c": ["0", "1", "2", "-1", "-2", "5", "x"], "o": ["0", "1", "2"],
        "f": ["f1", "f2", "f3", "7", "", "v" * 70], "D": ["LEFT", "RIGHT", "x"],
        "b": ["0", "7", "8", "100", "-1", "x"], "w": ["u8", "i8", "i5", "u1", "u63", "i64", "u64"],
        "r": ["1", "2", "2.5", "-3", "0", "1e3", "inf", "-inf", "x"], "R": ["-inf", "+inf", "0", "(1", "2", "(2.5", "x"],
        "L": ["-", "+", "[f1", "(f2", "[", "x"]})
    choices.update({
        "g": ["{t}g0", "{t}g1"], "e": [f"e{i}" for i in range(8)], "U": ["m", "km", "KM", "ft", "mi"],
        "X": [str(rng.uniform(-180, 180)), str(rng.uniform(10, 12))] * 9 + ["181"],
        "Y": [str(rng.uniform(-85, 85)), str(rng.uniform(-1, 1))] * 9 + ["x"],
        "N": [str(rng.uniform(0, 9999)), str(rng.uniform(0, 99999)), "0", "20000", "10000000"] * 4 + ["-1"],
        "H": ["{t}H0", "{t}H1", "{t}H2"], "E": [str(rng.random())]})
    rest = template
    while rest:
        if rest.startswith("["):
            inner, _, rest = rest[1:].partition("]")
            words += words_of(rng, rng.choice([*inner.split("|"), ""]))
        else:
            word, _, rest = rest.partition(" ")
            words.append(rng.choice(choices[word]) if word in choices else word)
        rest = rest.strip()
    return words


def sorted_deep(reply):
    return sorted(map(sorted_deep, reply), key=str) if isinstance(reply, list) else reply


def answer(server, words):
    try:
        reply = server(*words)
        return sorted_deep(reply) if words[0] in UNORDERED else reply
    except Reply as error:
        return f"error: {error}"


class DataTest(case.Case):
    def servers(self):
        both = self.fleet.ours(), self.fleet.redis()
        for server in both:
            server("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        until_ok(both)
        return both

    def test_random_commands_have_the_same_replies(self):
        ours, redis = self.servers()
        templates = [line for line in TEMPLATES.splitlines() if line]
        for seed in range(20):
            rng = random.Random(seed)
            history = []
            # The most seconds that may lie between the two servers' runs of one command.
            skew = 0
            for server in (ours, redis):
                server("FLUSHALL")
            for _ in range(1000):
                words = words_of(rng, rng.choice(templates))
                history.append(" ".join(map(repr, words)))
                if "EXPIRE" in words[0] and words[-1] in ("GT", "LT"):
                    # The same relative time gives the same expiry only within a millisecond, which might hold on just one server.
                    time.sleep(0.002)
                began = time.monotonic()
                mine, its = answer(ours, words), answer(redis, words)
                skew = max(skew, time.monotonic() - began)
                if words[0] in ("TTL", "EXPIRETIME") and isinstance(its, int):
                    # Both round to seconds; the expiry was set with a skew, and is read with one.
                    self.assertLessEqual(abs(mine - its), 1 + 2 * skew if its >= 0 else 0, history[-10:])
                    continue
                if words[0] == "OBJECT" and ({mine, its} <= ENCODINGS or (mine, its) == ("embstr", "raw")):
                    # They differ between releases.
                    continue
                if its == "error: ERR could not decode requested zset member":
                    # Valkey 9.1 names the member.
                    self.assertRegex(mine, r"error: ERR member e\d does not exist")
                    continue
                self.assertEqual(mine, its, f"seed {seed}:\n" + "\n".join(history[-10:]))


if __name__ == "__main__":
    case.main()
