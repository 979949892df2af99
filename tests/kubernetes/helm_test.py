#!/usr/bin/env python3
"""The Helm chart and the image with the real Helm, kubectl and control plane.

    helm_test.py <build directory> [unittest arguments]

The image is made from the build's own package. Pods run in its file system, each with an address of its own; see kubelet.py.
"""

import base64
import os
import sys
import tempfile
import unittest

from load import Load
from pods import ELECTION_WON, ROOT, Client, make_certificates, until

import network
from control_plane import ADDRESS, ControlPlane, find_programs, run
from image import make_image
from kubelet import Kubelet

CHART = os.path.join(ROOT, "tools", "kubernetes", "chart")
ZONES = ["a", "a", "b", "b", "c", "c"]
BUILD = ""


class Case(unittest.TestCase):
    """Each subclass has its own control plane."""

    @classmethod
    def setUpClass(cls):
        cls.directory = tempfile.TemporaryDirectory()
        cls.plane = ControlPlane(cls.directory.name)
        cls.addClassCleanup(cls.directory.cleanup)
        cls.addClassCleanup(cls.plane.close)
        until(lambda: cls.plane.call("GET", "/api/v1/namespaces/default/serviceaccounts")["items"],
              lambda: f"the controllers\n{cls.plane.logs()}", patience=300)

    def run_with_pods(self, steps, ipv6_only=False):
        hosts = network.Network(40)
        self.addCleanup(hosts.close)
        if ipv6_only:
            api_address = "fd77::fe"
            run("ip", "address", "add", f"{api_address}/64", "dev", "br0", "nodad")
            for i, host in enumerate(hosts.hosts):
                host.ip = f"fd77::{i + 1:x}"
                run("ip", "-n", host.name, "-4", "address", "flush", "dev", "eth0")
                run("ip", "-n", host.name, "address", "add", f"{host.ip}/64", "dev", "eth0", "nodad")
        else:
            api_address = ADDRESS
            run("ip", "address", "add", f"{api_address}/24", "dev", "br0")
        self.network = hosts
        self.tls = make_certificates(f"{self.directory.name}/tls")
        run("kubectl", "create", "secret", "generic", "tls", f"--from-file={self.directory.name}/tls")
        run("kubectl", "create", "secret", "generic", "users", "--from-literal=users.acl=user shop on >bread +@read")
        self.client_host, *others = hosts.hosts
        self.kubelet = Kubelet(self.plane, api_address, f"{BUILD}/gen/kubernetes/bundle/rootfs", others, self.directory.name)
        self.make_nodes()
        self.kubelet.start()
        self.addCleanup(self.kubelet.close)
        try:
            steps()
        except BaseException:
            print(self.kubelet.logs(), run("kubectl", "get", "pods,statefulsets,jobs,pvc", "-o", "wide"))
            raise
        self.assertEqual(self.kubelet.errors, [])

    def make_nodes(self):
        """Six machines in three zones, and disks."""
        for i, zone in enumerate(ZONES):
            labels = {"kubernetes.io/hostname": f"machine-{i}", "topology.kubernetes.io/zone": zone}
            self.plane.call("POST", "/api/v1/nodes", {"metadata": {"name": f"machine-{i}", "labels": labels}})
            self.plane.call("PATCH", f"/api/v1/nodes/machine-{i}/status", {"status": {
                "capacity": {"cpu": "8", "memory": "32Gi", "pods": "50"}, "conditions": [{"type": "Ready", "status": "True"}]}})
        self.plane.call("POST", "/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": "disks", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
            "provisioner": "kubernetes.io/host-path"})

    def helm(self, *words):
        """Helm itself waits until all is as the values say."""
        if words[0] == "upgrade":
            words = [*words, "--reuse-values"]
        return run("helm", *words, CHART, "--wait", "--wait-for-jobs", "--timeout", "20m",
                   "--set", "nodeTimeoutSeconds=5,lingerSeconds=2,tls.secret=tls,auth.usersSecret=users")

    def connect(self, place):
        host, port = place.rsplit(":", 1)
        with self.client_host.inside():
            client = Client(int(port), self.kubelet.address(host), self.tls)
        client("AUTH", base64.b64decode(self.plane.call("GET", "/api/v1/namespaces/default/secrets/db")["data"]["password"]).decode())
        return client

    def load(self, **options):
        return Load(self.connect, "db-0-0.db-nodes.default.svc.cluster.local:6379", **options)

    def ask(self, pod, *words):
        client = self.connect(f"{pod}.db-nodes.default.svc.cluster.local:6379")
        self.addCleanup(client.close)
        return client(*words)

    def objects(self, what):
        return self.plane.call("GET", f"/api/v1/namespaces/default/{what}")["items"]

    def machine(self, name):
        return next(pod["spec"]["nodeName"] for pod in self.objects("pods") if pod["metadata"]["name"] == name)

    def zones(self, ordinal):
        """Of the pods with that ordinal, by shard."""
        pods = self.objects("pods?labelSelector=app.kubernetes.io/component=server")
        return {pod["metadata"]["labels"]["gossamer/shard"]: ZONES[int(pod["spec"]["nodeName"].removeprefix("machine-"))]
                for pod in pods if pod["metadata"]["name"].endswith(f"-{ordinal}")}


class Chart(Case):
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
                       "rollout.order=ordinal,rollout.image=other:1", "placement.nodeSelector.disk=fast,placement.hosts=any"):
            with self.subTest(values):
                text = run("helm", "template", "trial", CHART, "--set", values)
                run("kubectl", "create", "--dry-run=server", "--validate=strict", "-f", "-", given=text)

    def test_life_of_a_cluster(self):
        self.run_with_pods(self.live)

    def live(self):
        self.helm("install", "db")
        first, second = self.zones(0), self.zones(1)
        # A replica that is scheduled before its primary can take the zone that was left for that one.
        crowded = [shard for shard, zone in first.items() if list(first.values()).count(zone) > 1]
        self.assertEqual({*first.values(), *(second[shard] for shard in crowded)}, set(ZONES), (first, second))
        self.assertTrue(all(first[shard] != second[shard] for shard in first), (first, second))

        # Another configuration reaches all pods one by one, and so do other users. Each costs a shard one failover.
        load = self.load()
        load.start()
        self.helm("upgrade", "db", "--set", "config.maxclients=5000")
        self.assertEqual(self.ask("db-2-0", "CONFIG", "GET", "maxclients"), ["maxclients", "5000"])
        self.assertEqual(self.kubelet.logs(0).lower().count(ELECTION_WON), 3)
        self.plane.call("PATCH", "/api/v1/namespaces/default/secrets/users", {"stringData": {"users.acl": "user bank on >coin"}})
        self.helm("upgrade", "db")
        self.assertEqual(self.ask("db-2-0", "ACL", "USERS"), ["bank", "default"])
        self.assertEqual(self.kubelet.logs(0).lower().count(ELECTION_WON), 6)
        self.assertEqual(load.finish(), [])

        # A machine is emptied.
        load = self.load()
        load.start()
        run("kubectl", "drain", self.machine("db-1-0"), "--timeout=2m")
        run("kubectl", "wait", "--for=condition=Ready", "--timeout=2m", "pod/db-1-0")
        self.assertEqual(load.finish(), [])

        # Out to 4 shards and back. How slots move is for scripts_test.py, as it takes minutes.
        load = self.load(forgiving=True)
        load.start()
        self.helm("upgrade", "db", "--set", "rebalance=false")
        self.helm("upgrade", "db", "--set", "shards=4")
        self.assertEqual(self.ask("db-0-0", "CLUSTER", "NODES").count("\n"), 8)
        # A rollback leaves the fourth shard running, and the next upgrade retires it.
        run("helm", "rollback", "db", "--wait", "--wait-for-jobs", "--timeout", "20m")
        self.assertIn("cluster_state:ok", self.ask("db-3-0", "CLUSTER", "INFO"))
        self.helm("upgrade", "db", "--set", "shards=3")
        until(lambda: not self.objects("pods?labelSelector=gossamer/shard=3"), "the pods of the fourth shard to end")
        self.assertEqual(self.ask("db-0-0", "CLUSTER", "NODES").count("\n"), 6)
        self.assertEqual(load.finish(), [])

        # The data outlive the release, unless they shall not.
        values = load.values
        run("helm", "uninstall", "db", "--wait")
        until(lambda: not self.objects("pods"), "the pods to end")
        self.helm("install", "db")
        load = self.load()
        self.assertEqual([key for key, value in values.items() if load("GET", key) != value], [])
        self.helm("upgrade", "db", "--set", "persistence.keep=false")
        run("helm", "uninstall", "db", "--wait")
        until(lambda: not self.objects("persistentvolumeclaims?labelSelector=gossamer/shard!=3"), "the volumes to go")


class Zones(Case):
    def test_servers_announce_the_zones_of_their_machines(self):
        self.run_with_pods(self.live)

    def live(self):
        self.helm("install", "db", "--set", "placement.readNodeZone=true,syncReplication.enabled=true")
        for ordinal in range(2):
            for shard, zone in self.zones(ordinal).items():
                self.assertEqual(self.ask(f"db-{shard}-{ordinal}", "CONFIG", "GET", "availability-zone")[1], zone)
        self.assertEqual(self.primary_zones(), ["a", "b", "c"])

        # After any one failover, two primaries share a zone, and the next job separates them.
        [replica] = [pod for pod in ("db-0-0", "db-0-1") if self.ask(pod, "ROLE")[0] == "slave"]
        until(lambda: "sync_is_in_sync:1" in self.ask(replica, "INFO", "sync"), "the replica to be in sync")
        self.ask(replica, "CLUSTER", "FAILOVER")
        until(lambda: len(set(self.primary_zones())) == 2, "the failover")
        self.helm("upgrade", "db")
        self.assertEqual(self.primary_zones(), ["a", "b", "c"])

    def primary_zones(self):
        return sorted(zone for ordinal in range(2) for shard, zone in self.zones(ordinal).items()
                      if self.ask(f"db-{shard}-{ordinal}", "ROLE")[0] == "master")


class Ipv6(Case):
    def test_pods_without_ipv4(self):
        self.run_with_pods(self.live, ipv6_only=True)

    def addresses(self):
        return {pod["metadata"]["name"]: pod["status"].get("podIP")
                for pod in self.objects("pods?labelSelector=app.kubernetes.io/component=server")}

    def live(self):
        self.helm("install", "db", "--set", "ipFamilies={IPv6}")
        load = self.load()
        load.start()
        self.helm("upgrade", "db", "--set", "config.maxclients=5000")
        self.assertEqual(self.kubelet.logs(0).lower().count(ELECTION_WON), 3)
        self.assertEqual(load.finish(), [])

        # All pods are recreated at once, and packets to their old addresses are dropped. No job runs.
        values, old = load.values, self.addresses()
        run("kubectl", "delete", "pods", "--selector", "app.kubernetes.io/component=server")
        for host in self.network.hosts:
            if host.ip in old.values():
                self.network.pull(host)
        until(lambda: len(set(self.addresses().values()) - {None, *old.values()}) == 6, "new pods")
        run("kubectl", "wait", "--for=condition=Ready", "--timeout=2m", "pods", *old)
        new = self.addresses()
        until(lambda: all(f" {address}:6379@" in self.ask(pod, "CLUSTER", "NODES") for pod in new for address in new.values()),
              "all nodes to know the new addresses")
        load = self.load()
        self.assertEqual([key for key, value in values.items() if load("GET", key) != value], [])


if __name__ == "__main__":
    BUILD = os.path.abspath(sys.argv[1])
    place = os.path.join(BUILD, "gen", "kubernetes")
    os.makedirs(place, exist_ok=True)
    if not network.is_inside():
        make_image(BUILD, place)
    find_programs(os.path.join(place, "programs"))
    network.enter()
    del sys.argv[1]
    unittest.main(verbosity=2)
