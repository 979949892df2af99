"""What the benchmarks of operations share: servers on loopback, a client, and the command line."""

import argparse
import contextlib
import os
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from typing import Any

import data_bench


def encode(arguments: Iterable[object]) -> bytes:
    """A request. Like the strings in replies, an argument has one character for each byte."""
    parts = [str(argument).encode("latin-1") for argument in arguments]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)


class Client:
    """A connection that speaks RESP2. An error reply raises RuntimeError."""

    def __init__(self, port: int, pid: int = 0) -> None:
        self.port = port
        self.pid = pid
        self._socket = socket.create_connection(("127.0.0.1", port))
        self._file = self._socket.makefile("rb")

    def _read(self) -> Any:
        line = self._file.readline()
        kind, text = line[:1], line[1:-2].decode()
        if kind in (b"-", b""):
            raise RuntimeError(text or "the server closed the connection")
        if kind == b"$":
            return None if text == "-1" else self._file.read(int(text) + 2)[:-2].decode("latin-1")
        if kind == b"*":
            return [self._read() for _ in range(int(text))]
        return int(text) if kind == b":" else text

    def __call__(self, *words: object) -> Any:
        return self.pipeline([words])[0]

    def pipeline(self, commands: Iterable[Iterable[object]]) -> list[Any]:
        """Sends all commands before it reads their replies."""
        requests = [encode(words) for words in commands]
        self._socket.sendall(b"".join(requests))
        return [self._read() for _ in requests]

    def discard_replies(self, requests: bytes) -> None:
        """Sends encoded requests and waits for their replies, without the cost of parsing them."""
        self._socket.sendall(requests + encode(("ECHO", "end of replies")))
        tail = b""
        while not tail.endswith(b"end of replies\r\n"):
            received = self._socket.recv(1 << 18)
            if not received:
                raise RuntimeError("the server closed the connection")
            tail = tail[-20:] + received[-20:]

    def info(self, field: str) -> str:
        """The value of a field of INFO."""
        return str(dict(line.split(":", 1) for line in self("INFO").splitlines() if ":" in line)[field])

    def repeat(self, first: int, last: int, body: str) -> None:
        """Runs Lua statements for each `i` from `first` to `last`, in scripts that are short enough not to be reported as busy."""
        for at in range(first, last + 1, 50000):
            self("EVAL", f"for i = {at}, {min(at + 49999, last)} do {body} end", 0)

    def close(self) -> None:
        self._file.close()
        self._socket.close()


@contextlib.contextmanager
def server(program: str, *options: object, slots: int = 0) -> Iterator[Client]:
    """Starts a server and yields a client of it. With `slots` it is a cluster node that owns so many."""
    port, bus_port = data_bench.free_port(), data_bench.free_port(skip=1)
    with tempfile.TemporaryDirectory() as directory:
        words = [program, "--port", port, "--bind", "127.0.0.1", "--dir", directory, "--save", "", "--repl-diskless-sync-delay", 0,
                 "--cluster-enabled", "yes" if slots else "no", "--cluster-port", bus_port, "--cluster-require-full-coverage", "no",
                 "--logfile", os.path.join(directory, "log"), *options]
        with subprocess.Popen([str(word) for word in words]) as process:
            try:
                with contextlib.closing(connect(process, port)) as client:
                    if slots:
                        client("CLUSTER", "ADDSLOTSRANGE", 0, slots - 1)
                    while slots and "cluster_state:ok" not in client("CLUSTER", "INFO"):
                        time.sleep(0.05)
                    yield client
            finally:
                process.kill()


def connect(process: "subprocess.Popen[bytes]", port: int) -> Client:
    """Waits until the server has loaded its data."""
    while process.poll() is None:
        with contextlib.suppress(OSError):
            client = Client(port, process.pid)
            if client.info("loading") == "0":
                return client
            client.close()
        time.sleep(0.01)
    sys.exit(f"the server exited with {process.returncode} instead of serving port {port}")


def parse(description: str | None, size: int, meaning: str) -> tuple[dict[str, str], argparse.Namespace]:
    """Returns the programs by name, ours first, and the other arguments."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="gossamer-server")
    parser.add_argument("--peer", action="append", default=[], metavar="NAME=PROGRAM", help="another server; default: redis-server")
    parser.add_argument("--size", type=int, default=size, help=f"{meaning}; default: {size}")
    parser.add_argument("--only", default="", metavar="REGEX", help="the rows to measure")
    arguments = parser.parse_args()
    peers = dict(peer.split("=", 1) for peer in arguments.peer or ["redis 7.0=redis-server"])
    return {"gossamer": arguments.program, **peers}, arguments


def print_row(*cells: object, heading: bool = False) -> None:
    """Prints a line of a Markdown table."""
    print("| " + " | ".join(map(str, cells)) + " |" + ("\n" + "|---" * len(cells) + "|" if heading else ""), flush=True)
