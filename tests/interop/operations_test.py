#!/usr/bin/env python3
"""What operators rely on: limits for clients and replicas, an end without loss, slots on the move.

usage: operations_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import json
import os
import pathlib
import re
import signal
import socket
import time

import bus_peer
import case
from servers import PATIENCE, PATIENCE_MS, Client, Reply, edit_state_file, set_node_timeout, until, until_ok

MEGABYTE = "x" * (1 << 20)
LIBRARY = "#!lua name=one\nredis.register_function('one', function() return 1 end)"


def info(server, name):
    return dict(line.split(":", 1) for line in server("INFO").split("\r\n") if ":" in line).get(name)


def calls(server, command):
    """How often it was called, rejected, and has failed."""
    found = re.search(rf"cmdstat_{command}:calls=(\d+).*rejected_calls=(\d+),failed_calls=(\d+)", server("INFO", "commandstats"))
    return [int(number) for number in found.groups()]


def wire(*words):
    return (f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode()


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
        until(lambda: "state=online" in primary("INFO") and info(replica, "master_link_status") == "up", "the replica")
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

    def test_a_blocked_client_is_served_before_the_next_command(self):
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

    def test_a_disconnected_client_stops_waiting_for_replicas(self):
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

    def test_the_soft_limit_timer_resets_below_the_limit(self):
        server = self.alone(client_output_buffer_limit=("normal", "0", "100000", "3600"))
        server("SET", "big", MEGABYTE)
        reader = self.client(server)
        request = ("MGET", *["big"] * 16)
        reader.send(*request)
        until(lambda: re.search(r" omem=\d{7}", server("CLIENT", "LIST")), "replies to wait")
        # Longer than the limit that is set below.
        time.sleep(2)
        reader.read()
        began = time.monotonic()
        server("CONFIG", "SET", "client-output-buffer-limit", "normal 0 100000 1")
        reader.send(*request)
        until(lambda: info(server, "client_output_buffer_limit_disconnections") == "1", "the reader to be dropped")
        self.assertGreater(time.monotonic() - began, 0.9)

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
        writer("SET", "key", 1)
        writer.send("WAIT", 1, 0)
        until(lambda: info(primary, "blocked_clients") == "1", "the client to wait")
        primary("CLIENT", "PAUSE", 600000, "ALL")
        replica.resume()
        self.assertEqual(writer.read(), 1)

    def test_the_offset_of_another_shard_does_not_count(self):
        old, new, replica = nodes = [self.fleet.ours() for _ in range(3)]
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

    def test_the_stream_buffered_during_a_slow_full_sync_is_bounded(self):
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
        self.assertEqual(primary.process.wait(PATIENCE), 0)
        self.assertEqual(replica("STRLEN", "key"), len(MEGABYTE) * 20 + 1)

    def test_functions_outlive_a_rewrite_as_commands(self):
        server = self.alone(appendonly="yes", aof_use_rdb_preamble="no")
        server("FUNCTION", "LOAD", "#!lua name=library\nredis.register_function('seven', function() return 7 end)")
        server("BGREWRITEAOF")
        until(lambda: info(server, "aof_rewrites") == "1", "the rewrite")
        server.stop()
        server.start()
        self.assertEqual(server("FCALL", "seven", 0), 7)

    def test_it_saves_during_a_full_sync(self):
        server = self.alone(rdb_key_save_delay=10**9, save="3600 1")
        server("SET", "key", 1)
        self.client(server)("PSYNC", "?", -1)
        self.assertEqual(server.stop(), 0)
        server.start()
        self.assertEqual(server("GET", "key"), "1")


class Process(Operations):
    def test_a_unix_socket_and_a_pid_file_are_there_while_it_runs(self):
        server = self.alone(unixsocket="socket", unixsocketperm=600, pidfile="pid")
        local, pid = (pathlib.Path(server.directory, name) for name in ("socket", "pid"))
        server.kill()
        server.start()
        self.assertEqual(self.redis_cli("-s", local, "PING"), "PONG\n")
        self.assertEqual([local.stat().st_mode & 0o777, int(pid.read_text())], [0o600, server.process.pid])
        server.stop()
        self.assertFalse(local.exists() or pid.exists())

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

    def test_a_failover_does_not_move_the_offset_that_the_replica_must_reach(self):
        primary, replica = self.pair()
        replica.pause()
        primary("SET", "key", 1)
        primary("CONFIG", "SET", "repl-ping-replica-period", 3600)
        offset = info(primary, "master_repl_offset")
        primary("FAILOVER", "TIMEOUT", 200)
        until(lambda: info(primary, "master_failover_state") == "no-failover", "the timeout")
        self.assertEqual(info(primary, "master_repl_offset"), offset)
        replica.resume()
        primary("FAILOVER")
        until(lambda: replica.role == "master", "the failover")

    def test_every_valkey_command_is_served_or_listed_in_the_manual(self):
        root = pathlib.Path(case.HERE).parents[1]
        manual = (root / "tools/manual/server/differences.md").read_text(encoding="utf-8")
        table = manual.partition("| Command | Reason |")[2].partition("\n\n")[0]
        commands = json.loads((root / "tests/core/commands/valkey_9_2_command.json").read_text(encoding="utf-8"))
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


class Figures(Operations):
    def test_a_blocked_command_is_counted_by_its_outcome(self):
        server = self.alone()
        waiter = self.client(server)
        waiter_id = waiter("CLIENT", "ID")
        self.assertIsNone(waiter("BLPOP", "list", "0x1p-8"))
        self.assertRaisesRegex(Reply, "not a float", waiter, "BLPOP", "list", "0x-1")
        for end, error, counts in ((("CLIENT", "UNBLOCK", waiter_id, "ERROR"), "UNBLOCKED", [1, 1, 0]),
                                   (("EVAL", "return redis.call('LPUSH', 'list', 1)", 0), "NOPERM", [0, 1, 0])):
            server("CONFIG", "RESETSTAT")
            server("ACL", "SETUSER", "one", "on", "nopass", "+@all", "allkeys")
            waiter("AUTH", "one", "any")
            waiter.send("BLPOP", "list", 0)
            until(lambda: info(server, "blocked_clients") == "1", "the client to wait")
            if error == "NOPERM":
                server("ACL", "SETUSER", "one", "resetkeys")
            server(*end)
            self.assertRaisesRegex(Reply, error, waiter.read)
            self.assertEqual(calls(server, "blpop"), counts)

    def test_an_error_that_a_script_passes_on_counts_once(self):
        server = self.alone()
        self.assertRaises(Reply, server, "EVAL", "return redis.call('SELECT', 99)", 0)
        self.assertRaises(Reply, server, "EVAL_RO", "return redis.pcall('SET', 'a', 1)", 0)
        self.assertRaises(Reply, server, "EVAL", "redis.pcall('SELECT', 99) return {err = 'OWN error'}", 0)
        self.assertEqual([info(server, name) for name in ("total_error_replies", "errorstat_ERR", "errorstat_OWN")],
                         ["4", "count=3", "count=1"])

    def test_event_loop_and_memory_statistics_of_an_empty_server(self):
        server = self.alone(enable_debug_command="yes")
        server("DEBUG", "SLEEP", 0.02)
        for name in ("eventloop_duration_sum", "eventloop_duration_cmd_sum"):
            self.assertGreater(int(info(server, name)), 5000)
        self.assertLess(int(info(server, "eventloop_cycles")), int(info(server, "eventloop_cycles")))
        server("CONFIG", "SET", "maxmemory", info(server, "used_memory"))
        server("SET", "fits", 1)
        self.assertRaisesRegex(Reply, "OOM", server, "SET", "more", 1)

    def test_the_bus_counts_what_it_refuses_until_a_reset(self):
        server = self.fleet.ours(enable_debug_command="yes")
        ping = bus_peer.frame(0, "a" * 40, 1)
        # It promises 9 entries of gossip.
        short = ping[:14] + b"\0\x09" + ping[16:]
        for frame, dropped in ((short, -1), (ping, 0)):
            server("DEBUG", "DROP-CLUSTER-PACKET-FILTER", dropped)
            with socket.create_connection(("127.0.0.1", server.port + 10000)) as link:
                link.sendall(frame)
                until(lambda: server.info().get("cluster_stats_messages_ping_received") == "1", "the frame to count")
            self.assertEqual(server.info()["cluster_stats_messages_received"], "1")
            server("CONFIG", "RESETSTAT")
            self.assertNotIn("cluster_stats_messages_ping_received", server.info())
        server("DEBUG", "DROP-CLUSTER-PACKET-FILTER", -1)
        with socket.create_connection(("127.0.0.1", server.port + 10000)) as link:
            link.sendall(ping)
            until(lambda: server.info()["cluster_stats_bytes_received"] != "0", "the node to count")
        server("CONFIG", "RESETSTAT")
        self.assertEqual({count for name, count in server.info().items() if name.startswith("cluster_stats")}, {"0"})

    def test_the_log_tells_of_pings_reports_and_why_the_cluster_stays_down(self):
        first, second, third, _ = nodes = [self.fleet.ours(loglevel="debug") for _ in range(4)]
        self.fleet.form(nodes)
        names = [f"{node.id} (127.0.0.1:{node.port})" for node in nodes]
        set_node_timeout(nodes, 500)
        third.kill()
        until(lambda: "fail (not-full-coverage)" in first.log(), "a slot to be missing")
        second.kill()
        until(lambda: "is still fail (minority)" in first.log(), "the minority")
        self.assertIn(f"PING sent to node {names[1]}", first.log())
        until(lambda: f"Node {names[3]} reported node {names[1]} as not reachable" in first.log(), "the report")

    def test_the_times_of_slots_add_up_to_those_of_commands(self):
        server = self.fleet.ours(cluster_slot_stats_enabled="yes")
        self.fleet.form([server])
        for _ in range(50):
            server("GET", "hello")
        of_command = int(re.search(r"cmdstat_get:calls=50,usec=(\d+)", server("INFO", "commandstats"))[1])
        self.assertAlmostEqual(server("CLUSTER", "SLOT-STATS", "SLOTSRANGE", 866, 866)[0][1][3], of_command, delta=of_command / 3 + 1)


class Directives(Operations):
    def test_the_command_line_shows_what_it_refuses_but_no_password(self):
        server = case.programs["server"]
        self.assertRegex(self.run_program(server, "--port", "--loglevel", expected=2), """'port "--loglevel"'.*parsed into an integer""")
        self.assertNotIn("secret", self.run_program(server, "--requirepass", "secret", "words", expected=2))
        self.assertIn("""'port "x"'""", self.run_program(server, "/dev/null", "port", "x", expected=2))

    def test_errors_say_what_is_wrong(self):
        server = self.fleet.ours()
        for name, value, error in (("client-output-buffer-limit", "normal 1 x 1", "Error in the soft limit"),
                                   ("client-output-buffer-limit", "nobody 1 1 1", "Invalid client class"),
                                   ("cluster-announce-hostname", "a?", "Hostnames may only contain"),
                                   ("proc-title-template", "{nothing}", "template format is invalid"),
                                   ("gossamer-rules", "redis-7", "immutable"), ("dbfilename", "other", "protected")):
            self.assertRaisesRegex(Reply, error, server, "CONFIG", "SET", name, value)
        self.assertEqual(server("CONFIG", "SET", "gossamer-rules", "gossamer"), "OK")

    def test_the_rdb_path_can_be_changed_if_allowed(self):
        server = self.alone(enable_protected_configs="local")
        self.assertRaisesRegex(Reply, "No such directory", server, "CONFIG", "SET", "dir", f"{self.directory}/none")
        server("CONFIG", "SET", "dir", self.directory, "dbfilename", "other.rdb")
        server("SAVE")
        self.assertTrue(os.path.exists(f"{self.directory}/other.rdb"))
        server("CONFIG", "SET", "appendonly", "yes")
        self.assertRaisesRegex(Reply, "append-only", server, "CONFIG", "SET", "dir", server.directory)

    def test_a_file_with_all_directives_is_read_again(self):
        path = pathlib.Path(self.directory, "all.conf")
        path.touch()
        server = self.alone(config_file=path, enable_debug_command="yes")
        before = server("CONFIG", "GET", "*")
        server("DEBUG", "CONFIG-REWRITE-FORCE-ALL")
        server.stop()
        server.start()
        self.assertIn("maxmemory-samples 5", path.read_text())
        self.assertEqual(server("CONFIG", "GET", "*"), before)

    def test_the_title_takes_the_place_of_the_command_line_if_asked(self):
        server = self.alone()
        title = pathlib.Path(f"/proc/{server.process.pid}/cmdline")
        self.assertIn("--port", title.read_text())
        server("CONFIG", "SET", "proc-title-template", "shop {listen-addr} {server-mode}")
        self.assertEqual(title.read_text().rstrip("\0"), f"shop 127.0.0.1:{server.port}")

    def test_io_threads_can_be_added_at_runtime_and_keep_their_clients(self):
        server = self.alone(io_threads=1)
        threads = pathlib.Path(f"/proc/{server.process.pid}/task")
        before = len(list(threads.iterdir()))
        server("CONFIG", "SET", "io-threads", 3)
        self.assertEqual(len(list(threads.iterdir())), before + 2)
        clients = [self.client(server) for _ in range(3)]
        self.assertEqual([client("INCR", "n") for client in clients], [1, 2, 3])
        server("CONFIG", "SET", "io-threads", 1)
        self.assertEqual([client("INCR", "n") for client in clients], [4, 5, 6])

    def test_links_come_from_the_source_address(self):
        primary, replica = self.alone(), self.alone(bind_source_addr="127.0.0.2")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: "ip=127.0.0.2," in primary("INFO"), "the replica")

    def test_a_wrong_request_is_logged_without_its_data_unless_they_may_be_shown(self):
        server = self.alone(loglevel="verbose")
        for hidden, shown in (("yes", "*redacted*"), ("no", "$secret")):
            self.assertNotIn("secret", server.log())
            server("CONFIG", "SET", "hide-user-data-from-log", hidden)
            with socket.create_connection(("127.0.0.1", server.port)) as link:
                link.sendall(b"*1\r\n$secret\r\n")
                link.recv(100)
            self.assertRegex(server.log(), "Query buffer: .*" + re.escape(shown))

    def test_scripts_get_insecure_functions_only_while_that_is_asked_for(self):
        server = self.alone(lua_enable_insecure_api="yes")
        server("FUNCTION", "LOAD", LIBRARY)
        self.assertEqual(server("EVAL", "return type(getfenv())", 0), "table")
        server("EVAL", "setfenv(0, {})", 0)
        server("CONFIG", "SET", "lua-enable-insecure-api", "no")
        self.assertRaisesRegex(Reply, "nonexistent global variable 'getfenv'", server, "EVAL", "return getfenv()", 0)
        self.assertEqual([server("EVAL", "return type(redis)", 0), server("FCALL", "one", 0)], ["table", 1])

    def test_a_hash_keeps_its_order_up_to_the_length_that_is_set(self):
        server = self.alone(hash_max_listpack_value=1000)
        server("FLUSHALL")
        words = [word for i in range(20) for word in (f"field{i}", "x" * 50 * i)]
        server("HSET", "hash", *words)
        self.assertEqual([server("HGETALL", "hash"), server("OBJECT", "ENCODING", "hash")], [words, "listpack"])
        server("HSET", "hash", "long", "x" * 1001)
        self.assertEqual([server("HLEN", "hash"), server("OBJECT", "ENCODING", "hash")], [21, "hashtable"])

    def test_an_expired_set_is_freed_at_once_if_asked(self):
        server = self.alone(lazyfree_lazy_expire="no")
        empty = info(server, "used_memory")
        server("SADD", "set", *range(30000))
        server("PEXPIRE", "set", 1)
        until(lambda: "expired_keys:1" in (text := server("INFO")) and self.assertIn(f"used_memory:{empty}\r", text) is None, "expiry")


class Streams(Operations):
    def test_a_paused_replica_buffers_the_stream_and_blocks_pfcount(self):
        primary, replica = self.pair()
        replica("CLIENT", "PAUSE", 600000, "WRITE")
        counter = self.client(replica)
        counter.send("PFCOUNT", "none")
        primary("SET", "key", 1)
        until(lambda: info(replica, "slave_read_repl_offset") == info(primary, "master_repl_offset"), "the bytes")
        until(lambda: info(replica, "blocked_clients") == "1", "PFCOUNT to wait")
        self.assertIsNone(replica("GET", "key"))
        replica("CLIENT", "UNPAUSE")
        self.assertEqual([primary("WAIT", 1, 0), replica("GET", "key"), counter.read()], [1, "1", 0])

    def test_a_replica_flushes_before_a_full_sync_if_configured(self):
        primary, replica = self.alone(rdb_key_save_delay=10**9), self.alone(repl_diskless_load="flush-before-load")
        primary("SET", "new", 1)
        replica("MSET", "old", 1, "older", 1)
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: replica("DBSIZE") == 0, "the old keys to go")
        self.assertRaisesRegex(Reply, "MASTERDOWN", replica, "GET", "new")
        primary("CONFIG", "SET", "rdb-key-save-delay", 0)
        until(lambda: replica("DBSIZE") == 1, "the new key")
        self.assertEqual(replica("GET", "new"), "1")

    def test_a_script_chooses_between_file_and_replicas(self):
        primary, replica = self.pair(appendonly="yes")
        primary("EVAL", """for key, to in ipairs({redis.REPL_AOF, redis.REPL_REPLICA, redis.REPL_NONE, redis.REPL_AOF, redis.REPL_ALL}) do
                               redis.set_repl(to) redis.call('SELECT', math.floor(key / 2)) redis.call('SET', key, 1)
                           end""", 0)
        primary("WAIT", 1, 0)
        replica("REPLICAOF", "NO", "ONE")
        primary.kill()
        primary.start()
        for server, keys in ((primary, [["1"], [], ["4", "5"]]), (replica, [[], ["2"], ["5"]])):
            self.assertEqual([server("SELECT", database) and sorted(server("KEYS", "*")) for database in range(3)], keys)

    def test_an_empty_rdb_filter_sends_only_the_command_stream(self):
        server = self.alone()
        server("SET", "before", 1)
        with socket.create_connection(("127.0.0.1", server.port), timeout=PATIENCE) as link, link.makefile("rb") as stream:
            link.sendall(wire("REPLCONF", "rdb-filter-only", "") + wire("SYNC"))
            self.assertEqual(stream.readline(), b"+OK\r\n")
            self.assertNotIn(b"before", stream.read(int(stream.readline()[1:])))
            server("set", "after", 1, "pxat", 1 << 50)
            commands = wire("SELECT", "0") + wire("set", "after", "1", "pxat", str(1 << 50))
            self.assertEqual(stream.read(len(commands)), commands)

    def test_expirations_found_by_one_read_are_logged_as_one_transaction(self):
        server = self.alone(appendonly="yes", enable_debug_command="yes")
        server("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        server("MSETEX", 2, "a", 1, "b", 1, "PXAT", 1)
        self.assertEqual(server("EXISTS", "a", "b"), 0)
        written = pathlib.Path(server.directory, "appendonlydir/appendonly.aof.1.incr.aof").read_bytes()
        self.assertTrue(written.endswith(wire("MULTI") + wire("UNLINK", "a") + wire("UNLINK", "b") + wire("EXEC")), written)

    def test_a_restored_string_reaches_a_replica_of_redis_with_its_options(self):
        primary, replica = self.alone(), self.fleet.redis(cluster_enabled="no")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: "state=online" in primary("INFO"), "the replica")
        # The string "v" in the version of Valkey 9, without a checksum.
        primary("RESTORE", "key", 10**9, "\0\1vP" + "\0" * 9, "IDLETIME", 1000)
        primary("WAIT", 1, 0)
        self.assertGreaterEqual(replica("OBJECT", "IDLETIME", "key"), 1000)
        self.assertEqual([replica("GET", "key"), replica("PEXPIRETIME", "key")], ["v", primary("PEXPIRETIME", "key")])


class Files(Operations):
    def test_a_flush_is_saved_where_there_are_save_points(self):
        server = self.alone(save="3600 1")
        server("SET", "key", 1)
        server("SAVE")
        server("FLUSHALL")
        until(lambda: info(server, "rdb_changes_since_last_save") == "0", "the dump")
        server.kill()
        server.start()
        self.assertEqual(server("DBSIZE"), 0)

    def test_a_dump_of_the_functions_alone_is_merged(self):
        server = self.alone(enable_debug_command="yes")
        server("SET", "old", 1)
        server("FUNCTION", "LOAD", LIBRARY)
        self.redis_cli("-p", server.port, "--functions-rdb", f"{server.directory}/dump.rdb")
        self.assertRaisesRegex(Reply, "already exists", server, "DEBUG", "RELOAD", "NOSAVE", "NOFLUSH")
        server("DEBUG", "RELOAD", "NOSAVE", "NOFLUSH", "MERGE")
        self.assertEqual(server("DBSIZE"), 1)
        server("DEBUG", "RELOAD", "NOSAVE")
        self.assertEqual([server("DBSIZE"), server("FCALL", "one", 0)], [0, 1])

    def test_a_reload_keeps_the_data_from_a_newer_dump_and_leaves_out_what_is_empty(self):
        server = self.alone(enable_debug_command="yes", rdb_version_check="strict")
        dump = pathlib.Path(server.directory, "dump.rdb")
        server("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        server("HSET", "some", "stays", 1)
        for key in ("some", "all"):
            server("HSETEX", key, "PX", 1, "FIELDS", 1, "goes", 1)
        until(lambda: server("HGET", "all", "goes") is None, "the fields to be over")
        server("DEBUG", "RELOAD")
        dump.write_bytes(b"REDIS0987\xff")
        self.assertRaisesRegex(Reply, "is newer than", server, "DEBUG", "RELOAD", "NOSAVE")
        self.assertEqual([server("KEYS", "*"), server("HLEN", "some")], [["some"], 1])
        dump.write_bytes(b"REDIS0010\x02\x04void\x00\xff" + bytes(8))
        server("DEBUG", "RELOAD", "NOSAVE")
        self.assertIn('Skipping empty key: "void"', server.log())

    def test_expired_fields_are_deleted_right_after_loading(self):
        server = self.alone(appendonly="yes", enable_debug_command="yes")
        server("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        server("HSETEX", "hash", "PX", 1, "FIELDS", 1, "goes", 1)
        server.stop()
        server.start()
        self.assertEqual(server("HLEN", "hash"), 0)

    def test_a_second_signal_leaves_no_partial_rdb_file(self):
        server = self.alone(save="3600 1", rdb_key_save_delay=10**9)
        server("SET", "key", 1)
        part = pathlib.Path(server.directory, f"temp-{server.process.pid}.rdb")
        server.process.send_signal(signal.SIGINT)
        until(part.exists, "the last save")
        server.process.send_signal(signal.SIGINT)
        self.assertEqual([server.process.wait(), part.exists()], [1, False])

    def test_loading_takes_the_time_that_is_asked_for(self):
        server = self.alone(save="3600 1")
        server("SET", "key", 1)
        server.stop()
        began = time.monotonic()
        server.start(key_load_delay=500000)
        self.assertGreaterEqual(time.monotonic() - began, 0.5)

    def test_an_aof_base_exists_from_the_start_and_auto_gc_can_be_disabled(self):
        server = self.alone(appendonly="yes", aof_disable_auto_gc="yes", aof_timestamp_enabled="yes", aof_use_rdb_preamble="no")
        first, second = (pathlib.Path(server.directory, f"appendonlydir/appendonly.aof.{i}.base.aof") for i in (1, 2))
        server("BGREWRITEAOF")
        until(lambda: info(server, "aof_rewrite_in_progress") == "0", "the rewrite")
        self.assertRegex(first.read_text() + second.read_text(), r"^(#TS:\d+\n#SUM:[0-9a-f]+\n){2}$")
        server("CONFIG", "SET", "aof-disable-auto-gc", "no")
        until(lambda: not first.exists(), "the old base to go")

    def test_clients_are_told_of_a_slow_script_in_a_file_and_damage_is_refused(self):
        server = self.alone(appendonly="yes", enable_debug_command="yes", busy_reply_threshold=1)
        commands = pathlib.Path(server.directory, "appendonlydir/appendonly.aof.1.incr.aof")
        commands.write_bytes(wire("CLUSTER", "SLOTS", "x"))
        self.assertRaisesRegex(Reply, "wrong number of arguments", server, "DEBUG", "LOADAOF")
        commands.write_bytes(wire("EVAL", "while true do end", "0"))
        self.client(server).send("DEBUG", "LOADAOF")
        until(lambda: "Slow script" in server.log(), "the script to be slow")
        self.assertRaisesRegex(Reply, "LOADING", server, "PING")
        server.kill()
        commands.write_bytes(b"")
        manifest = commands.with_name("appendonly.aof.manifest")
        manifest.write_text(manifest.read_text().partition("\n")[2] + "\n")
        server.start()
        self.assertIn("contains an empty line", server.log())

    def test_a_missing_shard_id_is_written_to_nodes_conf_at_startup(self):
        server = self.fleet.ours()
        server.stop()
        path = pathlib.Path(server.directory, "nodes.conf")
        edit_state_file(server, "nodes.conf", r",shard-id=\w+", "")
        server.start()
        self.assertIn(server("CLUSTER", "MYSHARDID"), path.read_text())


class Slots(Operations):
    def test_migrate_removes_what_arrived_and_keeps_its_connection(self):
        source, target = self.alone(), self.alone()
        source("MSET", "a", 1, "b", 2, "c", 3, "d", 4)
        target("SET", "c", "taken")
        migrate = ("MIGRATE", "127.0.0.1", target.port, "", 0, PATIENCE_MS)
        self.assertEqual(source(*migrate, "REPLACE", "KEYS", "a", "a"), "OK")
        self.assertEqual(target("CLIENT", "KILL", "TYPE", "normal"), 1)
        target("PING")
        self.assertEqual(source(*migrate, "KEYS", "b"), "OK")
        self.assertRaisesRegex(Reply, "BUSYKEY", source, *migrate, "KEYS", "c", "d")
        self.assertEqual([source("KEYS", "*"), target("DBSIZE")], [["c"], 4])

    def test_a_shard_through_a_move_and_a_shutdown(self):
        nodes = [self.fleet.ours(appendonly="yes", cluster_slot_stats_enabled="yes", cluster_replica_no_failover="yes") for _ in range(4)]
        primary, other, _, replica = nodes
        self.fleet.form(nodes[:3], [replica])
        primary("SET", "hello", 1)
        self.assertEqual(primary("CLUSTER", "SLOT-STATS", "SLOTSRANGE", 866, 866)[0][1][4:6], ["network-bytes-in", 31])

        primary("CLUSTER", "SETSLOT", 7, "MIGRATING", other.id)
        self.fleet.attach(replica, primary, nodes)
        until(lambda: replica.nodes()[replica.id]["open"] == f"[7->-{other.id}]", "the replica to know of the move")
        until(lambda: "state=online" in primary("INFO"), "the replica")
        primary("CLUSTER", "SETSLOT", 7, "STABLE", "TIMEOUT", PATIENCE_MS)
        primary("SET", "hello", "last")

        self.assertRaisesRegex(Reply, "Errors trying to SHUTDOWN", primary, "SHUTDOWN", "SAFE")
        replica("CONFIG", "SET", "cluster-replica-no-failover", "no")
        self.assertRaises(ConnectionError, primary, "SHUTDOWN", "FAILOVER")
        until(lambda: replica.role == "master", "the replica to take over")
        for node in (replica, primary):
            node.stop()
            written = b"".join(path.read_bytes() for path in pathlib.Path(node.directory).glob("appendonlydir/*.incr.aof"))
            self.assertNotIn(b"CLUSTER", written)
        self.assertIn(b"last", written)

    def test_a_shutdown_passes_over_replicas_that_must_not_fail_over(self):
        nodes = [self.fleet.ours(shutdown_timeout=1) for _ in range(5)]
        primary, unwilling, willing = nodes[0], *nodes[3:]
        unwilling("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        self.fleet.form(nodes[:3], nodes[3:])
        for replica in (unwilling, willing):
            self.fleet.attach(replica, primary, nodes)

        def shut_down(node, replicas, expected):
            until(lambda: [r for r in replicas if "nofailover" in node.nodes()[r.id]["flags"]] == [unwilling], "the flags")
            until(lambda: node("INFO").count("state=online") == len(replicas), "the replicas")
            node("SET", "hello", 1)
            self.assertEqual(node("WAIT", len(replicas), PATIENCE_MS), len(replicas))
            self.assertRaises(ConnectionError, node, "SHUTDOWN", "NOSAVE", "FAILOVER")
            self.assertIn(expected, node.log())

        shut_down(primary, [unwilling, willing], f"Replica {willing.id} was asked to take over\n")
        until(lambda: willing.role == "master", "the willing replica to take over")
        until_ok(nodes[1:])
        shut_down(willing, [unwilling], "unless it still has the flag nofailover")
        until(lambda: unwilling.replication()["master_link_status"] == "down", "the replica to read the rest of the stream")
        self.assertNotIn("has asked this replica to take over", unwilling.log())
        self.assertEqual(unwilling.role, "slave")

    def test_no_message_comes_between_the_cluster_commands_of_a_transaction(self):
        server, other = nodes = [self.fleet.ours() for _ in range(2)]
        self.fleet.form(nodes)
        for _ in range(20):
            for words in (["MULTI"], *[["CLUSTER", "INFO"]] * 16):
                server(*words)
            other.client.send("EVAL", "for i = 1, 200 do redis.call('PUBLISH', 'news', i) end", 0)
            self.assertEqual(len({re.search(r"messages_received:\d+", text)[0] for text in server("EXEC")}), 1)
            other.client.read()

    def test_the_connection_of_an_export_is_listed(self):
        source, target = nodes = [self.fleet.ours(enable_debug_command="yes") for _ in range(2)]
        self.fleet.form(nodes)
        source("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        source("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, 0, "NODE", target.id)
        until(lambda: f" addr=127.0.0.1:{target.port} " in source("CLIENT", "LIST", "FLAGS", "E"), "the connection")
        source("CLUSTER", "CANCELSLOTMIGRATIONS")
        until(lambda: source("CLIENT", "LIST", "FLAGS", "E") == "", "its end")

    def test_announced_addresses_are_validated_and_can_be_reset(self):
        server = self.fleet.ours(cluster_announce_port=1234)
        self.assertRaisesRegex(Reply, "Invalid IPv4", server, "CONFIG", "SET", "cluster-announce-client-ipv4", "banana")
        server("CONFIG", "SET", "cluster-announce-port", 0)
        self.assertIn(f":{server.port}@", server("CLUSTER", "NODES"))


if __name__ == "__main__":
    case.main()
