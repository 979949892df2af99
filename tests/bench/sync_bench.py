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
  redis.call('SET', string.format(ARGV[4], i), string.sub(ARGV[1], i % 1000 + 1, i % 1000 + 256))
end"""
KEYS_IN_ALL_SLOTS = "key:%08d"
KEYS_IN_SLOT_0 = "{06S}%07d"
# A migration moves only this part of the data, and its time is scaled up.
KEY_BY_KEY_PART = 20
ATOMIC_PART = 2
EMPTY_SLOTS = 200
# The time with an empty primary is the fixed cost of an operation.
SIZE_SHARES = (0, 1, 3, 8)


def seconds(begin: Callable[[], object], done: Callable[[], bool] = lambda: True) -> float:
    began = time.monotonic()
    begin()
    while not done():
        time.sleep(0.005)
    return time.monotonic() - began


def fill(client: rig.Client, size_bytes: int, pattern: str) -> None:
    pool = hashlib.shake_128(b"values").hexdigest(1000)
    keys = size_bytes // ENTRY_BYTES
    for first in range(0, keys, 50000):
        client("EVAL", FILL, 0, pool, first, min(first + 50000, keys) - 1, pattern)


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


def reshard_s(cli: str, source: rig.Client, target: str, slots: int) -> float:
    """Moves the lowest slots of the source key by key."""
    words = [cli, "--cluster", "reshard", f"127.0.0.1:{source.port}", "--cluster-from", source("CLUSTER", "MYID"),
             "--cluster-to", target, "--cluster-slots", str(slots), "--cluster-yes"]
    return seconds(lambda: subprocess.run(words, check=True, stdout=subprocess.DEVNULL))


def migrations_s(program: str, cli: str, source: rig.Client, size_bytes: int) -> dict[str, float]:
    with rig.server(program, "--cluster-enabled", "yes") as target:
        name = join(source, target)
        # All keys are in one slot, so that the noise of the cost per slot does not hide their cost.
        fill(source, size_bytes // KEY_BY_KEY_PART, KEYS_IN_SLOT_0)
        while "cluster_state:ok" not in target("CLUSTER", "INFO"):
            time.sleep(0.05)
        one_slot_s = reshard_s(cli, source, name, 1)
        times_s = {"migration key by key": one_slot_s * KEY_BY_KEY_PART}
        if size_bytes == 0:
            times_s["empty slot"] = (reshard_s(cli, source, name, 1 + EMPTY_SLOTS) - one_slot_s) / EMPTY_SLOTS
        first = SLOTS - SLOTS // ATOMIC_PART
        times_s["atomic migration"] = ATOMIC_PART * seconds(
            lambda: source("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", first, SLOTS - 1, "NODE", name),
            lambda: f" {first}-{SLOTS - 1}" in target("CLUSTER", "NODES"))
    return times_s


def measure(program: str, cli: str, size_bytes: int) -> dict[str, float]:
    with rig.server(program, slots=SLOTS) as primary:
        fill(primary, size_bytes, KEYS_IN_ALL_SLOTS)
        times_s = {"save": seconds(lambda: primary("SAVE")), "load": load_s(program, primary), "full sync": full_sync_s(program, primary)}
        return times_s | migrations_s(program, cli, primary, size_bytes)


def find_cli(programs: dict[str, str]) -> str:
    folders = [os.path.dirname(program) for program in programs.values()]
    cli = shutil.which("valkey-cli", path=os.pathsep.join([*folders, os.environ["PATH"]]))
    if cli is None:
        raise SystemExit("valkey-cli was found neither beside a server nor in PATH; add --peer 'valkey=/path/to/valkey-server'")
    return cli


def main() -> None:
    programs, arguments = rig.parse(__doc__, 30, "megabytes of the smallest data set; the others have 3 and 8 times as many")
    cli = find_cli(programs)
    sizes_mb = [arguments.size * share for share in SIZE_SHARES]
    rig.print_row("Server", "Operation", *(f"{mb} MB" for mb in sizes_mb), "Speed", f"Predicted for {sizes_mb[-1]} MB", heading=True)
    for name, program in programs.items():
        if not re.search(arguments.only, name):
            continue
        results = [measure(program, cli, mb * 1_000_000) for mb in sizes_mb]
        rig.print_row(name, "an empty slot, key by key", f"{results[0]['empty slot'] * 1000:.1f} ms", *[""] * 5)
        for operation in results[1]:
            times_s = [result[operation] for result in results]
            speed = (sizes_mb[1] + sizes_mb[2]) / (times_s[1] + times_s[2] - 2 * times_s[0])
            predicted_s = times_s[0] + sizes_mb[3] / speed
            rig.print_row(name, operation, *(f"{s:.2f} s" for s in times_s), f"{speed:.0f} MB/s",
                          f"{predicted_s:.2f} s ({predicted_s / times_s[3] - 1:+.0%})")


if __name__ == "__main__":
    main()
