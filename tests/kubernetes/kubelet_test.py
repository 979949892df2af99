#!/usr/bin/env python3
"""The Helm chart and the image on a real kubelet, with containerd and a DNS cache of 30 s, under a writing client.

    kubelet_test.py <build directory> [unittest arguments]

It makes the image from the build's own package, starts the single node of ./node, and runs itself there. Times are printed, not judged.
GOSSAMER_RELEASED_PACKAGE names the server's package of the latest release. Without it, that release's chart runs today's server.
"""

import base64
import collections
import contextlib
import glob
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest

from load import Load
from pods import HERE, ROOT, Client, Reply, make_certificates, released_chart, until

import case
import control_plane
from control_plane import run
from image import make_image

CHART = os.path.join(ROOT, "tools", "kubernetes", "chart")
NODE = os.path.join(HERE, "node")
IMAGE = "registry.example.com/gossamer-server"
SERVERS = "--selector=app.kubernetes.io/component=server"
# The last release that runs on cgroup v1 by default.
PACKAGES = [*(f"kubernetes-{part}=1.34" for part in ("server", "node", "client")), "kubernetes-helm", "etcd", "coredns"]


def eventually(condition, what):
    def holds():
        with contextlib.suppress(OSError, Reply, KeyError):
            if condition():
                return True
        time.sleep(1)
        return False
    until(holds, what, patience=600)


class Writer(Load):
    """Writes each key once, so that a request without a reply leaves no doubt about the others."""

    refreshes_from = None

    def run(self):
        while not self._ending.wait(0.05):
            key = f"key:{time.time_ns()}"
            try:
                # As with a client library's periodic refresh, no slot stays with a node that has left.
                if self.refreshes_from and len(self.values) % 10 == 0:
                    self._learn(self.refreshes_from)
                self("SET", key, key)
                self.values[key] = key
            except (Reply, OSError, AssertionError, KeyError) as error:
                self.errors.append(f"{time.strftime('%T')} {error!r}")
                self._connections.clear()
                with contextlib.suppress(Reply, OSError):
                    self._learn(self._first)

    def stop(self):
        self._ending.set()
        self.join()
        for connection in self._connections.values():
            connection.close()


class Case(unittest.TestCase):
    VALUES = "atomicMigration=true"

    def setUp(self):
        self.space = f"test-{time.time_ns()}"
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.tls = None
        self.keys = set()
        run("kubectl", "create", "namespace", self.space)
        self.addCleanup(run, "kubectl", "delete", "namespace", self.space, "--wait=false")

    def kubectl(self, *words, given=None):
        return run("kubectl", "--namespace", self.space, *words, given=given)

    def helm(self, *words):
        return run("helm", "--namespace", self.space, *words, "--wait", "--wait-for-jobs", "--timeout=20m")

    def install(self, values="shards=3", chart=CHART):
        with self.stage("install"):
            self.helm("install", "db", chart, "--set", f"image.tag=test,cpu=20m,memory=256Mi,{self.VALUES},{values}")
        self.password = base64.b64decode(self.kubectl("get", "secret", "db", "--output=jsonpath={.data.password}")).decode()

    def upgrade(self, values):
        self.helm("upgrade", "db", CHART, "--reuse-values", "--set", values)

    def failed_upgrade(self, values, *options):
        """What Helm prints."""
        done = subprocess.run(["helm", "--namespace", self.space, "upgrade", "db", CHART, "--reuse-values", "--set", values, *options],
                              capture_output=True, text=True, check=False)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def connect(self, place):
        host, port = place.rsplit(":", 1)
        # Longer than a failed manual failover pauses clients, and shorter than a cached address lasts.
        client = Client(int(port), host, self.tls, timeout_s=12)
        client("AUTH", self.password)
        return client

    def pods(self):
        return {pod["metadata"]["name"]: pod for pod in json.loads(self.kubectl("get", "pods", SERVERS, "--output=json"))["items"]}

    def delete_pods(self, kinds, selector):
        """kubectl's own wait can miss the end of a pod that is created again at once."""
        def uids():
            return set(self.kubectl("get", "pods", selector, "--output=jsonpath={.items[*].metadata.uid}").split())
        old = uids()
        self.kubectl("delete", kinds, selector, "--wait=false")
        eventually(lambda: not old & uids(), "the pods to end")

    def ask(self, pod, *words):
        with contextlib.closing(self.connect(f"{pod['status']['podIP']}:6379")) as client:
            return client(*words)

    def roles(self, shard):
        """The names of its primary and its replica."""
        pods = self.pods()
        return sorted((f"db-{shard}-{ordinal}" for ordinal in range(2)), key=lambda name: self.ask(pods[name], "ROLE")[0])

    def until_whole(self, count=6):
        def is_whole():
            pods = self.pods().values()
            ready = [pod for pod in pods if "deletionTimestamp" not in pod["metadata"]
                     and any((one["type"], one["status"]) == ("Ready", "True") for one in pod["status"]["conditions"])]
            return len(pods) == len(ready) == count and all(self.ask(pod, "CLUSTER", "NODES").count("\n") == count for pod in pods)
        eventually(lambda: is_whole() or time.sleep(2), f"{count} ready pods that know only each other")

    def assert_all_copies_have(self, keys):
        for role in ("master", "slave"):
            found = {key for pod in self.pods().values() if self.ask(pod, "ROLE")[0] == role for key in self.ask(pod, "KEYS", "*")}
            self.assertEqual(keys - found, set(), role)
        reader = Load(self.connect, f"db.{self.space}:6379")
        self.assertEqual([key for key in sorted(keys)[-500:] if reader("GET", key) != key], [])

    @contextlib.contextmanager
    def stage(self, name):
        began = time.monotonic()
        try:
            yield
        except BaseException:
            print(self.kubectl("get", "pods,jobs,pvc", "--output=wide"))
            subprocess.run(["kubectl", "--namespace", self.space, "logs", "--selector=app.kubernetes.io/name=gossamer", "--all-containers",
                            "--prefix", "--timestamps", "--tail=30", "--ignore-errors"], check=False)
            raise
        print(f"{type(self).__name__}: {name}: {time.monotonic() - began:.0f} s", flush=True)

    @contextlib.contextmanager
    def writing(self, name, planned=True, pods=6):
        """No acknowledged write is lost and, if it is planned, no request fails."""
        with self.stage(name):
            writer = Writer(self.connect, f"db.{self.space}:6379")
            writer.start()
            try:
                eventually(lambda: len(writer.values) > 10, "writes")
                yield writer
                self.until_whole(pods)
                written = len(writer.values)
                eventually(lambda: len(writer.values) > written + 20, "further writes")
            finally:
                writer.stop()
            print(f"{len(writer.values)} writes, {len(writer.errors)} errors")
            if planned:
                self.assertEqual(writer.errors, [])
            self.keys |= set(writer.values)
            self.assert_all_copies_have(self.keys)

    def process_of(self, name, program):
        """The node has a PID namespace of its own, so /proc shows only its processes."""
        for folder in map(pathlib.Path, glob.glob("/proc/[0-9]*")):
            with contextlib.suppress(OSError):
                if (folder / "exe").readlink().name == program and (folder / "root/etc/hostname").read_text().strip() == name \
                        and self.space in (folder / "root/etc/resolv.conf").read_text():
                    return folder
        raise AssertionError(f"{name} does not run {program}")

    def lose(self, name, writer, with_volume):
        """Ends a pod without a handover."""
        process = self.process_of(name, "gossamer-server")
        if with_volume:
            self.kubectl("delete", "pvc", f"data-{name}", "--wait=false")
        os.kill(int(process.name), signal.SIGSTOP)
        if "syncReplication" not in self.VALUES:
            # It may have been acknowledged and not sent on.
            writer.values.popitem()
        self.kubectl("delete", "pod", name, "--grace-period=1")


class Asynchronous(Case):
    def print_idle_cpu(self, name):
        server = self.process_of(name, "gossamer-server")
        group = next(line for line in (server / "cgroup").read_text().splitlines() if "cpuacct" in line).split(":")
        usage = pathlib.Path(f"/sys/fs/cgroup/{group[1]}{group[2]}").parent / "cpuacct.usage"

        def used_ms():
            own = sum(int(task.read_text().split()[0]) for task in server.glob("task/*/schedstat"))
            return own / 1e6, (int(usage.read_text()) - own) / 1e6
        before = used_ms()
        time.sleep(30)
        own, rest = ((after - first) / 30 for first, after in zip(before, used_ms()))
        print(f"CPU time per second in {name}: {own:.2f} ms for the server, {rest:.2f} ms for the agent and the probes")

    def test_losses(self):
        self.install()
        self.print_idle_cpu("db-0-1")
        with self.writing("a replica and then its primary restart"):
            primary, replica = self.roles(0)
            self.kubectl("delete", "pod", replica)
            eventually(lambda: "master_link_status:up" in self.ask(self.pods()[replica], "INFO"), "the replica to sync")
            self.kubectl("delete", "pod", primary)
        with self.writing("a primary's pod is lost", planned=False) as writer:
            self.lose(self.roles(2)[0], writer, with_volume=False)
        with self.writing("a primary's volume is lost", planned=False) as writer, self.stage("in sync again"):
            lost = self.roles(1)[0]
            old_id = self.ask(self.pods()[lost], "CLUSTER", "MYID")
            self.lose(lost, writer, with_volume=True)
            synced = "sync_is_in_sync:1" if "syncReplication" in self.VALUES else "master_link_status:up"
            eventually(lambda: synced in self.ask(self.pods()[lost], "INFO"), "the new pod to be in sync")
            self.assertNotEqual(self.ask(self.pods()[lost], "CLUSTER", "MYID"), old_id)
        with self.writing("all pods are deleted", planned=False):
            self.delete_pods("pods", SERVERS)

    def test_scaling_and_upgrades(self):
        self.install()
        for shards in (4, 3):
            with self.writing(f"scaling to {shards} shards", pods=2 * shards):
                self.upgrade(f"shards={shards}")
            self.assertIn(f"cluster_size:{shards}\r", self.ask(self.pods()["db-0-0"], "CLUSTER", "INFO"))
        for order, clients in (("ordinal", "4000"), ("replicasFirst", "5000")):
            with self.writing(f"an upgrade in the order {order}"):
                self.upgrade(f"rollout.order={order},config.maxclients={clients}")
            self.assertEqual({self.ask(pod, "CONFIG", "GET", "maxclients")[1] for pod in self.pods().values()}, {clients})


class Synchronous(Asynchronous):
    VALUES = "syncReplication.enabled=true"


class Changes(Case):
    """Slots move key by key, which takes long enough to change one's mind."""

    VALUES = "dnsCacheSeconds=0,lingerSeconds=2"

    def shares(self):
        counts = collections.Counter()
        for first, last, primary, *_ in self.ask(self.pods()["db-0-0"], "CLUSTER", "SLOTS"):
            counts[primary[2]] += last - first + 1
        return sorted(counts.values())

    def interrupt(self, values, condition):
        """Begins an upgrade, and ends Helm as an operator would once the slots meet the condition."""
        with subprocess.Popen(["helm", "--namespace", self.space, "upgrade", "db", CHART, "--reuse-values", "--set", values, "--wait",
                               "--timeout=20m"]) as helm:
            eventually(lambda: condition(self.shares()), "slots to move")
            helm.send_signal(signal.SIGINT)

    def test_a_scale_out_is_taken_back(self):
        self.install()
        with self.writing("a scale-out that is taken back") as writer:
            writer.refreshes_from = f"db-0-0.db-nodes.{self.space}:6379"
            self.interrupt("shards=4", lambda shares: len(shares) == 4 and shares[0] > 300)
            self.assertLess(self.shares()[0], 4000)
            self.upgrade("shards=3")
        self.assertEqual(self.shares(), [5461, 5461, 5462])

    def test_a_scale_in_is_taken_back(self):
        self.install("shards=4")
        for name, undo in (("an upgrade", lambda: self.upgrade("shards=4")), ("a rollback", lambda: self.helm("rollback", "db", "3"))):
            with self.writing(f"a scale-in that {name} takes back", pods=8):
                self.interrupt("shards=3", lambda shares: shares[0] < 3800)
                self.assertEqual(len(self.shares()), 4)
                undo()
            self.assertEqual(self.shares(), [4096] * 4)

    def test_a_wrong_image_is_rolled_back(self):
        self.install()
        for values in ("image.tag=wrong", f"image.tag=wrong,rollout.image={IMAGE}:test"):
            with self.writing(f"the rollback of {values}"):
                self.assertIn("has been rolled back", self.failed_upgrade(values, "--atomic", "--timeout=60s"))
            self.assertEqual({pod["spec"]["containers"][0]["image"] for pod in self.pods().values()}, {f"{IMAGE}:test"})

    def test_the_password_changes(self):
        self.install()
        old = self.password
        with self.writing("a new password"):
            self.kubectl("patch", "secret", "db", "--patch", json.dumps({"stringData": {"password": "new", "previous-password": old}}))
            self.upgrade("shards=3")
            self.password = "new"
            self.delete_pods("pods", "--selector=statefulset.kubernetes.io/pod-name=db-1-1")
            self.kubectl("patch", "secret", "db", "--patch", json.dumps({"data": {"previous-password": None}}))
            eventually(lambda: all(len(self.ask(pod, "ACL", "GETUSER", "default")[3]) == 1 for pod in self.pods().values()),
                       "the old password to go")
        self.assertEqual(self.kubectl("exec", "db-0-0", "-c", "server", "--", "/scripts/cli.sh", "ping"), "PONG\n")

    def test_a_frozen_server_and_a_damaged_file(self):
        self.install("persistence.mode=aof")
        with self.writing("the first writes"):
            pass
        with self.writing("a frozen replica with a damaged append-only file is replaced"):
            process = self.process_of(self.roles(0)[1], "gossamer-server")
            os.kill(int(process.name), signal.SIGSTOP)
            for path in process.glob("root/data/appendonlydir/*.incr.aof"):
                path.write_bytes(b"damaged\r\n" + path.read_bytes())
            with self.stage("the restart"):
                eventually(lambda: not process.exists(), "the liveness probe")


class Releases(Case):
    def test_an_installation_of_the_latest_release_upgrades_in_place(self):
        self.install("image.tag=released,dnsCacheSeconds=30", chart=released_chart(self, self.folder))
        with self.writing("the upgrade"):
            self.upgrade("image.tag=test")
        self.assertEqual({one["image"] for pod in self.pods().values() for one in pod["spec"]["initContainers"]}, {f"{IMAGE}:test"})

    def test_a_damaged_installation_without_agents_gets_them(self):
        """Chart 0.6.0 could install such pods. The image of Valkey is Gossamer's here, since their scripts take any server."""
        self.install("image.repository=valkey/valkey,rollout.order=ordinal", chart=released_chart(self, self.folder))
        with self.writing("the upgrade") as writer:
            self.lose("db-1-1", writer, with_volume=True)
            eventually(lambda: self.ask(self.pods()["db-1-1"], "PING"), "the empty pod")
            self.upgrade(f"rollout.image={IMAGE}:test,rollout.order=replicasFirst")
        self.assertEqual({pod["spec"]["initContainers"][0]["name"] for pod in self.pods().values()}, {"agent"})

    def test_drain_rollback_and_reinstallation(self):
        self.install()
        with self.writing("both pods of a shard are evicted"):
            # One node has no other place for the pods, so they are evicted as a drain would, but without a cordon.
            for name in self.roles(0):
                eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})
                path = f"/api/v1/namespaces/{self.space}/pods/{name}/eviction"
                eventually(lambda: subprocess.run(["kubectl", "create", "--raw", path, "--filename=-"], input=eviction, text=True,
                                                  capture_output=True, check=False).returncode == 0, "the budget to allow it")
        with self.writing("a second replica is rolled back"):
            self.upgrade("replicas=2")
            self.helm("rollback", "db", "1")
        with self.stage("reinstalling"):
            run("helm", "--namespace", self.space, "uninstall", "db", "--wait")
            eventually(lambda: not self.pods(), "the pods to end")
            self.install()
        with self.writing("further writes"):
            pass

    def test_rendered_manifests_with_tls_users_and_a_lost_shard(self):
        self.tls, self.password = make_certificates(f"{self.folder}/tls"), "from a file\n"
        for name, source in (("tls", f"file={self.folder}/tls"), ("own", f"literal=password={self.password}"),
                             ("users", "literal=users.acl=user shop on >bread")):
            self.kubectl("create", "secret", "generic", name, f"--from-{source}")
        run("kubectl", "label", "node", "node", "topology.kubernetes.io/zone=east")
        values = ("image.tag=test,cpu=20m,memory=256Mi,tls.secret=tls,auth.existingSecret=own,auth.usersSecret=users,endpoint=ip,"
                  "placement.readNodeZone=true,userId=1000660000")
        for replicas in (0, 1):
            with self.stage(f"applying {replicas} replicas"):
                text = run("helm", "template", "db", CHART, "--namespace", self.space, "--set", f"{values},replicas={replicas}")
                self.kubectl("apply", "--filename=-", given=text)
                self.kubectl("wait", "jobs", "--all", "--for=condition=complete", "--timeout=10m")
        self.assertEqual(self.kubectl("exec", "db-1-1", "-c", "server", "--", "/scripts/cli.sh", "acl", "users").split()[::2],
                         ["default", "shop"])
        self.assertEqual(self.ask(self.pods()["db-1-1"], "CONFIG", "GET", "availability-zone")[1], "east")
        with self.writing("the first writes"):
            pass
        with self.stage("recovering a shard"):
            self.keys -= set(self.ask(self.pods()["db-1-0"], "KEYS", "*"))
            self.delete_pods("pvc,pods", "--selector=gossamer/shard=1")
            self.kubectl("exec", "db-0-1", "-c", "agent", "--", "gossamer-reconcile", "recover")
            self.until_whole()
        with self.writing("further writes"):
            pass


def fetch_programs(place):
    for program in ("crun", "iptables", "ip", "/usr/lib/cni/bridge"):
        if not shutil.which(program):
            case.skip(f"needs {program}, which tools/dev install-deps installs")
    os.environ["PATH"] += f":{place}/containerd/usr/bin"
    if not shutil.which("containerd"):
        # Only unpacked, because the package would start a service.
        unpack = "apt-get download containerd && dpkg-deb --extract containerd_*.deb containerd"
        if subprocess.run(unpack, shell=True, cwd=place, check=False).returncode != 0:
            case.skip("needs containerd")
    control_plane.find_programs(f"{place}/node-programs", [*control_plane.PROGRAMS, "kubelet", "kube-proxy", "coredns"], PACKAGES)


def run_on_a_node(build, arguments):
    if not os.access("/sys/fs/cgroup/memory", os.W_OK):
        case.skip("needs root and a writable cgroup v1")
    place = os.path.join(build, "gen", "kubernetes")
    os.makedirs(place, exist_ok=True)
    fetch_programs(place)
    make_image(build, place)
    images = {f"{IMAGE}:test": "image", f"{IMAGE}:released": "image", "docker.io/valkey/valkey:test": "image"}
    if package := os.environ.get("GOSSAMER_RELEASED_PACKAGE"):
        images[f"{IMAGE}:released"] = "image-released"
        run(f"{ROOT}/tools/kubernetes/image", "--out", f"{place}/image-released", "--tag", "test", package)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory() as folder:
        state = os.path.join(folder, "node")
        try:
            up = subprocess.run([NODE, "up", state], env={**os.environ, "LIFE_S": "7200"}, stderr=subprocess.PIPE, text=True, check=False)
            if up.returncode == 77:
                case.skip(up.stderr.splitlines()[-1])
            assert up.returncode == 0, up.stderr
            for name, layout in images.items():
                run(NODE, "load", state, f"{place}/{layout}:test", name)
            return subprocess.run([NODE, "run", state, sys.executable, __file__, "--inside", *arguments], check=False).returncode
        finally:
            run(NODE, "down", state)


if __name__ == "__main__":
    if (first := sys.argv.pop(1)) != "--inside":
        sys.exit(run_on_a_node(os.path.abspath(first), sys.argv[1:]))
    unittest.main(verbosity=2, warnings="ignore")
