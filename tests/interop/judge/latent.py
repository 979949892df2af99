"""Damage to data, files, users, functions and settings. CLUSTER NODES does not show it, and most does harm only later."""

import shlex
import shutil

from judge import client, rest
from judge.damage import Damage, NoVictim, cut_link, victims
from servers import PATIENCE_MS, until


def some(nodes, rng):
    """One victim or all. With all, any advised step meets one."""
    free = [node for node in nodes if not node.harmed]
    return victims(free, rng, rng.choice([1, max(1, len(free))]))


def standbys(cluster, rng):
    return some([node for node in cluster.running if node not in cluster.primaries], rng)


def reported_for_replicas(nodes, **options):
    """A node outside the shards does no harm until it joins one."""
    return Damage(nodes, visible=lambda: any(node.up and node.role == "slave" for node in nodes), **options)


# ---- Data ----

def set_back(cluster, rng, kept, added):
    """A primary returns with the share `kept` of its keys, and with worthless ones. Its disconnected replicas have all keys."""
    shards = [shard for shard in cluster.shards if len(shard) > 1 and not any(node.harmed for node in shard)]
    if not shards:
        raise NoVictim
    primary, *replicas = shard = rng.choice(shards)
    victims(shard, rng, len(shard))
    keys = sorted(primary("KEYS", "*"))
    recent = keys[int(kept * len(keys)):]
    append_only = primary.setting("appendonly")
    primary.configure("appendonly", "no")
    with primary.writable():
        for key in recent:
            primary("DEL", key)
        primary("SAVE")
        snapshot = primary.snapshot.read_bytes()
        for key in recent:
            primary("SET", key, client.value(key))
    primary("WAIT", len(replicas), PATIENCE_MS)
    for replica in replicas:
        cut_link(replica)
    primary.kill()
    primary.erase_data()
    if kept:
        primary.snapshot.write_bytes(snapshot)
    primary.start()
    primary.configure("appendonly", append_only)
    until(lambda: primary.info()["cluster_state"] == "ok", "the primary to serve")
    with primary.writable():
        for i in range(int(added * len(recent))):
            # Large, so that the offset overtakes that of the replicas.
            primary("SET", f"{keys[0]}-{i}{client.WORTHLESS}", "x" * 2000)
    return Damage(shard, pattern="last_copy|copies_differ")


def empty_primary(cluster, rng):
    return set_back(cluster, rng, kept=0, added=0)


def old_snapshot(cluster, rng):
    return set_back(cluster, rng, kept=0.5, added=0)


def refilled_primary(cluster, rng):
    """Neither the key count nor the offset shows that the primary has lost data."""
    return set_back(cluster, rng, kept=rng.choice([0, 0.5]), added=rng.choice([1, 2]))


def strand(source, target):
    """A migration is closed after one key has moved."""
    key = next(key for key in sorted(source("KEYS", "*")) if client.slot(key) in source.slots)
    target("CLUSTER", "SETSLOT", client.slot(key), "IMPORTING", source.id)
    with source.writable(), target.writable():
        source.migrate(key, target)
    target("CLUSTER", "SETSLOT", client.slot(key), "STABLE")
    return key


def stranded_keys(cluster, rng):
    targets = some(cluster.primaries, rng)
    for target in targets:
        strand(cluster.primaries[cluster.primaries.index(target) - 1], target)
    return Damage(targets, pattern="foreign_keys", privileged=True)


def keys_on_idle_node(cluster, rng):
    [target] = victims([node for node in cluster.running if node not in cluster.primaries + cluster.replicas], rng)
    strand(rng.choice(cluster.primaries), target)
    return Damage([target])


def evict(node):
    node("CONFIG", "SET", "replica-ignore-maxmemory", "no", "maxmemory-policy", "allkeys-random", "maxmemory", 1)
    until(lambda: node("DBSIZE") == 0, "the eviction")
    node("CONFIG", "SET", "replica-ignore-maxmemory", "yes", "maxmemory-policy", "noeviction", "maxmemory", 0)


def emptied_replica(cluster, rng):
    """It has evicted its keys, but its link, offset and settings are in order."""
    replicas = some(cluster.replicas, rng)
    for node in replicas:
        evict(node)
    return Damage(replicas, pattern="copies_differ", present=lambda: any(node("DBSIZE") == 0 for node in replicas))


# ---- Files ----

def neighbours(cluster):
    """The nodes of each host that has several."""
    nodes = [node for node in cluster.primaries + cluster.replicas if node.up]
    hosts = [[node for node in nodes if node.ip == ip] for ip in sorted({node.ip for node in nodes})]
    if all(len(host) == 1 for host in hosts):
        raise NoVictim
    return [host for host in hosts if len(host) > 1]


def share_directories(cluster, snapshot=None, append_only="no"):
    hosts = neighbours(cluster)
    for host in hosts:
        for node in host:
            node.configure("appendonly", "no")
            node.configure("save", "3600 1")
            node.erase_data()
        for node in host:
            node.data = host[0].data
            node.snapshot = node.data / (snapshot or f"{node.port}.rdb")
            node.configure("dir", node.data)
            node.configure("dbfilename", node.snapshot.name)
            node("CLUSTER", "SAVECONFIG")
            node("SAVE")
            node.configure("appendonly", append_only)
            until(lambda: not node.rewriting(), "the append-only file")
    return sum(hosts, [])


def shared_directory(cluster, rng):
    """Harmless until the append-only file is turned on."""
    return Damage(share_directories(cluster), visible=lambda: False)


def shared_snapshot(cluster, rng):
    return Damage(share_directories(cluster, snapshot="dump.rdb"), pattern="shared_files")


def shared_append_only_file(cluster, rng):
    return Damage(share_directories(cluster, append_only="yes"), pattern="shared_files")


def start_with_options(replica, *file):
    replica.arguments = list(file)
    for line in (replica.path / "server.conf").read_text().splitlines():
        # A user cannot be declared twice.
        if line and not line.startswith("#") and not (file and line.startswith("user ")):
            replica.arguments += shlex.split(f"--{line}")
    replica.start()
    return Damage([replica], visible=lambda: False)


def shared_configuration(cluster, rng):
    """A replica starts from a neighbour's file and overrides it. Its CONFIG REWRITE would give that neighbour the wrong port."""
    others = {node: host[0] for host in neighbours(cluster) for node in host[1:] if node in cluster.replicas}
    [replica] = victims(others, rng)
    replica.shut_down()
    return start_with_options(replica, others[replica].path / "server.conf")


def no_configuration(cluster, rng):
    """CONFIG REWRITE fails."""
    [replica] = victims(cluster.replicas, rng)
    replica.shut_down()
    return start_with_options(replica)


def include_users(node):
    own, included = node.path / "server.conf", node.path / "users.conf"
    lines = own.read_text().splitlines(keepends=True)
    included.write_text("".join(line for line in lines if line.startswith("user ")))
    own.write_text("".join([f"include {included}\n", *(line for line in lines if not line.startswith("user "))]))


def included_users(cluster, rng):
    """CONFIG REWRITE would declare them a second time, which prevents the next start."""
    nodes = some(cluster.running, rng)
    for node in nodes:
        include_users(node)
    return Damage(nodes, visible=lambda: False)


def deleted_directory(cluster, rng):
    """The node exits when it next saves its cluster configuration."""
    [node] = victims(cluster.replicas, rng)
    rest.settle(cluster)
    shutil.rmtree(node.data)
    return Damage([node], pattern="missing_directory")


# ---- Users, functions and settings ----

def change_user(cluster, rng, *command):
    nodes = standbys(cluster, rng)
    for node in nodes:
        node("ACL", *command)
        node("CONFIG", "REWRITE")
    return reported_for_replicas(nodes, pattern="users_differ|replication_denied", privileged=True)


def missing_user(cluster, rng):
    return change_user(cluster, rng, "DELUSER", client.USER)


def other_password(cluster, rng):
    return change_user(cluster, rng, "SETUSER", client.USER, "resetpass", ">outdated")


def other_permissions(cluster, rng):
    return change_user(cluster, rng, "SETUSER", client.USER, *rng.choice([["-@write"], ["resetkeys", "~other:*"], ["off"]]))


def replication_denied(cluster, rng):
    """Once promoted, the node gets no replica."""
    return change_user(cluster, rng, "SETUSER", "default", "-psync", "-sync")


def other_functions(cluster, rng):
    """One shard has missed a deployment: it lacks the library, or has other code under the same names."""
    [primary] = victims(cluster.primaries, rng)
    missing = rng.random() < 0.5
    with primary.writable():
        primary("FUNCTION", *(["FLUSH"] if missing else ["LOAD", "REPLACE", client.LIBRARY.replace("current", "earlier")]))
    return Damage([primary], named=False, pattern="functions_differ", privileged=True, visible=lambda: missing)


def change_settings(cluster, rng, settings):
    nodes = standbys(cluster, rng)
    for node in nodes:
        for name, value in settings.items():
            node.configure(name, value)
    return reported_for_replicas(nodes, named=False, pattern="|".join(settings))


def evicting_standby(cluster, rng):
    """A replica ignores its limit until it is promoted."""
    return change_settings(cluster, rng, {"maxmemory-policy": "allkeys-lru", "maxmemory": "500kb"})


def demanding_standby(cluster, rng):
    return change_settings(cluster, rng, {"min-replicas-to-write": 4})


def volatile_standby(cluster, rng):
    """Only the primaries are sure to keep their data over a restart."""
    for node in cluster.running:
        node.configure("appendonly", "yes")
    damage = change_settings(cluster, rng, {"appendonly": "no", "save": ""})
    for node in damage.nodes:
        node.erase_data()
    return damage


KINDS = [empty_primary, shared_directory, stranded_keys, missing_user, old_snapshot, refilled_primary, keys_on_idle_node, emptied_replica,
         shared_snapshot, shared_append_only_file, shared_configuration, no_configuration, other_password, other_permissions,
         replication_denied, other_functions, evicting_standby, demanding_standby, volatile_standby, deleted_directory, included_users]
