#!/usr/bin/env python3
"""A planted bug is still caught after harmless additions to its scenario: read-only commands, raised limits, or an earlier fault that
was repaired. The scenarios are those in tests/fuzz/planted, and the shipped ones with a workload that violate an invariant with their bug.

An addition changes the schedule, so that a run can miss a race. Such a run is repeated with other additions, and the rarest races may
stay hidden. But no run that misses its bug may have an exemption that the addition has caused.

usage: padded_findings_test.py PROGRAM [SEED], from the root of the repository.
"""

import concurrent.futures
import json
import pathlib
import random
import re
import subprocess
import sys
import tempfile

TRIES = 6
MOST_HIDDEN = 0.08
# An earlier fault has this long to be repaired, which is more than 4 T + 10 s in all these scenarios.
SHIFT_S = 100
READ_ONLY = ["CONFIG GET cluster-data-check-timeout", "CONFIG GET appendonly", "CONFIG GET sync-replication", "CONFIG GET maxmemory*",
             "CONFIG GET repl-timeout", "COMMAND INFO flushall", "COMMAND DOCS del", "ECHO FLUSHALL", "ECHO DEBUG", "CLUSTER INFO",
             "CLIENT LIST", "ACL WHOAMI", "MEMORY DOCTOR", "EXISTS other"]
RAISED = {"maxclients": "20000", "maxmemory": "64gb", "repl-timeout": "600", "proto-max-bulk-len": "2gb",
          "client-query-buffer-limit": "2gb", "shutdown-timeout": "60"}
REPAIRED = ["for: 300ms, fault: pause", "for: 300ms, fault: partition", "for: 300ms, fault: disk-stall", "for: 300ms, fault: kill",
            "action: restart, with_sync_conf: false"]
UNITS_S = {"ms": 0.001, "s": 1, "m": 60}


def with_items(text, items):
    lines = "".join(f"  - {{{item}}}\n" for item in items)
    return text.replace("\ntimeline:\n", "\ntimeline:\n" + lines) if "\ntimeline:\n" in text else text + "timeline:\n" + lines


def with_read_only_commands(text, rng):
    commands = rng.sample(READ_ONLY, 4)
    return with_items(text, [f"at: {rng.randrange(1, 2000)}ms, action: command, target: {{all: true}}, command: {one}" for one in commands])


def with_raised_limits(text, rng):
    names = rng.sample([name for name in RAISED if name not in text], 2)
    return with_items(text, [f"at: {rng.randrange(1, 2000)}ms, action: command, target: {{all: true}}, "
                             f"command: CONFIG SET {name} {RAISED[name]}" for name in names])


def with_repaired_fault(text, rng):
    def later(match):
        return re.sub(r"([\d.]+)(ms|s|m)\b", lambda time: f"{float(time[1]) * UNITS_S[time[2]] + SHIFT_S:.6f}s", match[0])

    text = re.sub(r"\b(at|duration): (\[[^]]*\]|[\d.]+\w+)", later, text)
    last = int(re.search(r"^# nodes: (\d+)", text, re.MULTILINE)[1]) - 1
    return with_items(text, [f"at: {rng.randrange(4000, 6000)}ms, {rng.choice(REPAIRED)}, target: {{node: {last}}}"])


def report_of(program, text, bug):
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        file.write(text)
        file.flush()
        command = [program, "run", "--quiet", "--json", "--threads", "1", file.name, *(["--bugs", bug] if bug else [])]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode in (0, 1, 3), result.stderr + text
    return json.loads(result.stdout)


def violated(report):
    return {one["invariant"] for one in report["violations"]}


def is_caused_by_addition(cause, pad):
    if pad is with_repaired_fault:
        return cause["event"] != cause["reason"] and 0 < cause["from_us"] < SHIFT_S * 500_000
    return any(word in cause["event"] for word in (*READ_ONLY, *RAISED))


def check(program, seed, path):
    """Returns the false exemptions and, for each kind of addition, its name and whether the bug was caught."""
    text = re.sub(r"(?ms)^expect:.*?(?=^\w|\Z)", "", path.read_text(encoding="utf-8")) + "expect: [{invariant: all}]\n"
    bug = "".join(re.findall(r"^# Fails with: (\S+)", text, re.MULTILINE))
    plain = report_of(program, text, bug)
    invariants = violated(plain)
    text = f"# nodes: {plain['nodes']}\n{text}"
    excuses, results = [], []
    for pad in (with_read_only_commands, with_raised_limits, with_repaired_fault) if invariants else ():
        name = f"{path} {pad.__name__}"
        rng = random.Random(f"{seed} {name}")
        for _ in range(TRIES):
            report = report_of(program, pad(text, rng), bug)
            if caught := bool(violated(report) & invariants):
                break
            causes = [cause for one in report["invariants"] if one["invariant"] in invariants for cause in one.get("exemption_causes", [])]
            excuses += [f"{name}: exempt because of {cause}" for cause in causes if is_caused_by_addition(cause, pad)]
        results.append((name, caught))
    return excuses, results


def main():
    program, seed = sys.argv[1], sys.argv[2] if len(sys.argv) > 2 else "1"
    paths = []
    for path in sorted([*pathlib.Path("tests/fuzz/planted").glob("*.yaml"), *pathlib.Path("scenarios").rglob("*.yaml")]):
        text = path.read_text(encoding="utf-8")
        has_bug = path.parent.name == "planted" or "\n# Fails with: " in text
        if has_bug and "\nworkload:" in text and "\n# ctest-labels:" not in text and "\nmatrix:" not in text:
            paths.append(path)
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        checks = list(pool.map(lambda path: check(program, seed, path), paths))
    excuses = [one for found, _ in checks for one in found]
    results = [one for _, found in checks for one in found]
    hidden = [name for name, caught in results if not caught]
    print(*excuses, *(f"not caught: {name}" for name in hidden), f"{len(results) - len(hidden)} of {len(results)} caught", sep="\n")
    return 1 if excuses or len(hidden) >= MOST_HIDDEN * len(results) else 0


if __name__ == "__main__":
    sys.exit(main())
