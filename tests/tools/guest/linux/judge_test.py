#!/usr/bin/env python3
"""The judge of data passes Debian's redis-server, and reports each fault of data_faults.cc in it.

usage: judge_test.py <gossamer-sim> <data_faults library>, from the root of the repository.
"""

import sys
import unittest

import binary_test
from binary_test import REDIS, Case, judged

CLIENTS = {"clients": 2, "rate": 20, "keys": 10, "reads": "30%"}
FAILOVER = {"at": "3s", "action": "failover", "target": {"node": 1}}
MIGRATION = {"at": "3s", "action": "migrate-slots", "target": {"node": 0}, "to": {"node": 1}, "slots": "0"}
LIBRARY = ""


class Judge(Case):
    def faulty(self, fault):
        script = self.work / "server"
        script.write_text(f'#!/bin/sh\nFAULT={fault} exec /lib64/ld-linux-x86-64.so.2 --preload "{LIBRARY}" {REDIS} "$@"\n')
        script.chmod(0o755)
        return script

    def check(self, fault, invariant, text, *timeline, shards=1, replicas=1, **workload):
        self.scenario(*timeline, cluster={"shards": shards, "replicas_per_shard": replicas}, duration="7s",
                      workload={**CLIENTS, **workload}, expect=[{"invariant": "all"}])
        sound = self.report(REDIS)
        self.assertGreater(judged(sound, invariant), 0)
        self.assertEqual(sound["clients"]["lost"], 0)
        report = self.report(self.faulty(fault), code=1)
        self.assertIn(text, " ".join(one["text"] for one in report["violations"] if one["invariant"] == invariant))
        return report

    def test_a_node_that_is_down_at_the_end_is_started_and_must_have_its_append_only_file(self):
        report = self.check("aof-unwritten", "kept_writes", "lost after a restart", {"at": "3s", "fault": "kill", "target": {"node": 0}},
                            replicas=0, persistence="aof-always")
        self.assertEqual(report["clients"]["lost"], report["clients"]["acknowledged"])

    def test_damaged_files_lose_only_what_they_lack(self):
        for file, damage, loses in (("data", "rollback", True), ("aof", "truncate", True), ("nodes.conf", "delete", False)):
            node = {"node": 0 if loses else 1}
            self.scenario({"at": "2s", "fault": "file-damage", "target": node, "file": file, "damage": damage},
                          {"at": "4s", "fault": "kill", "target": node, "for": "200ms", "torn_write": True}, duration="7s",
                          cluster={"shards": 1, "replicas_per_shard": 0 if loses else 1}, workload={**CLIENTS, "persistence": "aof-always"},
                          expect=[{"invariant": "all"}])
            report = self.report(REDIS)
            self.assertEqual(report["clients"]["lost"] > 0, loses, file)

    def test_a_server_may_refuse_a_torn_write_if_it_is_configured_to(self):
        self.scenario({"at": "3s", "fault": "kill", "target": {"node": 1}, "for": "1500ms", "torn_write": True}, duration="7s",
                      cluster={"shards": 1, "replicas_per_shard": 1}, expect=[{"invariant": "all"}],
                      workload={**CLIENTS, "persistence": "aof-always", "server": {"aof-load-truncated": "no"}})
        self.assertIn("aof-load-truncated", str(self.report(REDIS)["warnings"]))

    def test_harmless_settings_and_commands_excuse_nothing(self):
        commands = [{"at": "1s", "action": "command", "target": {"all": True}, "command": command}
                    for command in ('EVAL "return redis.call(\'del\', KEYS[1])" 1 lock', "CONFIG SET maxclients 500")]
        server = {"maxmemory": "4gb", "maxmemory-policy": "allkeys-lru"}
        self.check("replica-ignores-writes", "replica_data", "differs", *commands, server=server)
        report = self.check("aof-unwritten", "kept_writes", "at 0.", *commands, {"at": "3s", "action": "restart", "target": {"node": 0}},
                            replicas=0, persistence="aof-always", server=server)
        self.assertEqual(report["impact"]["emptied_shards"], [0])

    def test_a_cache_that_evicts_all_old_keys_is_emptied_only_if_it_restarts_without_them(self):
        server = {"maxmemory": "3mb", "maxmemory-policy": "allkeys-lru"}
        for persistence, emptied in (("none", [0]), ("aof-everysec", [])):
            self.scenario({"at": "5s", "fault": "kill", "target": {"node": 0}, "for": "300ms"}, duration="11s",
                          cluster={"shards": 1, "replicas_per_shard": 0},
                          workload={**CLIENTS, "rate": 40, "keys": 30, "value_size": 30000, "persistence": persistence, "server": server})
            self.assertEqual(self.report(REDIS, code=len(emptied))["impact"].get("emptied_shards", []), emptied)

    def test_keys_that_a_cache_evicts_after_a_failover_are_not_reported_as_lost(self):
        server = {"maxmemory": "3mb", "maxmemory-policy": "allkeys-lru", "repl-backlog-size": "100kb"}
        self.scenario({"at": "5s", "fault": "kill", "target": {"node": 0}}, duration="20s", cluster={"shards": 3, "replicas_per_shard": 1},
                      workload={**CLIENTS, "rate": 100, "keys": 500, "value_size": 30000, "server": server},
                      expect=[{"metric": "client-lost-writes", "max": 0}])
        report = self.report(REDIS, code=3)
        self.assertEqual(report["clients"]["lost"], 0)
        self.assertIn("client-lost-writes is unknown", str(report))

    def test_a_planned_failover_loses_nothing(self):
        report = self.check("replica-ignores-writes", "kept_writes", "lost after a planned failover", FAILOVER)
        self.assertEqual(report["impact"]["emptied_shards"], [0])

    def test_the_keys_of_mixed_clients_are_compared(self):
        self.check("replica-ignores-expiry", "replica_data", "values in {",
                   mixed={"tags": 3, "rate": 20, "commands": ["expiry", "scripts"]})

    def test_wait_cannot_count_a_paused_replica(self):
        self.check("wait-always-succeeds", "confirmed_writes", "but could reach 0", {"at": "3s", "fault": "pause", "target": {"node": 1}},
                   wait=1)

    def test_wait_cannot_count_a_replica_behind_a_black_hole_until_it_reconnects(self):
        self.check("wait-always-succeeds", "confirmed_writes", "but could reach 0",
                   {"at": "2s", "fault": "blackhole", "target": {"node": 1}},
                   {"at": "5s", "fault": "reset-connection", "target": {"node": 1}}, wait=1)

    def test_a_key_must_stay_readable_while_the_cluster_heals(self):
        self.check("reads-fail-after-sync", "kept_writes", "no node serves its key",
                   {"at": "2s", "fault": "partition", "target": {"node": 1}},
                   {"at": "3s", "action": "restart", "target": {"node": 1}})

    def test_clients_use_the_real_slot_map(self):
        report = self.check("slots-malformed", "slot_maps", "CLUSTER SLOTS")
        self.assertTrue(report["clients"]["error_times"])

    def test_a_replica_gets_in_sync(self):
        self.check("replica-never-syncs", "replica_progress", "node 1 has no link to node 0")

    def test_a_limit_or_an_earlier_clock_step_does_not_excuse_a_replica_that_never_connects(self):
        resets = [{"at": at, "fault": "reset-connection", "target": {"node": 1}} for at in ("2s", "4s")]
        self.check("replica-never-reconnects", "replica_progress", "node 1 has no link", *resets, server={"repl-timeout": 12})
        step = {"at": "1s", "for": "100ms", "fault": "clock-skew", "target": {"node": 0}, "offset": "-30s"}
        self.check("replica-never-reconnects", "replica_progress", "node 1 has no link", step, *resets)

    def test_a_replica_that_waits_for_a_delayed_snapshot_is_exempt(self):
        commands = [{"at": "1s", "action": "command", "target": {"node": 0}, "command": "CONFIG SET repl-diskless-sync-delay 900"},
                    {"at": "2s", "action": "restart", "target": {"node": 1}}]
        self.scenario(*commands, cluster={"shards": 1, "replicas_per_shard": 1}, duration="5s",
                      workload={**CLIENTS, "persistence": "none"}, expect=[{"invariant": "replica_progress"}])
        self.assertEqual(judged(self.report(REDIS, code=3), "replica_progress"), 0)

    def test_append_only_files_are_compared_with_the_data_without_a_restart(self):
        self.check("aof-unwritten", "restored_data", "DEBUG LOADAOF changes key:", replicas=0, persistence="aof-no",
                   server={"appenddirname": "logs"})
        self.check("aof-unreadable", "restored_data", "DEBUG LOADAOF fails", replicas=0, persistence="aof-always")
        self.check("aof-ignores-deletes", "restored_data", "DEBUG LOADAOF changes {", replicas=0, persistence="aof-everysec",
                   mixed={"tags": 3, "rate": 20, "commands": ["expiry", "scripts"]})

    def test_expiry_times_and_consumer_groups_are_compared_with_the_files(self):
        for fault, family, text in (("aof-postpones-expiry", "expiry", "other expiry times"),
                                    ("aof-renames-groups", "streams", "other consumer groups")):
            self.check(fault, "restored_data", text, replicas=0, persistence="aof-always",
                       mixed={"tags": 3, "rate": 20, "commands": [family]})

    def test_a_known_bug_hides_no_later_difference_in_the_files_of_its_node(self):
        # The reset leaves old keys in the files of node 3. Later it gets other slots, and deletes their keys when it returns them.
        moves = [{"at": at, "action": "migrate-slots", "target": {"node": source}, "to": {"node": target}, "slots": "6657-6658"}
                 for at, source, target in (("9s", 1, 3), ("12s", 3, 1))]
        self.scenario({"at": "1s", "action": "command", "target": {"node": 3}, "command": "BGREWRITEAOF"},  # a file that the fault knows
                      {"at": "2s", "action": "reset", "target": {"node": 3}},
                      {"at": "4s", "action": "meet", "target": {"node": 3}, "to": {"node": 1}}, *moves, duration="16s",
                      cluster={"config": {"cluster-node-timeout": "1s", "cluster-allow-replica-migration": "no"}},
                      workload={**CLIENTS, "persistence": "aof-always"}, expect=[{"invariant": "restored_data"}])
        for binary, expected in ((REDIS, [True]), (self.faulty("aof-ignores-deletes"), [True, False])):
            violations = [one for one in self.report(binary, code=1)["violations"] if "on a copy of node 3" in one["text"]]
            self.assertEqual(["reset_keeps_aof" in str(one) for one in violations], expected, violations)

    def test_hashes_are_compared_beside_expiring_fields(self):
        self.check("replica-ignores-hdel", "replica_data", "values in {", mixed={"tags": 4, "rate": 100, "commands": ["hashes", "expiry"]})

    def test_default_values_are_no_limits(self):
        self.check("replica-never-syncs", "replica_progress", "has no link",
                   server={"repl-diskless-sync-delay": 5, "repl-timeout": 60, "client-output-buffer-limit": "normal 0 0 0"})

    def test_what_an_operator_does_not_propagate_may_be_missing_in_the_files(self):
        self.scenario({"at": "3s", "action": "command", "target": {"node": 0}, "command": "DEBUG POPULATE 200"}, duration="5s",
                      cluster={"shards": 1, "replicas_per_shard": 0}, workload={**CLIENTS, "keys": 200, "persistence": "aof-always"},
                      expect=[{"invariant": "restored_data"}])
        out = self.sim("run", "s.json", "--binary", REDIS, code=3).stdout
        self.assertIn("restored_data: no case was judged; exempt: 1 (unreplicated", out)

    def test_a_planned_failover_finishes(self):
        self.check("failover-ignored", "operation_progress", "a planned failover does not finish", FAILOVER)

    def test_each_command_gets_one_reply_of_its_type(self):
        self.check("count-as-status", "valid_replies", "RPUSH returned 1 instead of an integer")
        self.check("error-twice", "valid_replies", "no reply to a command", MIGRATION, shards=2, replicas=0, mixed={"tags": 1})

    def test_a_subscriber_gets_a_message_once(self):
        self.check("message-twice", "valid_replies", "got a message twice", mixed={"tags": 1, "rate": 20, "subscribers": 6})
        self.check("messages-dropped", "valid_replies", "has missed a message", mixed={"tags": 1, "rate": 20, "subscribers": 6})

    def test_the_replies_and_scans_of_mixed_clients_are_judged(self):
        self.check("list-reversed", "linearizable", "wrong reply", mixed={"tags": 1, "commands": ["lists", "blocking"], "consumers": 1})
        self.check("scan-omits-key", "complete_scan", "without {3560}:counter", mixed={"tags": 1, "commands": ["strings", "scan"]})

    def test_a_migration_keeps_the_keys_of_every_type(self):
        # The set is empty at times.
        moves = [{**MIGRATION, "at": f"{3 + i}s", "target": {"node": i % 2}, "to": {"node": 1 - i % 2}} for i in range(3)]
        self.check("import-renames-sets", "linearizable", "{3560}:set", *moves, shards=2, replicas=0,
                   mixed={"tags": 1, "commands": ["sets"]})

    def test_clients_that_use_up_maxclients_do_not_hide_the_keys(self):
        self.scenario(cluster={"shards": 1, "replicas_per_shard": 0}, duration="4s", expect=[{"invariant": "all"}],
                      workload={**CLIENTS, "mixed": {"tags": 1, "subscribers": 8}})
        (self.work / "my.conf").write_text("maxclients 15")
        clients = self.report(REDIS, "--config", "my.conf")["clients"]
        self.assertEqual((clients["lost"], clients["unknown"]), (0, 0))

    def test_a_node_that_loads_for_minutes_has_lost_nothing(self):
        self.scenario({"at": "3s", "for": "1s", "fault": "kill", "target": {"node": 0}}, cluster={"shards": 1, "replicas_per_shard": 0},
                      duration="5s", expect=[{"invariant": "kept_writes"}],
                      workload={**CLIENTS, "persistence": "aof-always", "server": {"key-load-delay": 4000000}})
        self.assertEqual(self.report(REDIS)["clients"]["lost"], 0)

    def test_an_alarm_in_the_log_is_reported(self):
        self.check("replica-misreads", "no_alarm", "== CRITICAL ==", mixed={"tags": 1, "rate": 20, "commands": ["strings"]})

    def test_a_node_describes_itself_consistently(self):
        self.check("size-wrong", "consistent_info", "CLUSTER INFO says 3, and CLUSTER NODES 2")

    def test_a_difference_shows_both_values_also_of_functions(self):
        report = self.check("replica-ignores-functions", "replica_data", "the function libraries",
                            mixed={"tags": 1, "rate": 20, "functions": True})
        self.assertRegex(report["violations"][0]["text"], "-- Version.* and .*-- version")


if __name__ == "__main__":
    binary_test.SIM, LIBRARY = sys.argv[1:3]
    unittest.main(argv=sys.argv[:1])
