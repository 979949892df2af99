#!/usr/bin/env python3
"""Hit rates of the eviction policies, standalone and on a cluster node with 1024 slots.

A client reads keys whose popularity follows Zipf's law, and writes those that it misses. Each server gets the same requests, and a
maxmemory that holds a tenth of the keys in that server. Every key expires; the more popular ones later. Because the LRU clock has
a resolution of a second, all servers get the requests in step and at a limited rate.
"""

import binascii
import contextlib
import itertools
import random
import re
import time

import rig

POLICIES = ("allkeys-lru", "allkeys-lfu", "allkeys-random", "volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl")
VALUE = "v" * 1000
BATCH = 20
REQUESTS_PER_S = 10000


def write(client: rig.Client, keys: list[str], ranks: list[int]) -> None:
    client.pipeline(("SET", keys[rank], VALUE, "EX", 10_000_000 - 100 * rank) for rank in ranks)


def hit_rates(clients: list[rig.Client], policy: str, keys: list[str]) -> list[float]:
    """The share of hits in each server, after a third of the requests have warmed the cache."""
    rng = random.Random(1)
    for client in clients:
        client("CONFIG", "SET", "maxmemory", 0, "maxmemory-policy", policy)
        client("FLUSHALL", "SYNC")
        for rank in range(len(keys) * 9 // 10, len(keys), BATCH):
            write(client, keys, list(range(rank, min(rank + BATCH, len(keys)))))
        client("CONFIG", "SET", "maxmemory", client.info("used_memory"))
    weights = list(itertools.accumulate(1 / (rank + 1) ** 0.9 for rank in range(len(keys))))
    batches = 3 * len(keys) // BATCH
    hits = [0] * len(clients)
    began = time.monotonic()
    for batch in range(batches):
        ranks = rng.choices(range(len(keys)), cum_weights=weights, k=BATCH)
        for i, client in enumerate(clients):
            values = client.pipeline(("GET", keys[rank]) for rank in ranks)
            missed = [rank for rank, value in zip(ranks, values) if value is None]
            write(client, keys, missed)
            hits[i] += BATCH - len(missed) if batch >= batches // 3 else 0
        time.sleep(max(began + batch * BATCH / REQUESTS_PER_S - time.monotonic(), 0))
    return [count / (batches - batches // 3) / BATCH for count in hits]


def main() -> None:
    programs, arguments = rig.parse(__doc__, 30000, "keys")
    names = (f"key:{number}" for number in itertools.count())
    keys = list(itertools.islice((key for key in names if binascii.crc_hqx(key.encode(), 0) % 16384 < 1024), arguments.size))
    rig.print_row("Policy", *programs, heading=True)
    for mode, slots in (("standalone", 0), ("cluster", 1024)):
        with contextlib.ExitStack() as stack:
            clients = [stack.enter_context(rig.server(program, slots=slots)) for program in programs.values()]
            for policy in POLICIES:
                if re.search(arguments.only, row := f"{policy}, {mode}"):
                    rig.print_row(row, *(f"{rate:.1%}" for rate in hit_rates(clients, policy, keys)))


if __name__ == "__main__":
    main()
