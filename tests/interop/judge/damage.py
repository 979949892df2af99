"""Damage to nodes, links and slots. No node is the victim of two, so that one does not undo the other."""

import contextlib
import dataclasses
import typing

from judge import client
from judge.rest import poll
from servers import Reply, info, owners, until, until_agree


class NoVictim(Exception):
    """The cluster has no node for this kind of damage."""


@dataclasses.dataclass
class Damage:
    nodes: list
    named: bool = True  # whether the audit can tell the address of one of them
    present: typing.Callable = lambda: True
    visible: typing.Callable = lambda: True  # whether the cluster's members show a trace of it
    heals: bool = False  # whether it may end by itself
    privileged: bool = False  # whether it is hidden from the restricted ACL user
    pattern: str = ""  # that its health entry matches
    kind: str = ""

    def __str__(self):
        return f"{self.kind} ({', '.join(node.name for node in self.nodes)})"


def victims(nodes, rng, count=1):
    candidates = [node for node in nodes if not node.harmed]
    if len(candidates) < count:
        raise NoVictim
    chosen = rng.sample(candidates, count)
    for node in chosen:
        node.harmed = True
    return chosen


def kill(nodes):
    for node in nodes:
        node.kill()
    return Damage(nodes)


def cut_link(replica):
    replica.configure("masterauth", "wrong")
    replica("CLIENT", "KILL", "TYPE", "master")


def link_down(replica):
    return Damage([replica],
                  present=lambda: replica.replication().get("master_link_status") == "down")


def ghost_node(cluster, rng):
    neighbour = rng.choice(cluster.servers)
    ghost = cluster.add(neighbour.ip, neighbour.settings)
    neighbour("CLUSTER", "MEET", ghost.ip, ghost.port)
    until_agree(cluster.servers, "all to know the new node")
    return kill(victims([ghost], rng))


def open_slot(cluster, rng):
    source, target = victims(cluster.primaries, rng, 2)
    key = rng.choice(sorted(source("KEYS", "*")))
    target("CLUSTER", "SETSLOT", client.slot(key), "IMPORTING", source.id)
    source("CLUSTER", "SETSLOT", client.slot(key), "MIGRATING", target.id)
    try:
        source.migrate(key, target)
    except Reply as error:
        if "NOREPLICAS" not in str(error):
            raise
    return Damage([source, target])


def unassigned_slot(cluster, rng):
    [owner] = victims(cluster.primaries, rng)
    slot = client.slot(rng.choice(sorted(owner("KEYS", "*"))))

    def deleted():
        # A heartbeat in transit can assign it again.
        knowing = [node for node in [owner, *cluster.running] if slot in owners(node)]
        for node in knowing:
            with contextlib.suppress(Reply):
                node("CLUSTER", "DELSLOTS", slot)
        return not knowing
    poll(deleted, "the slot to be unassigned")
    return Damage([owner], named=False)


def failing_saves(cluster, rng):
    [node] = victims(cluster.primaries, rng)
    # A snapshot cannot be renamed to the name of a directory.
    node.snapshot.unlink(missing_ok=True)
    node.snapshot.mkdir()
    node.configure("save", "3600 1")
    node("BGSAVE", "SCHEDULE")
    until(lambda: info(node)["rdb_last_bgsave_status"] == "err", "the save to fail")
    return Damage([node], present=lambda: info(node)["rdb_last_bgsave_status"] == "err")


def full_memory(cluster, rng):
    [node] = victims(cluster.primaries, rng)
    node.configure("maxmemory", int(info(node)["used_memory"]) // 3)
    return Damage([node])


def never_synced(cluster, rng):
    [replica] = victims(cluster.replicas, rng)
    replica.configure("masterauth", "wrong")
    replica.kill()
    replica.erase_data()
    replica.start()
    return link_down(replica)


def broken_link(cluster, rng):
    [replica] = victims(cluster.replicas, rng)
    cut_link(replica)
    return link_down(replica)


def stale_password(cluster, rng):
    """Its link stays up, but it cannot log in again."""
    [replica] = victims(cluster.replicas, rng)
    replica.configure("masterauth", "wrong")
    return Damage([replica])


def unequal_replicas(cluster, rng):
    """A primary dies, and its replicas restart with different numbers of keys."""
    shards = [shard for shard in cluster.shards
              if len(shard) > 2 and not any(node.harmed for node in shard)]
    if not shards:
        raise NoVictim
    primary, *replicas = rng.choice(shards)
    stale, *current = victims(replicas, rng, len(replicas))
    cut_link(stale)
    # It has the hash tag of a key in this shard.
    primary("SET", min(primary("KEYS", "*")) + "later", 1)
    until(lambda: all(node("DBSIZE") == primary("DBSIZE") for node in current), "the write")
    damage = kill(victims([primary], rng))
    stale.configure("masterauth", "")
    for replica in replicas:
        replica("SAVE")
        replica.kill()
    for replica in replicas:
        replica.start()
    return damage


def forgotten_node(cluster, rng):
    """The peer bans it for a minute. On Valkey 9.1 it keeps rejoining until the ban ends."""
    [replica] = victims(cluster.replicas, rng)
    [peer] = victims(cluster.running, rng)
    peer("CLUSTER", "FORGET", replica.id)

    def visible():
        others = [node for node in cluster.members if node is not replica]
        return any(replica.id in node.nodes() or replica.follows(node) for node in others)
    return Damage([replica, peer], present=lambda: replica.id not in peer.nodes(),
                  visible=visible, heals=True)


def reset_node(cluster, rng):
    """It returns at the same address without its files, and so with a new ID."""
    [node] = victims(cluster.running, rng)
    node.kill()
    node.erase_data()
    node.cluster_file.unlink()
    node.start()
    return Damage([node], named=False)


def dead_replica(cluster, rng):
    return kill(victims(cluster.replicas, rng))


def dead_primary(cluster, rng):
    return kill(victims(cluster.primaries, rng))


def no_failover(cluster, rng):
    """A primary dies, and its replicas may not replace it."""
    [primary] = victims(cluster.primaries, rng)
    for node in cluster.running:
        if node.follows(primary):
            node.configure("cluster-replica-no-failover", "yes")
    return kill([primary])


def stale_replica(cluster, rng):
    """A primary saves keys that its replicas have not received, and dies. They may not replace it."""
    shards = [shard for shard in cluster.shards if len(shard) > 1 and not any(node.harmed for node in shard)]
    if not shards:
        raise NoVictim
    primary, *replicas = shard = rng.choice(shards)
    victims(shard, rng, len(shard))
    recent = sorted(primary("KEYS", "*"))[::2]
    with primary.writable():
        for key in recent:
            primary("DEL", key)
        until(lambda: all(node("DBSIZE") == primary("DBSIZE") for node in replicas), "the deletions")
        for replica in replicas:
            replica.configure("cluster-replica-no-failover", "yes")
            cut_link(replica)
        for key in recent:
            primary("SET", key, client.value(key))
    primary("SAVE")
    primary.kill()
    for replica in replicas:
        replica.repair_link()
    return Damage([primary])


def lost_majority(cluster, rng):
    return kill(victims(cluster.primaries, rng, (len(cluster.shards) + 1) // 2))


def paused_node(cluster, rng):
    [node] = victims(cluster.running, rng)
    node.pause()
    return Damage([node])


# In the order of injection: those that need a working cluster come first.
KINDS = [ghost_node, open_slot, unassigned_slot, failing_saves, full_memory, never_synced,
         broken_link, stale_password, unequal_replicas, forgotten_node, reset_node, lost_majority,
         stale_replica, no_failover, dead_replica, dead_primary, paused_node]
LIGHT = [ghost_node, open_slot, dead_replica, dead_primary]


def inject(cluster, kinds, rng):
    done = []
    for kind in kinds:
        with contextlib.suppress(NoVictim):
            if len(cluster.members) > 2:
                done.append(dataclasses.replace(kind(cluster, rng), kind=kind.__name__))
    return done
