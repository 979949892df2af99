#!/usr/bin/env python3
"""How long saving, loading, a full sync and slot migrations take, for the simulator's default speeds.

A primary holds incompressible strings of 256 bytes. The speed of each row is that of the two smaller sizes together, and the last
column compares its prediction for the largest size with the measurement. The migrations need Valkey 9 and its valkey-cli.
"""

import hashlib
import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable

import rig

SLOTS = 16384
ENTRY_BYTES = 12 + 256
# Each value is a piece of ARGV[1].
FILL = """for i = tonumber(ARGV[2]), tonumber(ARGV[3]) do
  redis.call('SET', string.format('key:%08d', i), string.sub(ARGV[1], i % 1000 + 1, i % 1000 + 256))
end"""
# The slots that move key by key, and atomically.
KEY_BY_KEY_SLOTS = 128
ATOMIC_SLOTS = 4096
# What valkey-cli needs for a slot and for its checks is measured with an empty primary, and subtracted.
SIZE_SHARES = (0, 1, 3, 8)


def seconds(begin: Callable[[], object], done: Callable[[], bool] = lambda: True) -> float:
    began = time.monotonic()
    begin()
    while not done():
        time.sleep(0.005)
    return time.monotonic() - began


def fill(client: rig.Client, size_bytes: int) -> None:
    pool = hashlib.shake_128(b"values").hexdigest(1000)
    keys = size_bytes // ENTRY_BYTES
    for first in range(0, keys, 50000):
        client("EVAL", FILL, 0, pool, first, min(first + 50000, keys) - 1)


def join(primary: rig.Client, node: rig.Client) -> str:
    """Returns the ID of the node once the two know each other."""
    name = str(node("CLUSTER", "MYID"))
    primary("CLUSTER", "MEET", "127.0.0.1", node.port, node("CONFIG", "GET", "cluster-port")[1])
    while f"0-{SLOTS - 1}" not in node("CLUSTER", "NODES") or name not in primary("CLUSTER", "NODES"):
        time.sleep(0.05)
    return name


def load_s(program: str, primary: rig.Client) -> float:
    began = time.monotonic()
    with rig.server(program, "--dir", primary("CONFIG", "GET", "dir")[1], "--cluster-enabled", "yes", "--cluster-config-file", "load.conf"):
        return time.monotonic() - began


def full_sync_s(program: str, primary: rig.Client) -> float:
    with rig.server(program, "--cluster-enabled", "yes") as replica:
        name = join(primary, replica)
        took_s = seconds(lambda: replica("CLUSTER", "REPLICATE", primary("CLUSTER", "MYID")),
                         lambda: replica.info("master_link_status") == "up")
    primary("CLUSTER", "FORGET", name)
    return took_s


def migrations_s(program: str, cli: str, source: rig.Client) -> tuple[float, float]:
    """Returns the times key by key and atomically, each scaled to all slots."""
    with rig.server(program, "--cluster-enabled", "yes") as target:
        name = join(source, target)
        while "cluster_state:ok" not in target("CLUSTER", "INFO"):
            time.sleep(0.05)
        reshard = [cli, "--cluster", "reshard", f"127.0.0.1:{source.port}", "--cluster-from", source("CLUSTER", "MYID"),
                   "--cluster-to", name, "--cluster-slots", str(KEY_BY_KEY_SLOTS), "--cluster-yes"]
        key_by_key_s = seconds(lambda: subprocess.run(reshard, check=True, stdout=subprocess.DEVNULL))
        first = SLOTS - ATOMIC_SLOTS
        atomic_s = seconds(lambda: source("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", first, SLOTS - 1, "NODE", name),
                           lambda: f" {first}-{SLOTS - 1}" in target("CLUSTER", "NODES"))
    return key_by_key_s * SLOTS / KEY_BY_KEY_SLOTS, atomic_s * SLOTS / ATOMIC_SLOTS


def measure(program: str, cli: str, size_bytes: int) -> dict[str, float]:
    with rig.server(program, slots=SLOTS) as primary:
        fill(primary, size_bytes)
        times_s = {"save": seconds(lambda: primary("SAVE")), "load": load_s(program, primary), "full sync": full_sync_s(program, primary)}
        times_s["migration key by key"], times_s["atomic migration"] = migrations_s(program, cli, primary)
    return times_s


def find_cli(programs: dict[str, str]) -> str:
    folders = [os.path.dirname(program) for program in programs.values()]
    cli = shutil.which("valkey-cli", path=os.pathsep.join([*folders, os.environ["PATH"]]))
    if cli is None:
        raise SystemExit("valkey-cli was found neither beside a server nor in PATH; add --peer 'valkey=/path/to/valkey-server'")
    return cli


def main() -> None:
    programs, arguments = rig.parse(__doc__, 100, "megabytes of the smallest data set; the others have 3 and 8 times as many")
    cli = find_cli(programs)
    sizes_mb = [arguments.size * share for share in SIZE_SHARES]
    rig.print_row("Server", "Operation", *(f"{mb} MB" for mb in sizes_mb), "Speed", f"Predicted for {sizes_mb[-1]} MB", heading=True)
    for name, program in programs.items():
        if not re.search(arguments.only, name):
            continue
        results = [measure(program, cli, mb * 1_000_000) for mb in sizes_mb]
        for operation in results[0]:
            times_s = [result[operation] for result in results]
            speed = (sizes_mb[1] + sizes_mb[2]) / (times_s[1] + times_s[2] - 2 * times_s[0])
            predicted_s = times_s[0] + sizes_mb[3] / speed
            rig.print_row(name, operation, *(f"{s:.2f} s" for s in times_s), f"{speed:.0f} MB/s",
                          f"{predicted_s:.2f} s ({predicted_s / times_s[3] - 1:+.0%})")


if __name__ == "__main__":
    main()
