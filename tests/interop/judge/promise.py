"""Tests what a report promises: that a fault is harmless, or that a last resort helps."""

import dataclasses

from judge import client, rest, verdict
from servers import owners

# Refusals of writes that a new owner of the slots does not end, and the settings that do.
REFUSALS = {"NOREPLICAS": "min-replicas-to-write", "OOM": "maxmemory",
            "MISCONF": "stop-writes-on-bgsave-error"}


def choose_fault(cluster, report, rng):
    """An event and its place that are rated `none`, or None. It prefers to hit a primary."""
    faults = {}
    for event in ("loss", "restart"):
        risks = verdict.risks(report, event)
        for node in cluster.running:
            for place in (node.name, node.ip):
                if risks.get(place) == "none":
                    weight = 4 if node.myself["slots"] else 1
                    faults[event, place] = faults.get((event, place), 0) + weight
    return rng.choices(list(faults), list(faults.values()))[0] if faults else None


def survive(cluster, event, place, before, excused):
    for node in cluster.at(place):
        node.harmed = True
        node.kill()
        if event == "restart":
            node.start()
    assert cluster.running, "no node is left"
    # The rating is about slots and data. Users and functions that differ are health entries.
    denied = before.denied | excused
    rest.until_serving(cluster, dataclasses.replace(before, stored=before.intact, denied=denied))


def last_resorts(item):
    return [line.lower() for line in item["conditional"]["commands"]] if item["conditional"] else []


def concerned_keys(cluster, line):
    """The keys that the command should bring back into service."""
    slots = owners(cluster.entry)
    nodes = [node for node in cluster.running if f"-h {node.ip} -p {node.port} " in line]
    if "cluster failover" in line:
        wanted = {node.myself["primary"] for node in nodes}
    elif "--cluster fix" in line or "addslots" in line:
        wanted = {None}
        if "--cluster-fix-with-unreachable" in line:
            wanted |= set(slots.values()) - {node.id for node in cluster.running}
    else:
        wanted = {node.id for node in nodes if "config set" in line}
    return {key for key in client.KEYS if slots.get(client.slot(key)) in wanted}


def unserved(cluster, keys, commands):
    """Those of `keys` that still fail, unless the cause is one that the commands do not address."""
    service = client.probe(cluster)
    excused = {None} | {code for code, setting in REFUSALS.items()
                        if not any(f"config set {setting}" in line for line in commands)}
    if any(not (owner and owner.up) for owner in client.key_owners(cluster).values()):
        excused.add("CLUSTERDOWN")
    return [key for key in keys
            if {service.read_errors.get(key), service.write_errors.get(key)} - excused]


def until_recovered(cluster, keys, commands):
    rest.poll(lambda: not unserved(cluster, keys, commands),
              lambda: f"the shards to serve again ({client.probe(cluster)})")
