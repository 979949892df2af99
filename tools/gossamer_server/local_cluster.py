#!/usr/bin/env python3
"""A cluster of three primaries and three replicas on this machine, to try things on.

`start` makes it, or starts those nodes again that are down, with the data that they had. Each node has a folder with its
`log` and its process id in `pid`.
"""

import argparse
import pathlib
import signal
import subprocess
import sys
import time
from typing import List, Optional

SHARDS = 3
PATIENCE_S = 60


def ask(port: int, *words: str) -> str:
    """What a node answers; nothing where none does."""
    said = subprocess.run(["redis-cli", "-p", str(port), *words], capture_output=True, text=True, check=False)
    return said.stdout.strip() if said.returncode == 0 else ""


def running_pid(folder: pathlib.Path, port: int) -> Optional[int]:
    """The process of the node in `folder`. Its own word counts, as a process id may belong to another program by now."""
    fields = dict(line.split(":", 1) for line in ask(port, "info", "server").splitlines() if ":" in line)
    pid = fields.get("process_id", "").strip()
    try:
        return int(pid) if pid == (folder / "pid").read_text(encoding="ascii").strip() else None
    except (OSError, ValueError):
        return None


def wait_until(what: str, ports: List[int], *words: str, holds: str) -> None:
    end = time.monotonic() + PATIENCE_S
    for port in ports:
        while holds not in ask(port, *words):
            if time.monotonic() > end:
                raise SystemExit(f"port {port} does not {what}: see its log")
            time.sleep(0.1)


def start_node(program: str, folder: pathlib.Path, port: int, timeout_ms: int) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    words = [program, "--port", str(port), "--dir", str(folder), "--bind", "127.0.0.1", "--cluster-enabled", "yes",
             "--cluster-node-timeout", str(timeout_ms), "--logfile", str(folder / "log")]
    with open(folder / "output", "wb") as output:
        process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
    (folder / "pid").write_text(f"{process.pid}\n", encoding="ascii")


def start(arguments: argparse.Namespace, ports: List[int]) -> None:
    for i, port in enumerate(ports):
        folder = arguments.dir / str(port)
        if running_pid(folder, port) is not None:
            continue
        if ask(port, "ping"):
            raise SystemExit(f"port {port} is used by another server; choose other ports with --port")
        start_node(arguments.replicas or arguments.server if i >= SHARDS else arguments.server, folder, port,
                   arguments.node_timeout)
    wait_until("answer", ports, "ping", holds="PONG")
    if "cluster_slots_assigned:0" in ask(ports[0], "cluster", "info"):
        nodes = [f"127.0.0.1:{port}" for port in ports]
        made = subprocess.run(["redis-cli", "--cluster", "create", *nodes, "--cluster-replicas", "1", "--cluster-yes"],
                              capture_output=True, text=True, check=False)
        if made.returncode != 0:
            raise SystemExit(made.stdout + made.stderr)
    wait_until("see a whole cluster", ports, "cluster", "info", holds="cluster_state:ok")
    for port in ports:
        if "role:slave" in ask(port, "info", "replication"):
            wait_until("follow its primary", [port], "info", "replication", holds="master_link_status:up")
    print(f"ports {ports[0]} to {ports[-1]}, files in {arguments.dir}\n"
          f"  redis-cli -c -p {ports[0]} set greeting hello\n"
          f"  kill -9 $(cat {arguments.dir}/{ports[0]}/pid)        # a primary; then: start again")


def stop(arguments: argparse.Namespace, ports: List[int]) -> None:
    for port in ports:
        if running_pid(arguments.dir / str(port), port) is not None:
            ask(port, "shutdown")


def main() -> None:
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    parser = argparse.ArgumentParser(prog="tools/dev cluster", description="Six servers with data, on this machine.")
    parser.add_argument("what", choices=("start", "stop"), nargs="?", default="start")
    parser.add_argument("--server", default="gossamer-server", help="the program of the primaries")
    parser.add_argument("--replicas", metavar="PROGRAM", help="another one for the replicas: valkey-server, redis-server")
    parser.add_argument("--port", type=int, default=7001, help="the first of six (7001)")
    parser.add_argument("--dir", type=pathlib.Path, default=pathlib.Path("build/cluster"), help="for files (build/cluster)")
    parser.add_argument("--node-timeout", type=int, default=2000, metavar="MS", help="cluster-node-timeout (2000)")
    arguments = parser.parse_args()
    arguments.dir = arguments.dir.absolute()
    ports = [arguments.port + i for i in range(2 * SHARDS)]
    try:
        (start if arguments.what == "start" else stop)(arguments, ports)
    except OSError as error:
        sys.exit(f"{error.filename or 'redis-cli'}: {error.strerror}")


if __name__ == "__main__":
    main()
