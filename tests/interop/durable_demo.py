#!/usr/bin/env python3
"""The same partition on Valkey and on gossamer-server with synchronous replication: which acknowledged writes are lost?

Each cluster has three shards of two nodes. One client writes to the first shard, one write at a time, and tries the shard's other node
after an error or 0.2 s without a reply. For twice the node timeout plus 2 s, the primary is cut off from all other nodes, but not from
the client. Needs root, for network namespaces.
"""

import argparse
import itertools
import os
import shutil
import statistics
import sys
import tempfile
import time

import case
import network
import servers
from durable import checker, cluster
from durable.history import OK
from durable.workload import Behavior, Workload

WRITER = Behavior(write_share=1, transaction_share=0, pause_s=0.002, timeout_s=0.2)
QUIET_S = 1
ROWS = ("Acknowledged writes", "Acknowledged writes lost", "Longest time without a write", "... without a write that survives",
        "Median write latency")


def partition_s(timeout_ms):
    return 2 * timeout_ms / 1000 + 2


def partition(fleet, net, program, timeout_ms, sync):
    """Returns the client's history."""
    client_host, *hosts = net.hosts
    start = cluster.starter(fleet, program, timeout_ms, sync)
    shards = cluster.form(fleet, [[start(host=host) for host in hosts[i:i + 2]] for i in (0, 2, 4)], sync=sync)
    primary, replica = shards[0].members
    workload = Workload()
    workload.add_client(shards[0], WRITER, client_host)
    time.sleep(QUIET_S)
    with net.dropping([pair for host in hosts[1:] for pair in itertools.permutations((primary.host, host))]):
        time.sleep(partition_s(timeout_ms))
        workload.until_write(shards[0], [replica])
    time.sleep(QUIET_S)
    workload.stop()
    cluster.until_settled(shards)
    return workload.finish(shards, client_host)


def longest_gap_s(writes):
    return max(later.completed_s - earlier.completed_s for earlier, later in itertools.pairwise(writes))


def record(program, timeout_ms, sync):
    net = network.Network(7)
    with tempfile.TemporaryDirectory(dir=case.MEMORY) as directory:
        fleet = servers.Fleet(program, directory)
        try:
            return partition(fleet, net, program, timeout_ms, sync)
        finally:
            fleet.close()
            net.close()


def figures(history, verdict):
    """Returns a value for each of ROWS."""
    kept = {value for operation in history.operations if operation.final for value in operation.steps[0].result or ()}
    writes = [operation for operation in history.operations if operation.outcome == OK and operation.writes]
    lasting = [operation for operation in writes if operation.steps[0].value in kept]
    latency_s = statistics.median(operation.completed_s - operation.invoked_s for operation in writes)
    return (len(writes), len(verdict.anomalies.get("lost-write", [])), f"{longest_gap_s(writes):.1f} s",
            f"{longest_gap_s(lasting):.1f} s", f"{latency_s * 1000:.2f} ms")


def executable(name):
    if path := shutil.which(name):
        return os.path.abspath(path)
    raise argparse.ArgumentTypeError(f"{name} is not an executable file")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gossamer", type=executable, help="gossamer-server")
    parser.add_argument("valkey", type=executable, help="valkey-server, or redis-server")
    parser.add_argument("--node-timeout", type=int, default=5000, metavar="MS", help="default: 5000")
    arguments = parser.parse_args()
    if not cluster.release(arguments.gossamer).startswith("Gossamer"):
        parser.error("the first argument must be gossamer-server")
    if arguments.node_timeout < 500:
        parser.error("--node-timeout must be at least 500")
    network.enter()
    columns = [("", *ROWS)]
    for name, program, sync in ((cluster.release(arguments.valkey), arguments.valkey, False),
                                ("Gossamer, sync-replication yes", arguments.gossamer, True)):
        print(f"{name}: cutting off a primary for {partition_s(arguments.node_timeout):g} s", flush=True)
        history = record(program, arguments.node_timeout, sync)
        verdict = checker.check(history)
        columns.append((name, *figures(history, verdict)))
    print()
    for label, theirs, ours in zip(*columns):
        print(f"{label:{max(map(len, ROWS))}}  {theirs:>{len(columns[1][0])}}  {ours:>{len(columns[2][0])}}")
    if verdict.anomalies:
        sys.exit(f"Synchronous replication broke its promise:\n{verdict}")


if __name__ == "__main__":
    main()
