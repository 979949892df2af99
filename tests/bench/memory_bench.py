#!/usr/bin/env python3
"""Resident memory after keys are deleted or their values change size.

Each row starts a fresh server. The figure is taken once resident memory has stopped falling, which takes jemalloc some ten seconds.
"""

import concurrent.futures
import contextlib
import re
import time

import rig


def put(size: int) -> str:
    return f"redis.call('SET', 'key:' .. i, string.rep('x', {size}))"


DELETE = "redis.call('DEL', 'key:' .. i)"
# Steps: the share of the keys that it goes through, and what is done to each.
HISTORIES = {
    "100 B values": [(1, put(100))],
    "200 B values, all but one deleted": [(1, put(200)), (1, f"if i > 1 then {DELETE} end")],
    "200 B values, a random 90 % deleted": [(1, put(200)), (1, f"if math.random() < 0.9 then {DELETE} end")],
    "300 B values replaced by 50 B": [(1, put(300)), (1, put(50))],
    "300 B values deleted, then 2000 B values": [(0.5, put(300)), (0.5, f"if i > 1 then {DELETE} end"), (0.08, put(2000))],
    "2000 B values, the oldest 90 % deleted": [(0.1, put(2000)), (0.09, DELETE)],
    "2000 B values, a random 90 % deleted": [(0.1, put(2000)), (0.1, f"if math.random() < 0.9 then {DELETE} end")],
    "a hash, all but one field deleted": [(1, "redis.call('HSET', 'h', i, string.rep('x', 100))"),
                                          (1, "if i > 1 then redis.call('HDEL', 'h', i) end")],
}


def settled_mib(client: rig.Client) -> float:
    """Resident memory once it has not fallen by 1 % in four seconds."""
    readings = [int(client.info("used_memory_rss"))]
    while len(readings) < 5 or readings[-1] < 0.99 * readings[-5]:
        time.sleep(1)
        readings.append(int(client.info("used_memory_rss")))
    return readings[-1] / (1 << 20)


def main() -> None:
    programs, arguments = rig.parse(__doc__, 1_000_000, "keys")
    rig.print_row("Resident memory", *programs, heading=True)
    for name, steps in HISTORIES.items():
        if not re.search(arguments.only, name):
            continue
        with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor() as pool:
            clients = [stack.enter_context(rig.server(program)) for program in programs.values()]
            for client in clients:
                for share, body in steps:
                    client.repeat(1, int(share * arguments.size), body)
            rig.print_row(name, *(f"{mib:.0f} MiB" for mib in pool.map(settled_mib, clients)))


if __name__ == "__main__":
    main()
