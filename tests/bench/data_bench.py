#!/usr/bin/env python3
"""gossamer-server beside other servers, in turn and on one machine: full syncs, saves and restarts of many keys.

usage: data_bench.py <gossamer-server> [--peer NAME=PROGRAM]... [--keys N] [--rounds N] [--only-saves]

Keys have 16 bytes, values 64. A full sync counts from REPLICAOF until the replica has all keys; a restart from the start of the
process until it answers with all of them; the pause of a save is the longest answer to one of the GETs that a client sends twice a
millisecond while BGSAVE runs, without those in which the host of a virtual machine took a processor away. Each round gives every
server the same; ratios are those of one round, peer to ours.
"""

import argparse
import contextlib
import itertools
import os
import socket
import statistics
import subprocess
import sys
import tempfile
import time

import server_bench

WORK = ("full sync", "BGSAVE", "longest GET during BGSAVE", "restart")


def stolen_ticks() -> int:
    """How often the host has run something else on this machine's processors."""
    with open("/proc/stat", encoding="ascii") as stat:
        return int(stat.readline().split()[8])


def free_port(skip: int = 0) -> int:
    """Below the ports of outgoing connections, so that none of them takes it while the server restarts. Passes over `skip` free ones."""
    for port in range(20000 + os.getpid() % 10000, 32768):
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            if (skip := skip - 1) < 0:
                return port
    sys.exit("no free port below 32768")


class Server:
    """One server outside of a cluster, which can be started again."""

    def __init__(self, program: str, directory: str) -> None:
        self.port = free_port()
        os.makedirs(directory)
        self._words = [program, "--port", str(self.port), "--bind", "127.0.0.1", "--dir", directory, "--save", "",
                       "--cluster-enabled", "no", "--repl-diskless-sync-delay", "0", "--logfile", os.path.join(directory, "log")]
        self.start()

    def start(self) -> None:
        """Returns when it answers."""
        self._process = subprocess.Popen(self._words, stdout=subprocess.DEVNULL)
        while not self.ask("PING").startswith(b"+PONG"):
            if self._process.poll() is not None:
                sys.exit(f"{self._words[0]} exited with {self._process.returncode} instead of serving port {self.port}")
            time.sleep(0.002)

    def connect(self) -> socket.socket:
        """A connection for one's own use."""
        return socket.create_connection(("127.0.0.1", self.port))

    def ask(self, *words: str) -> bytes:
        """The first bytes of the reply; nothing when it does not answer."""
        try:
            with self.connect() as client:
                client.sendall(" ".join(words).encode() + b"\r\n")
                return client.recv(1 << 16)
        except OSError:
            return b""

    def has(self, keys: int) -> bool:
        """Whether it has so many keys."""
        return self.ask("DBSIZE") == b":%d\r\n" % keys

    def save(self) -> tuple[float, float]:
        """Seconds that BGSAVE takes, and the longest GET meanwhile."""
        longest = 0.0
        with self.connect() as client:
            began = time.monotonic()
            # A server that forks holds up the first answers.
            request = b"BGSAVE\r\n"
            for count in itertools.count():
                stolen, sent = stolen_ticks(), time.monotonic()
                client.sendall(request)
                client.recv(1000)
                now = time.monotonic()
                if stolen_ticks() == stolen:
                    longest = max(longest, now - sent)
                request = b"GET key:000000000007\r\n"
                if count % 100 == 99 and b"rdb_bgsave_in_progress:0" in self.ask("INFO", "persistence"):
                    return now - began, longest
                time.sleep(0.0005)

    def restart(self, keys: int) -> float:
        """Seconds until it has its keys again."""
        self.ask("SHUTDOWN", "SAVE")
        self._process.wait()
        began = time.monotonic()
        self.start()
        while not self.has(keys):
            time.sleep(0.002)
        return time.monotonic() - began

    def end(self) -> None:
        """Kills it."""
        self._process.kill()
        self._process.wait()


def measure(program: str, keys: int, only_saves: bool) -> dict[str, float]:
    """The seconds of what stands in WORK."""
    with tempfile.TemporaryDirectory() as directory:
        primary = Server(program, os.path.join(directory, "primary"))
        replica = Server(program, os.path.join(directory, "replica"))
        took = {}
        try:
            server_bench.fill(primary.port, keys)
            if not only_saves:
                began = time.monotonic()
                replica.ask("REPLICAOF", "127.0.0.1", str(primary.port))
                while not replica.has(keys):
                    time.sleep(0.002)
                took["full sync"] = time.monotonic() - began
            replica.end()
            took["BGSAVE"], took["longest GET during BGSAVE"] = primary.save()
            if not only_saves:
                took["restart"] = primary.restart(keys)
            return took
        finally:
            for server in (primary, replica):
                server.end()


def main() -> int:
    """Runs all rounds and prints the table."""
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0])
    parser.add_argument("program")
    parser.add_argument("--peer", action="append", default=[], metavar="NAME=PROGRAM", help="another server; default: redis-server")
    parser.add_argument("--keys", type=int, default=1000000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only-saves", action="store_true")
    arguments = parser.parse_args()
    programs = {"gossamer": arguments.program}
    for peer in arguments.peer or ["redis 7.0=redis-server"]:
        name, _, program = peer.partition("=")
        programs[name] = program
    results: dict[str, list[dict[str, float]]] = {name: [] for name in programs}
    for round_ in range(arguments.rounds):
        for name in list(programs) if round_ % 2 == 0 else list(programs)[::-1]:
            results[name].append(measure(programs[name], arguments.keys, arguments.only_saves))
    print(f"| {arguments.keys} keys | ours | peer | its | times ours |\n|---|---|---|---|---|")
    for work in (work for work in WORK if work in results["gossamer"][0]):
        mine = [row[work] for row in results["gossamer"]]
        for name, rows in results.items():
            if name == "gossamer":
                continue
            ratio = [its[work] / own for own, its in zip(mine, rows)]
            print(f"| {work} | {statistics.median(mine) * 1000:.0f} ms | {name} | "
                  f"{statistics.median(row[work] for row in rows) * 1000:.0f} ms | "
                  f"{server_bench.with_interval(ratio)} |")
    return 0


if __name__ == "__main__":
    sys.exit(main())
