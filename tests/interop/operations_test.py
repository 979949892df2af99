#!/usr/bin/env python3
"""What operators rely on: limits for clients and replicas, an end without loss, slots on the move.

usage: operations_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import json
import os
import pathlib
import re

import case
from servers import Client, Reply, until

MEGABYTE = "x" * (1 << 20)


def info(server, name):
    return dict(line.split(":", 1) for line in server("INFO").split("\r\n") if ":" in line).get(name)


class Operations(case.Case):
    def alone(self, **options):
        return self.fleet.ours(cluster_enabled="no", **{"save": "", **options})

    def client(self, server):
        client = Client(server.port)
        self.addCleanup(client.close)
        return client

    def pair(self, **options):
        primary, replica = self.alone(**options), self.alone()
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: "state=online" in primary("INFO"), "the replica")
        return primary, replica


class Clients(Operations):
    def test_the_largest_client_is_evicted_unless_it_is_exempt(self):
        server = self.alone()
        exempt, large, small = (self.client(server) for _ in range(3))
        exempt("CLIENT", "NO-EVICT", "ON")
        for client, megabytes in ((exempt, 4), (large, 3), (small, 1)):
            client("MULTI")
            client("SET", "key", MEGABYTE * megabytes)
        server("CONFIG", "SET", "maxmemory", "100mb", "maxmemory-clients", "6%")
        until(large.ended, "the eviction")
        self.assertEqual([exempt("EXEC"), small("EXEC"), info(server, "evicted_clients")], [["OK"], ["OK"], "1"])

    def test_a_rare_key_with_an_expiry_is_found_to_make_room(self):
        server = self.alone(enable_debug_command="yes", maxmemory_policy="volatile-lru")
        server("DEBUG", "POPULATE", 50000)
        server("SET", "cached", MEGABYTE, "EX", 1000)
        server("CONFIG", "SET", "maxmemory", int(info(server, "used_memory")) - 1000)
        self.assertEqual([server("SET", "new", 1), server("EXISTS", "cached")], ["OK", 0])

    def test_a_pipeline_may_be_sent_whole_before_a_reply_is_read(self):
        client = self.client(self.alone())
        for _ in range(80):
            client.send("ECHO", MEGABYTE)
        self.assertTrue(all(client.read() == MEGABYTE for _ in range(80)))

    def test_who_waits_is_served_before_the_next_command(self):
        server = self.alone(io_threads=2)
        waiter = self.client(server)
        server("RPUSH", "other", "job")
        waiter.send("BLPOP", "queue", 0)
        until(lambda: info(server, "blocked_clients") == "1", "the client to wait")
        server.pause()
        server.client.send("RENAME", "other", "queue")
        server.client.send("LPOP", "queue")
        server.resume()
        self.assertEqual([server.client.read(), server.client.read(), waiter.read()], ["OK", None, ["queue", "job"]])

    def test_a_blocking_pop_may_go_without_a_reply(self):
        server = self.alone()
        server("ZADD", "jobs", 1, "a", 2, "b", 3, "c")
        for mode in ("SKIP", "OFF"):
            server.client.send("CLIENT", "REPLY", mode)
            server.client.send("BZPOPMIN", "jobs", 0)
        self.assertEqual([server("CLIENT", "REPLY", "ON"), server("ZCARD", "jobs")], ["OK", 1])

    def test_scripts_of_a_transaction_wait_while_writes_are_paused(self):
        server = self.alone()
        writer = self.client(server)
        script = "return redis.call('SET', 'key', 1)"
        for words in (("EVAL", script, 0), ("EVAL", "#!lua\n" + script, 0), ("FUNCTION", "FLUSH")):
            server("CLIENT", "PAUSE", 600000, "WRITE")
            writer("MULTI")
            writer(*words)
            writer.send("EXEC")
            until(lambda: info(server, "blocked_clients") == "1", "the transaction to wait")
            server("CLIENT", "UNPAUSE")
            self.assertEqual(writer.read(), ["OK"])

    def test_who_hangs_up_waits_for_replicas_no_more(self):
        server = self.alone()
        waiter = self.client(server)
        waiter.send("WAIT", 1, 0)
        until(lambda: info(server, "blocked_clients") == "1", "the client to wait")
        waiter.close()
        until(lambda: info(server, "connected_clients") == "1", "its connection to end")

    def test_a_queued_subcommand_that_writes_is_refused_like_other_writes(self):
        server = self.alone()
        writer = self.client(server)
        writer("MULTI")
        writer("FUNCTION", "FLUSH")
        server("CONFIG", "SET", "min-replicas-to-write", 1)
        self.assertRaisesRegex(Reply, "NOREPLICAS", writer, "EXEC")

    def test_a_subscriber_is_not_idle(self):
        server = self.alone()
        subscriber = self.client(server)
        subscriber("SUBSCRIBE", "news")
        server("CONFIG", "SET", "timeout", 1)
        until(server.client.ended, "the idle client to go")
        self.assertEqual(subscriber("PING"), ["pong", ""])


class Replicas(Operations):
    def test_a_silent_replica_is_dropped(self):
        primary, replica = self.pair()
        replica.pause()
        primary("CONFIG", "SET", "repl-timeout", 1)
        until(lambda: info(primary, "connected_slaves") == "0", "the replica to be dropped")

    def test_a_replica_is_heard_while_all_clients_are_paused(self):
        primary, replica = self.pair()
        writer = self.client(primary)
        replica.pause()
        os.waitpid(replica.process.pid, os.WUNTRACED)
        writer("SET", "key", 1)
        writer.send("WAIT", 1, 0)
        until(lambda: info(primary, "blocked_clients") == "1", "the client to wait")
        primary("CLIENT", "PAUSE", 600000, "ALL")
        replica.resume()
        self.assertEqual(writer.read(), 1)

    def test_the_offset_of_another_shard_does_not_count(self):
        old, new, replica = nodes = [self.fleet.ours(timeout_ms=5000, cluster_ping_interval=100) for _ in range(3)]
        self.fleet.form([old, new], [replica])
        self.fleet.attach(replica, old, nodes)
        old("SET", "hello", 1)

        def offset():
            mine = next(node for shard in replica("CLUSTER", "SHARDS") for node in shard[3] if replica.id in node)
            return mine[mine.index("replication-offset") + 1]
        until(lambda: offset() > 0, "the write")
        new("CONFIG", "SET", "repl-diskless-sync-delay", 1000)
        replica("CLUSTER", "REPLICATE", new.id)
        until(lambda: offset() == 0, "the offset to be forgotten")

    def test_the_stream_behind_a_slow_dump_is_bounded(self):
        primary = self.alone(rdb_key_save_delay=10**9, shutdown_timeout=1, repl_backlog_size="1mb")
        primary("CONFIG", "SET", "client-output-buffer-limit", "replica 2mb 0 0")
        self.assertIn("FULLRESYNC", self.client(primary)("PSYNC", "?", -1))
        primary("SET", "key", MEGABYTE * 3)
        until(lambda: info(primary, "client_output_buffer_limit_disconnections") == "1", "the replica to be dropped")


class Shutdown(Operations):
    def test_it_waits_for_replicas_and_can_be_aborted(self):
        primary, replica = self.pair(shutdown_timeout=600)
        replica.pause()
        primary("SET", "key", MEGABYTE * 20)
        primary("CLIENT", "PAUSE", 600000, "WRITE")
        operator = self.client(primary)
        operator.send("SHUTDOWN")
        until(lambda: info(primary, "shutdown_in_milliseconds"), "the shutdown to begin")
        # What becomes of another pause meanwhile counts after the abort.
        primary("CLIENT", "UNPAUSE")
        self.assertEqual(primary("SHUTDOWN", "ABORT"), "OK")
        self.assertRaisesRegex(Reply, "Errors trying to SHUTDOWN", operator.read)
        primary("APPEND", "key", "y")
        primary.process.terminate()
        until(lambda: info(primary, "shutdown_in_milliseconds"), "the shutdown to begin")
        replica.resume()
        self.assertEqual(primary.process.wait(60), 0)
        self.assertEqual(replica("STRLEN", "key"), len(MEGABYTE) * 20 + 1)

    def test_functions_outlive_a_rewrite_as_commands(self):
        server = self.alone(appendonly="yes", aof_use_rdb_preamble="no")
        server("FUNCTION", "LOAD", "#!lua name=library\nredis.register_function('seven', function() return 7 end)")
        server("BGREWRITEAOF")
        until(lambda: info(server, "aof_rewrites") == "1", "the rewrite")
        server.stop()
        server.start()
        self.assertEqual(server("FCALL", "seven", 0), 7)

    def test_it_saves_while_a_dump_for_a_replica_is_made(self):
        server = self.alone(rdb_key_save_delay=10**9, save="3600 1")
        server("SET", "key", 1)
        self.client(server)("PSYNC", "?", -1)
        self.assertEqual(server.stop(), 0)
        server.start()
        self.assertEqual(server("GET", "key"), "1")


class Process(Operations):
    def test_a_unix_socket_and_a_pid_file_are_there_while_it_runs(self):
        server = self.alone(unixsocket="socket", unixsocketperm=600, pidfile="pid")
        socket, pid = (pathlib.Path(server.directory, name) for name in ("socket", "pid"))
        server.kill()
        server.start()
        self.assertEqual(self.redis_cli("-s", socket, "PING"), "PONG\n")
        self.assertEqual([socket.stat().st_mode & 0o777, int(pid.read_text())], [0o600, server.process.pid])
        server.stop()
        self.assertFalse(socket.exists() or pid.exists())

    def test_a_log_in_json_keeps_text_as_text(self):
        server = self.alone(log_format="json", log_timestamp_format="iso8601", enable_debug_command="yes")
        text = '"},\\\n\0'
        server("DEBUG", "LOG", text)
        stamps = {line["message"]: line["timestamp"] for line in map(json.loads, server.log().splitlines())}
        self.assertRegex(stamps["DEBUG LOG: " + text], r"^[-\d]{10}T[:\d]{8}\.\d{3}[-+]\d\d:\d\d$")

    def test_the_oom_score_is_set_and_given_back(self):
        server = self.alone()
        score = pathlib.Path(f"/proc/{server.process.pid}/oom_score_adj")
        before = score.read_text()
        server("CONFIG", "SET", "oom-score-adj", "absolute", "oom-score-adj-values", "1000 1000 1000")
        self.assertEqual(score.read_text(), "1000\n")
        server("CONFIG", "SET", "oom-score-adj", "no")
        self.assertEqual(score.read_text(), before)

    def test_keys_that_expired_while_it_was_down_leave_the_replica_too(self):
        primary, replica = self.pair(enable_debug_command="yes", save="3600 1")
        primary("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        primary("SET", "key", 1, "PX", 1)
        until(lambda: replica("DBSIZE") == 1, "the key")
        primary.stop()
        primary.start()
        until(lambda: replica("DBSIZE") == 0, "the key to go")
        self.assertEqual(info(primary, "sync_full"), "0")

    def test_a_save_is_cancelled_and_the_first_rewrite_is_waited_for(self):
        server = self.alone(rdb_key_save_delay=10**9, shutdown_timeout=1)
        server("SET", "key", 1)
        server("BGSAVE")
        self.assertEqual([server("BGSAVE", "CANCEL"), info(server, "rdb_bgsave_in_progress")], ["Background saving cancelled", "0"])
        server("CONFIG", "SET", "appendonly", "yes")
        with self.assertRaisesRegex(Reply, "Errors trying to SHUTDOWN"):
            server("SHUTDOWN")

    def test_a_writer_waits_until_a_failover_is_decided(self):
        primary, replica = self.pair()
        writer = self.client(primary)
        writer("CLIENT", "CAPA", "redirect")
        replica.pause()
        primary("FAILOVER", "TO", "127.0.0.1", replica.port, "TIMEOUT", 1, "FORCE")
        until(lambda: primary.role == "slave", "the replica to be asked")
        writer.send("SET", "key", 1)
        until(lambda: info(primary, "blocked_clients") == "1", "the writer to wait")
        replica.resume()
        with self.assertRaisesRegex(Reply, f"REDIRECT 127.0.0.1:{replica.port}"):
            writer.read()

    def test_every_command_of_valkey_answers_or_stands_in_the_manual(self):
        root = pathlib.Path(case.HERE).parents[1]
        manual = (root / "tools/gossamer_server/README.md").read_text(encoding="utf-8")
        table = manual.partition("| command | why not |")[2].partition("\n\n")[0]
        commands = json.loads((root / "tests/core/commands/valkey_9_1_command.json").read_text(encoding="utf-8"))
        # Without these words they would end the server, or never come to their work.
        arguments = {"SCRIPT DEBUG": ["YES"], "SHUTDOWN": ["ABORT"], "DEBUG": ["HELP"], "PFDEBUG": ["GETREG", "x"]}
        server = self.fleet.ours(enable_debug_command="yes")
        self.fleet.form([server])
        refused = set()
        for row in sorted((row for command in commands for row in command[9] or [command]), key=lambda row: "cluster|" in row[0]):
            name = row[0].upper().replace("|", " ")
            words = name.split()
            if name == "SYNC":
                self.assertIn("success", self.redis_cli("-p", server.port, "--rdb", os.path.join(self.directory, "dump")))
                continue
            client = self.client(server)
            try:
                client(*words, *arguments.get(name, ["x"] * (abs(row[1]) - len(words))))
            except Reply as reply:
                if re.search("this build|unknown (sub)?command '(?!x')|not (yet|impl|supp)", str(reply)):
                    refused.add(name)
            client.close()
        self.assertEqual(refused, set(re.findall("`([^`]*)`", table)))


class Slots(Operations):
    def test_migrate_removes_what_arrived_and_keeps_its_connection(self):
        source, target = self.alone(), self.alone()
        source("MSET", "a", 1, "b", 2, "c", 3, "d", 4)
        target("SET", "c", "taken")
        migrate = ("MIGRATE", "127.0.0.1", target.port, "", 0, 10000)
        self.assertEqual(source(*migrate, "REPLACE", "KEYS", "a", "a"), "OK")
        self.assertEqual(target("CLIENT", "KILL", "TYPE", "normal"), 1)
        target("PING")
        self.assertEqual(source(*migrate, "KEYS", "b"), "OK")
        self.assertRaisesRegex(Reply, "BUSYKEY", source, *migrate, "KEYS", "c", "d")
        self.assertEqual([source("KEYS", "*"), target("DBSIZE")], [["c"], 4])

    def test_a_shard_through_a_move_and_a_shutdown(self):
        nodes = [self.fleet.ours(timeout_ms=5000, appendonly="yes", cluster_slot_stats_enabled="yes", cluster_ping_interval=100,
                                 cluster_replica_no_failover="yes") for _ in range(4)]
        primary, other, _, replica = nodes
        self.fleet.form(nodes[:3], [replica])
        primary("SET", "hello", 1)
        self.assertEqual(primary("CLUSTER", "SLOT-STATS", "SLOTSRANGE", 866, 866)[0][1][4:6], ["network-bytes-in", 31])

        primary("CLUSTER", "SETSLOT", 7, "MIGRATING", other.id)
        self.fleet.attach(replica, primary, nodes)
        until(lambda: replica.nodes()[replica.id]["open"] == f"[7->-{other.id}]", "the replica to know of the move")
        until(lambda: "state=online" in primary("INFO"), "the replica")
        primary("CLUSTER", "SETSLOT", 7, "STABLE", "TIMEOUT", 15000)
        primary("SET", "hello", "last")

        self.assertRaisesRegex(Reply, "Errors trying to SHUTDOWN", primary, "SHUTDOWN", "SAFE")
        self.assertRaises(ConnectionError, primary, "SHUTDOWN", "FAILOVER")
        until(lambda: replica.role == "master", "the replica to take over")
        for node in (replica, primary):
            node.stop()
            written = b"".join(path.read_bytes() for path in pathlib.Path(node.directory).glob("appendonlydir/*.incr.aof"))
            self.assertNotIn(b"CLUSTER", written)
        self.assertIn(b"last", written)

    def test_no_message_comes_between_the_cluster_commands_of_a_transaction(self):
        server, other = nodes = [self.fleet.ours(timeout_ms=5000, cluster_ping_interval=100) for _ in range(2)]
        self.fleet.form(nodes)
        for _ in range(20):
            for words in (["MULTI"], *[["CLUSTER", "INFO"]] * 16):
                server(*words)
            other.client.send("EVAL", "for i = 1, 200 do redis.call('PUBLISH', 'news', i) end", 0)
            self.assertEqual(len({re.search(r"messages_received:\d+", text)[0] for text in server("EXEC")}), 1)
            other.client.read()

    def test_what_is_announced_is_checked_and_can_be_taken_back(self):
        server = self.fleet.ours(cluster_announce_port=1234)
        self.assertRaisesRegex(Reply, "Invalid IPv4", server, "CONFIG", "SET", "cluster-announce-client-ipv4", "banana")
        server("CONFIG", "SET", "cluster-announce-port", 0)
        self.assertIn(f":{server.port}@", server("CLUSTER", "NODES"))


if __name__ == "__main__":
    case.main()
