#!/usr/bin/env python3
"""The longest wait of a client while a very large key is saved, rewritten, synced, migrated or flushed.

The client sends a GET and a write to the large key in turn, every half millisecond. A wait during which the host of a virtual
machine took a processor away is left out. The figure is the median of three rounds. Migration needs Valkey 9.
"""

import itertools
import re
import statistics
import time
from collections.abc import Callable

import data_bench
import rig

# By type: the Lua statement that adds element `i`, and a small write.
VALUES: dict[str, tuple[str, tuple[object, ...]]] = {
    "set": ("redis.call('SADD', '{a}big', 'member:' .. i)", ("SADD", "{a}big", "#")),
    "sorted set": ("redis.call('ZADD', '{a}big', i, 'member:' .. i)", ("ZADD", "{a}big", 1, "#")),
    "list": ("redis.call('RPUSH', '{a}big', 'element:' .. i)", ("LPUSH", "{a}big", "#")),
    "stream": ("redis.call('XADD', '{a}big', '*', 'field', i)", ("XADD", "{a}big", "*", "field", "#")),
    "string": ("redis.call('APPEND', '{a}big', string.rep(string.format('%08x', i * 2654435761 % 2^31), 5))",
               ("SETRANGE", "{a}big", 7, "#")),
}
SLOT = 15495  # of {a}


def longest_wait_ms(client: rig.Client, write: tuple[object, ...], begin: Callable[[], object], done: Callable[[], bool]) -> float:
    """A server that forks does so in `begin`, or in the first request after it."""
    longest = 0.0
    for count in itertools.count():
        stolen, sent = data_bench.stolen_ticks(), time.monotonic()
        if count == 0:
            begin()
        client(*(count if word == "#" else word for word in write)) if count % 2 else client("GET", "{b}small")
        if data_bench.stolen_ticks() == stolen:
            longest = max(longest, time.monotonic() - sent)
        if count % 100 == 99 and done():
            break
        time.sleep(0.0005)
    return longest * 1000


def measure(program: str, client: rig.Client, work: str, write: tuple[object, ...]) -> float:
    if work == "BGSAVE":
        return longest_wait_ms(client, write, lambda: client(work), lambda: client.info("rdb_bgsave_in_progress") == "0")
    if work == "BGREWRITEAOF":
        return longest_wait_ms(client, write, lambda: client(work), lambda: client.info("aof_rewrite_in_progress") == "0")
    if work == "FLUSHDB ASYNC":
        client("COPY", "{a}big", "{a}big", "DB", 1)
        client("SELECT", 1)
        return longest_wait_ms(client, write, lambda: client.pipeline([work.split(), ("SELECT", 0)]),
                               lambda: client.info("lazyfree_pending_objects") == "0")
    with rig.server(program) as replica:
        return longest_wait_ms(client, write, lambda: replica("REPLICAOF", "127.0.0.1", client.port),
                               lambda: "state=online" in client("INFO", "replication"))


def migration_ms(program: str, size: int, add: str) -> float:
    with rig.server(program, slots=16384) as source, rig.server(program, "--cluster-enabled", "yes") as target:
        source.repeat(1, size, add)
        source("CLUSTER", "MEET", "127.0.0.1", target.port, target("CONFIG", "GET", "cluster-port")[1])
        name = target("CLUSTER", "MYID")
        while "cluster_state:ok" not in target("CLUSTER", "INFO") or name not in source("CLUSTER", "NODES"):
            time.sleep(0.1)
        time.sleep(1)
        # Writes pause at the end by design, so only reads are timed.
        return longest_wait_ms(source, ("GET", "{b}small"),
                               lambda: source("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", SLOT, SLOT, "NODE", name),
                               lambda: source("DBSIZE") == 0 and source.info("lazyfree_pending_objects") == "0")


def main() -> None:
    programs, arguments = rig.parse(__doc__, 5_000_000, "elements of the key")
    rig.print_row("Longest wait", *programs, heading=True)
    for kind, (add, write) in VALUES.items():
        works = [work for work in ("BGSAVE", "BGREWRITEAOF", "full sync", "FLUSHDB ASYNC") if re.search(arguments.only, f"{kind}, {work}")]
        cells: dict[str, list[float]] = {work: [] for work in works}
        for program in programs.values() if works else ():
            with rig.server(program) as client:
                client.repeat(1, arguments.size, add)
                for work in works:
                    cells[work].append(statistics.median(measure(program, client, work, write) for _ in range(3)))
        if re.search(arguments.only, f"{kind}, migration"):
            cells["migration"] = [migration_ms(program, arguments.size, add) for program in programs.values()]
        for work, waits_ms in cells.items():
            rig.print_row(f"{kind}, {work}", *(f"{ms:.1f} ms" for ms in waits_ms))


if __name__ == "__main__":
    main()
