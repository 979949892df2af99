#!/usr/bin/env python3
"""Clients on several threads of a gossamer-server: nothing is lost between them, and each sees what concerns it.

usage: threads_test.py <gossamer-server> <gossamer-sim> [unittest arguments]

With a server of the preset `tsan`, RandomTest fails on every report of ThreadSanitizer.
"""

import contextlib
import os
import pathlib
import random
import socket
import threading
from unittest import mock

import case
import data_test
import servers
from servers import Reply, until

THREADS = 4
# New clients go to the threads in turn, so that so many reach each of them.
CLIENTS = 2 * THREADS


def at_once(count, work):
    """Runs work(0) .. work(count - 1) on threads of their own. Fails with the first that fails."""
    failures = []

    def run(number):
        try:
            work(number)
        except Exception as failure:  # noqa: BLE001
            failures.append(failure)
    threads = [threading.Thread(target=run, args=(i,)) for i in range(count)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if failures:
        raise failures[0]


class ThreadsTest(case.Case):
    def alone(self, **options):
        return self.fleet.ours(cluster_enabled="no", io_threads=THREADS, **options)

    def clients(self, server):
        clients = [servers.Client(server.port) for _ in range(CLIENTS)]
        for client in clients:
            self.addCleanup(client.close)
        return clients

    def test_concurrent_increments_are_exact(self):
        server = self.alone()
        rounds, ahead = 100, 50

        def count(number):
            with socket.create_connection(("127.0.0.1", server.port), timeout=servers.PATIENCE) as connection:
                replies = connection.makefile("rb")
                for _ in range(rounds):
                    connection.sendall(b"INCR shared\r\n" * ahead + b"INCR own%d\r\n" % number * ahead)
                    last = [replies.readline() for _ in range(2 * ahead)]
                self.assertEqual(last[-1], b":%d\r\n" % (rounds * ahead))
        at_once(CLIENTS, count)
        self.assertEqual(server("GET", "shared"), str(CLIENTS * rounds * ahead))

    def test_clients_that_announce_a_replica_stay_on_their_threads(self):
        """The data thread polls their output from REPLCONF on, while their own threads write it. ThreadSanitizer checks this."""
        clients = self.clients(self.alone())

        def count(number):
            clients[number]("REPLCONF", "listening-port", 7000 + number)
            self.assertEqual([clients[number]("INCR", number) for _ in range(500)], list(range(1, 501)))
        at_once(len(clients), count)

    def test_monitor_and_client_kill_work_across_threads(self):
        server = self.alone()
        clients = self.clients(server)
        names = [client("CLIENT", "ID") for client in clients]
        self.assertEqual(server("CLIENT", "LIST").count("id="), CLIENTS + 1)
        # Monitors of all threads see the commands of all.
        for client in clients[:THREADS]:
            client("MONITOR")
        for number, client in enumerate(clients[THREADS:]):
            client("SET", f"k{number}", "v")
        for client in clients[:THREADS]:
            seen = [client.read() for _ in range(THREADS)]
            self.assertEqual([line.rsplit('"SET" ', 1)[-1] for line in seen], [f'"k{i}" "v"' for i in range(THREADS)])
        for victim in names[:THREADS]:
            self.assertEqual(server("CLIENT", "KILL", "ID", victim), 1)
        self.assertEqual(server("CLIENT", "LIST").count("id="), CLIENTS + 1 - THREADS)
        for client in clients[:THREADS]:
            with self.assertRaises(ConnectionError):
                client.read()

    def test_a_pause_holds_and_frees_all(self):
        server = self.alone()
        clients = self.clients(server)
        server("CLIENT", "PAUSE", 600000, "WRITE")
        done = []
        threads = [threading.Thread(target=lambda c=client: done.append(c("SET", "k", "v"))) for client in clients]
        for thread in threads:
            thread.start()
        until(lambda: f"blocked_clients:{CLIENTS}" in server("INFO", "clients"), "all to wait")
        self.assertEqual(done, [])
        server("CLIENT", "UNPAUSE")
        for thread in threads:
            thread.join()
        self.assertEqual(done, ["OK"] * CLIENTS)

    def test_replicas_get_what_all_threads_write(self):
        primary = self.alone()
        replica = self.alone()
        redis = self.fleet.redis(cluster_enabled="no")

        def write(number):
            client = servers.Client(primary.port)
            for i in range(500):
                client("SET", f"{number}:{i}", f"{number}.{i}")
                client("INCR", "writes")
            self.assertEqual(client("WAIT", 2, 0), 2)
            client.close()
        for follower in (replica, redis):
            follower("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: primary("INFO", "replication").count("state=online") == 2, "two replicas")
        at_once(CLIENTS, write)
        for follower in (replica, redis):
            self.assertEqual(follower("DBSIZE"), 500 * CLIENTS + 1)
            self.assertEqual(follower("GET", "writes"), str(500 * CLIENTS))
            self.assertEqual(follower("GET", "7:499"), "7.499")


class RandomTest(case.Case):
    """All threads of a node at once: those of clients, the bus, dumps, the disk, and the one that frees memory."""
    COMMANDS = 600  # of each client
    LARGE = 100_000
    TEMPLATES = [*filter(None, data_test.TEMPLATES.splitlines()), "BLPOP l l 0.002", "BZPOPMIN z 0.002", "BLMOVE l l D D 0.002",
                 "XADD {t}x MAXLEN 20 * f v", "XREAD BLOCK 2 STREAMS {t}x $", "PUBLISH news v", "SPUBLISH {t} v", "WATCH k",
                 "EVAL return(redis.call('INCR',KEYS[1])) 1 k", "SELECT [0|1]", "MOVE [k|h] 1", "WAIT 1 2", "CLIENT TRACKING [ON|OFF]"]
    # What concerns all keys or all clients.
    WORLD = ["BGSAVE", "BGREWRITEAOF", "SAVE", "FLUSHALL [ASYNC|SYNC]", "FLUSHDB", "KEYS *", "SCAN 0", "DEBUG DIGEST", "DEBUG RELOAD",
             "INFO everything", "CLIENT LIST", "CLIENT PAUSE 2 WRITE", "CLIENT KILL TYPE replica", "DEBUG CHANGE-REPL-ID", "SCRIPT FLUSH",
             "CONFIG RESETSTAT", "CONFIG SET appendfsync [everysec|no]", "CONFIG SET cluster-node-timeout [60000|70000]",
             "CLUSTER SHARDS", "CLUSTER BUMPEPOCH", "ACL SETUSER other [on|off]"]

    def use(self, port, seed):
        rng = random.Random(seed)
        with contextlib.closing(servers.Client(port)) as client:
            for i in range(self.COMMANDS):
                words = data_test.words_of(rng, rng.choice(self.WORLD if i % 25 == 0 else self.TEMPLATES))
                for one in (["MULTI"], words, words, ["EXEC"]) if i % 25 == 7 else [words]:
                    client.send(*one)
                # An error within an array leaves the rest of that to be read.
                client.send("ECHO", "the end")
                reply = None
                while reply != "the end":
                    with contextlib.suppress(Reply):
                        reply = client.read()
                if i % 50 == 0:
                    # A large value is sent from the keyspace while other threads write over it.
                    client(*rng.choice((("SET", "large"), ("SETRANGE", "large", 0))), str(seed) * self.LARGE)
                    value = client("GET", "large")
                    self.assertTrue(value is None or value == value[0] * self.LARGE)

    def test_replica_and_files_end_with_the_same_data(self):
        self.enterContext(mock.patch.dict(os.environ, TSAN_OPTIONS=f"log_path={self.directory}/race"))
        nodes = [self.fleet.ours(io_threads=THREADS, appendonly="yes", enable_debug_command="yes", cluster_databases=2,
                                 notify_keyspace_events="KEA", save="", activedefrag="yes", active_defrag_ignore_bytes=1) for _ in range(2)]
        primary, replica = nodes
        self.fleet.form([primary], [replica])
        self.fleet.attach(replica, primary, nodes)
        for node in nodes:
            self.enterContext(contextlib.closing(servers.Client(node.port)))("PSUBSCRIBE", "*")
        at_once(CLIENTS, lambda seed: self.use(primary.port, seed))
        # Nothing may expire between two digests, and each node keeps its own count of a HyperLogLog.
        for database in (0, 1):
            primary("SELECT", database)
            for key in primary("KEYS", "*"):
                primary("DEL" if key.startswith("{t}H") else "PERSIST", key)
        primary("SET", "last", 1)
        digest = primary("DEBUG", "DIGEST")
        until(lambda: replica("DEBUG", "DIGEST") == digest, "the replica to have the same")
        primary("DEBUG", "LOADAOF")
        self.assertEqual(primary("DEBUG", "DIGEST"), digest)
        codes = [node.stop() for node in nodes]
        if reports := [path.read_text() for path in pathlib.Path(self.directory).glob("race.*")]:
            self.fail("\n".join(reports))
        self.assertEqual(codes, [0, 0])


if __name__ == "__main__":
    case.main()
