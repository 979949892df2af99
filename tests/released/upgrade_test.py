"""A cluster of the latest release is upgraded to this gossamer-server while clients write, with and without synchronous replication.

Called like the tests in tests/interop, with that directory in PYTHONPATH. GOSSAMER_RELEASED_SERVER names that release's server.
Without it, that server is built from the repository's history, once for each build directory.
"""

import fcntl
import os
import pathlib
import shutil
import subprocess
import tempfile

import case
import servers
from durable import checker, fixture
from durable.workload import Behavior, Workload
from releases import LATEST

ROOT = pathlib.Path(__file__).resolve().parents[2]
OLD, NEW = "released", "server"  # keys of case.programs
APPEND_ONLY = {"appendonly": "yes"}
# The save point is never reached, so only a shutdown or a full sync writes the file.
SNAPSHOTS = {"appendonly": "no", "save": ("86400", "1")}
# What the checker finds if the last writes of a primary are lost.
LOSSES = {"lost-write", "stale-read", "dirty-read", "wrong-length", "cycle", "not-atomic"}


def build_release(program):
    """Builds the server of LATEST as `program`."""
    if not shutil.which("git") or subprocess.run(["git", "-C", ROOT, "cat-file", "-e", LATEST], capture_output=True).returncode != 0:
        case.skip(f"needs commit {LATEST} in the git history, or its gossamer-server in GOSSAMER_RELEASED_SERVER")
    with tempfile.TemporaryDirectory(dir=program.parent) as source:
        subprocess.run(["tar", "-x", "-C", source], input=subprocess.check_output(["git", "-C", ROOT, "archive", LATEST]), check=True)
        for words in (["--preset", "release", "-DGOSSAMER_BENCH=OFF"],
                      ["--build", "--preset", "release", "--target", "gossamer-server", "-j", str(len(os.sched_getaffinity(0)))]):
            subprocess.run(["cmake", *words], cwd=source, check=True)
        pathlib.Path(source, "build/release/bin/gossamer-server").rename(program)


def find_release():
    if "GOSSAMER_RELEASED_SERVER" in os.environ:
        return os.path.abspath(os.environ["GOSSAMER_RELEASED_SERVER"])
    program = pathlib.Path(case.programs[NEW]).parents[1] / f"gossamer-server-{LATEST}"
    with open(f"{program}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not program.exists():
            build_release(program)
    return str(program)


def setUpModule():
    case.programs[OLD] = find_release()


def lists_of(node):
    node("READONLY")
    return {key: fixture.until_served(node, "LRANGE", key, 0, -1) for key in node("KEYS", "*")}


class Upgrade:
    """Any member may become the primary after a restart, so the steps choose nodes by their current role and release."""

    sync = False
    persistence = APPEND_ONLY

    def setUp(self):
        super().setUp()
        # All nodes are started through this link, as after the installation of a package.
        self.link = pathlib.Path(self.directory, "gossamer-server")
        self.install(OLD)
        self.fleet = servers.Fleet(str(self.link), self.directory)
        # No shard may recover merely because it has stopped waiting for a member.
        self.form(2, 2, 3, sync_replication="yes" if self.sync else "no", cluster_data_check_timeout=10 * servers.PATIENCE_MS,
                  **self.persistence)
        self.nodes = self.fleet.servers
        self.releases = dict.fromkeys(self.nodes, OLD)
        self.workload = Workload()
        self.addCleanup(self.workload.stop)
        for shard in self.shards:
            for _ in range(2):
                self.workload.add_client(shard, Behavior(pause_s=0.01, timeout_s=servers.PATIENCE))
        self.recover()

    def install(self, release):
        self.link.unlink(missing_ok=True)
        self.link.symlink_to(case.programs[release])

    def running(self, release, nodes):
        return [node for node in nodes if self.releases[node] == release]

    def recover(self):
        """Without a command from an operator, each shard gets all its copies back and takes writes."""
        self.settle()
        for shard in self.shards:
            self.workload.until_write(shard)

    def restart(self, nodes, release=None, kill=False):
        """Stops all of `nodes`, and then starts them in the same order, by default with the release that each has had."""
        for node in nodes:
            if kill:
                node.kill()
            else:
                self.assertEqual(node.stop(), 0)
        for node in nodes:
            if self.sync and (self.releases[node], release) == (NEW, OLD):
                # The changelog's step for going back.
                for name in ("sync.conf", "nodes.conf.mode"):
                    servers.edit_state_file(node, name)
            self.releases[node] = release or self.releases[node]
            self.install(self.releases[node])
            node.start()
        self.recover()

    def hand_over(self, shard, release):
        """A planned failover to a member that runs `release`, unless the primary does."""
        if self.releases[shard.primary] != release:
            successor = self.running(release, shard.replicas)[0]
            successor("CLUSTER", "FAILOVER")
            servers.until(lambda: successor.role == "master", f"the failover to port {successor.port}")
            self.recover()

    def upgrade_the_rest(self, **how):
        for node in self.running(OLD, self.nodes):
            self.restart([node], NEW, **how)

    def check(self, orderly=True):
        """Only an asynchronous primary that is killed without an append-only file may lose writes: those that no replica has."""
        verdict = checker.check(self.workload.finish(self.shards))
        print(verdict, flush=True)
        permitted = set() if orderly or self.sync or self.persistence is APPEND_ONLY else LOSSES
        self.assertFalse(verdict.anomalies.keys() - permitted, str(verdict))
        self.settle()
        for shard in self.shards:
            for replica in shard.replicas:
                servers.until(lambda: lists_of(replica) == lists_of(shard.primary), f"port {replica.port} to have its primary's data")
        if orderly:
            self.assertEqual(list(pathlib.Path(self.directory).glob("*/dump.rdb.newer-*")), [])

    def test_node_by_node(self):
        first, second, third = self.shards
        # The manual's order.
        self.restart(first.replicas, NEW)
        self.hand_over(first, NEW)
        self.restart(first.replicas, NEW)

        # A new primary restarts beside an old replica, alone and with it.
        self.restart([second.primary], NEW)
        self.hand_over(second, NEW)
        self.restart([second.primary])
        self.hand_over(second, NEW)
        self.restart([second.primary, *second.replicas])
        self.hand_over(second, OLD)
        self.restart([second.primary], NEW)

        # An old primary restarts beside replicas of both releases, alone and with them.
        self.restart(third.replicas[:1], NEW)
        self.restart([third.primary])
        self.hand_over(third, OLD)
        self.restart([*third.replicas, third.primary])
        self.upgrade_the_rest()

        # The files now have parts that either release has written.
        self.restart(self.nodes)
        self.check()

    def test_killed_nodes(self):
        first, second, third = self.shards
        acknowledged = {shard: lists_of(shard.replicas[0]) for shard in self.shards}
        self.restart([first.primary], NEW, kill=True)
        self.hand_over(first, NEW)
        self.restart([first.primary], kill=True)
        self.restart(second.replicas, NEW, kill=True)
        self.restart([second.primary], kill=True)
        self.restart(third.replicas[:1], NEW)
        if self.persistence is APPEND_ONLY:
            self.restart([third.primary, *third.replicas], kill=True)
        self.upgrade_the_rest(kill=True)
        self.check(orderly=False)
        # What a replica had is safe in every mode.
        for shard, lists in acknowledged.items():
            final = lists_of(shard.primary)
            self.assertEqual({key: final.get(key, [])[:len(values)] for key, values in lists.items()}, lists)

    def test_all_at_once(self):
        # So that not every shard is in its first term.
        self.fail_over(self.shards[0])
        self.recover()
        self.restart(self.nodes, NEW)
        self.check()

    def test_back_and_forward(self):
        shard = self.shards[0]
        node = shard.replicas[0]
        for release in (NEW, OLD, NEW):
            self.restart([node], release)
        self.restart([shard.primary], NEW)
        self.fail_over(shard)
        self.recover()
        # As a primary, in a term that the new release has begun.
        node = shard.primary
        for release in (OLD, NEW):
            self.restart([node], release)
        self.restart(shard.members)
        self.check()


class AsyncAppendOnly(Upgrade, fixture.PatientCase):
    pass


class AsyncSnapshots(Upgrade, fixture.PatientCase):
    persistence = SNAPSHOTS


class SyncAppendOnly(Upgrade, fixture.PatientCase):
    sync = True


class SyncSnapshots(Upgrade, fixture.PatientCase):
    sync = True
    persistence = SNAPSHOTS


if __name__ == "__main__":
    case.main()
