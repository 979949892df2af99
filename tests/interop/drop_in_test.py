#!/usr/bin/env python3
"""gossamer-server in Valkey's place: its defaults, paths, service managers, and what Sentinel and other tools read.

usage: drop_in_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import fnmatch
import itertools
import os
import pathlib
import signal
import socket
import subprocess
import time

import case
from servers import PATIENCE, Client, Reply, free_ports, info, memory_kb, request, until, until_agree


class DropIn(case.Case):
    place = case.MEMORY

    def setUp(self):
        super().setUp()
        self.home = pathlib.Path(self.directory)
        self.port = free_ports(1)[0]

    def launch(self, *words, program=None, **options):
        process = subprocess.Popen([program or case.programs["server"], *map(str, words)], cwd=self.home, stdout=subprocess.DEVNULL,
                                   **options)
        self.addCleanup(lambda: (process.kill(), process.wait()))
        return process

    def connect(self, port=None):
        found = []

        def answers():
            with contextlib.suppress(OSError):
                found.append(Client(port or self.port))
                self.addCleanup(found[-1].close)
                return info(found[-1])["loading"] == "0"
        until(answers, "the server to answer")
        return found[-1]

    def refusal(self, *words, expected=2):
        return self.run_program(case.programs["server"], "--port", self.port, *words, expected=expected, cwd=self.home, timeout=PATIENCE)


class Defaults(DropIn):
    def test_a_link_has_the_defaults_of_valkey_and_detaches(self):
        link = self.home / "valkey-server"
        link.symlink_to(case.programs["server"])
        (self.home / "valkey.conf").write_text(f"port {self.port}\ndaemonize yes\npidfile pid\nlogfile log\n")
        self.run_program(link, "valkey.conf", cwd=self.home, timeout=PATIENCE)
        pid = int((self.home / "pid").read_text())
        self.addCleanup(os.kill, pid, signal.SIGKILL)
        client = self.connect()
        self.assertEqual(client("SET", "k", 1), "OK")
        self.assertEqual(client("CONFIG", "GET", "protected-mode", "bind"), ["bind", "0.0.0.0 -::", "protected-mode", "yes"])
        self.assertEqual(pathlib.Path(f"/proc/{pid}/cmdline").read_text().rstrip("\0"), f"{link} *:{self.port}")
        client("CONFIG", "REWRITE")
        self.assertNotIn("cluster-enabled", (self.home / "valkey.conf").read_text())
        self.assertIn("cannot listen", self.run_program(link, "valkey.conf", cwd=self.home, timeout=PATIENCE, expected=5))

    def test_the_released_defaults_stay_and_the_log_says_what_to_do(self):
        first = self.launch("--defaults", "valkey", "--port", self.port)
        client = self.connect()
        client("SET", "k", 1)
        client("SAVE")
        first.kill()
        first.wait()
        second = self.launch("--port", self.port, "--bind", "127.0.0.1", "--daemonize", "yes", "--logfile", "log")
        self.assertRaisesRegex(Reply, "CLUSTERDOWN", self.connect(), "GET", "k")
        self.assertIsNone(second.poll())
        self.assertRegex((self.home / "log").read_text(), "(?s)'daemonize yes' has no effect.*1 keys but owns no hash slots")

    def test_mistakes_that_would_hurt_later_stop_the_start(self):
        self.assertIn("no such command 'flushal', nearest is 'flushall'", self.refusal("--rename-command", "FLUSHAL", ""))
        self.assertIn("not/there' is not a directory", self.refusal("--dir", "not/there"))
        self.assertIn("expected valkey or gossamer", self.refusal("--defaults", "memcached"))

    def test_the_manual_has_the_table_of_directives(self):
        page = pathlib.Path(case.HERE, "../../tools/manual/reference/directives.md").read_text()
        self.assertTrue(self.run_program(case.programs["server"], "--list-directives") in page, "run tools/dev generate")


class Process(DropIn):
    def test_paths_count_from_dir_and_the_log_can_be_rotated(self):
        (self.home / "data").mkdir()
        (self.home / "data/local.conf").write_text("maxmemory 1gb\n")
        (self.home / "c").write_text(f"port {self.port}\nbind 127.0.0.1\ncluster-enabled no\ndir data\nlogfile log\ninclude local.conf\n")
        self.launch("c")
        client = self.connect()
        self.assertEqual(client("CONFIG", "GET", "dir", "maxmemory"), ["dir", f"{self.home}/data", "maxmemory", str(1 << 30)])
        (self.home / "data/log").rename(self.home / "data/log.1")
        client("SAVE")
        self.assertIn("DB saved on disk", (self.home / "data/log").read_text())

    def test_utf_16_that_was_appended_to_a_comment_is_refused(self):
        (self.home / "c").write_bytes(b"maxmemory 1gb\n# the end" + "requirepass secret\r\n".encode("utf-16-le"))
        done = self.run_program(case.programs["server"], "c", "--port", self.port, expected=2, cwd=self.home, timeout=PATIENCE)
        self.assertIn("c:2: the line has zero bytes, like UTF-16", done)

    def test_a_node_starts_from_an_edited_nodes_conf_and_a_damaged_marker(self):
        node = self.fleet.ours()
        name = node.id
        node.stop()
        conf = pathlib.Path(node.directory, "nodes.conf")
        for encoding in ("utf-8-sig", "utf-16"):
            conf.write_text(conf.read_text(), encoding=encoding)
            conf.with_suffix(".conf.shutdown").write_bytes(bytes(64))
            node.start()
            self.assertEqual(node("CLUSTER", "MYID"), name)
            node("CLUSTER", "SAVECONFIG")
            node.stop()

    def test_files_in_the_working_directory_are_still_found(self):
        (self.home / "data").mkdir()
        (self.home / "log").touch()
        (self.home / "local.conf").write_text("hz 20\n")
        (self.home / "c").write_text(f"port {self.port}\nbind 127.0.0.1\ncluster-enabled no\ndir data\nlogfile log\ninclude local.conf\n")
        self.launch("c")
        self.assertEqual(info(self.connect())["hz"], "20")
        until(lambda: "Ready to accept" in (self.home / "log").read_text(), "the old log to be continued")

    def test_systemd_is_notified_and_a_unix_socket_will_do(self):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager, socket.socket(socket.AF_UNIX) as client:
            manager.bind(str(self.home / "notify"))
            manager.settimeout(PATIENCE)
            process = self.launch("--defaults", "valkey", "--port", 0, "--unixsocket", "s", "--supervised", "auto", "--daemonize", "yes",
                                  env={**os.environ, "NOTIFY_SOCKET": str(self.home / "notify")})
            self.assertIn(b"Loading", manager.recv(999))
            self.assertIn(b"READY=1", manager.recv(999))
            client.connect(str(self.home / "s"))
            client.sendall(request("SHUTDOWN"))
            self.assertIn(b"STOPPING=1", manager.recv(999))
            self.assertEqual(process.wait(PATIENCE), 0)

    def test_a_busy_systemd_gets_every_notification_and_stopping_precedes_the_save(self):
        path = str(self.home / "notify")
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(path)
            manager.settimeout(PATIENCE)
            with self.assertRaises(BlockingIOError):
                while True:
                    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as other:
                        other.sendto(b"WATCHDOG=1", socket.MSG_DONTWAIT, path)
            self.launch("--defaults", "valkey", "--port", self.port, "--supervised", "systemd", env={**os.environ, "NOTIFY_SOCKET": path})
            client = self.connect()
            (self.home / "dump.rdb").mkdir()
            self.assertRaisesRegex(Reply, "Errors trying to SHUTDOWN", client, "SHUTDOWN", "SAVE")
            while b"READY=1" not in manager.recv(999):
                pass
            self.assertIn(b"STOPPING=1", manager.recv(999))
            self.assertIn(b"save has failed", manager.recv(999))

    def test_closed_standard_descriptors_are_not_reused(self):
        process = self.launch("-c", 'exec "$@" <&- >&- 2>&-', "-", case.programs["server"], "--defaults", "valkey", "--port", self.port,
                              program="sh")
        self.connect()
        self.assertEqual({os.readlink(f"/proc/{process.pid}/fd/{number}") for number in range(3)}, {"/dev/null"})

    def test_every_info_field_of_valkey_is_there_or_listed_as_missing(self):
        ours = info(self.fleet.ours(cluster_enabled="no"))
        theirs = info(self.fleet.redis(program=case.valkey(), cluster_enabled="no"))
        page = (pathlib.Path(case.HERE).parents[1] / "tools/manual/server/differences.md").read_text()
        listed = page.split("## Missing INFO fields")[1].split("##")[0].split("`")[1::2]
        missing = [name for name in theirs.keys() - ours.keys() if not name.startswith("errorstat_")]
        self.assertEqual([name for name in missing if not any(fnmatch.fnmatch(name, pattern) for pattern in listed)], [])

    def test_the_kernel_gets_backlog_and_cpus(self):
        cpu = min(os.sched_getaffinity(0))
        server = self.fleet.ours(cluster_enabled="no", tcp_backlog=77, server_cpulist=cpu)
        self.assertEqual(self.run_program("ss", "-Hltn", f"sport = {server.port}").split()[2], "77")
        self.assertEqual(os.sched_getaffinity(server.process.pid), {cpu})

    def test_maxclients_cannot_exceed_the_descriptors(self):
        self.launch("-c", 'ulimit -n 256 && exec "$@"', "-", case.programs["server"], "--defaults", "valkey", "--port", self.port,
                    program="sh")
        self.assertRaisesRegex(Reply, "try with 224", self.connect(), "CONFIG", "SET", "maxclients", 5000)

    def test_the_bus_takes_only_the_descriptors_that_its_nodes_need(self):
        def capacity():
            with contextlib.ExitStack() as stack:
                for count in itertools.count():
                    try:
                        stack.enter_context(contextlib.closing(Client(self.port)))("PING")
                    except (Reply, ConnectionError):
                        # A node can join even now.
                        other = self.fleet.ours()
                        client("CLUSTER", "MEET", other.address, other.port)
                        until(lambda: other.id in client("CLUSTER", "NODES"), "the nodes to meet")
                        break
            until(lambda: info(client)["connected_clients"] == "1", "the clients to be gone")
            return count + 1
        self.launch("-c", 'ulimit -n 256 && exec "$@"', "-", case.programs["server"], "--port", self.port, "--bind", "127.0.0.1",
                    "--maxclients", 224, program="sh")
        client = self.connect()
        self.assertEqual(client("CONFIG", "GET", "maxclients")[1], "224")
        self.assertEqual(capacity(), 190)
        # A handshake that is still open counts as a node.
        self.assertIn(capacity(), (186, 188))
        self.assertEqual(info(client)["rejected_connections"], "2")

    def test_a_relative_unix_socket_in_a_deep_directory(self):
        deep = self.home / ("d" * 120)
        deep.mkdir()
        process = self.launch("--defaults", "valkey", "--port", self.port, "--dir", deep, "--unixsocket", "s", "--unixsocketperm", 600)
        self.connect()
        self.assertEqual(self.redis_cli("-s", "s", "PING", cwd=deep), "PONG\n")
        self.assertEqual((deep / "s").stat().st_mode & 0o777, 0o600)
        self.assertEqual(os.readlink(f"/proc/{process.pid}/cwd"), str(self.home))
        process.terminate()
        self.assertEqual([process.wait(PATIENCE), (deep / "s").exists()], [0, False])

    def test_sigterm_may_be_repeated_while_the_last_save_fails(self):
        server = self.fleet.ours(cluster_enabled="no", save="3600 1")
        server("SET", "key", 1)
        obstacle = pathlib.Path(server.directory, "dump.rdb")
        obstacle.mkdir()
        while server.process.poll() is None:
            server.process.terminate()
            if obstacle.is_dir() and server.log().count("can't exit") >= 20:
                obstacle.rmdir()
        self.assertEqual(server.process.returncode, 0)
        server.start()
        self.assertEqual(server("GET", "key"), "1")

    def test_deleted_keys_give_their_memory_back(self):
        server = self.fleet.ours(cluster_enabled="no")
        if info(server)["allocator_allocated"] == "0":
            self.skipTest("this build has no jemalloc")
        for command in ("'SET', i, string.rep('x', i % 10 == 0 and 2000 or 300)", "'DEL', i % 200000"):
            server("EVAL", f"for i = 1, 200000 do redis.call({command}) end", 0)
        until(lambda: memory_kb(server, "VmRSS") < memory_kb(server, "VmHWM") / 3, "resident memory to fall")

    def test_a_slow_upload_and_a_monitor_are_not_idle(self):
        server = self.fleet.ours(cluster_enabled="no")
        upload, monitor, idle = (self.connect(server.port) for _ in range(3))
        monitor("MONITOR")
        upload.send_bytes(b"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$9999\r\n")
        idle("CONFIG", "SET", "timeout", 3)
        while info(server)["connected_clients"] == "4":
            upload.send_bytes(b"x")
            time.sleep(0.1)
        self.assertEqual(info(server)["connected_clients"], "3")
        self.assertRaises(ConnectionError, idle, "PING")


class Gossip(DropIn):
    """Each test compares configured nodes with one that has the default, so it does not depend on the machine's speed."""

    def cluster(self, size, name, value, **options):
        """Returns three nodes that got the directive from a file, an argument and CONFIG SET, and one node without it."""
        def start(**more):
            # An explicit timeout leaves out the fleet's own ping interval.
            return self.fleet.ours(timeout_ms=3600000, **options, **more)
        file = self.home / "server.conf"
        file.write_text(f"{name} {value}\n")
        nodes = [start(config_file=file), start(**{name: value}), *(start() for _ in range(size - 2))]
        nodes[2]("CONFIG", "SET", name, value)
        for one, other in itertools.combinations(nodes, 2):
            one("CLUSTER", "MEET", other.address, other.port)
        until_agree(nodes, "the nodes to meet")
        for node in nodes:
            node("CONFIG", "RESETSTAT")
        return nodes[:3], nodes[3]

    def test_ping_interval(self):
        def pings(node):
            return int(node.info().get("cluster_stats_messages_ping_sent", 0))
        configured, default = self.cluster(4, "cluster-ping-interval", 1)
        until(lambda: min(map(pings, configured)) > 3 * pings(default) + 20, "more frequent pings")

    def test_gossip_percentage(self):
        def message_bytes(node):
            until(lambda: int(node.info()["cluster_stats_messages_sent"]) >= 50, "enough messages for an average")
            stats = node.info()
            return int(stats["cluster_stats_bytes_sent"]) / int(stats["cluster_stats_messages_sent"])
        # With seven nodes, a message has up to five gossip entries instead of three.
        entry_bytes = 104
        configured, default = self.cluster(7, "cluster-message-gossip-perc", 100, cluster_ping_interval=1)
        until(lambda: min(map(message_bytes, configured)) > message_bytes(default) + entry_bytes, "larger messages")


class Replicas(DropIn):
    def test_sentinel_sees_what_a_replica_announces(self):
        primary = self.fleet.ours(cluster_enabled="no", min_replicas_to_write=1)
        replica = self.fleet.ours(cluster_enabled="no", replicaof=f"127.0.0.1 {primary.port}", replica_priority=7, replica_announced="no",
                                  replica_announce_ip="replica.example", replica_announce_port=1234)
        until(lambda: info(primary)["min_slaves_good_slaves"] == "1", "the replica")
        self.assertRegex(info(primary)["slave0"], "^ip=replica.example,port=1234,")
        self.assertEqual([info(replica)[field] for field in ("slave_priority", "replica_announced", "server_mode")],
                         ["7", "0", "standalone"])
        until(lambda: info(replica)["master_link_status"] == "up", "the link")
        self.assertRegex(replica("CLIENT", "LIST", "TYPE", "master"), f"addr=127.0.0.1:{primary.port} .* flags=MH ")
        primary("SET", "k", 1, "EX", 1000)
        self.assertRegex(info(primary)["db0"], r"avg_ttl=(1000000|9\d{5}),")

    def test_a_replica_gets_the_writes_of_a_transaction_that_changes_the_role_twice(self):
        primary, other = self.fleet.ours(cluster_enabled="no"), self.fleet.ours(cluster_enabled="no")
        replica = self.fleet.ours(cluster_enabled="no", replicaof=("127.0.0.1", str(primary.port)))
        follow = ("REPLICAOF", "127.0.0.1", other.port)

        def in_sync():
            ours, theirs = info(primary), info(replica)
            return theirs["master_link_status"] == "up" and all(ours[f] == theirs[f] for f in ("master_replid", "master_repl_offset"))
        for key, steps in (("before", [("SET", "before", 1), follow]), ("after", [follow, ("SET", "after", 1)])):
            until(in_sync, "the link")
            for words in (("MULTI",), *steps, ("REPLICAOF", "NO", "ONE"), ("SET", "last", key), ("EXEC",)):
                primary(*words)
            until(in_sync, "the last write")
            self.assertEqual(replica("GET", key), "1")

    def test_a_full_sync_is_compressed(self):
        primary = self.fleet.ours(cluster_enabled="no")
        primary("SET", "k", "text" * 250_000)
        replica = self.fleet.ours(cluster_enabled="no", replicaof=("127.0.0.1", str(primary.port)))
        until(lambda: info(replica)["master_link_status"] == "up", "the full sync")
        self.assertEqual(replica("GET", "k"), "text" * 250_000)
        self.assertLess(int(info(replica)["total_net_repl_input_bytes"]), 100_000)

    def test_redis_loads_large_values_that_were_saved_in_steps(self):
        primary = self.fleet.ours(cluster_enabled="no", enable_debug_command="yes", maxmemory_policy="allkeys-lru")
        primary("EVAL", """for i = 1, 30000 do
                             redis.call('APPEND', 'text', 'piece ' .. i) redis.call('RPUSH', 'list', 'element ' .. i)
                             redis.call('ZADD', 'zset', i, i) redis.call('XADD', 'stream', i, 'f', i)
                           end""", 0)
        replica = self.fleet.redis(cluster_enabled="no", enable_debug_command="yes", replicaof=("127.0.0.1", str(primary.port)))
        until(lambda: info(replica)["master_link_status"] == "up", "the full sync")
        self.assertEqual(replica("DEBUG", "DIGEST"), primary("DEBUG", "DIGEST"))

    def test_a_flushed_slot_stays_empty_on_the_replica_and_after_a_restart(self):
        primary, replica = (self.fleet.ours(appendonly="yes") for _ in range(2))
        self.fleet.form([primary], [replica])
        self.fleet.attach(replica, primary, [primary, replica])
        primary("EVAL", "for i = 1, 11000 do redis.call('SET', '{a}' .. i, i) end", 1, "{a}")
        primary("CLUSTER", "FLUSHSLOT", 15495)
        primary("SET", "stays", 1)
        self.assertEqual(primary("WAIT", 1, 0), 1)
        self.assertEqual(replica("DBSIZE"), 1)
        self.assertIn("cmdstat_cluster|flushslot", replica("INFO", "commandstats"))
        for server in (replica, primary):
            server.stop()
        primary.start()
        self.assertEqual(primary("DBSIZE"), 1)


if __name__ == "__main__":
    case.main()
