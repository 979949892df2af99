#!/usr/bin/env python3
"""The chart's alert rules and dashboard queries as Helm renders them, evaluated by `promtool test rules`.

    alerts_test.py <build directory> [unittest arguments]
"""

import json
import os
import pathlib
import shutil
import sys
import tempfile
import unittest

import yaml
from pods import ROOT

import case
from control_plane import find_programs, run

CHART = os.path.join(ROOT, "tools", "kubernetes", "chart")
PODS = [f"db-{shard}-{ordinal}" for shard in range(3) for ordinal in range(2)]
# In promtool's notation, with a sample per minute. Prometheus marks a series as stale when a scrape fails or its target is removed.
UP, DOWN, LOST = "1x30", "1x4 0x25", "1x4 stale"
CLUSTER = {"namespace": "shop", "release": "db", "severity": "critical"}


def series(metric, pod, values, namespace="shop", instance="first"):
    return {"series": f'{metric}{{namespace="{namespace}", pod="{pod}", instance="{instance}"}}', "values": values}


def servers(changes=None):
    """redis_up of a healthy release, except for `changes`."""
    return [series("redis_up", pod, values) for pod, values in (dict.fromkeys(PODS, UP) | (changes or {})).items()]


def node_down(*pods):
    return [{"alertname": "GossamerNodeDown", "namespace": "shop", "pod": pod, "severity": "warning"} for pod in pods]


def sync_metrics(pod, **changes):
    """Those of a healthy primary with synchronous replication, except for `changes`."""
    healthy = {"serving": UP, "waiting": "0x30", "record_confirmed": UP, "in_sync_copies": "2x30", "is_in_sync": UP,
               "committee_seats": "5x30", "committee_seats_up": "4x30"}
    return [series(f"redis_cluster_sync_{name}", pod, values) for name, values in (healthy | changes).items()]


class Alerts(unittest.TestCase):
    def check(self, inputs, firing, panels=None, values="shards=3"):
        """`firing` maps a time to the labels of all alerts that fire then, and `panels` maps a title to its value at 20 minutes."""
        text = run("helm", "template", "db", CHART, "--namespace", "shop", "--show-only", "templates/monitoring.yaml",
                   "--set", f"metrics.enabled=true,metrics.alerts=true,metrics.dashboard=true,{values}")
        objects = {one["kind"]: one for one in yaml.safe_load_all(text)}
        (dashboard,) = objects["ConfigMap"]["data"].values()
        queries = {panel["title"]: [target["expr"] for target in panel["targets"]] for panel in json.loads(dashboard)["panels"]}

        def expect(query, time, samples):
            return {"expr": query, "eval_time": time, "exp_samples": [
                {"labels": "{%s}" % ", ".join(f'{name}="{text}"' for name, text in labels.items()), "value": value}
                for labels, value in samples]}
        tests = [expect('sum without (alertstate) (ALERTS{alertstate="firing"})', time, [(labels, 1) for labels in alerts])
                 for time, alerts in firing.items()]
        tests += [expect(queries[title][0], "20m", [({}, value)]) for title, value in (panels or {}).items()]
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "rules.yaml").write_text(yaml.safe_dump(objects["PrometheusRule"]["spec"]), encoding="utf-8")
            pathlib.Path(folder, "test.yaml").write_text(yaml.safe_dump({"rule_files": ["rules.yaml"], "tests": [
                {"interval": "1m", "input_series": inputs, "promql_expr_test": tests}]}), encoding="utf-8")
            run("promtool", "test", "rules", f"{folder}/test.yaml")

    def test_a_healthy_release_beside_broken_ones(self):
        others = [series("redis_up", "db-0-0", DOWN, namespace="bank"), series("redis_up", "db-2-0-0", DOWN)]
        self.check(servers() + others + [series("redis_cluster_slots_ok", "db-0-0", "16384x30")], {"20m": []},
                   {"Nodes that do not answer": 0, "Slots served": 16384})

    def test_a_server_that_does_not_respond(self):
        self.check(servers({"db-1-0": DOWN}), {"6m": [], "7m": node_down("db-1-0")}, {"Nodes that do not answer": 1})

    def test_a_lost_machine(self):
        namesake = series("redis_up", "db-1-0", UP, namespace="bank")
        down = node_down("db-1-0", "db-2-1")
        self.check(servers({"db-1-0": LOST, "db-2-1": LOST}) + [namesake], {"6m": [], "7m": down, "30m": down},
                   {"Nodes that do not answer": 2})

    def test_pods_that_are_never_scheduled(self):
        self.check(servers(), {"2m": node_down("db-0-2", "db-1-2", "db-2-2", "db-3-0", "db-3-1", "db-3-2")}, values="shards=4,replicas=2")

    def test_all_pods_are_lost_or_down(self):
        for values in (LOST, DOWN):
            with self.subTest(values):
                self.check(servers(dict.fromkeys(PODS, values)) + [series("redis_cluster_slots_ok", "db-0-0", "16384x4 stale")],
                           {"6m": [], "7m": [{"alertname": "GossamerClusterDown", **CLUSTER}, *node_down(*PODS)]},
                           {"Nodes that do not answer": 6, "Slots served": 0})

    def test_a_restart_and_a_scale_down_are_silent(self):
        restarted = series("redis_up", "db-1-0", "_x6 1x24", instance="second")
        self.check(servers({"db-1-0": LOST, "db-3-0": LOST}) + [restarted], {f"{minute}m": [] for minute in range(12)})

    def test_a_replacement_that_does_not_respond_keeps_the_timer(self):
        replacement = series("redis_up", "db-1-0", "_x6 0x24", instance="second")
        self.check(servers({"db-1-0": LOST}) + [replacement], {"7m": node_down("db-1-0")})

    def test_a_shard_that_a_rollback_left_running(self):
        self.check(servers({"db-0-0": LOST, "db-3-0": UP, "db-3-1": DOWN}), {"7m": node_down("db-0-0", "db-3-1")})

    def test_slots_that_are_not_served(self):
        self.check(servers() + [series("redis_cluster_slots_ok", "db-0-0", "16384x4 10923x25")],
                   {"4m": [], "6m": [{"alertname": "GossamerSlotsNotServed", **CLUSTER}]})

    def test_a_shard_that_has_lost_every_copy(self):
        down = [{"alertname": "GossamerSlotsNotServed", **CLUSTER}]
        lost = [{"alertname": "GossamerShardLost", "namespace": "shop", "shard": "db-1", "severity": "critical"}]
        first = [series("redis_cluster_slots_ok", "db-0-0", "16384x4 10923x25"), series("redis_cluster_known_nodes", "db-1-0", "6x4 1x25")]
        for second, alerts in (({"cluster_known_nodes": "6x4 1x25"}, lost), ({"master_link_up": DOWN, "db_keys": "0x30"}, lost),
                               ({"master_link_up": DOWN, "db_keys": "7x30"}, []), ({}, [])):
            with self.subTest(second):
                self.check(servers() + first + [series(f"redis_{name}", "db-1-1", values) for name, values in second.items()],
                           {"4m": [], "8m": down + alerts})

    def test_problems_of_one_server(self):
        for name, severity, metrics in (
                ("ReplicaBehind", "warning", {"master_link_up": DOWN}),
                ("MemoryFull", "warning", {"memory_used_bytes": "90x4 91x25", "memory_max_bytes": "100x30"}),
                ("NotSaved", "critical", {"rdb_last_bgsave_status": DOWN, "aof_last_write_status": UP}),
                ("NotSaved", "critical", {"rdb_last_bgsave_status": UP, "aof_last_write_status": DOWN}),
                ("NotSaved", "critical", {"aof_last_bgrewrite_status": DOWN, "aof_enabled": UP}),
                ("ClientsRefused", "warning", {"rejected_connections_total": "0x4 1+1x25"})):
            with self.subTest(metrics):
                alert = {"alertname": f"Gossamer{name}", "severity": severity, "namespace": "shop", "pod": "db-0-1", "instance": "first"}
                self.check(servers() + [series(f"redis_{metric}", "db-0-1", values) for metric, values in metrics.items()],
                           {"4m": [], "20m": [alert]})

    def test_sync_replication_is_silent_during_a_restart(self):
        primary = sync_metrics("db-0-0", in_sync_copies="2x4 1x2 2x22")
        # Only a primary collects confirmations.
        replica = sync_metrics("db-0-1", serving="0x30", record_confirmed="0x30", committee_seats_up="0x30", is_in_sync="1x4 0x2 1x22")
        self.check(servers() + primary + replica, {f"{minute}m": [] for minute in range(12)}, {"What synchronous replication lacks": 0})

    def test_problems_of_sync_replication(self):
        for name, severity, changes in (
                ("PrimaryWaiting", "critical", {"serving": DOWN, "waiting": "0x4 1x25", "record_confirmed": DOWN}),
                ("RecordUnconfirmed", "critical", {"record_confirmed": DOWN}),
                ("SingleCopy", "critical", {"in_sync_copies": "2x4 1x25"}),
                ("ReplicaOutOfSync", "warning", {"serving": "0x30", "is_in_sync": DOWN, "in_sync_copies": "2x4 1x25"}),
                ("CommitteeSmall", "warning", {"committee_seats": "5x4 1x25", "committee_seats_up": "5x4 1x25"}),
                ("CommitteeDegraded", "critical", {"committee_seats_up": "5x4 3x25"})):
            with self.subTest(name):
                alert = {"alertname": f"GossamerSync{name}", "severity": severity, "namespace": "shop", "pod": "db-0-1",
                         "instance": "first"}
                self.check(servers() + sync_metrics("db-0-1", **changes), {"4m": [], "20m": [alert]},
                           {"What synchronous replication lacks": int("is_in_sync" in changes)})

    def test_a_shard_that_is_down_pages_once(self):
        def alert(name, pod):
            return {"alertname": f"GossamerSync{name}", "severity": "critical", "namespace": "shop", "pod": pod, "instance": "first"}
        other = sync_metrics("db-1-0", down="0x30", in_sync_copies="2x4 1x25")
        down = alert("ShardDown", "db-0-1")
        for cause in ({"serving": DOWN, "waiting": "0x4 1x25"},
                      {"record_confirmed": DOWN, "in_sync_copies": "2x4 1x25", "committee_seats_up": "5x4 1x25"}):
            with self.subTest(cause):
                self.check(servers() + other + sync_metrics("db-0-1", down="0x4 1x25", **cause),
                           {"5m": [], "6m": [down], "20m": [down, alert("SingleCopy", "db-1-0")]})


if __name__ == "__main__":
    if not shutil.which("promtool"):
        case.skip("needs promtool: apt-get install -y prometheus")
    find_programs(os.path.join(os.path.abspath(sys.argv.pop(1)), "gen", "kubernetes", "programs"))
    unittest.main(verbosity=2)
