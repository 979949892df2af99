#!/usr/bin/env python3
"""What Helm's upgrades, rollbacks and uninstalls do to the chart's objects, with the real Helm and control plane.

    releases_test.py <build directory> [unittest arguments]

No pod runs: the test decides how a job ends. kubelet_test.py has the servers.
"""

import contextlib
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error

import yaml
from pods import ROOT, released_chart, until

import network
from control_plane import ControlPlane, find_programs, run

CHART = os.path.join(ROOT, "tools", "kubernetes", "chart")
RELEASED_VALUES = os.path.join(ROOT, "tests", "released", "402731e", "stored", "values.yaml")
SERVER = {"app.kubernetes.io/name": "gossamer", "app.kubernetes.io/instance": "db", "app.kubernetes.io/component": "server"}
PORTS = {"client": 6379, "bus": 16379, "metrics": 9121}


def render(kind, *options):
    """The objects of one kind, as tools get them that do not ask the cluster."""
    return [one for one in yaml.safe_load_all(run("helm", "template", "db", CHART, *options)) if one and one["kind"] == kind]


def admits(policy, labels, port, protocol="TCP"):
    """Whether a pod of the namespace with these labels reaches the port."""
    def has_port(entry):
        first = PORTS.get(entry.get("port"), entry.get("port", port))
        return entry.get("protocol", "TCP") == protocol and first <= port <= entry.get("endPort", first)

    def has_peer(rule):
        return "from" not in rule or any(peer["podSelector"].get("matchLabels", {}).items() <= labels.items() for peer in rule["from"])
    return any(has_peer(rule) and any(map(has_port, rule["ports"])) for rule in policy["spec"]["ingress"])


class Rendered(unittest.TestCase):
    def test_by_default_only_the_bus_is_closed(self):
        (policy,) = render("NetworkPolicy")
        self.assertEqual([port for port in range(1, 65536) if not admits(policy, {}, port)], [PORTS["bus"]])
        self.assertTrue(admits(policy, {}, 53, "UDP"))
        self.assertTrue(admits(policy, SERVER, PORTS["bus"]))
        self.assertFalse(admits(policy, {**SERVER, "app.kubernetes.io/instance": "other"}, PORTS["bus"]))

    def test_no_policy_with_false_or_during_a_join(self):
        for options in (["--set", "networkPolicy.enabled=false"], ["--set", "join=old:6379"], ["--values", RELEASED_VALUES]):
            self.assertEqual(render("NetworkPolicy", *options), [], options)

    def test_true_closes_the_client_port_too(self):
        (policy,) = render("NetworkPolicy", "--set", "networkPolicy.enabled=true,networkPolicy.clients[0].podSelector.matchLabels.app=shop")
        self.assertEqual([port for port in PORTS.values() if admits(policy, {"app": "shop"}, port)], [PORTS["client"]])
        self.assertFalse(admits(policy, {}, PORTS["client"]))

    def test_the_exporter_has_a_password_of_its_own(self):
        for values, secret in (("auth.enabled=true", "db-metrics"), ("auth.enabled=false", "db-metrics"),
                               ("metrics.existingSecret=mine", "mine")):
            pod = render("StatefulSet", "--set", f"metrics.enabled=true,{values}")[0]["spec"]["template"]["spec"]
            server, exporter = ({entry["name"]: entry.get("value") or entry["valueFrom"] for entry in container["env"]}
                                for container in pod["containers"])
            self.assertEqual([value["secretKeyRef"]["name"] for value in exporter.values() if isinstance(value, dict)], [secret])
            self.assertEqual(exporter["REDIS_PASSWORD"], server["METRICS_PASSWORD"])
            self.assertEqual(exporter["REDIS_USER"], "gossamer-metrics")
            self.assertEqual(exporter["REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT"], "true")
            self.assertNotEqual(pod["containers"][1]["securityContext"]["runAsUser"], pod["securityContext"]["runAsUser"])

    def test_sync_replication(self):
        def rendered(*options):
            """The mode's directives, and what the job is told."""
            config = render("ConfigMap", *options)[0]["data"]["server.conf"]
            (job,) = render("Job", *options)[0]["spec"]["template"]["spec"]["containers"]
            return [line for line in config.splitlines() if "sync-" in line], {one["name"]: one.get("value") for one in job["env"]}["SYNC"]
        for options in ([], ["--values", RELEASED_VALUES], ["--set", "syncReplication.minReplicas=1"]):
            self.assertEqual(rendered(*options), ([], "no"), options)
        values = "enabled=true minReplicas=1 replicaTimeoutMilliseconds=2000000 witnesses=3 reads=confirmed"
        self.assertEqual(rendered(*(f"--set=syncReplication.{value}" for value in values.split())), (
            ["sync-replication yes", "min-sync-replicas 1", "sync-replica-timeout 2000000", "sync-witnesses 3", "sync-reads confirmed"],
            "yes"))

    def test_servers_get_permissions_only_on_request(self):
        for options in ([], *(["--values", path] for path in glob.glob(os.path.join(ROOT, "tests/released/*/stored/values.yaml")))):
            self.assertEqual(render("ClusterRole", *options) + render("ClusterRoleBinding", *options), [], options)
            self.assertNotIn("serviceAccountToken", str(render("StatefulSet", *options)))
        options = ("--namespace", "shop", "--set", "placement.readNodeZone=true,serviceAccount.name=mine")
        (role,), (binding,) = render("ClusterRole", *options), render("ClusterRoleBinding", *options)
        self.assertEqual(role["rules"], [{"apiGroups": [""], "resources": ["nodes"], "verbs": ["get"]}])
        self.assertEqual(binding["roleRef"]["name"], role["metadata"]["name"])
        self.assertEqual(binding["subjects"], [{"kind": "ServiceAccount", "name": "mine", "namespace": "shop"}])
        self.assertIn("serviceAccountToken", str(render("StatefulSet", *options)))

    def test_values_of_every_release_render(self):
        for path in glob.glob(os.path.join(ROOT, "tests/released/*/stored/values.yaml")):
            self.assertTrue(render("StatefulSet", "--values", path), path)

    def test_sync_replication_refuses_values_that_cannot_work(self):
        for values, reason in (("replicas=0", "needs replicas"), ("syncReplication.minReplicas=2", "needs replicas"),
                               ("join=old:6379", "while join is set"), ("config.min-sync-replicas=1", "under syncReplication")):
            self.assertRaisesRegex(AssertionError, reason, render, "Job", "--set", f"syncReplication.enabled=true,{values}")

    def test_a_changed_job_has_another_name(self):
        changes = ("shards=3", "shards=4", "config.maxclients=7", "image.tag=other")
        first, second = ([render("Job", "--set", values)[0]["metadata"]["name"] for values in changes] for _ in range(2))
        self.assertEqual((len(set(first)), first), (len(changes), second))

    def test_jobs_and_servers_follow_the_pod_values(self):
        values = ("placement.tolerations[0].operator=Exists,placement.nodeSelector.disk=fast,placement.priorityClassName=high,"
                  r"podLabels.team=shop,podLabels.app\.kubernetes\.io/name=other,podAnnotations.mesh=off,rollout.podAnnotations.mesh=off,"
                  "userId=assigned,metrics.enabled=true,"
                  "cpuLimit=2,agentResources.limits.cpu=2,rollout.resources.limits.cpu=2,metrics.resources.limits.cpu=2")
        for kind in ("Job", "StatefulSet"):
            pod = render(kind, "--set", values)[0]["spec"]["template"]
            spec, labels = pod["spec"], pod["metadata"]["labels"]
            self.assertEqual([spec["tolerations"], spec["nodeSelector"], spec["priorityClassName"]],
                             [[{"operator": "Exists"}], {"disk": "fast"}, "high"])
            self.assertEqual((labels["team"], labels["app.kubernetes.io/name"]), ("shop", "gossamer"))
            self.assertEqual(pod["metadata"]["annotations"]["mesh"], "off")
            self.assertNotRegex(str(spec), "'(runAsUser|runAsGroup|fsGroup)'")
            for container in spec["containers"] + spec.get("initContainers", []):
                self.assertEqual(set(container["resources"]["limits"]), {"cpu", "memory"})
        self.assertIn("/dev/shm", [mount["mountPath"] for mount in spec["containers"][1]["volumeMounts"]])

    def test_agents_get_an_image_with_their_program(self):
        def images(values):
            spec = render("StatefulSet", "--set-string", values)[0]["spec"]["template"]["spec"]
            return spec["containers"][0]["image"], spec["initContainers"][0]["image"]
        self.assertEqual(images("image.repository=ours,image.tag=old,rollout.image=ours:new"), ("ours:old", "ours:new"))
        self.assertEqual(images("image.repository=valkey/valkey,image.tag=9.1,rollout.image=ours:new"), ("valkey/valkey:9.1", "ours:new"))
        self.assertEqual(images("image.repository=ours,image.tag=1a2b3c"), ("ours:1a2b3c", "ours:1a2b3c"))
        for order in ("replicasFirst", "ordinal"):
            self.assertRaisesRegex(AssertionError, "set rollout.image", images, f"image.repository=valkey/valkey,rollout.order={order}")

    def test_only_the_server_and_its_agent_can_read_the_password(self):
        spec = render("StatefulSet", "--set", "metrics.enabled=true,tls.secret=tls")[0]["spec"]["template"]["spec"]
        self.assertEqual([one["name"] for one in spec["initContainers"] + spec["containers"] if "'auth'" in str(one["volumeMounts"])],
                         ["agent", "server"])

    def test_no_hook_takes_the_place_of_a_shard(self):
        self.assertEqual([one["spec"]["replicas"] for one in render("StatefulSet", "--set", "shards=4")], [2] * 4)


class Releases(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = tempfile.TemporaryDirectory()
        cls.addClassCleanup(cls.directory.cleanup)
        cls.plane = ControlPlane(cls.directory.name)
        cls.addClassCleanup(cls.plane.close)

    def setUp(self):
        self.space = self._testMethodName.replace("_", "-")[:60].rstrip("-")
        self.plane.call("POST", "/api/v1/namespaces", {"metadata": {"name": self.space}})
        until(lambda: self.objects("serviceaccounts"), lambda: f"the controllers\n{self.plane.logs()}", patience=300)
        # For each run of the job `retire`: the pods that were to leave, and the StatefulSets that existed meanwhile.
        self.retired = []

    def released_chart(self, values=None):
        """`values` replace its defaults, as in a release of an older chart that has been upgraded with --reuse-values."""
        folder = released_chart(self, self.directory.name)
        if values:
            shutil.copyfile(values, os.path.join(folder, "values.yaml"))
        return folder

    def chart_of_version(self, version):
        """Today's chart with another appVersion."""
        folder = tempfile.mkdtemp(dir=self.directory.name)
        self.helm("package", CHART, f"--app-version={version}", "--destination", folder)
        return glob.glob(f"{folder}/*.tgz")[0]

    def objects(self, kind, group="api/v1"):
        items = self.plane.call("GET", f"/{group}/namespaces/{self.space}/{kind}")["items"]
        return {one["metadata"]["name"]: one for one in items}

    def shards(self):
        """Name to UID, which differs once an object has been deleted and created again."""
        return {name: one["metadata"]["uid"] for name, one in self.objects("statefulsets", "apis/apps/v1").items()}

    def policies(self):
        return set(self.objects("networkpolicies", "apis/networking.k8s.io/v1"))

    def let_retire_succeed(self):
        for name, pod in self.objects("pods").items():
            if name.startswith("db-retire-") and pod["status"]["phase"] == "Pending" and "deletionTimestamp" not in pod["metadata"]:
                if not name.startswith("db-retire-ok-"):
                    self.retired.append(([node.split(".")[0] for node in pod["spec"]["containers"][0]["command"][3:]], self.shards()))
                with contextlib.suppress(urllib.error.HTTPError):
                    self.plane.call("PATCH", f"/api/v1/namespaces/{self.space}/pods/{name}/status", {"status": {"phase": "Succeeded"}})

    def helm(self, *words, fails=False):
        """What Helm prints. The job `retire` succeeds unless Helm is to fail."""
        with tempfile.TemporaryFile("w+") as output:
            process = subprocess.Popen(["helm", "--namespace", self.space, *words], stdout=output, stderr=output)
            while process.poll() is None:
                if not fails:
                    self.let_retire_succeed()
                time.sleep(0.1)
            output.seek(0)
            said = output.read()
        self.assertEqual(process.returncode != 0, fails, said)
        return said

    def upgrade(self, values, *options, fails=False):
        return self.helm("upgrade", "db", CHART, "--reuse-values", "--set", values, *options, fails=fails)

    def test_values(self):
        """What any set of values renders is accepted to the last field."""
        for values in ("shards=3", "placement.zones=hard,placement.hosts=hard", "placement.zones=any,placement.hosts=any",
                       "endpoint=ip,replicas=2,persistence.mode=aof,persistence.keep=false,persistence.storageClass=fast",
                       "auth.enabled=false,persistence.mode=none,serviceAccount.name=other,join=old.example.com:6379",
                       "auth.existingSecret=mine,networkPolicy.enabled=true,metrics.enabled=true,metrics.dashboard=true",
                       "networkPolicy.enabled=true,networkPolicy.clients[0].podSelector.matchLabels.app=shop,config.maxclients=500",
                       "image.pullSecrets[0].name=key,podAnnotations.note=yes,sysctls.net\\.core\\.somaxconn=1024",
                       "placement.tolerations[0].operator=Exists,placement.priorityClassName=system-cluster-critical",
                       "tls.secret=tls,tls.clientCertificates=false,auth.usersSecret=users,metrics.enabled=true",
                       "ipFamilies={IPv6,IPv4},endpoint=ip,unhealthyPodEvictionPolicy=AlwaysAllow",
                       "syncReplication.enabled=true,syncReplication.minReplicas=1,replicas=2,atomicMigration=true",
                       "userId=assigned,metrics.enabled=true,cpuLimit=2,agentResources.limits.cpu=1,podLabels.team=shop",
                       "userId=1000660000,recreateLostShards=true,dnsCacheSeconds=0,rollout.podAnnotations.mesh=off",
                       "rollout.order=ordinal,rollout.image=other:1", "placement.nodeSelector.disk=fast,placement.hosts=any"):
            with self.subTest(values):
                text = run("helm", "template", "trial", CHART, "--set", values)
                run("kubectl", "create", "--dry-run=server", "--validate=strict", "-f", "-", given=text)

    def test_pods_of_charts_before_0_6_0_are_refused(self):
        self.helm("install", "db", self.chart_of_version("0.5.0"))
        until(lambda: len(self.servers()) == 6, "the pods")
        self.assertIn("upgrade to chart 0.6.0 first", self.upgrade("shards=3", fails=True))

    def test_pods_without_an_agent_keep_their_scripts_until_they_get_one(self):
        # Only a rollout of the default order leaves the pods to this test, but the installation needs the other one.
        self.helm("install", "db", self.released_chart(), "--set", "image.repository=valkey/valkey,rollout.order=ordinal")
        until(lambda: len(self.servers()) == 6, "the pods")
        scripts = self.objects("configmaps")["db-scripts"]["data"]
        self.assertIn("set rollout.image", self.upgrade("shards=3", fails=True))
        self.upgrade("rollout.image=ours:new,rollout.order=replicasFirst")
        self.assertEqual(self.objects("configmaps")["db-scripts"]["data"], scripts)
        self.assertIn("db-form-2", self.objects("jobs", "apis/batch/v1"))
        run("kubectl", "--namespace", self.space, "delete", "pods", "--all")
        self.upgrade("shards=3")
        self.assertNotIn("db-scripts", self.objects("configmaps"))
        until(lambda: [pod["spec"]["initContainers"][0]["image"] for pod in self.servers().values()] == ["ours:new"] * 6, "the agents")

    def test_agents_keep_their_image_beside_that_of_valkey(self):
        self.helm("install", "db", self.released_chart(), "--set", "image.repository=ours,rollout.order=ordinal")
        for tag in ("9.0", "9.1"):
            self.upgrade("image.repository=valkey/valkey", "--set-string", f"image.tag={tag}")
            spec = self.objects("statefulsets", "apis/apps/v1")["db-0"]["spec"]["template"]["spec"]
            self.assertEqual(spec["containers"][0]["image"], f"valkey/valkey:{tag}")
            self.assertRegex(spec["initContainers"][0]["image"], r"^ours:\d")

    def test_a_new_port_is_refused(self):
        self.helm("install", "db", CHART)
        self.assertIn("uninstall and install again", self.upgrade("port=7000", fails=True))

    def unfinished(self):
        """The jobs and the gates."""
        return {*self.objects("jobs", "apis/batch/v1"), *self.objects("deployments", "apis/apps/v1")}

    def test_only_the_job_of_the_latest_revision_is_left(self):
        self.helm("install", "db", CHART, "--set", "shards=4")
        self.upgrade("shards=3", "--timeout", "3s", fails=True)
        self.assertEqual(self.unfinished(), {"db-retire"})
        self.upgrade("shards=5", "--wait", "--timeout", "3s", fails=True)
        self.assertEqual(self.unfinished(), {"db-form-3", "db-wait-3"})
        self.upgrade("shards=5")
        self.assertEqual(self.unfinished(), {"db-form-4", "db-wait-4"})
        self.upgrade("shards=3", "--timeout", "3s", fails=True)
        self.helm("rollback", "db", "4")
        self.assertEqual(self.unfinished(), {"db-form-4", "db-wait-4"})
        self.assertEqual(self.objects("configmaps")["db-config"]["data"]["job"], "db-form-4")

    def test_an_interrupted_helm_leaves_nothing_in_the_way(self):
        self.helm("install", "db", CHART, "--set", "shards=4")
        for undo in (lambda: self.helm("rollback", "db", "1"), lambda: self.upgrade("shards=4")):
            with subprocess.Popen(["helm", "--namespace", self.space, "upgrade", "db", CHART, "--set", "shards=3"]) as helm:
                until(lambda: "db-retire" in self.unfinished(), "the hook")
                helm.terminate()
            undo()
        self.assertEqual(self.unfinished(), {"db-form-5", "db-wait-5"})

    def test_a_drain_that_outlasts_helm_leaves_no_job(self):
        def has_drained():
            self.let_retire_succeed()
            return self.objects("jobs", "apis/batch/v1")["db-retire"]["status"].get("succeeded")

        self.helm("install", "db", CHART, "--set", "shards=4")
        self.upgrade("shards=3", "--timeout", "3s", fails=True)
        until(has_drained, "the drain")
        self.upgrade("shards=4")
        self.assertEqual(self.unfinished(), {"db-form-3", "db-wait-3"})

    def test_a_rollback_beside_a_waiting_upgrade_deletes_no_shard(self):
        self.helm("install", "db", CHART, "--set", "shards=4")
        four = self.shards()
        with subprocess.Popen(["helm", "--namespace", self.space, "upgrade", "db", CHART, "--set", "shards=3", "--timeout=20s"]) as helm:
            until(lambda: "db-retire" in self.unfinished(), "the hook")
            run("helm", "--namespace", self.space, "rollback", "db", "1")
        self.assertEqual((helm.returncode, self.shards()), (1, four))

    def test_a_wrong_image_of_the_tools_can_be_removed(self):
        self.helm("install", "db", CHART, "--set", "image.repository=ours,image.tag=mine,rollout.image=typo:1")
        self.upgrade("rollout.image=")
        self.assertEqual(self.objects("statefulsets", "apis/apps/v1")["db-0"]["spec"]["template"]["spec"]["initContainers"][0]["image"],
                         "ours:mine")

    def test_stopped_servers_are_not_taken_away(self):
        self.helm("install", "db", CHART, "--set", "shards=4")
        four = self.shards()
        run("kubectl", "--namespace", self.space, "scale", "statefulsets", "--all", "--replicas=0")
        for values in ("shards=3", "replicas=0"):
            self.assertIn("the servers are stopped", self.upgrade(values, fails=True))
        self.upgrade("shards=4")
        run("kubectl", "--namespace", self.space, "scale", "statefulset", "db-3", "--replicas=0")
        self.upgrade("shards=3")
        self.assertEqual(self.retired, [(["db-3-0", "db-3-1"], four)])

    def test_what_old_and_new_pods_could_not_share_is_refused(self):
        self.helm("install", "db", CHART)
        for values, reason in (("auth.enabled=false", "no password"), ("tls.secret=tls", "ask for TLS"), ("clusterDomain=other", "domain")):
            self.assertIn(reason, self.upgrade(values, fails=True))
        self.assertEqual(self.helm("history", "db").count("\n"), 2)

    def test_a_password_stays_while_servers_use_it(self):
        self.helm("install", "db", CHART)
        until(lambda: len(self.servers()) == 6, "the pods")
        old = self.objects("secrets")["db"]["data"]["password"]
        path = f"/api/v1/namespaces/{self.space}/secrets"
        self.assertIn("does not exist", self.upgrade("auth.existingSecret=mine", fails=True))
        self.plane.call("POST", path, {"metadata": {"name": "mine"}, "stringData": {"password": "new"}})
        self.assertIn("previous-password", self.upgrade("auth.existingSecret=mine", fails=True))
        self.plane.call("PATCH", f"{path}/mine", {"data": {"previous-password": old}})
        self.upgrade("auth.existingSecret=mine")
        self.assertEqual(self.objects("secrets")["db"]["data"]["password"], old)
        run("kubectl", "--namespace", self.space, "delete", "pods", "--selector=app.kubernetes.io/component=server")
        self.upgrade("shards=3")
        self.assertNotIn("db", self.objects("secrets"))
        self.upgrade("auth.existingSecret=")
        self.assertEqual(*(self.objects("secrets")[name]["data"]["password"] for name in ("db", "mine")))

    def test_the_longest_name_and_a_version_with_build_metadata(self):
        name = "n" * 53
        self.helm("package", CHART, "--version=1.0.0+1a2b3c", "--destination", self.directory.name)
        chart = f"{self.directory.name}/gossamer-1.0.0+1a2b3c.tgz"
        self.helm("install", name, chart, "--set", "shards=4,endpoint=ip")
        until(lambda: sum("gossamer/shard" in pod["metadata"]["labels"] for pod in self.objects("pods").values()) == 8, "the pods")
        self.helm("uninstall", name)
        self.assertEqual((self.shards(), self.objects("services")), ({}, {}))

    def test_the_image_of_an_earlier_chart_is_not_taken_for_the_tools(self):
        self.helm("install", "db", self.released_chart(), "--set", "image.repository=ours,image.tag=stable")
        for _ in range(2):
            self.helm("upgrade", "db", self.chart_of_version("99.0.0"), "--reuse-values")
            spec = self.objects("statefulsets", "apis/apps/v1")["db-0"]["spec"]["template"]["spec"]
            self.assertEqual((spec["containers"][0]["image"], spec["initContainers"][0]["image"]), ("ours:stable", "ours:99.0.0"))

    def test_a_job_knows_whether_an_earlier_one_has_succeeded(self):
        def formed(values="shards=3"):
            self.upgrade(values)
            (job,) = self.objects("jobs", "apis/batch/v1").values()
            return {one["name"]: one.get("value") for one in job["spec"]["template"]["spec"]["containers"][0]["env"]}["FORMED"]
        self.helm("install", "db", CHART)
        self.assertEqual(formed(), "no")
        until(lambda: any(name.startswith("db-form-2-") for name in self.objects("pods")), "the pod of the job")
        (pod,) = (name for name in self.objects("pods") if name.startswith("db-form-2-"))
        self.plane.call("PATCH", f"/api/v1/namespaces/{self.space}/pods/{pod}/status", {"status": {"phase": "Succeeded"}})
        until(lambda: self.objects("jobs", "apis/batch/v1")["db-form-2"]["status"].get("succeeded"), "the job to succeed")
        self.assertEqual([formed(), formed(), formed("recreateLostShards=true")], ["yes", "yes", "no"])

    def test_pods_are_spread_over_zones(self):
        for i, zone in enumerate("aabbcc"):
            labels = {"kubernetes.io/hostname": f"{zone}{i}", "topology.kubernetes.io/zone": zone}
            # The taint keeps the pods of other tests away.
            self.plane.call("POST", "/api/v1/nodes", {"metadata": {"name": f"{zone}{i}", "labels": labels},
                                                      "spec": {"taints": [{"key": "zones", "effect": "NoSchedule"}]}})
            self.plane.call("PATCH", f"/api/v1/nodes/{zone}{i}/status", {"status": {
                "capacity": {"cpu": "8", "memory": "32Gi", "pods": "50"}, "conditions": [{"type": "Ready", "status": "True"}]}})
        self.plane.call("POST", "/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": "disks"}, "provisioner": "kubernetes.io/host-path"})
        self.helm("install", "db", CHART, "--set", "persistence.storageClass=disks,placement.tolerations[0].key=zones")
        until(lambda: sum("nodeName" in pod["spec"] for pod in self.objects("pods").values()) == 7, "machines for the servers and the job")
        first, second = ([self.servers()[f"db-{shard}-{ordinal}"]["spec"]["nodeName"][0] for shard in range(3)] for ordinal in range(2))
        # A replica that is scheduled before its primary can take the zone that was left for that one.
        self.assertEqual({*first, *(other for zone, other in zip(first, second) if first.count(zone) > 1)}, set("abc"), (first, second))
        self.assertTrue(all(zone != other for zone, other in zip(first, second)), (first, second))

    def test_sync_replication_with_the_values_of_an_earlier_chart(self):
        self.helm("install", "db", self.released_chart(RELEASED_VALUES))
        self.upgrade("shards=3")
        self.assertNotIn("sync-", self.objects("configmaps")["db-config"]["data"]["server.conf"])
        self.upgrade("syncReplication.enabled=true")
        self.assertIn("sync-replication yes\nmin-sync-replicas 0\nsync-replica-timeout 1000\nsync-witnesses 5\nsync-reads lease\n",
                      self.objects("configmaps")["db-config"]["data"]["server.conf"])

    def roll_back_a_fourth_shard(self, first_chart):
        self.helm("install", "db", first_chart, "--set", "endpoint=ip")
        three, services = self.shards(), set(self.objects("services"))
        self.upgrade("shards=4")
        four = self.shards()
        self.assertEqual(len(four), 4)
        self.helm("rollback", "db", "1")
        self.assertEqual(self.shards(), four)
        self.assertEqual(set(self.objects("services")), services | {"db-3-0", "db-3-1"})
        self.upgrade("shards=3")
        self.assertEqual(self.retired, [(["db-3-0", "db-3-1"], four)])
        self.assertEqual(self.shards(), three)
        self.assertEqual(set(self.objects("services")), services)

    def test_rollback_leaves_a_shard_to_the_next_upgrade(self):
        self.roll_back_a_fourth_shard(CHART)

    def test_rollback_to_the_released_chart(self):
        self.roll_back_a_fourth_shard(self.released_chart())

    def test_automatic_rollback_and_another_try(self):
        self.helm("install", "db", self.released_chart())
        # The job never ends, so the upgrade times out, and so does the rollback after it has applied its objects.
        self.upgrade("shards=4", "--atomic", "--wait-for-jobs", "--timeout", "2s", fails=True)
        self.assertIn("shards: 3", self.helm("get", "values", "db", "--all", "--revision", "3"))
        four = self.shards()
        self.assertEqual(len(four), 4)
        self.upgrade("shards=4")
        self.assertEqual((self.shards(), self.retired), (four, []))

    def test_a_shard_stays_until_its_slots_have_moved(self):
        self.helm("install", "db", CHART, "--set", "shards=5")
        five = self.shards()
        self.upgrade("shards=4", "--timeout", "2s", fails=True)
        self.assertEqual(self.shards(), five)
        self.upgrade("shards=4")
        self.assertEqual(self.retired[-1], (["db-4-0", "db-4-1"], five))
        self.assertEqual(self.shards(), {name: uid for name, uid in five.items() if name != "db-4"})

    def test_uninstall_removes_every_shard(self):
        self.helm("install", "db", CHART, "--set", "shards=4,endpoint=ip")
        self.helm("uninstall", "db")
        self.assertEqual((self.shards(), self.objects("services")), ({}, {}))
        until(lambda: not self.objects("pods"), "the pods to go")

    def test_values_of_an_earlier_chart_keep_their_meaning(self):
        self.helm("install", "db", self.released_chart(RELEASED_VALUES), "--set", "shards=4,metrics.enabled=true")
        four, password = self.shards(), self.objects("secrets")["db"]["data"]
        said = self.upgrade("lingerSeconds=1")
        self.assertIn("redis_exporter v1.67.0 reveals its password", said)
        self.assertIn("networkPolicy.enabled=bus closes", said)
        self.assertEqual((self.shards(), self.policies()), (four, set()))
        exporters = self.objects("secrets")["db-metrics"]["data"]
        self.assertNotEqual(exporters, password)
        self.upgrade("networkPolicy.enabled=bus")
        self.assertEqual(self.policies(), {"db"})
        self.assertEqual([self.objects("secrets")[name]["data"] for name in ("db", "db-metrics")], [password, exporters])

    def test_address_families(self):
        def families():
            services = self.objects("services")
            return [services[name]["spec"]["ipFamilies"] for name in ("db", "db-nodes", "db-0-0")]
        # The control plane is dual-stack, with IPv4 as its primary family.
        for values, shared in (("shards=3", ["IPv4"]), ("ipFamilies={IPv6}", ["IPv6"]), ("ipFamilies={IPv6,IPv4}", ["IPv6", "IPv4"])):
            self.helm("install", "db", CHART, "--set", f"endpoint=ip,{values}")
            self.assertEqual(families(), [shared, shared, shared[:1]])
            self.helm("uninstall", "db")
        self.helm("install", "db", self.released_chart(), "--set", "endpoint=ip")
        self.upgrade("ipFamilies={IPv4,IPv6}")
        self.assertEqual(families(), [["IPv4", "IPv6"], ["IPv4", "IPv6"], ["IPv4"]])

    def servers(self):
        return {name: pod for name, pod in self.objects("pods").items() if SERVER.items() <= pod["metadata"]["labels"].items()}

    def test_volumes_expand_as_the_manual_says(self):
        self.plane.call("POST", "/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": "growing"}, "provisioner": "kubernetes.io/host-path", "allowVolumeExpansion": True})
        # The claims belong to the StatefulSets then, and the API server stores this size as 8Gi.
        self.helm("install", "db", CHART, "--set", "shards=4,persistence.keep=false",
                  "--set", "persistence.storageClass=growing,persistence.size=8192Mi")

        def claims():
            return self.objects("persistentvolumeclaims")

        def all_are_owned():
            owners = [[owner["uid"] for owner in one["metadata"].get("ownerReferences", []) if owner["kind"] == "StatefulSet"]
                      for one in (*claims().values(), *self.servers().values())]
            return sorted(owners) == sorted([[uid] for uid in self.shards().values()] * 4)

        def identities():
            return {name: (one["metadata"]["uid"], one["metadata"]["labels"], one["metadata"].get("deletionTimestamp"))
                    for name, one in (claims() | self.servers()).items()}
        until(lambda: all_are_owned() and all(claim["status"]["phase"] == "Bound" for claim in claims().values()), "the volumes")
        before = identities()
        self.upgrade("lingerSeconds=5")
        for values in ("persistence.size=16Gi", "persistence.storageClass=other"):
            self.assertIn("Expand volumes", self.upgrade(values, fails=True))

        with open(os.path.join(CHART, "../../manual/server/kubernetes_operations.md"), encoding="utf-8") as manual:
            commands = re.search(r"## Expand volumes\n.*?```\n(.*?)```", manual.read(), re.DOTALL)[1]
        run("kubectl", "config", "set-context", "--current", "--namespace", self.space)
        self.addCleanup(run, "kubectl", "config", "set-context", "--current", "--namespace", "default")
        # No pod runs, so there is nothing to wait for.
        run("sh", "-ec", commands.replace(" --wait --wait-for-jobs", "").replace("tools/kubernetes/chart", CHART))
        until(all_are_owned, "the new StatefulSets to adopt the pods and the claims")
        self.assertEqual(identities(), before)
        self.assertEqual({claim["spec"]["resources"]["requests"]["storage"] for claim in claims().values()}, {"16Gi"})
        # The job restarts a pod only if its revision is another one.
        until(lambda: [one["status"].get("updatedReplicas") for one in self.objects("statefulsets", "apis/apps/v1").values()] == [2] * 4,
              "the pods to count as up to date")

        self.assertIn("Forbidden", self.helm("rollback", "db", "2", fails=True))
        run("kubectl", "delete", "statefulset", "--all", "--cascade=orphan")
        self.helm("rollback", "db", "2")
        until(all_are_owned, "the StatefulSets of the rollback to adopt the pods and the claims")
        self.assertEqual(identities(), before)

    def test_evictions(self):
        def report(ready):
            for name in self.servers():
                self.plane.call("PATCH", f"/api/v1/namespaces/{self.space}/pods/{name}/status", {"status": {
                    "phase": "Running", "conditions": [{"type": "Ready", "status": str(name in ready)}]}})

            def is_counted():
                budget = self.objects("poddisruptionbudgets", "apis/policy/v1")["db"]
                status = budget["status"]
                return (status.get("observedGeneration"), status["expectedPods"], status["currentHealthy"]) == (
                    budget["metadata"]["generation"], 6, len(ready))
            until(is_counted, "the disruption controller")

        def can_evict(name):
            try:
                self.plane.call("POST", f"/api/v1/namespaces/{self.space}/pods/{name}/eviction?dryRun=All",
                                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})
            except urllib.error.HTTPError as error:
                self.assertEqual(error.code, 429)
                return False
            return True
        self.helm("install", "db", CHART)
        until(lambda: len(self.servers()) == 6, "the pods")
        pods = set(self.servers())
        for policy, when_none_is_ready in (("IfHealthyBudget", set()), ("AlwaysAllow", pods)):
            self.upgrade(f"unhealthyPodEvictionPolicy={policy}")
            for ready, evictable in ((pods, pods), (pods - {"db-0-0"}, {"db-0-0"}), (set(), when_none_is_ready)):
                report(ready)
                self.assertEqual(set(filter(can_evict, pods)), evictable, (policy, ready))

    def test_the_default_policy_opens_nothing_that_another_one_closes(self):
        path = f"/apis/networking.k8s.io/v1/namespaces/{self.space}/networkpolicies"
        # The highest port, whose bus has no port above it.
        self.helm("install", "db", CHART, "--set", "port=55535")
        name = "app.kubernetes.io/name"
        for spec, ours in (({"podSelector": {}}, False), ({"podSelector": {}, "policyTypes": ["Egress"]}, True),
                           ({"podSelector": {"matchLabels": SERVER}}, False), ({"podSelector": {"matchLabels": {name: "shop"}}}, True),
                           ({"podSelector": {"matchExpressions": [{"key": name, "operator": "NotIn", "values": ["shop"]}]}}, False),
                           ({"podSelector": {"matchExpressions": [{"key": "app", "operator": "Exists"}]}}, True)):
            self.plane.call("POST", path, {"metadata": {"name": "theirs"}, "spec": spec})
            said = self.upgrade("shards=3")
            self.assertEqual(("db" in self.policies(), "NetworkPolicy theirs" not in said), (ours, ours), spec)
            self.plane.call("DELETE", f"{path}/theirs")


if __name__ == "__main__":
    place = os.path.join(os.path.abspath(sys.argv[1]), "gen", "kubernetes")
    os.makedirs(place, exist_ok=True)
    find_programs(os.path.join(place, "programs"))
    network.enter()
    del sys.argv[1]
    unittest.main(verbosity=2)
