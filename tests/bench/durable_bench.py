#!/usr/bin/env python3
"""What synchronous replication costs, beside asynchronous replication and beside Valkey with WAIT 1 after each write.

Each primary has one replica and all slots, and a third node without slots is the witness. valkey-benchmark, which must be of release 9.1
or later, sends the load over 50 connections. Each round gives all three the same load, in alternating order, and ratios are taken
within a round. A failover counts from the kill of one of three primaries until its replica acknowledges a write.
"""

import argparse
import contextlib
import csv
import dataclasses
import os
import random
import re
import shutil
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

import rig
import server_bench

SLOTS = 16384
KEYS = 100000
PATIENCE_S = 60
# About what one client without a pipeline achieves on a saturated server, so that all servers get the same load.
BUSY_WRITES_PER_S = 200
SET = ("SET", "key:__rand_int__", "x" * 64)
GET = ("GET", "key:__rand_int__")
WAIT = (";", "WAIT", "1", "0")
# A key in the first third of the slots.
KEY = "b"


@dataclasses.dataclass(frozen=True)
class Setup:
    """A server and how it replicates: "sync", "async" or "wait"."""

    program: str
    mode: str
    options: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Load:
    """`with_wait` is the pipeline and the commands for Valkey. With `busy_slot`, another client writes to one slot meanwhile."""

    name: str
    pipeline: int
    command: tuple[str, ...]
    with_wait: tuple[int, tuple[str, ...]]
    busy_slot: bool = False


LOADS = (
    Load("SET, pipeline 1", 1, SET, (1, SET + WAIT)),
    Load("SET, pipeline 16", 16, SET, (16, SET + WAIT)),
    Load("SET, pipeline 16, one WAIT per pipeline", 16, SET, (1, ("16", *SET, *WAIT))),
    Load("GET, pipeline 1", 1, GET, (1, GET)),
    Load("GET, pipeline 16", 16, GET, (16, GET)),
    Load(f"GET, pipeline 16, up to {BUSY_WRITES_PER_S} writes/s to one slot", 16, GET, (16, GET), busy_slot=True),
)


def until(condition: Callable[[], object], what: str, pause_s: float = 0.02) -> None:
    end_s = time.monotonic() + PATIENCE_S
    while not condition():
        if time.monotonic() > end_s:
            sys.exit(f"timed out waiting for {what}")
        time.sleep(pause_s)


def fields(client: rig.Client, section: str) -> dict[str, str]:
    return dict(line.split(":", 1) for line in client("INFO", section).splitlines() if ":" in line)


def is_in_sync(primary: rig.Client) -> bool:
    state = fields(primary, "sync")
    return (state.get("sync_state") == "serving" and state["sync_record_confirmed"] == "1" and state["sync_in_sync_copies"] == "2"
            and int(state["sync_committee_seats"]) >= 3)


@contextlib.contextmanager
def cluster(setup: Setup, shards: int, timeout_ms: int) -> Iterator[tuple[rig.Client, rig.Client]]:
    """Yields the first shard's primary and replica. The other shards have no replica."""
    options = ("--cluster-enabled", "yes", "--cluster-node-timeout", timeout_ms, *setup.options)
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(rig.server(setup.program, *options)) for _ in range(max(shards + 1, 3))]
        primary, replica = nodes[0], nodes[-1]
        for i, node in enumerate(nodes[:shards]):
            node("CLUSTER", "ADDSLOTSRANGE", i * SLOTS // shards, (i + 1) * SLOTS // shards - 1)
            node("CLUSTER", "SET-CONFIG-EPOCH", i + 1)
        for node in nodes[1:]:
            primary("CLUSTER", "MEET", "127.0.0.1", node.port, node("CONFIG", "GET", "cluster-port")[1])
        names = [node("CLUSTER", "MYID") for node in nodes]
        until(lambda: all(name in node("CLUSTER", "NODES") for node in nodes for name in names), "the nodes to meet")
        replica("CLUSTER", "REPLICATE", names[0])
        until(lambda: all(f"slave {names[0]}" in node("CLUSTER", "NODES") and "cluster_state:ok" in node("CLUSTER", "INFO")
                          for node in nodes) and replica.info("master_link_status") == "up", "the cluster to form")
        until(lambda: setup.mode != "sync" or is_in_sync(primary), "the replica to join the in-sync set")
        until(lambda: takes_write(primary), "the first write")
        primary("WAIT", 1, 0)
        yield primary, replica


def takes_write(node: rig.Client) -> bool:
    try:
        return bool(node("SET", KEY, 1) == "OK")
    except RuntimeError as error:
        if not re.match("MOVED|CLUSTERDOWN|NOSYNCREPLICAS", str(error)):
            raise
        return False


def calls(primary: rig.Client, command: str) -> int:
    return int(re.split("[=,]", fields(primary, "commandstats").get(f"cmdstat_{command.lower()}", "calls=0"))[1])


def throughput(generator: str, setup: Setup, primary: rig.Client, load: Load, duration_s: int) -> float:
    """SETs or GETs per second. The load generator counts each WAIT as a request too."""
    pipeline, command = load.with_wait if setup.mode == "wait" else (load.pipeline, load.command)
    common = [generator, "-p", str(primary.port), "--csv", "-r", str(KEYS)]
    version = fields(primary, "sync").get("sync_record_version")
    before, waits = calls(primary, load.command[0]), calls(primary, "WAIT")
    with contextlib.ExitStack() as stack:
        if load.busy_slot:
            requests, wait = (2, WAIT) if setup.mode == "wait" else (1, ())
            writer = [*common, "-c", "1", "-l", "--rps", str(requests * BUSY_WRITES_PER_S), "SET", KEY, "1", *wait]
            stack.callback(stack.enter_context(subprocess.Popen(writer, stdout=subprocess.DEVNULL)).kill)
        done = subprocess.run([*common, "-c", "50", "-P", str(pipeline), "--duration", str(duration_s), "--", *command],
                              capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{generator} failed: {done.stderr}")
    # A primary that has dropped its replica waits for nobody.
    if fields(primary, "sync").get("sync_record_version") != version:
        sys.exit("the in-sync set changed during the measurement")
    useful = calls(primary, load.command[0]) - before
    waits = calls(primary, "WAIT") - waits if "WAIT" in command else 0
    # The next measurement must not share the machine with a replica that is catching up.
    primary.pipeline([("SET", KEY, 1), ("WAIT", 1, 0)])
    return float(list(csv.reader(done.stdout.splitlines()))[-1][1]) * useful / (useful + waits)


def failover_s(setup: Setup, timeout_ms: int, delay_s: float) -> float:
    with cluster(setup, 3, timeout_ms) as (primary, replica):
        pid = int(primary.info("process_id"))
        time.sleep(delay_s)
        os.kill(pid, signal.SIGKILL)
        began_s = time.monotonic()
        until(lambda: takes_write(replica), "the failover", 0.002)
        return time.monotonic() - began_s


def compare_loads(setups: list[Setup], loads: list[Load], generator: str, arguments: argparse.Namespace) -> None:
    rig.print_row("Load", "Synchronous", "Asynchronous", "Valkey with WAIT", "÷ asynchronous", "÷ Valkey with WAIT", heading=True)
    with contextlib.ExitStack() as stack:
        primaries = {setup: stack.enter_context(cluster(setup, 1, 15000))[0] for setup in setups}
        for primary in primaries.values():
            server_bench.fill(primary.port, KEYS)
        for load in loads:
            rates: dict[Setup, list[float]] = {setup: [] for setup in setups}
            for round_ in range(arguments.rounds):
                for setup in setups[::-1 if round_ % 2 else 1]:
                    rates[setup].append(throughput(generator, setup, primaries[setup], load, arguments.seconds))
            ours, *others = rates.values()
            rig.print_row(load.name, *(f"{statistics.median(rate) / 1000:.0f} k/s" for rate in rates.values()),
                          *(server_bench.with_interval([a / b for a, b in zip(ours, other)]) for other in others))


def compare_failovers(setups: list[Setup], arguments: argparse.Namespace) -> None:
    rng = random.Random(1)
    # The kill falls at different moments between two pings.
    delays_s = [rng.uniform(0.5, 1) * arguments.node_timeout / 1000 for _ in range(arguments.failovers)]
    rounds = [[failover_s(setup, arguments.node_timeout, delay_s) for setup in setups] for delay_s in delays_s]
    print()
    rig.print_row("Node timeout", "Synchronous failover, s", "Asynchronous", "Valkey", "Later than asynchronous", heading=True)
    rig.print_row(f"{arguments.node_timeout} ms", *(server_bench.with_interval(list(times_s)) for times_s in zip(*rounds)),
                  server_bench.with_interval([times_s[0] - times_s[1] for times_s in rounds]))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="gossamer-server")
    parser.add_argument("--valkey", default="valkey-server", metavar="PROGRAM", help="valkey-benchmark must be beside it or in PATH")
    parser.add_argument("--rounds", type=int, default=5, help="of each load; default: 5")
    parser.add_argument("--seconds", type=int, default=1, help="of each load in a round; default: 1")
    parser.add_argument("--failovers", type=int, default=5, help="of each server; default: 5")
    parser.add_argument("--node-timeout", type=int, default=1000, metavar="MS", help="for the failovers; default: 1000")
    parser.add_argument("--only", default="", metavar="REGEX", help="the loads to measure, or `failover`")
    arguments = parser.parse_args()
    if min(arguments.rounds, arguments.seconds, arguments.failovers) < 1:
        parser.error("--rounds, --seconds and --failovers must be at least 1")
    if not any(re.search(arguments.only, name) for name in ("failover", *(load.name for load in LOADS))):
        parser.error(f"--only matches none of: {'; '.join(load.name for load in LOADS)}; failover")
    generator = shutil.which("valkey-benchmark", path=os.pathsep.join([os.path.dirname(arguments.valkey), os.environ["PATH"]]))
    if generator is None or shutil.which(arguments.valkey) is None:
        parser.error("valkey-server and valkey-benchmark were not found; add --valkey /path/to/valkey-server")
    setups = [Setup(arguments.program, "sync", ("--sync-replication", "yes")), Setup(arguments.program, "async"),
              Setup(arguments.valkey, "wait")]
    if loads := [load for load in LOADS if re.search(arguments.only, load.name)]:
        compare_loads(setups, loads, generator, arguments)
    if re.search(arguments.only, "failover"):
        compare_failovers(setups, arguments)


if __name__ == "__main__":
    main()
