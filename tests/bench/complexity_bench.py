#!/usr/bin/env python3
"""Runs commands of every family on small and on large data, and flags those whose cost grows more than Valkey documents.

The large data has a hundred times the elements. Each command is documented as O(1) or O(log N) for the arguments given, so its time
may grow only by the logarithm and by cache misses; ours is flagged if it grows more than fourfold and by more than 2 µs. Commands that
are O(N) run once, and are flagged at more than 400 times. Times are those of INFO commandstats. The exit code is 1 if any is flagged.
"""

import re
import sys

import rig

# By family: the Lua statement that adds element `i`, the commands that are at most logarithmic, and those that are linear. In them
# `@` stands for an element near the end, `%` for one in the middle. Commands after `;` restore the data.
FAMILIES: dict[str, tuple[str, list[str], list[str]]] = {
    "keys": ("redis.call('SET', 'k' .. i, 'v', 'EX', 100000)", [
        "GET k@", "SET k@ w KEEPTTL", "EXISTS k@", "TYPE k@", "TTL k@", "PERSIST k@ ; EXPIRE k@ 100000", "RENAME k@ x ; RENAME x k@",
        "DEL k@ ; SET k@ v", "COPY k@ x REPLACE", "MOVE x 1", "RANDOMKEY", "DBSIZE", "SCAN 0 COUNT 10", "OBJECT ENCODING k@",
        "SWAPDB 0 1 ; SWAPDB 0 1", "INFO keyspace", "MEMORY USAGE k@"], ["KEYS nothing*"]),
    "string": ("redis.call('APPEND', 's', '0123456789')", [
        "STRLEN s", "GETRANGE s @ @", "SETRANGE s @ x", "APPEND s x", "GETBIT s @", "SETBIT s @ 1 ; SETBIT s @ 0", "BITCOUNT s @ @",
        "BITPOS s 1 @", "BITFIELD s INCRBY u8 @ 1", "EXPIRE s 100000 ; PERSIST s", "RENAME s t ; RENAME t s", "OBJECT ENCODING s"],
        ["BITCOUNT s", "BITOP NOT t s"]),
    "hash": ("redis.call('HSET', 'h', i, 'v')", [
        "HGET h @", "HSET h @ w", "HDEL h @ ; HSET h @ v", "HEXISTS h @", "HLEN h", "HSTRLEN h @", "HINCRBY h n 1", "HRANDFIELD h",
        "HRANDFIELD h 5", "HRANDFIELD h -5", "HSCAN h 0 COUNT 10", "OBJECT ENCODING h", "MEMORY USAGE h", "RENAME h g ; RENAME g h"],
        ["COPY h g"]),
    "field expiry": ("redis.call('HSETEX', 'h', 'EX', 100000 + i, 'FIELDS', 1, i, 'v')", [
        "HGET h @", "HLEN h", "HTTL h FIELDS 1 @", "HPERSIST h FIELDS 1 % ; HEXPIRE h 200000 FIELDS 1 %", "HRANDFIELD h 5",
        "HGETEX h EX 300000 FIELDS 1 @"], []),
    "list": ("redis.call('RPUSH', 'l', 'element:' .. i)", [
        "LPUSH l x ; LPOP l", "RPUSH l x ; RPOP l", "LLEN l", "LINDEX l -2", "LSET l -2 x", "LRANGE l 0 9", "LRANGE l -10 -1",
        "LMOVE l l LEFT RIGHT", "LMPOP 1 l RIGHT ; RPUSH l y", "LPUSH l x ; LTRIM l 1 -1", "LPUSH l x ; LREM l 1 x",
        "RPUSH l x ; LREM l -1 x", "RPUSH l z ; LPOS l z RANK -1", "LPUSH l p ; LINSERT l AFTER p q", "OBJECT ENCODING l",
        "MEMORY USAGE l"], ["LPOS l nothing", "LREM l 0 nothing", "LINDEX l %"]),
    "set": ("redis.call('SADD', 's', 'm' .. i) if i <= 10 then redis.call('SADD', 'few', 'm' .. i) end", [
        "SISMEMBER s m@", "SREM s m@ ; SADD s m@", "SCARD s", "SRANDMEMBER s", "SRANDMEMBER s 5", "SPOP s", "SPOP s 2",
        "SSCAN s 0 COUNT 10", "SMOVE s t m% ; SMOVE t s m%", "SINTER s few", "SINTERCARD 2 s few", "SINTERCARD 2 s s LIMIT 5",
        "SINTERSTORE t s few", "SDIFF few s", "OBJECT ENCODING s"], ["SUNIONSTORE t s few"]),
    "sorted set": ("redis.call('ZADD', 'z', i, i) if i <= 10 then redis.call('ZADD', 'few', i, i) end", [
        "ZSCORE z @", "ZREM z % ; ZADD z % %", "ZINCRBY z 1 7", "ZRANK z %", "ZREVRANK z %", "ZCOUNT z % +inf", "ZCARD z", "ZRANGE z % %",
        "ZREVRANGE z % %", "ZRANGEBYSCORE z % +inf LIMIT 0 10", "ZREVRANGEBYSCORE z % -inf LIMIT 0 10", "ZRANGESTORE t z % %",
        "ZPOPMIN z", "ZPOPMAX z", "ZMPOP 1 z MAX", "ZRANDMEMBER z 5", "ZREMRANGEBYRANK z % %", "ZREMRANGEBYSCORE z % %",
        "ZSCAN z 0 COUNT 10", "ZINTER 2 z few", "ZINTERCARD 2 z z LIMIT 5", "ZDIFF 2 few z"], ["ZUNIONSTORE t 2 z few"]),
    "lexical range": ("redis.call('ZADD', 'z', 0, i)", [
        "ZLEXCOUNT z [% +", "ZRANGEBYLEX z [% + LIMIT 0 10", "ZREVRANGEBYLEX z [% - LIMIT 0 10", "ZREMRANGEBYLEX z [% [%"], []),
    "geospatial": ("redis.call('GEOADD', 'g', i % 3000 * 0.05, math.floor(i / 3000) * 0.05, i)", [
        "GEOPOS g @", "GEODIST g @ %", "GEOHASH g @", "GEOSEARCH g FROMMEMBER % BYRADIUS 1 km", "GEOADD g 1 1 new ; ZREM g new"], []),
    "stream": ("redis.call('XADD', 'x', i .. '-1', 'f', i) if i == 1 then redis.call('XGROUP', 'CREATE', 'x', 'g', 0) end "
               "redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'x', '>')", [
                   "XLEN x", "XRANGE x % + COUNT 10", "XREVRANGE x % - COUNT 10", "XREAD COUNT 10 STREAMS x %", "XPENDING x g",
                   "XPENDING x g % + 10", "XPENDING x g % + 10 c", "XREADGROUP GROUP g c COUNT 10 STREAMS x %", "XCLAIM x g c 0 %-1",
                   "XAUTOCLAIM x g c 0 % COUNT 10", "XINFO STREAM x", "XINFO STREAM x FULL COUNT 10", "XINFO GROUPS x",
                   "XINFO CONSUMERS x g", "XACK x g @-1", "XDEL x @-1", "XADD x * f v", "XADD x MAXLEN @ * f v", "XTRIM x MINID 5",
                   "MEMORY USAGE x"], ["COPY x y"]),
    "HyperLogLog": ("redis.call('PFADD', 'p', i)", ["PFADD p x", "PFCOUNT p", "PFMERGE q p"], []),
}


def costs_us(client: rig.Client, size: int, line: str, calls: int) -> float:
    """The time of the commands of a line, at best of three rounds."""
    commands = [part.replace("@", str(size - 10)).replace("%", str(size // 2)).split() for part in line.split(";")]
    best = float("inf")
    for count in (1, calls, calls, calls) if calls > 1 else (1,):
        client("CONFIG", "RESETSTAT")
        client.pipeline(commands * count)
        spent = re.findall(r"cmdstat_(?!config)\S+:calls=\d+,usec=(\d+)", client("INFO", "commandstats"))
        best = min(best, max(sum(map(int, spent)), 1) / count)
        # Repeating a slow command would take minutes.
        if best > 5000:
            break
    return best


def measure(program: str, size: int, family: str) -> list[float]:
    """Microseconds for each line of a family; nothing if the server lacks its commands."""
    add, bounded, linear = FAMILIES[family]
    with rig.server(program) as client:
        if "HSETEX" in add and client("COMMAND", "INFO", "HSETEX") == [None]:
            return []
        client.repeat(1, size, add)
        calls = max(min(size // 100, 200), 2)
        return [costs_us(client, size, line, calls) for line in bounded] + [costs_us(client, size, line, 1) for line in linear]


def main() -> int:
    programs, arguments = rig.parse(__doc__, 3_000_000, "elements of the large data")
    sizes = (arguments.size // 100, arguments.size)
    rig.print_row(f"µs with {sizes[0]} and {sizes[1]} elements", *programs, "", heading=True)
    flagged = 0
    for family, (_, bounded, linear) in FAMILIES.items():
        if not re.search(arguments.only, family):
            continue
        times = [list(zip(*(measure(program, size, family) for size in sizes))) for program in programs.values()]
        for i, line in enumerate(bounded + linear):
            small, large = times[0][i]
            grows = large > small * (4 if i < len(bounded) else 400) and large > small + 2
            flagged += grows
            rig.print_row(line, *(f"{one[i][0]:.1f}, {one[i][1]:.1f}" if one else "" for one in times), "GROWS" if grows else "")
    print(f"{flagged} flagged")
    return 1 if flagged else 0


if __name__ == "__main__":
    sys.exit(main())
