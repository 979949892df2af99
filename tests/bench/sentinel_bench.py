#!/usr/bin/env python3
"""Compares Sentinel's failover times in the simulator with those of real processes, and a group's cost with that of a cluster.

Three servers and three Sentinels run, and the primary is killed. The kills are spread over the period of Sentinel's INFO requests.
"""

import argparse
import contextlib
import datetime
import json
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Mapping

from app_bench import measure

DOWN_AFTER_MS = 5000
INFO_PERIOD_S = 10
EVENTS = {"sdown": "+sdown master", "odown": "+odown", "elected": "+elected-leader", "promoted": "+promoted-slave"}
GROUP = {"sentinel": {"config": {"down-after-milliseconds": DOWN_AFTER_MS}}}
CLUSTER = {"cluster": {"shards": 3, "config": {"cluster-node-timeout": f"{DOWN_AFTER_MS}ms"}}}


def command_of(arguments: argparse.Namespace, work: pathlib.Path, topology: Mapping[str, object], kill_ms: int) -> list[str]:
    scenario = {"version": 2, "name": "kill", **topology, "workload": {"clients": 1, "rate": 20}, "duration": "60s",
                "timeline": [{"at": f"{kill_ms}ms", "fault": "kill", "target": {"node": 0}}]}
    (work / "kill.json").write_text(json.dumps(scenario))
    return [arguments.simulator, "run", str(work / "kill.json"), "--binary", arguments.server, "--json", "--seed", str(kill_ms)]


def simulated_times_s(arguments: argparse.Namespace, work: pathlib.Path, delay_s: float) -> list[float]:
    done = subprocess.run(command_of(arguments, work, GROUP, round(15000 + 1000 * delay_s)), capture_output=True, check=True)
    failover = json.loads(done.stdout)["group"]["failovers"][0]
    return [(failover[f"{name}_at_us"] - failover["down_at_us"]) / 1e6 for name in EVENTS]


def wait_for(condition: Callable[[], bool]) -> None:
    deadline_s = time.monotonic() + 400
    while not condition():
        if time.monotonic() > deadline_s:
            sys.exit("the real Sentinels made no progress for 400 s")
        time.sleep(0.1)


def real_times_s(arguments: argparse.Namespace, work: pathlib.Path, delay_s: float) -> list[float]:
    with contextlib.ExitStack() as stack:
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=work)))

        def start(index: int, lines: list[str], *options: str) -> subprocess.Popen[bytes]:
            file = work / f"{index}.conf"
            file.write_text("\n".join([f"port {arguments.port + index}", "bind 127.0.0.1", f"logfile {index}.log", *lines, ""]))
            process = stack.enter_context(subprocess.Popen([arguments.server, file, *options], cwd=work))
            stack.callback(process.kill)
            return process

        def logged(text: str) -> list[float]:
            stamps = re.findall(rf"^\S+ (.*) . {re.escape(text)}", "".join(log.read_text() for log in work.glob("*.log")), re.MULTILINE)
            return [datetime.datetime.strptime(stamp, "%d %b %Y %H:%M:%S.%f").timestamp() for stamp in stamps]

        primary = start(0, ["repl-diskless-sync-delay 0"])
        for index in (1, 2):
            start(index, [f"replicaof 127.0.0.1 {arguments.port}", f"dbfilename {index}.rdb"])
        wait_for(lambda: len(logged("Synchronization with replica")) == 2)
        for index in (3, 4, 5):
            start(index, [f"sentinel monitor m 127.0.0.1 {arguments.port} 2", f"sentinel down-after-milliseconds m {DOWN_AFTER_MS}"],
                  "--sentinel")
        wait_for(lambda: len(logged("+sentinel ")) == 6)
        time.sleep(delay_s)
        killed_s = time.time()
        primary.kill()
        wait_for(lambda: bool(logged(EVENTS["promoted"])))
        return [min(logged(text)) - killed_s for text in EVENTS.values()]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("simulator")
    parser.add_argument("--server", default="/usr/bin/redis-server", help="Valkey or Redis (default: %(default)s)")
    parser.add_argument("--runs", type=int, default=20)
    parser.add_argument("--port", type=int, default=23500, help="the first of six (default: %(default)s)")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        work = pathlib.Path(directory)
        print(f"{'median (range), s':18}" + "".join(f"{name:>22}" for name in EVENTS))
        for name, times_s in (("real", real_times_s), ("simulated", simulated_times_s)):
            columns = zip(*(times_s(arguments, work, INFO_PERIOD_S * run / arguments.runs) for run in range(arguments.runs)))
            cells = (f"{statistics.median(one):.2f} ({min(one):.2f} to {max(one):.2f})" for one in columns)
            print(f"{name:18}" + "".join(f"{cell:>22}" for cell in cells), flush=True)
        group_s, cluster_s = (min(measure(command_of(arguments, work, topology, 20000))[0] for _ in range(3))
                              for topology in (GROUP, CLUSTER))
        print(f"A virtual minute takes {group_s:.2f} s of CPU time, {group_s / cluster_s:.2f} times that of a cluster of six nodes.")


if __name__ == "__main__":
    main()
