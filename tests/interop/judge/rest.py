"""Waits until a cluster, healthy or not, has done all that it will do by itself."""

import time

from judge import client
from servers import PATIENCE, until

POLL_S = 1
# Servers do not announce that they will do nothing, so a state counts as final once it has lasted
# longer than the timer that could end it. Polls are counted, so a slow machine gets more time.
GOSSIP_S = 3
MIGRATION_OR_REJOIN_S = 8
ELECTION_RETRY_S = 20
SUSPECTED = {"fail", "fail?"}
GONE = SUSPECTED | {"noaddr"}


def poll(condition, what, patience=PATIENCE):
    """until() for conditions that are expensive to test."""
    until(lambda: condition() or time.sleep(POLL_S), what, patience)


def view(node):
    return {name: (peer["flags"], peer["primary"], peer["slots"], peer["open"])
            for name, peer in node.nodes().items() if "handshake" not in peer["flags"]}


def state(cluster):
    return [(view(node), node.info()["cluster_state"], node.replication().get("master_link_status"))
            for node in cluster.running]


def may_sync(primary):
    """On Valkey 9.1, a replica that is refused reports a sync in progress."""
    return primary and primary.up and primary("ACL", "DRYRUN", "default", "SYNC") == "OK"


def unfinished(cluster):
    """Yields what is certain to change."""
    nodes = cluster.by_id()
    for node in cluster.members:
        for name, (flags, *_) in view(node).items():
            up = name in nodes and nodes[name].up
            if flags & SUSPECTED if up else not flags & GONE:
                yield f"{node.name} has the flags {sorted(flags)} for {name}"
        replication = node.replication()
        if node.rewriting() or (replication.get("master_sync_in_progress") == "1" and may_sync(nodes.get(node.myself["primary"]))):
            yield f"{node.name} is syncing or rewriting its append-only file"
        good = replication.get("min_slaves_good_slaves")
        if good and int(good) != sum(other.follows(node) for other in cluster.running):
            yield f"{node.name} counts {good} good replicas"


def quiet_time_s(cluster):
    peers = cluster.entry.nodes()
    followed = [peer["primary"] for peer in peers.values() if not peer["flags"] & GONE]
    replicas = {name: followed.count(name) for name, peer in peers.items() if peer["slots"]}
    if any(count and peers[name]["flags"] & GONE for name, count in replicas.items()):
        return ELECTION_RETRY_S
    may_migrate = 0 in replicas.values() and max(replicas.values()) > 1
    if may_migrate or any(node.info()["cluster_state"] != "ok" for node in cluster.members):
        return MIGRATION_OR_REJOIN_S
    return GOSSIP_S


def settle(cluster):
    last, polls = None, 0

    def at_rest():
        nonlocal last, polls
        now = state(cluster)
        polls = polls + 1 if now == last and not any(unfinished(cluster)) else 0
        last = now
        return polls * POLL_S >= quiet_time_s(cluster)
    poll(at_rest, lambda: "; ".join(["a steady state", *unfinished(cluster)]), 3 * PATIENCE)


def until_no_worse(cluster, before):
    def harm():
        return client.probe(cluster).worse_than(before)
    poll(lambda: not harm(), lambda: f"the earlier service: {client.describe(harm())} ({client.probe(cluster)})")


def until_serving(cluster, before):
    """Waits until clients lastingly get all that they got `before`."""
    settle(cluster)
    until_no_worse(cluster, before)
