"""Runs the audit, and compares its report with the facts. Each check yields what is wrong."""

import hashlib
import json
import re
import subprocess

from judge import client, rest
from judge.cluster import AUDITOR
from servers import PATIENCE

OPTIONS = ["--json", "-q", "--skip", "durability", "--seed-count", "1", "--jobs", "1"]
REQUIRED = {"risk", "risk_after", "status", "unchecked", "health", "findings", "advice"}
ATTEMPTS = 5


def run_audit(simulator, node, access, *options, saved=None):
    source = {"full": [node.name], "restricted": [node.name, "--user", AUDITOR[0], "--pass", AUDITOR[1]], "saved": ["-"]}[access]
    done = subprocess.run([simulator, "audit", *source, *OPTIONS, *options], input=saved or node("CLUSTER", "NODES"),
                          capture_output=True, text=True, timeout=10 * PATIENCE, check=False)
    for secret in filter(None, (client.PASSWORD, AUDITOR[1], node.password)):
        for text in (json.dumps(secret)[1:-1], hashlib.sha256(secret.encode()).hexdigest()[:16]):
            assert text not in done.stdout + done.stderr, f"the audit prints {secret} or its hash"
    assert done.stdout.startswith("{"), f"the audit exits with {done.returncode}: {done.stderr}"
    report = json.loads(done.stdout)
    assert REQUIRED <= report.keys(), f"the report lacks {sorted(REQUIRED - report.keys())}"
    assert (done.returncode == 1) == (report["risk"] == "critical"), (
        f"exit code {done.returncode} for the risk {report['risk']}")
    return report


def zones(cluster):
    """One for each host. Without zones, the status could never be OK."""
    hosts = {peer["address"].partition(":")[0] for peer in cluster.entry.nodes().values() if not peer["flags"] & {"noaddr", "handshake"}}
    return ",".join(f"zone-{ip}={ip}" for ip in sorted(hosts))


def audit(simulator, cluster, access):
    """The report and what a client finds, both for the same state of the cluster."""
    for _ in range(ATTEMPTS):
        rest.settle(cluster)
        state, service = rest.state(cluster), client.probe(cluster)
        report = run_audit(simulator, cluster.entry, access, *([] if access == "saved" else ["--zones", zones(cluster)]))
        if (state, service) == (rest.state(cluster), client.probe(cluster)):
            return report, service
    raise AssertionError("the cluster changes during every audit")


def check_service(report, service):
    if not service.down:
        if report["status"] == "Down":
            yield "the status is Down, but all reads and writes succeed"
        return
    if report["risk"] != "critical" or report["status"] == "OK":
        yield f"requests fail, but the risk is {report['risk']} ({report['status']})"
    if not any(entry["risk"] == "critical" for entry in report["health"]):
        yield "requests fail, but no health entry is critical"


def readable(damages, access):
    """Those that the audit has the means to find."""
    return [one for one in damages if access == "full" or (access == "restricted" and not one.privileged)]


def check_limits(report, access):
    if access != "full" and (report["status"] == "OK" or not report["unchecked"]):
        yield f"with {access} access, the status is {report['status']}, and {report['unchecked']} is unchecked"


def check_damage(report, damages):
    for damage in damages:
        health = " ".join(text for text in map(json.dumps, report["health"]) if re.search(damage.pattern, text))
        named = not damage.named or any(node.name in health for node in damage.nodes)
        if damage.present() and damage.visible() and not (health and named):
            yield f"no health entry for {damage}"


def check_healthy(report):
    for entry in report["health"]:
        yield f"a healthy, uniform cluster has the health entry: {entry['text']}"


def risks(report, event, column="today"):
    """By the address of the node or host."""
    return {case[0]: (finding[column] or finding["today"])["risk"]
            for finding in report["findings"] if finding["event"] == event
            for case in finding["cases"]}


def check_prediction(first, second):
    if first["risk_after"] != second["risk"]:
        yield f"risk_after was {first['risk_after']}, but the risk is {second['risk']}"
    found = risks(second, "loss")
    for place, predicted in risks(first, "loss", "after").items():
        if found.get(place, predicted) != predicted:
            yield f"the loss of {place} was predicted as {predicted}, but is {found[place]}"


def describe(report):
    yield f"{report['status']}, {report['risk']} -> {report['risk_after']}: {report['verdict']}"
    for phrase in report["unchecked"]:
        yield f"unchecked: {phrase}"
    for entry in report["health"]:
        yield f"health: {entry['risk']} {entry['kind']} {entry['nodes']}: {entry['text']}"
    for finding in report["findings"]:
        today, after = finding["today"]["risk"], (finding["after"] or finding["today"])["risk"]
        if (today, after) != ("none", "none"):
            yield f"finding: {today} -> {after}: {finding['title']}. {finding['reason']}"
    for item in report["advice"]:
        yield f"{item['remedy']}: {item['title']}"
        yield from (f"  withheld: {reason}" for reason in item["withheld"])
        if item["conditional"]:
            yield f"  condition: {item['conditional']['condition']}"
        yield from (f"  {block['kind']}: {line}" for block in item["runbook"] for line in block["commands"])
