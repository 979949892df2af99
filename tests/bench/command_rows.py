"""The rows of command_bench.py. Every data command of the server's command table has to appear here.

In a row, `@` stands for the number of the last element and `%` for that of one in the middle. Commands after `;` restore the data.
"""

from typing import NamedTuple


class Family(NamedTuple):
    add: str  # the Lua statements that add element `i` to the key `k`, and to any others that the rows need
    rows: str  # separated by `|`
    is_type: bool = True  # the rows for all types apply, and it is saved and loaded


ALL_TYPES = "COPY k t REPLACE | COPY k t REPLACE ; UNLINK t | DUMP k | RESTORE t 0 $dump REPLACE | OBJECT ENCODING k | MEMORY USAGE k"

SET_ROWS = """
    SISMEMBER k {m}@ | SMISMEMBER k {m}@ {m}% {m}0 | SREM k {m}% ; SADD k {m}% | SCARD k | SMEMBERS k | SRANDMEMBER k | SRANDMEMBER k 5 |
    SRANDMEMBER k -5 | SRANDMEMBER k % | COPY k t REPLACE ; SPOP t % | COPY few t REPLACE ; SPOP t | SSCAN k 0 COUNT 100 |
    SMOVE k u {m}% ; SMOVE u k {m}% | SINTER k few | SINTER k half | SINTERCARD 2 k half | SINTERCARD 2 k k LIMIT 5 | SINTERSTORE t k half |
    SDIFF few k | SDIFF k half | SDIFFSTORE t k few | SUNION k half | SUNIONSTORE t k half | SORT k ALPHA LIMIT 0 10"""


def with_subsets(command: str, arguments: str) -> str:
    """Also fills `half` with every second element, and `few` with five."""
    def call(key: str) -> str:
        return f"redis.call('{command}', '{key}', {arguments})"
    return f"{call('k')} if i % 2 == 0 then {call('half')} end if i <= 5 then {call('few')} end"


FAMILIES = {
    "keys": Family("redis.call('SET', 'k' .. i, i, 'EX', 100000)", """
        GET k@ | SET k@ 1 | SET k@ 1 GET EX 100000 | SET k@ 1 NX | SETNX k@ 1 | SETEX k@ 100000 1 | PSETEX k@ 100000000 1 | GETSET k@ 1 |
        GETEX k@ EX 100000 | GETDEL k@ ; SET k@ 1 | DELIFEQ k@ 1 ; SET k@ 1 | INCR k@ | DECR k@ | INCRBY k@ 5 | DECRBY k@ 5 |
        SET k@ 1 IFNE 2 | DELEX k@ IFEQ 1 ; SET k@ 1 | INCREX k@ UBOUND 1000000000 EX 100000 ENX | INCREX k2 BYFLOAT 0.5 |
        INCRBYFLOAT k1 0.5 | MGET k1 k2 k3 k% k@ | MSET k1 1 k2 2 k3 3 | MSETNX k1 1 k2 2 | MSETEX 2 k1 1 k2 2 EX 100000 | EXISTS k@ |
        TYPE k@ | TOUCH k@ | TTL k% | PTTL k% | EXPIRETIME k% | PEXPIRETIME k% | PERSIST k@ ; EXPIRE k@ 100000 | PEXPIRE k@ 100000000 |
        EXPIREAT k@ 9000000000 | PEXPIREAT k@ 9000000000000 | RENAME k@ x ; RENAMENX x k@ | DEL k@ ; SET k@ 1 | RANDOMKEY | DBSIZE |
        MOVE k@ 1 ; SELECT 1 ; MOVE k@ 0 ; SELECT 0 | SCAN 0 COUNT 100 | SCAN 0 COUNT 100 MATCH k1* TYPE string | KEYS * | KEYS *nothing* |
        SWAPDB 0 1 ; SWAPDB 0 1 | OBJECT IDLETIME k@ | OBJECT REFCOUNT k@ | SELECT 1 ; SET a 1 ; FLUSHDB ; SELECT 0""", is_type=False),
    "string": Family("redis.call('APPEND', 'k', string.format('%010d', i * 7919)) redis.call('SETBIT', 'zeros', i * 80, 0) "
                     "if i <= 30 then redis.call('APPEND', 'a', i * 7919) redis.call('APPEND', 'b', i * 104729) end", """
        GET k | STRLEN k | GETRANGE k % @ | SUBSTR k % % | SETRANGE k @ x | APPEND u abc ; APPEND u abc ; DEL u | LCS a b | LCS a b IDX |
        GETBIT k @ | SETBIT k @ 1 ; SETBIT k @ 0 | BITCOUNT k | BITCOUNT k 3 -3 BIT | BITPOS zeros 1 | BITPOS zeros 1 3 -3 BIT |
        BITOP AND t k zeros | BITOP XOR t k zeros k | BITOP NOT t k | BITFIELD k INCRBY u8 @ 1 GET i32 % | BITFIELD_RO k GET u8 @"""),
    "hash": Family("redis.call('HSET', 'k', 'f' .. i, i)", """
        HGET k f@ | HMGET k f1 f% f@ | HSET k f@ 1 | HMSET k f1 1 f% 2 | HSETNX k f@ 1 | HDEL k f@ ; HSET k f@ 1 | HEXISTS k f@ | HLEN k |
        HGETDEL k FIELDS 1 f@ ; HSET k f@ 1 | HSTRLEN k f@ | HINCRBY k f@ 1 | HINCRBYFLOAT k f1 0.5 | HRANDFIELD k | HRANDFIELD k 5 |
        HRANDFIELD k -5 WITHVALUES | HRANDFIELD k % | HSCAN k 0 COUNT 100 | HGETALL k | HKEYS k | HVALS k"""),
    "expiring hash": Family("redis.call('HSETEX', 'k', 'EX', 100000 + i, 'FIELDS', 1, 'f' .. i, i)", """
        HGET k f@ | HLEN k | HGETALL k | HRANDFIELD k 5 | HTTL k FIELDS 1 f@ | HPTTL k FIELDS 1 f@ | HEXPIRETIME k FIELDS 1 f@ |
        HPEXPIRETIME k FIELDS 1 f@ | HPERSIST k FIELDS 1 f% ; HEXPIRE k 200000 FIELDS 1 f% | HPEXPIRE k 200000000 FIELDS 1 f% |
        HEXPIREAT k 9000000000 FIELDS 1 f% | HPEXPIREAT k 9000000000000 FIELDS 1 f% | HGETEX k EX 300000 FIELDS 1 f@ |
        HSETEX k EX 300000 FIELDS 1 f@ 1"""),
    "list": Family("redis.call('RPUSH', 'k', 'e' .. i) redis.call('RPUSH', 'numbers', i * 7919 % 100003)", """
        LPUSH k x ; LPOP k | RPUSH k x ; RPOP k | LPUSHX k x ; BLPOP k 1 | RPUSHX k x ; BRPOP k 1 | LPUSH k a b c d e ; LPOP k 5 | LLEN k |
        LINDEX k -2 | LINDEX k % | LSET k % y | LRANGE k 0 9 | LRANGE k 0 -1 | LMOVE k k LEFT RIGHT ; RPOPLPUSH k k |
        BLMOVE k k LEFT RIGHT 1 ; BRPOPLPUSH k k 1 | RPUSH k x ; LMPOP 1 k RIGHT | RPUSH k x ; BLMPOP 1 1 k RIGHT |
        LPUSH k x ; LTRIM k 1 -1 | LPUSH k x ; LREM k 1 x | LREM k 0 nothing | LPOS k e@ | LPOS k e1 RANK -1 |
        LINSERT k AFTER e@ x ; RPOP k | SORT numbers | SORT numbers LIMIT 0 10 | SORT_RO k ALPHA DESC | SORT k BY w* GET o* STORE t |
        SORT k BY nosort LIMIT 0 10"""),
    "set": Family(with_subsets("SADD", "'m' .. i"), SET_ROWS.format(m="m")),
    "integer set": Family(with_subsets("SADD", "i"), SET_ROWS.format(m="")),
    "sorted set": Family(with_subsets("ZADD", "i, 'm' .. i"), """
        ZSCORE k m@ | ZMSCORE k m1 m% m@ | ZREM k m% ; ZADD k % m% | ZADD k GT CH 0 m% | ZINCRBY k % m1 ; ZINCRBY k -% m1 | ZRANK k m% |
        ZREVRANK k m% | ZCOUNT k % +inf | ZCARD k | ZRANGE k % % | ZRANGE k 0 -1 | ZRANGE k 0 -1 WITHSCORES | ZREVRANGE k 0 9 |
        ZRANGEBYSCORE k % +inf LIMIT 0 10 | ZRANGEBYSCORE k -inf +inf LIMIT % 10 | ZREVRANGEBYSCORE k % -inf LIMIT 0 10 |
        ZRANGESTORE t k 0 % | ZPOPMIN k ; ZADD k 1 m1 | ZPOPMAX k ; ZADD k @ m@ | BZPOPMIN k 1 ; ZADD k 1 m1 | BZPOPMAX k 1 ; ZADD k @ m@ |
        ZMPOP 1 k MAX ; ZADD k @ m@ | BZMPOP 1 1 k MIN ; ZADD k 1 m1 | ZRANDMEMBER k | ZRANDMEMBER k 5 WITHSCORES |
        ZREMRANGEBYRANK k 0 0 ; ZADD k 1 m1 | ZREMRANGEBYSCORE k % % ; ZADD k % m% | COPY k t REPLACE ; ZREMRANGEBYRANK t 0 % |
        ZSCAN k 0 COUNT 100 | ZINTER 2 k few | ZINTERCARD 2 k half | ZINTERSTORE t 2 k half | ZDIFF 2 few k | ZDIFFSTORE t 2 k half |
        ZUNION 2 k half WITHSCORES | ZUNIONSTORE t 2 k half WEIGHTS 1 2 | SORT k BY nosort LIMIT 0 10"""),
    "lexical range": Family("redis.call('ZADD', 'k', 0, i)", """
        ZLEXCOUNT k [% + | ZRANGEBYLEX k [% + LIMIT 0 10 | ZREVRANGEBYLEX k [% - LIMIT 0 10 | ZREMRANGEBYLEX k [% [% ; ZADD k 0 %""",
                            is_type=False),
    "geospatial": Family("redis.call('GEOADD', 'k', i % 300 * 0.01, math.floor(i / 300) * 0.01, i)", """
        GEOPOS k @ | GEODIST k @ % | GEOHASH k @ | GEOADD k 1 1 new ; ZREM k new | GEOSEARCH k FROMMEMBER % BYRADIUS 3 km |
        GEOSEARCH k FROMMEMBER % BYBOX 50 50 km ASC COUNT 10 | GEOSEARCHSTORE t k FROMMEMBER % BYRADIUS 20 km |
        GEORADIUS k 0 0 20 km WITHDIST WITHCOORD | GEORADIUS_RO k 0 0 20 km COUNT 5 ANY | GEORADIUSBYMEMBER k % 20 km |
        GEORADIUSBYMEMBER_RO k % 20 km DESC""", is_type=False),
    "stream": Family("redis.call('XADD', 'k', i .. '-1', 'f', i) if i == 1 then redis.call('XGROUP', 'CREATE', 'k', 'g', 0) end "
                     "redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'k', '>')", """
        XLEN k | XRANGE k % + COUNT 10 | XRANGE k - + | XREVRANGE k % - COUNT 10 | XREAD COUNT 10 STREAMS k % | XPENDING k g |
        XPENDING k g % + 10 | XPENDING k g % + 10 c | XREADGROUP GROUP g c COUNT 10 STREAMS k % | XAUTOCLAIM k g c 0 % COUNT 10 |
        XACK k g %-1 ; XCLAIM k g c 0 %-1 FORCE | XINFO STREAM k | XINFO STREAM k FULL COUNT 10 | XINFO GROUPS k | XINFO CONSUMERS k g |
        XGROUP CREATE k h 0 ; XREADGROUP GROUP h c COUNT 10 STREAMS k > ; XGROUP DESTROY k h | XGROUP SETID k g $ | XSETID k @-1 |
        XGROUP CREATECONSUMER k g d ; XGROUP DELCONSUMER k g d | XADD u 1-1 f v ; XDEL u 1-1 ; DEL u | XADD k MAXLEN @ * f v |
        XADD u 1-1 f v ; XDELEX u DELREF IDS 1 1-1 ; DEL u | XDELEX k ACKED IDS 1 %-1 |
        XADD u 1-1 f v ; XGROUP CREATE u g 0 ; XREADGROUP GROUP g c STREAMS u > ; XACKDEL u g IDS 1 1-1 ; DEL u |
        XADD k MAXLEN ~ @ * f v | XADD k * f v ; XTRIM k MAXLEN @"""),
    "path hash": Family("redis.call('PHMSET', 'k', 'p' .. i, 'FIELDS', 1, 'f', i, 'wide', 'FIELDS', 1, 'f' .. i, i)", """
        PHGET k p@ f | PHGET k wide f1 f% f@ | PHMGET k p1 FIELDS 1 f p@ FIELDS 1 f | PHGETALL k p@ | PHGETALL k wide | PHPATHEXISTS k p@ |
        PHSET k p@ FIELDS 1 f 1 | PHSET k p@ FNX FIELDS 1 f 1 | PHMSET k p1 FIELDS 1 f 1 p% FIELDS 1 f 2 | PHPATHCOUNT k |
        PHPATHCOUNT k PREFIX p1 | PHPREFIXES k p@x | PHPREFIXES k p@x COUNT 1 WITHVALUES | PHSCAN k wide 0 COUNT 100 |
        PHPATHSCAN k 0 PREFIX p1 COUNT 100 | PHDEL k p% f ; PHSET k p% FIELDS 1 f 1 | PHPATHDEL k p% ; PHSET k p% FIELDS 1 f 1 |
        COPY k t REPLACE ; PHPATHDEL t p1 WITHSUBPATHS"""),
    "HyperLogLog": Family(with_subsets("PFADD", "i"), """
        PFADD k @ | PFADD k 1 2 3 4 5 | PFCOUNT k | PFCOUNT k half | PFMERGE t k half | PFMERGE t k ; PFCOUNT t""", is_type=False),
}

NOT_MEASURED = {
    "clusterscan": "needs cluster mode, and shares its code with SCAN",
    "cluster|flushslot": "needs cluster mode, and shares its code with FLUSHDB",
    "flushall": "is FLUSHDB for each database",
    "migrate": "needs a second server; its work is DUMP and RESTORE",
    "object|freq": "needs an LFU policy, and is otherwise like OBJECT IDLETIME",
    "pfdebug": "is for tests",
    "pfselftest": "is for tests",
    "restore-asking": "is RESTORE",
}
