#!/usr/bin/env python3
"""The CPU time of every data command beside other servers, on values of 10, 1000 and 100,000 elements. The worst ratios come first.

A figure is the CPU time of the whole process for a pipelined row of command_rows.py, at best of three rounds that alternate between the
servers. Saving, loading and memory are per element. A ratio compares with the best peer that has the command, and GROWS marks one that is
above 1.5 and has risen fourfold since the previous size. The exit code is 1 if a data command of the server has no row.
"""

import contextlib
import pathlib
import re
import statistics
import sys
import time
from collections.abc import Iterator
from typing import NamedTuple

import rig
from command_rows import ALL_TYPES, FAMILIES, NOT_MEASURED

CATEGORIES = ("keyspace", "string", "bitmap", "hash", "list", "set", "sortedset", "geo", "stream", "hyperloglog")
ROUNDS = 3
ROUND_US = 4000


class Result(NamedTuple):
    row: str
    size: int
    costs: list[float | None]  # ours first

    def ratio(self) -> float | None:
        peers = [cost for cost in self.costs[1:] if cost]
        return self.costs[0] / min(peers) if self.costs[0] and peers else None


def rows_of(family: str) -> list[str]:
    text = (ALL_TYPES + "|" if FAMILIES[family].is_type else "") + FAMILIES[family].rows
    return [" ".join(row.split()) for row in text.split("|")]


def commands_without_row(client: rig.Client) -> set[str]:
    commands = [part.lower().split() for family in FAMILIES for row in rows_of(family) for part in row.split(";")]
    covered = {"|".join(command[:length]) for command in commands for length in (1, 2)}
    names = {name for category in CATEGORIES for name in client("ACL", "CAT", category) if not name.endswith("|help")}
    return names - covered - set(NOT_MEASURED)


def cpu_us(client: rig.Client, requests: bytes) -> float:
    """Waits until the server is idle, and so includes the freeing that it has put off."""
    def read_ns() -> int:
        # Linux adds the time of a running thread to the clock only when the thread stops.
        stats = list(pathlib.Path(f"/proc/{client.pid}/task").glob("*/stat"))
        with contextlib.suppress(OSError):
            while any(") R " in stat.read_text() for stat in stats):
                time.sleep(0.0002)
        return time.clock_gettime_ns((~client.pid << 3) | 2)  # the ID that clock_getcpuclockid(3) computes

    began_ns = read_ns()
    client.discard_replies(requests)
    return (read_ns() - began_ns) / 1000


def requests_of(client: rig.Client, row: str, size: int) -> bytes | None:
    """Nothing if the server lacks a command."""
    commands = [part.replace("@", str(size)).replace("%", str(size // 2)).split() for part in row.split(";")]
    if None in client("COMMAND", "INFO", *(command[0] for command in commands)) or client("DBSIZE") == 0:
        return None
    return b"".join(rig.encode(client("DUMP", "k") if argument == "$dump" else argument for argument in command) for command in commands)


def measure_row(clients: list[rig.Client], row: str, size: int) -> list[float | None]:
    requests = {client: text for client in clients if (text := requests_of(client, row, size))}
    best_us = {client: cpu_us(client, text) for client, text in requests.items()}
    for _ in range(ROUNDS):
        for client, text in requests.items():
            calls = int(ROUND_US / max(best_us[client], 0.1)) + 1
            best_us[client] = min(best_us[client], cpu_us(client, text * calls) / calls)
    for client in requests:
        if "errorstat_" in (errors := client("INFO", "errorstats")):
            sys.exit(f"'{row}' has failed on server number {clients.index(client) + 1}: {errors.split()[-1]}")
    return [best_us.get(client) for client in clients]


def measure_storage(client: rig.Client, size: int, total: int) -> list[float | None]:
    """Bytes, and nanoseconds to save and to load, per element of about `total` in copies of the key `k`."""
    if not client("EXISTS", "k"):
        return [None] * 3
    payload, copies = client("DUMP", "k"), max(total // size, 1)
    client("FLUSHALL", "SYNC")
    client.discard_replies(b"".join(rig.encode(("RESTORE", i, 0, payload)) for i in range(copies)))
    save_ns, load_ns = (min(cpu_us(client, rig.encode(command.split())) for _ in range(ROUNDS)) * 1000
                        for command in ("SAVE", "DEBUG RELOAD NOSAVE"))
    used_bytes = int(client.info("used_memory"))
    client("FLUSHALL", "SYNC")
    return [figure / (copies * size) for figure in (used_bytes - int(client.info("used_memory")), save_ns, load_ns)]


def measure_family(clients: list[rig.Client], family: str, size: int, total: int, only: str) -> Iterator[Result]:
    def fill() -> None:
        for client in clients:
            client("FLUSHALL", "SYNC")
            # An older server lacks the commands of some families.
            if all(client("COMMAND", "INFO", name) != [None] for name in re.findall(r"call\('(\w+)'", FAMILIES[family].add)):
                client.repeat(1, size, FAMILIES[family].add)

    if rows := [row for row in rows_of(family) if re.search(only, f"{family}: {row}")]:
        fill()
    for row in rows:
        yield Result(f"{family}: {row}", size, measure_row(clients, row, size))
    names = [f"{family}: {name}" for name in ("bytes", "ns to save", "ns to load")]
    if FAMILIES[family].is_type and any(re.search(only, name) for name in names):
        fill()
        for name, costs in zip(names, zip(*(measure_storage(client, size, total) for client in clients))):
            yield Result(name, size, list(costs))


def report(results: list[Result], servers: list[str], sizes: list[int]) -> None:
    ratios = {(one.row, one.size): ratio for one in results if (ratio := one.ratio())}
    rig.print_row("µs, unless the row has a unit", "elements", *servers, "ratio", heading=True)
    for one in sorted(results, key=lambda one: -(one.ratio() or 0)):
        ratio = one.ratio() or 0
        grows = ratio > max(1.5, 4 * ratios.get((one.row, sizes[max(sizes.index(one.size) - 1, 0)]), 0))
        rig.print_row(one.row, one.size, *(f"{cost:.2f}" if cost else "" for cost in one.costs),
                      f"{ratio:.2f}{' GROWS' if grows else ''}" if ratio else "")
    if ratios:
        shares = ", ".join(f"{sum(ratio <= limit for ratio in ratios.values())} at most {limit}" for limit in (0.5, 0.75, 1, 1.5))
        print(f"\n{len(ratios)} ratios: {shares}; geometric mean {statistics.geometric_mean(ratios.values()):.2f}")


def main() -> int:
    programs, arguments = rig.parse(__doc__, 100_000, "elements of the largest values")
    sizes = sorted({10, max(arguments.size // 100, 10), max(arguments.size, 10)})
    with contextlib.ExitStack() as servers:
        clients = [servers.enter_context(rig.server(program, "--enable-debug-command", "yes")) for program in programs.values()]
        if missing := commands_without_row(clients[0]):
            sys.exit(f"command_rows.py has no row for: {', '.join(sorted(missing))}")
        results = [one for family in FAMILIES for size in sizes for one in measure_family(clients, family, size, sizes[-1], arguments.only)]
    report(results, list(programs), sizes)
    return 0


if __name__ == "__main__":
    sys.exit(main())
