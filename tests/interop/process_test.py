#!/usr/bin/env python3
"""The server as a process: what the process list shows of it, and the report after a stack overflow.

usage: process_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import pathlib
import re
import signal
import subprocess

import case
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
