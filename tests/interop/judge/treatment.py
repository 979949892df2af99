"""What every cluster goes through sooner or later: a restart of all nodes, and a failover to each replica."""

import contextlib

from judge import client, rest
from judge.shell import FAILOVER_ATTEMPTS
from servers import Reply, until


def restart_all(cluster):
    """Replicas stop first and start last, so that no election decides the result."""
    cluster.kill_paused()
    nodes = sorted(cluster.running, key=lambda node: node.role == "master")
    volatile = [node for node in nodes if node.setting("appendonly") == "no" and not node.setting("save")]
    for node in nodes:
        node.shut_down()
    for node in volatile:
        # Whether a full sync has left a snapshot behind is luck.
        node.erase_data()
    for node in reversed(nodes):
        # Whether a replica migrates depends on random node IDs, which a twin does not share.
        node.arguments += ["--cluster-migration-barrier", "100"]
        try:
            node.start()
        except AssertionError:
            # Damaged files can keep it from starting, or give it another port.
            node.kill()
    return {("nodes do not start", cluster.servers.index(node)) for node in nodes if not node.up}


def fail_over(cluster, replica, primary):
    def timeouts():
        return replica.log().count("Manual failover timed out")
    nodes = cluster.by_id()
    voters = [name in nodes and nodes[name].up for name, peer in replica.nodes().items() if peer["slots"]]
    if 2 * sum(voters) <= len(voters):
        return
    for _ in range(FAILOVER_ATTEMPTS):
        before = timeouts()
        with contextlib.suppress(Reply):
            replica("CLUSTER", "FAILOVER")
            until(lambda: primary.role == "slave" or timeouts() > before, f"the failover to {replica.name}")
        if replica.role == "master":
            return


def bring_back(cluster):
    """Starts the silent nodes with the files that they have."""
    cluster.kill_paused()
    for node in cluster.servers:
        if not node.up:
            node.start()
    rest.settle(cluster)


def apply(cluster, has_files):
    """Returns all that is missing at any stage. Every replica gets a turn, so it does not matter which node began as the primary."""
    if has_files and len(cluster.running) < len(cluster.servers):
        bring_back(cluster)
    missing, tried = restart_all(cluster), set()
    while True:
        rest.settle(cluster)
        missing |= client.probe(cluster).missing
        primaries = [node for node in cluster.members if node.myself["slots"]]
        tried.update(primaries)
        successors = {primary: node for primary in primaries for node in cluster.running if node not in tried and node.follows(primary)}
        if not successors:
            return missing
        for primary, replica in successors.items():
            tried.add(replica)
            fail_over(cluster, replica, primary)
