#!/usr/bin/env python3
"""Runs Valkey's own test suite against gossamer-server, and counts by unit what passes.

valkey_suite.txt lists the tests that are known to fail, each with its kind and its reason. The exit code is 1 if another test
fails, or if a unit does not run to its end.

The suite runs unchanged but for what reword() does. Each unit has a copy of it and a network namespace of its own, as tests
send servers to addresses that they take for unused. It needs tclsh, unshare and ip.
"""

import argparse
import collections
import concurrent.futures
import dataclasses
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile

# Of tests/, those that Valkey's runtest takes. The tests of modules are not among them; see also sentinel_suite.py.
DIRECTORIES = ("unit/cluster", "integration", "unit/type", "unit")
KINDS = ("differs", "internals", "log", "missing")
COLUMNS = ("pass", "unlisted", *KINDS)
UNIT_TIMEOUT_S = 1800
# With more, bus ports would be among those that the kernel gives to outgoing connections.
PORTS = 1500
# These steer Valkey's fork, timers or background work, or wait for them. Outside of a test, their error would end the unit.
FORK_COMMANDS = {"debug pause-after-fork": "echo", "debug delay-rdb-client-free-seconds": "echo",
                 "wait_process_paused [srv -1 pid]": "list", 'wait_for_log_messages 0 {"*Done loading RDB*"} $replica_loglines': "list",
                 "r debug sweep-tracking-table": "after 1000", "debug cluster-failover-delay": "echo"}
# Tests that look for a line of Valkey's log look for our line about the same event.
LOG_WORDS = {
    "AOF background was scheduled": "its first rewrite is scheduled",
    "Failover auth denied to* epoch * > reqConfigEpoch": "Vote refused to*a newer owner has one of its slots",
    "Failover election in progress*Resetting the election": "Asking for votes*(manual failover)",
    "Background RDB transfer error": "snapshot for replicas was given up",
    "Replication buffer limit reached (*), stopping buffering": "buffer of the dual-channel sync is full",
    "Deleting keys in dirty slot 0": " 1 slots that contain keys are now owned by other nodes",
    "Deleting keys in dirty slot": "slots that contain keys are now owned by other nodes",
    "Failover attempt expired": "expired with",
    "Forced failover primary request accepted": "has asked this replica to take over",
    "I am now an empty primary": "This primary no longer owns any slots",
    "I'm a sub-replica! Reconfiguring myself as a replica of $R3_nodeid from": "Now a replica of $R3_nodeid*no longer of",
    "I'm a sub-replica!": "Now a replica of*no longer of",
    "Killing*AOF*child": "AOF rewrite aborted",
    "Loading DB in memory": "receiving the RDB snapshot",
    "Reused RDB file from primary sync as AOF base file": "RDB file of the full sync is the base of the append-only file",
    "Migrating to orphaned primary": "Migrating to the orphaned primary",
    "PONG contains mismatching sender ID": "answers at the address of",
    "Replica generated a reply to command": "Disconnecting a replica that sent the command",
    "', disconnecting it: ": "': ",
    "Start of election delayed for 0 milliseconds": "starts in 0 ms",
    "Start of election delayed for*": "Election for the failed primary*starts in*",
    "Start of election": "Election for the failed primary",
    "This is the best ranked replica and can initiate the election immediately": "), as the best ranked replica",
    "Timeout connecting to the PRIMARY": "Connection with primary lost: no data",
    '"*Unable to find a replica to perform the auto failover on shutdown*"':
        '"*no replica has received all writes*" "*unless it still has the flag nofailover*"',
    "*<lua> ": "*",
    "At least one hash slot is not served by any available node": "fail (not-full-coverage)",
    "*minority partition*": "*fail (minority)*",
    "Sending ping packet to node": "PING sent to node",
    "Bad directive or wrong number of arguments": "unknown directive",
    "Valkey is now ready to exit": "Gossamer is now ready to exit",
    "asks for synchronization but with a wrong offset": "requested an offset that is not a number",
    "Pausing writes (remaining_repl_size is 0) to allow slot migration": "failover-paused, remaining_repl_size is 0",
    "*Pausing writes*": "*failover-paused*",
    "Manual failover requested by replica": "Manual failover of*asked by",
    "time out exceeded, failing over.": "was asked to take over",
    "Failover target rejected psync request": "FAILOVER refused by the replica",
    "crashed by signal": "SIG* received",
    "Currently unable to failover*Replication offset is 0": "it has none of its primary's data",
    # The end of a server.
    "Errors trying to shut down": "Shutdown refused",
    "Lagging replica": "Replicas that are missing recent writes",
    "Shutdown manually aborted": "Shutdown aborted",
    "Writing initial AOF, can't exit": "the initial append-only file has not been written yet",
    "replicas are in sync": "replicas have received all writes",
    # Files and payloads that are refused.
    "Bad file format reading the append only file": "cannot load*.aof: byte",
    "Can't handle foreign type or opcode 150 in RDB with version 75": "cannot load*unknown type",
    "Can't handle RDB format version": "cannot load*version*is newer than",
    '"Invalid AOF manifest file format"':
        r'"an empty line\\|not the name of a file\\|sequence number is not positive\\|an odd number of fields"',
    "skipping empty key: ": "Skipping empty key: ?",
    "empty keys skipped": "Empty keys skipped",
    "CRC error": "checksum mismatch",
    "Duplicate stream consumer detected": "two consumers with the same name",
    "Duplicated consumer PEL entry": "entry that is not pending for it",
    "{*Fatal error loading*}": "{*cannot load*is newer than*}",
    "Found a non-monotonic sequence number": "sequence number does not increase",
    "Found an empty AOF manifest": "no file is listed",
    "Found duplicate base file information": "a second base",
    "{*Invalid slot import job name*}": "{*a slot import whose name*}",
    "NAN score*": "a score that is not a number*",
    "Stream listpack integrity check failed": "a corrupt stream node",
    "The AOF manifest file contains too long line": "a line of .* bytes",
    "Unknown AOF file type": "no type",
    "Unknown type or opcode when loading DB. Unrecoverable error, aborting now.": "cannot load*unknown type",
    "inline command*not a replicable write": "among the keys; expected a command that writes",
    '0 "*Invalid or unsupported RDB stream envelope': '0 "*cannot load',
    "Corrupt streaming-compressed RDB input": "cannot load",
    "rdbGenericLoadStringObject failed allocating": "RESTORE rejected a corrupt value",
    "rdbLoadLzfStringObject failed allocating": "RESTORE rejected a corrupt value",
    "Zipmap integrity check failed": "RESTORE rejected a corrupt value",
    "Zset ziplist integrity check failed": "RESTORE rejected a corrupt value",
    "*integrity check failed*": "*RESTORE rejected a corrupt value*",
    ".aof .*No such file": ".aof: No such file",
}
# Our manifests and append-only files have their checksums in comments, which the suite's readers do not expect.
SKIPPING_COMMENTS = {
    "aofmanifest.tcl": (b"lappend lines $line", b'if {![string match "#*" $line]} {lappend lines $line}'),
    "util.tcl": (b'if {[gets $fp count] == -1} return ""',
                 b'while {[gets $fp count] != -1 && [string match "#*" $count]} {}; if {$count eq ""} return ""'),
}
# Stands in the place of valkey-server, under whose name the server has Valkey's defaults. The suite waits for the line.
LAUNCHER = """#!/bin/bash
[[ ! -f "$1" ]] || sed -i '/^pidfile/d' "$1"
echo "$$:M PID: $$ Server initialized"
exec -a "$0" "{server}" "$@"
"""


@dataclasses.dataclass(frozen=True)
class Listed:
    """A line of valkey_suite.txt."""
    kind: str
    skipped: bool


def read_list():
    """The listed tests by unit and name."""
    listed = collections.defaultdict(dict)
    path = pathlib.Path(__file__).with_suffix(".txt")
    for number, line in enumerate(path.read_text(encoding="utf-8-sig").splitlines(), 1):
        if not line or line.startswith("#"):
            continue
        fields = line.split(" | ")
        kind = fields[2].removesuffix(", skipped") if len(fields) == 4 else None
        if kind not in KINDS:
            sys.exit(f"{path}:{number}: expected unit | name | kind | reason, with one of the kinds {', '.join(KINDS)}")
        listed[fields[0]][fields[1]] = Listed(kind, kind != fields[2])
    return listed


def reword(path):
    text = path.read_bytes()
    for theirs, ours in (LOG_WORDS | FORK_COMMANDS).items():
        text = text.replace(theirs.encode(), ours.encode())
    if path.stem in ("dual-channel-replication", "full-sync-time"):
        # These tests count on a full sync after a promotion, where a replica of ours goes back to its primary's stream if it can.
        text = re.sub(rb"(\$replica\d?) replicaof no one", rb"\g<0>; \1 debug change-repl-id", text)
    if path.stem == "aof":
        # These tests replace the first incremental file and keep the manifest, but ours goes on in a new file after foreign commands.
        manifest = b'create_aof_manifest $aof_dirpath $aof_manifest_file {append_to_manifest "file [file tail $aof_file] seq 1 type i\\n"}'
        text = text.replace(b"create_aof $aof_dirpath $aof_file {", manifest + b"; create_aof $aof_dirpath $aof_file {")
    path.write_bytes(text)


def run_unit(options, unit, listed, log):
    """Writes what the suite says about `unit` to the file `log`."""
    with tempfile.TemporaryDirectory() as directory, log.open("wb") as said:
        tree = pathlib.Path(directory)
        shutil.copytree(options.source / "tests", tree / "tests")
        reword(tree / f"tests/{unit}.tcl")
        for name, (theirs, ours) in SKIPPING_COMMENTS.items():
            path = tree / "tests/support" / name
            path.write_bytes(path.read_bytes().replace(theirs, ours))
        (tree / "src").mkdir()
        launcher = tree / "src/valkey-server"
        launcher.write_text(LAUNCHER.format(server=options.server.resolve()), encoding="utf-8")
        launcher.chmod(0o755)
        for name in ("cli", "benchmark", "check-aof", "check-rdb"):
            (tree / f"src/valkey-{name}").symlink_to((options.programs or options.source / "src").resolve() / f"valkey-{name}")
        words = ["unshare", "--net", *(["--map-root-user"] if os.geteuid() else []), "sh", "-c", 'ip link set lo up && exec "$@"', "-",
                 "tclsh", "tests/test_helper.tcl", "--single", unit, "--durable", "--clients", "1", "--portcount", str(PORTS),
                 "--timeout", str(options.timeout), *(["--tls"] if options.tls else [])]
        for name, test in listed.items():
            words += ["--skiptest", name] if test.skipped else []
        with subprocess.Popen(words, cwd=tree, stdin=subprocess.DEVNULL, stdout=said, stderr=said, start_new_session=True,
                              env={**os.environ, "TERM": "dumb"}) as suite:
            try:
                suite.wait(UNIT_TIMEOUT_S)
            except subprocess.TimeoutExpired:
                pass
            try:
                os.killpg(suite.pid, signal.SIGKILL)  # A test that fails may leave its load running.
            except ProcessLookupError:
                pass


def judge(said, listed):
    """The counts of a unit by column, and remarks. A unit that broke off counts as one unlisted failure."""
    ended = re.search(r"^\[1/1 done\]", said, re.MULTILINE)
    said = said[:ended.start()] if ended else said
    passed = re.findall(r"^\[ok\]: (.*) \(\d+ ms\)$", said, re.MULTILINE)
    counts = collections.Counter({"pass": len(passed)})
    counts.update(listed[name].kind for name in re.findall(r"^\[skip\]: (.*)", said, re.MULTILINE) if name in listed)
    faults = [] if ended else ["DOES NOT END: " + said[-300:]]
    failed = set()
    for name, place, why in re.findall(r"^\[err\]: (.*?)( in tests/\S+)?\n(?=(.*))", said, re.MULTILINE):
        failed.add(name)
        if place and name in listed:
            counts[listed[name].kind] += 1
        else:
            faults.append(f"{'FAILS' if place else 'BREAKS OFF'}: {name[:200]}\n    {why[:240]}")
    counts["unlisted"] = len(faults)
    return counts, faults + [f"passes, but is listed: {name}" for name in listed if name in passed and name not in failed]


def print_row(title, cells):
    print(f"{title:46}" + "".join(f"{cell:>10}" for cell in cells), flush=True)


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("server", type=pathlib.Path, help="gossamer-server")
    parser.add_argument("source", type=pathlib.Path, help="a tree of Valkey 9.2 with its tests")
    parser.add_argument("units", nargs="*", help="such as unit/type/hash; default: all")
    parser.add_argument("--programs", type=pathlib.Path, help="the directory of valkey-cli and its kin; default: SOURCE/src")
    parser.add_argument("--logs", type=pathlib.Path, help="keeps the suite's output; a unit that has its log there is only counted")
    parser.add_argument("--tls", action="store_true", help="everything by TLS; needs tcl-tls, and utils/gen-test-certs.sh run in SOURCE")
    parser.add_argument("--jobs", type=int, default=2, help="units at a time")
    parser.add_argument("--timeout", type=int, default=1200, help="seconds that one test may take; default: the suite's own")
    return parser.parse_intermixed_args()


def main():
    options = parse_options()
    listed = read_list()
    units = options.units or [f"{directory}/{path.stem}" for directory in DIRECTORIES
                              for path in sorted(options.source.glob(f"tests/{directory}/*.tcl"))]
    total = collections.Counter()
    with tempfile.TemporaryDirectory() as scratch, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        logs = options.logs or pathlib.Path(scratch)
        logs.mkdir(parents=True, exist_ok=True)

        def outcome(unit):
            if "*" in listed[unit]:
                tests = re.findall(rb"^\s*test ", (options.source / f"tests/{unit}.tcl").read_bytes(), re.MULTILINE)
                return collections.Counter({listed[unit]["*"].kind: len(tests)}), []
            log = logs / (unit.replace("/", "_") + ".log")
            if not log.exists():
                run_unit(options, unit, listed[unit], log)
            return judge(log.read_text(encoding="utf-8", errors="replace"), listed[unit])

        print_row("unit", COLUMNS)
        for unit, (counts, remarks) in zip(units, pool.map(outcome, units)):
            print_row(unit, (counts[column] or "-" for column in COLUMNS))
            for remark in remarks:
                print(f"  {remark}")
            total.update(counts)
    print_row("all", (total[column] for column in COLUMNS))
    counted = total.total() - total["internals"]
    print(f"{total['pass']} of {counted} counted tests pass: {total['pass'] / max(counted, 1):.1%}")
    sys.exit(1 if total["unlisted"] else 0)


if __name__ == "__main__":
    main()
