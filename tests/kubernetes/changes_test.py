#!/usr/bin/env python3
"""Jobs that overlap, new passwords and damaged files, with Gossamer and with Valkey. The arguments are those of scripts_test.py."""

import pathlib
import signal

import healing_test
import scripts_test
from load import Load
from pods import PATIENCE, Client, Reply, until
from servers import find_valkey  # pods.py has put its directory on the path

SUPERSEDED = 3


class Jobs(healing_test.Case):
    CONFIG = {"cluster-node-timeout": 15000}
    KEYS = [f"key:{i}" for i in range(2000)]

    def begin_retire(self, **environment):
        """Returns once it moves the slots of the last of three shards key by key."""
        first, _, leaving = self.pods.pods
        job, log = self.pods.begin("retire", first.node, leaving.node, **environment)
        until(lambda: log().count(" move from ") > 1, log)
        return job, log

    def test_the_later_job_wins(self):
        self.install(replicas=0)
        load = Load(*self.pods.entry())
        self.KEYS = self.KEYS[Load.KEYS:]
        load.start()
        retire, log = self.begin_retire()
        self.form(3)
        self.assertEqual(retire.wait(PATIENCE), SUPERSEDED, log())
        self.assertEqual((self.shares(), load.finish(), self.values()), ([5461, 5461, 5462], [], {"kept"}))

    def test_a_paused_job_changes_nothing_afterwards(self):
        pods = self.install(replicas=0)
        retire, log = self.begin_retire()
        retire.send_signal(signal.SIGSTOP)
        self.form(3)
        for pod in pods:
            pod("CONFIG", "RESETSTAT")
        retire.send_signal(signal.SIGCONT)
        self.assertEqual(retire.wait(PATIENCE), SUPERSEDED, log())
        self.assertNotRegex("".join(pod("INFO", "commandstats") for pod in pods), "setslot|migrate:|setuser")
        self.assertEqual((self.shares(), self.values()), ([5461, 5461, 5462], {"kept"}))
        self.assertRegex(" ".join(pods[0]("ACL", "LIST")), r"user gossamer-job-\d+-\w+ off (?!.*user gossamer-job)[^#]*$")

    def test_a_job_stops_when_the_release_names_another(self):
        self.install(replicas=0)
        current = pathlib.Path(self.pods.directory, "job")
        current.write_text("form-1", encoding="ascii")
        retire, log = self.begin_retire(RELEASE=self.pods.directory, JOB="form-1")
        current.write_text("form-2", encoding="ascii")
        self.assertEqual(retire.wait(PATIENCE), SUPERSEDED, log())

    def test_an_earlier_version_does_not_act(self):
        self.assertIn("set rollout.image", self.pods.run("apply", "db-0-0:1", "--needs-version=999.0.0", expected=2))


class Passwords(healing_test.Case):
    def set_secret(self, *passwords):
        folder = pathlib.Path(self.pods.environment["AUTH"])
        for name, password in zip(("previous-password", "password"), ["", *passwords][-2:]):
            (folder / "new").write_text(password, encoding="utf-8")
            (folder / "new").replace(folder / name)

    def accepts(self, pod, password):
        client = Client(pod.port, pod.address)
        try:
            return client("AUTH", password) == "OK"
        except Reply:
            return False
        finally:
            client.close()

    def assert_replicas_can_log_in(self):
        for pod in self.with_role("master"):
            pod("CLIENT", "KILL", "TYPE", "replica")
            until(lambda: "state=online" in pod("INFO", "replication"), "the replica to connect again")

    def setUp(self):
        super().setUp()
        self.old, self.new = self.pods.environment["REDISCLI_AUTH"], 'new "wörd"\n'
        self.pods.environment["AUTH"] = self.pods.directory
        self.set_secret(self.old)

    def test_no_client_fails_while_the_password_changes(self):
        pods = self.install(**{"cluster-node-timeout": 15000})
        self.KEYS = []
        load = Load(*self.pods.entry())
        load.start()
        self.set_secret(self.old, self.new)
        self.form(3)
        pods[0].stop(load.go_on)
        pods[0].start()
        pods[0].until_ready()
        self.assertTrue(all(self.accepts(pod, password) for pod in pods for password in (self.old, self.new)))
        self.pods.environment["REDISCLI_AUTH"] = self.new
        self.set_secret(self.new)
        until(lambda: not any(self.accepts(pod, self.old) for pod in pods), "the old password to go")
        self.assert_replicas_can_log_in()
        self.assertEqual(load.finish(), [])

    def test_the_password_is_replaced_while_an_agent_is_down(self):
        primary, replica = self.install(shards=1)
        replica.agent.kill()
        self.set_secret(self.new)
        primary.until_logged("an old password stays")
        self.assertTrue(self.accepts(primary, self.old))
        replica.start_agent()
        until(lambda: not any(self.accepts(pod, self.old) for pod in (primary, replica)), "the old password to go")
        self.pods.environment["REDISCLI_AUTH"] = self.new
        self.assert_replicas_can_log_in()

    def test_without_acl_the_job_does_not_report_a_new_password(self):
        self.install(shards=1, **{"rename-command": 'ACL ""'})
        self.set_secret(self.old, self.new)
        self.assertIn("does not accept", self.form(1, expected=1, PATIENCE_S="3"))


class Damage(healing_test.Case):
    CONFIG = {"appendonly": "yes", "save": "3600 1"}

    def damage(self, pod, pattern, change):
        pod.kill()
        paths = list(pathlib.Path(pod.data).glob(pattern))
        self.assertTrue(paths)
        for path in paths:
            path.write_bytes(change(path.read_bytes()))

    def assert_heals(self, pod, **environment):
        pod.start(**environment)
        until(lambda: pod.restart_if_ended() or pod.is_ready(), f"{pod.node} to heal")
        self.assert_whole()
        # The agent sets files aside under the first name, and the server under the second.
        self.assertTrue([path for kind in ("damaged", "corrupt") for path in pathlib.Path(pod.data).glob(f"appendonlydir.{kind}-*")])

    def test_replicas(self):
        pods = self.install()
        self.damage(pods[1], "nodes.conf", lambda text: b"")
        self.assert_heals(pods[1])
        self.damage(pods[3], "nodes.conf", lambda text: text[:50])
        self.assert_heals(pods[3])
        former_id = pods[5]("CLUSTER", "MYID")
        until(lambda: "aof_rewrite_in_progress:0" in pods[5]("INFO"), "the rewrite")
        self.damage(pods[5], "appendonlydir/*.incr.aof", lambda text: b"damaged\r\n" + text)
        self.assert_heals(pods[5])
        self.assertEqual(pods[5]("CLUSTER", "MYID"), former_id)

    def test_primaries(self):
        pods = self.install()
        self.damage(pods[2], "nodes.conf", lambda text: b"")
        self.assert_heals(pods[2], FAILOVER_S=str(PATIENCE))
        # This one starts before its replica has taken over.
        self.damage(pods[4], "nodes.conf", lambda text: b"")
        self.assert_heals(pods[4])

    def test_a_primary_after_a_power_cut(self):
        pods = self.install()
        for pod in pods:
            until(lambda: "aof_rewrite_in_progress:0" in pod("INFO"), "the rewrite")
            pod("CLUSTER", "SAVECONFIG")
        for pod in pods:
            pod.kill()
        self.damage(pods[2], "appendonlydir/*.incr.aof", lambda text: b"damaged\r\n" + text)
        for pod in pods:
            if pod is not pods[2]:
                pod.start()
        self.assert_heals(pods[2], FAILOVER_S="9")

    def test_a_primary_whose_append_only_file_is_empty(self):
        primary, *_ = self.install()
        self.damage(primary, "appendonlydir/*.incr.aof", lambda text: b"")
        primary.start(FAILOVER_S=str(PATIENCE))
        self.assert_whole()

    def test_a_replica_whose_nodes_conf_has_only_its_own_line(self):
        _, replica, *_ = self.install()
        self.damage(replica, "nodes.conf", lambda text: next(line for line in text.splitlines(True) if b"myself" in line))
        replica.start()
        until(lambda: replica.restart_if_ended() or replica.is_ready(), "the replica to heal")
        self.assert_whole()

    def test_a_wrong_directive_costs_no_files(self):
        _, replica = self.install(shards=1)
        replica.stop()
        replica.configure(unknown="directive")
        replica.start()
        for _ in range(3):
            self.assertNotEqual(replica.process.wait(PATIENCE), 0)
            replica.restart_if_ended()
        self.assertIn("has its name again", replica.log())
        self.assertEqual([path.name for path in pathlib.Path(replica.data).glob("appendonlydir*")], ["appendonlydir"])

    def test_the_only_copy_stays(self):
        (pod,) = self.install(shards=1, replicas=0)
        self.damage(pod, "appendonlydir/*.incr.aof", lambda text: b"damaged\r\n" + text)
        pod.start()
        for _ in range(3):
            self.assertNotEqual(pod.process.wait(PATIENCE), 0)
            pod.restart_if_ended()
        self.assertEqual(list(pathlib.Path(pod.data).glob("*.damaged-*")), [])

    def test_an_endless_script_fails_the_liveness_probe(self):
        (pod,) = self.install(shards=1, replicas=0, **{"busy-reply-threshold": 100})
        client = self.pods.entry()[0](f"{pod.address}:{pod.port}")
        self.addCleanup(client.close)
        client.send("EVAL", "while true do end", 0)
        marker = pathlib.Path(pod.data, "agent", "unresponsive")
        until(marker.exists, "the liveness probe to fail")
        pod("SCRIPT", "KILL")
        until(lambda: not marker.exists(), "the liveness probe to succeed")


class WithValkey:
    def setUp(self):
        super().setUp()
        self.pods.program = find_valkey(scripts_test.SERVER)


class ValkeyJobs(WithValkey, Jobs):
    pass


class ValkeyPasswords(WithValkey, Passwords):
    pass


class ValkeyDamage(WithValkey, Damage):
    pass


if __name__ == "__main__":
    scripts_test.main()
