"""A pod of the chart starts rightly on the volumes that each release's agent has left. core/reconcile/volume.h describes the markers.

    volumes_test.py <gossamer-server> <gossamer-reconcile> [unittest arguments]

tests/interop and tests/kubernetes have to be in PYTHONPATH. Each volume is of a shard of two pods with 20 keys; the other pod is down.
"""

import os
import sys
import tempfile
import unittest

from case import MEMORY
from pods import Pods
from releases import for_each, move_nodes
from servers import PATIENCE, free_ports, is_loading, until

SERVER = TOOL = ""
CRASH = "the last run ended without saving"


class Volumes(unittest.TestCase):
    place = MEMORY

    def start(self, volume, **config):
        """The pod waits for its mate if the markers tell it to, and for longer than the test takes."""
        scratch = self.enterContext(tempfile.TemporaryDirectory(dir=self.place))
        pods = Pods(SERVER, TOOL, scratch)
        self.addCleanup(pods.close)
        pod, _ = (pods.add(0, ordinal, **{"save": "3600 1", **config}) for ordinal in range(2))
        pod.data = str(volume)
        if (volume / "nodes.conf").exists():
            move_nodes(volume, lambda _: free_ports(1)[0])
        pod.start(FAILOVER_S=str(10 * PATIENCE))
        return pod

    def assert_serves(self, pod, keys=20):
        until(lambda: pod.answers() and not is_loading(pod), lambda: f"the server\n{pod.log()}")
        self.assertEqual(pod("DBSIZE"), keys)

    def assert_waits(self, pod, reason):
        pod.until_logged(reason)
        self.assertFalse(pod.answers())

    @for_each("data/volumes/stopped-replica")
    def test_no_marker_running_means_a_clean_stop(self, volume):
        self.assert_serves(self.start(volume))

    @for_each("data/volumes/saved")
    def test_saving_with_a_later_snapshot_means_a_clean_stop(self, volume):
        self.assert_serves(self.start(volume))

    @for_each("data/volumes/killed-while-saving")
    def test_saving_with_the_same_snapshot_means_a_crash(self, volume):
        self.assert_waits(self.start(volume), CRASH)

    @for_each("data/volumes/crashed")
    def test_running_means_a_crash(self, volume):
        self.assert_waits(self.start(volume), CRASH)
        self.assertGreater(int((volume / "crash-offset").read_text()), 0)

    @for_each("data/volumes/crashed-and-waiting")
    def test_the_offset_of_the_first_crash_stays(self, volume):
        offset = int((volume / "crash-offset").read_text())
        # An agent that could not read the marker would now replace it by 0.
        (volume / "dump.rdb").unlink()
        self.assert_waits(self.start(volume), CRASH)
        self.assertEqual(int((volume / "crash-offset").read_text()), offset)

    @for_each("data/volumes/crashed-with-aof")
    def test_mode_aof_keeps_the_only_file_with_the_last_writes_on(self, volume):
        pod = self.start(volume, appendonly="no")
        self.assert_serves(pod)
        self.assertEqual(pod("CONFIG", "GET", "appendonly")[1], "yes")

    @for_each("data/volumes/crashed-cache")
    def test_mode_none_has_no_snapshot_that_is_current(self, volume):
        # Without it, the pod does not wait for its replica.
        (volume / "running").unlink()
        self.assert_serves(self.start(volume), keys=0)
        self.assertTrue((volume / "dump.rdb.outdated").exists())

    @for_each("data/volumes/damaged-thrice")
    def test_damaged_files_stay_and_count_toward_their_limit(self, volume):
        """Files without nodes.conf are set aside as soon as the mate serves, unless there are three sets already."""
        damaged = {file: file.read_bytes() for file in volume.glob("*.damaged-*")}
        (volume / "nodes.conf").unlink()
        pod = self.start(volume)
        self.assert_serves(pod)
        self.assertEqual({file: file.read_bytes() for file in volume.glob("*.damaged-*")}, damaged)
        pod.kill()
        for file in (min(damaged), volume / "nodes.conf"):
            file.unlink()
        self.assert_waits(self.start(volume), "nodes.conf is lost")


if __name__ == "__main__":
    SERVER, TOOL = (os.path.abspath(sys.argv.pop(1)) for _ in range(2))
    unittest.main(verbosity=2)
