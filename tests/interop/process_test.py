#!/usr/bin/env python3
"""The server as a process: what the process list shows of it, its files, refused resources, renamed commands and crashes.

usage: process_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import errno
import pathlib
import re
import resource
import shutil
import signal
import subprocess
import sys

import case
from machine_faults import faulty_machine
from servers import PATIENCE, Client, Reply, free_ports, until

SOURCES = pathlib.Path(case.HERE).parents[1] / "tools/gossamer_server"


class Process(case.Case):
    def start(self, *arguments, before=()):
        """Starts a server with exactly these arguments first, and returns a client."""
        self.port = free_ports(1)[0]
        self.log = pathlib.Path(self.directory, f"{self.port}.log")
        self.common = ["--port", str(self.port), "--bind", "127.0.0.1", "--cluster-enabled", "no", "--logfile", str(self.log)]
        self.process = subprocess.Popen([*before, case.programs["server"], *arguments, *self.common], cwd=self.directory)
        self.addCleanup(self.process.wait)
        self.addCleanup(self.process.kill)
        return self.connect(starts=1)

    def tearDown(self):
        # The servers must be gone before their directory is removed.
        self.doCleanups()
        super().tearDown()

    def connect(self, starts):
        def ready():
            self.assertIsNone(self.process.poll())
            return self.log.exists() and self.log.read_text().count("Ready to accept") == starts
        until(ready, "the server")
        client = Client(self.port)
        self.addCleanup(client.close)
        return client

    def assert_shown(self, *arguments):
        shown = pathlib.Path(f"/proc/{self.process.pid}/cmdline").read_text().split("\0")[:-1]
        self.assertEqual(shown, [case.programs["server"], *arguments, *self.common])


class ProcessList(Process):
    def test_every_spelling_of_a_password(self):
        pathlib.Path(self.directory, "conf").touch()
        for given, password, shown in (
                (["--requirepass", "secret"], "secret", ["--requirepass", "******"]),
                (["--RequirePass", "'a b'"], "a b", ["--RequirePass", "*****"]),
                (["--requirepass secret"], "secret", ["--requirepass ******"]),
                (["-- \t're'quirepass\t\"a b\""], "a b", ["-- \t're'quirepass\t*****"]),
                (["--requirepass", "--port"], "--port", ["--requirepass", "******"]),
                (["--save", "--requirepass", "secret"], "secret", ["--save", "--requirepass", "******"]),
                (["conf", "requirepass", "secret"], "secret", ["conf", "requirepass", "******"]),
                (["conf", "requirepass secret"], "secret", ["conf", "requirepass ******"])):
            with self.subTest(given):
                self.assertEqual(self.start(*given)("AUTH", password), "OK")
                self.assert_shown(*shown)

    def test_every_kind_of_secret(self):
        digest = "#" + "0" * 64
        client = self.start("--masterauth", "one", "--primaryauth", "two", "--primaryuser", "replica", "--tls-key-file-pass", "key",
                            "--tls-client-key-file-pass", "key", "--tls-auth-clients", "no", "--rename-command", "CONFIG", "hidden",
                            "--rename-command KEYS list", "--user", "ann", "on", ">pw", '"\\x3eb"', digest, "~*", "+@all",
                            "--user bob on >pw")
        self.assert_shown("--masterauth", "***", "--primaryauth", "***", "--primaryuser", "replica", "--tls-key-file-pass", "***",
                          "--tls-client-key-file-pass", "***", "--tls-auth-clients", "no", "--rename-command", "CONFIG", "******",
                          "--rename-command *********", "--user", "ann", "on", "***", "*******", "*" * 65, "~*", "+@all",
                          "--user **********")
        self.assertEqual(client("AUTH", "ann", "b"), "OK")
        self.assertEqual(client("hidden", "GET", "primaryauth"), ["primaryauth", "two"])

    def test_a_restart_keeps_the_password_and_hides_it_again(self):
        arguments = ["--enable-debug-command", "yes", "--requirepass"]
        client = self.start(*arguments, "secret")
        client("AUTH", "secret")
        self.assertRaises(ConnectionError, client, "DEBUG", "RESTART")
        client = self.connect(starts=2)
        self.assertRaisesRegex(Reply, "WRONGPASS", client, "AUTH", "******")
        self.assertEqual(client("AUTH", "secret"), "OK")
        self.assert_shown(*arguments, "******")


class Files(Process):
    def contents(self):
        return {file: file.read_bytes() for file in pathlib.Path(self.directory).rglob("*") if file.is_file() and file.suffix != ".log"}

    def test_a_second_server_is_refused_before_it_repairs_the_append_only_file(self):
        self.start("--appendonly", "yes")("SET", "key", 1)
        with open(next(pathlib.Path(self.directory).rglob("*.incr.aof")), "ab") as file:
            file.write(b"*3\r\n$3\r\nSE")
        before = self.contents()
        second = subprocess.run([case.programs["server"], "--appendonly", "yes", *self.common, "--port", str(free_ports(1)[0])],
                                cwd=self.directory, capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(second.returncode, 5)
        self.assertIn("in use by another server", second.stderr)
        self.assertRaisesRegex(Reply, "in use by another server", self.start(), "CONFIG", "SET", "appendonly", "yes")
        self.assertEqual(self.contents(), before)
        self.assertEqual(self.start("--appendonly", "yes", "--appendfilename", "other.aof")("DBSIZE"), 0)

    def test_a_rewrite_of_locked_files_fails_and_is_not_repeated(self):
        self.start("--appendonly", "yes")
        second = self.start()
        self.assertRaisesRegex(Reply, "Can't execute", second, "BGREWRITEAOF")
        self.assertIn("aof_rewrite_scheduled:0", second("INFO", "persistence"))

    def test_the_lock_is_taken_again_after_its_directory_was_removed(self):
        first = self.start("--appendonly", "yes")
        first("CONFIG", "SET", "appendonly", "no")
        shutil.rmtree(pathlib.Path(self.directory, "appendonlydir"))
        first("CONFIG", "SET", "appendonly", "yes")
        until(lambda: "aof_rewrites:1" in first("INFO", "persistence"), "the rewrite")
        self.assertRaisesRegex(Reply, "in use by another server", self.start(), "CONFIG", "SET", "appendonly", "yes")

    def test_new_files_follow_the_umask(self):
        self.start("--appendonly", "yes", before=["sh", "-c", 'umask 077 && exec "$@"', "sh"])("SAVE")
        self.assertEqual({file.stat().st_mode & 0o777 for file in self.contents()}, {0o600})

    def test_a_standalone_server_reserves_no_descriptors_for_a_bus(self):
        client = self.start(before=["sh", "-c", 'ulimit -n 1000 && exec "$@"', "sh"])
        self.assertEqual(client("CONFIG", "GET", "maxclients")[1], "968")


class RefusedResources(Process):
    def setUp(self):
        super().setUp()
        self.faults, environment = faulty_machine(self.directory)
        self.client = self.start(before=["env", *(f"{name}={value}" for name, value in environment.items())])
        self.client("SET", "key", "value")

    def test_a_save_needs_neither_a_thread_nor_a_sync_of_the_directory(self):
        self.faults.threads_fail = self.faults.directory_syncs_fail = 1
        self.assertRaisesRegex(Reply, "cannot start a thread", self.client, "CONFIG", "SET", "io-threads", 2)
        self.client("BGSAVE")
        until(lambda: "rdb_changes_since_last_save:0" in self.client("INFO"), "the save")
        self.assertEqual(self.start()("GET", "key"), "value")

    def test_a_disk_error_during_the_first_rewrite_causes_no_exit(self):
        pid = int(re.search(r"process_id:(\d+)", self.client("INFO"))[1])
        self.client("CONFIG", "SET", "rdb-key-save-delay", 600_000_000, "appendfsync", "always", "appendonly", "yes")
        until(lambda: "current_save_keys_total:0" not in self.client("INFO"), "the snapshot of the rewrite to begin")
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (100_000, resource.RLIM_INFINITY))
        self.client("SET", "large", "x" * 200_000)
        self.assertRaisesRegex(Reply, "^MISCONF", self.client, "SET", "other", 1)
        self.assertEqual(self.client("GET", "key"), "value")

    def test_an_error_of_one_connection_does_not_strand_the_next(self):
        for self.faults.accept_error in (errno.ECONNABORTED, errno.EINTR, errno.EPROTO):
            self.assertEqual(self.connect(starts=1)("GET", "key"), "value")

    def test_a_client_that_cannot_be_watched_is_closed(self):
        self.faults.watch_error = errno.ENOSPC
        self.assertRaises(ConnectionError, self.connect(starts=1), "PING")
        self.assertEqual(self.connect(starts=1)("PING"), "PONG")


class RenamedCommands(Process):
    def setUp(self):
        super().setUp()
        options = ["--hash-seed", "same", "--enable-debug-command", "yes", "--slowlog-log-slower-than", "0"]
        self.usual = self.start(*options)
        self.usual_port = self.port
        names = [name for name in self.usual("COMMAND", "LIST") if "|" not in name]
        self.options = [*options, "--appendonly", "yes", *(part for name in names for part in ("--rename-command", name, "my-" + name))]
        self.client = self.start(*self.options)

    def renamed(self, name, *arguments):
        return self.client("my-" + name, *arguments)

    def test_every_data_command_replies_and_is_replayed_as_under_its_own_name(self):
        sys.path.append(str(pathlib.Path(case.HERE).parent / "bench"))
        from command_rows import FAMILIES
        varying = re.compile(r"RAND|SPOP|TTL|TIME|XINFO|XPENDING|XADD")
        for family in FAMILIES.values():
            self.usual("FLUSHALL")
            self.renamed("FLUSHALL")
            script = f"for i = 1, 10 do {family.add} end"
            self.usual("EVAL", script, 0)
            self.renamed("EVAL", script.replace("call('", "call('my-"), 0)
            for command in re.split(r"[|;]", family.rows.replace("@", "10").replace("%", "5")):
                replies = [send(*command.split()) for send in (self.usual, self.renamed)]
                self.assertEqual(*(map(type, replies) if varying.search(command) else replies), command)
            digest = self.renamed("DEBUG", "DIGEST")
            self.process.kill()
            self.process.wait()
            self.client = self.start(*self.options)
            self.assertEqual(self.renamed("DEBUG", "DIGEST"), digest)

    def test_commands_that_share_an_implementation_stay_apart(self):
        self.assertEqual(self.renamed("SAVE"), "OK")
        self.assertEqual(self.renamed("BGSAVE"), "Background saving started")
        self.assertIn("append only", self.renamed("BGREWRITEAOF"))
        self.assertEqual(self.renamed("REPLCONF", "listening-port", 1), "OK")
        self.assertRaisesRegex(Reply, "requires connected replicas", self.renamed, "FAILOVER")
        for name in ("REPLICAOF", "SLAVEOF"):
            self.assertEqual(self.renamed(name, "127.0.0.1", self.usual_port), "OK")
            self.assertEqual(self.renamed(name, "NO", "ONE"), "OK")

    def test_secrets_stay_hidden(self):
        self.assertNotIn("my-", str(self.renamed("CONFIG", "GET", "*")))
        for name in ("dir", "dbfilename", "lua-enable-insecure-api", "lua-enable-deprecated-api"):
            self.assertRaisesRegex(Reply, "protected config", self.renamed, "CONFIG", "SET", name, "yes")
        monitor = self.connect(starts=1)
        monitor("my-MONITOR")
        for name in ("primaryuser", "masteruser", "primaryauth", "masterauth", "tls-key-file-pass", "tls-alt-key-file-pass",
                     "tls-client-key-file-pass"):
            self.renamed("CONFIG", "SET", name, "secret")
        self.renamed("ACL", "SETUSER", "ann", "on", ">secret", "+@all", "~*")
        self.renamed("HELLO", 2, "SETNAME", "auth", "AUTH", "ann", "secret")
        self.assertRegex(monitor("my-PING"), r'"AUTH" "\(redacted\)" "\(redacted\)"$')
        self.renamed("MIGRATE", "127.0.0.1", self.usual_port, "missing", 0, 1, "AUTH", "secret")
        self.assertNotIn("secret", str(self.renamed("SLOWLOG", "GET", -1)))


class StackOverflow(Process):
    def test_report_from_the_thread_that_runs_scripts(self):
        # The limit is also the size of each thread's stack. This pattern, which scripts may use, needs more.
        client = self.start(before=["sh", "-c", 'ulimit -s 192 && ulimit -c 0 && exec "$@"', "sh"])
        self.assertRaises(ConnectionError, client, "EVAL", "return ('a'):rep(4000):match(('a?'):rep(4000))", 0)
        self.assertEqual(self.process.wait(PATIENCE), -signal.SIGSEGV)
        self.assertRegex(self.log.read_text(), r"(?s)BUG REPORT START.*SIGSEGV received.*STACK TRACE.*BUG REPORT END")

    def test_every_thread_is_started_with_a_signal_stack(self):
        """std::thread may only be declared; StartThread of crash_report.h starts one."""
        started = re.compile(r"std::j?thread(?: \w+)?[({]|\w*thread\w*[({]\[|std::async\b|pthread_create")
        sources = [file for file in SOURCES.rglob("*") if file.suffix in (".cc", ".h") and file.stem != "crash_report"]
        self.assertGreater(len(sources), 20)
        found = [f"{file.name}: {line.strip()}" for file in sources for line in file.read_text().splitlines() if started.search(line)]
        self.assertEqual(found, [])


if __name__ == "__main__":
    case.main()
