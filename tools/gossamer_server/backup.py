#!/usr/bin/python3
"""Snapshots of a whole cluster, their restore into any number of shards, and a drill of both.

A snapshot is a directory with a dump of each primary and manifest.json; it does not change once it has its name. The cluster's
password is taken from REDISCLI_AUTH. Exit codes: 0 done, 1 failed, 2 usage.
"""

import argparse
import binascii
import collections
import contextlib
import dataclasses
import datetime
import enum
import hashlib
import io
import itertools
import json
import multiprocessing.pool
import os
import re
import secrets
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, BinaryIO

try:
    import redis  # type: ignore
except ImportError:
    pass  # main reports it, so that --help and --version work without it

VERSION = "@PROJECT_VERSION@"  # CMake fills it in
SLOTS = 16384
MANIFEST = "manifest.json"
MANIFEST_VERSION = 1
SNAPSHOT_NAME = re.compile(r"\d{8}T\d{6}\.\d{6}Z")
BATCH_KEYS = 500
# A restored key can take this many times its own memory, in buffers, the replication backlog and another server's encoding.
MEMORY_FACTOR = 4
CHUNK_BYTES = 1 << 20
TIMEOUT_S = 120
LOOPBACK = "127.0.0.1"

Words = Sequence[bytes | str | int]


class Failure(Exception):
    """Ends the program with its text."""


# ---- Servers and clusters ----

@dataclasses.dataclass(frozen=True)
class Login:
    """How to connect, in the words of redis-cli."""
    password: str | None
    user: str | None = None
    tls: bool = False
    cacert: str | None = None
    cert: str | None = None
    key: str | None = None


def quoted(key: bytes) -> str:
    return repr(key[:60]).removeprefix("b")


def describe_error(command: Words, error: Exception) -> str:
    text = str(error)
    if "payload version" in text:
        text += (" (the target probably cannot read this RDB version; hash field expirations need Gossamer or Valkey 9,"
                 " and path hashes Gossamer or Valkey 9.2)")
    match command:
        case ("RESTORE", bytes(key), *_):
            return f"cannot restore key {quoted(key)}: {text}"
    return text


class Transfer(enum.Enum):
    """Where a server took the snapshot that it sent."""
    FROM_MEMORY = enum.auto()
    FROM_FILE = enum.auto()


def receive_rdb(stream: io.BufferedReader, path: Path) -> Transfer | None:
    """Saves the reply to SYNC, which has a length if it is a file, or else an end marker. Returns None if it was incomplete."""
    while (header := stream.readline()) == b"\n":
        pass
    if not header:
        return None
    framing = re.fullmatch(rb"\$(?:(\d+)|EOF:(.{40}))\r\n", header)
    if not framing:
        raise redis.ResponseError(header.decode(errors="replace").strip("-\r\n"))
    length, marker = framing.groups(b"")
    tail = b""
    with path.open("wb") as file:
        while chunk := stream.read1(CHUNK_BYTES):
            file.write(chunk)
            if marker:
                tail = (tail + chunk)[-len(marker):]
                if tail == marker:
                    file.truncate(file.tell() - len(marker))
                    return Transfer.FROM_MEMORY
            elif file.tell() >= int(length):
                file.truncate(int(length))
                return Transfer.FROM_FILE
    return None


class Node:
    """A server, whose replies come as they are."""

    def __init__(self, host: str, port: int, login: Login) -> None:
        self.host, self.port, self.login = host, port, login
        self._client = redis.Redis(host, port, username=login.user, password=login.password, ssl=login.tls, ssl_ca_certs=login.cacert,
                                   ssl_certfile=login.cert, ssl_keyfile=login.key, socket_timeout=TIMEOUT_S)
        self._client.response_callbacks.clear()

    def __str__(self) -> str:
        return f"{self.host}:{self.port}"

    def __call__(self, *words: bytes | str | int, database: int = 0) -> Any:
        return self.run([words], database)[0]

    def run(self, commands: Sequence[Words], database: int, accepted_errors: tuple[str, ...] = ()) -> list[Any]:
        pipeline = self._client.pipeline(transaction=False)
        commands = [("SELECT", database), *commands]
        for words in commands:
            pipeline.execute_command(*words)
        try:
            replies: list[Any] = pipeline.execute(raise_on_error=False)
        except redis.RedisError as error:
            raise Failure(f"{self}: {error}") from error
        for words, reply in zip(commands, replies):
            if isinstance(reply, Exception) and not str(reply).startswith(accepted_errors):
                raise Failure(f"{self}: {describe_error(words, reply)}")
        return replies[1:]

    def databases(self) -> list[int]:
        """Those that have keys."""
        return [int(number) for number in re.findall(rb"^db(\d+):", self("INFO", "keyspace"), re.MULTILINE)]

    def batches(self) -> Iterator[tuple[int, list[bytes]]]:
        """All keys, some of one database at a time."""
        for database in self.databases():
            cursor = None
            while cursor != b"0":
                cursor, keys = self("SCAN", cursor or 0, "COUNT", BATCH_KEYS, database=database)
                yield database, keys

    def has_keys_in(self, slots: set[int]) -> bool:
        commands = [("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in slots]
        return any(any(self.run(commands, database)) for database in self.databases())

    def evicted_keys(self) -> int:
        return int(re.findall(rb"^evicted_keys:(\d+)", self("INFO", "stats"), re.MULTILINE)[0])

    def bytes_until_eviction(self) -> int | None:
        """None if the server never evicts."""
        facts = dict(re.findall(r"^(\w+):(\S*)", self("INFO", "memory").decode(), re.MULTILINE))
        if facts["maxmemory"] == "0" or facts["maxmemory_policy"] == "noeviction":
            return None
        return int(facts["maxmemory"]) - int(facts["used_memory"]) + int(facts.get("mem_not_counted_for_evict", 0))

    def replication_id(self) -> str | None:
        """None if the user may not run INFO, or if that command is renamed."""
        info, = self.run([("INFO", "replication")], 0, ("",))
        found = None if isinstance(info, Exception) else re.search(r"^master_replid:(\w+)", info.decode(), re.MULTILINE)
        return found[1] if found else None

    def fetch_dump(self, path: Path) -> Transfer:
        # Unless a version is announced, Valkey 9 sends RDB 11 and disconnects at the first key that this format cannot hold.
        # The oldest format is tried first because older servers can load it too.
        transfer = self._sync(path) or self._sync(path, ("version", "9.0.0")) or self._sync(path, ("version", "9.2.0"))
        if not transfer:
            raise Failure(f"{self} did not send an RDB snapshot: it closed the connection; see its log")
        return transfer

    def _sync(self, path: Path, *options: Words) -> Transfer | None:
        connection = self._client.connection_pool.make_connection()
        try:
            for option in [("capa", "eof"), ("rdb-only", 1), *options]:
                connection.send_command("REPLCONF", *option)
                # SYNC also works on servers that reject an option.
                with contextlib.suppress(redis.ResponseError):
                    connection.read_response()
            connection.send_command("SYNC")
            # redis-py cannot stream a reply. The server may be silent for as long as it takes to save.
            link = connection._sock
            link.settimeout(None)
            link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            if hasattr(socket, "TCP_KEEPIDLE"):
                link.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 15)
                link.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 5)
            with link.makefile("rb") as stream:
                return receive_rdb(stream, path)
        except (ConnectionResetError, ssl.SSLError):
            return None
        except (redis.RedisError, OSError) as error:
            raise Failure(f"{self} did not send an RDB snapshot: {error}") from error
        finally:
            connection.disconnect()


def slot_of(key: bytes) -> int:
    tag, closed, _ = key.partition(b"{")[2].partition(b"}")
    return binascii.crc_hqx(tag if tag and closed else key, 0) % SLOTS


def slots_in(ranges: list[list[int]]) -> list[int]:
    return [slot for first, last in ranges for slot in range(first, min(last, SLOTS) + 1)]


def check_coverage(shards: list[list[list[int]]], whose: object) -> None:
    slots = sorted(slot for ranges in shards for slot in slots_in(ranges))
    if slots != list(range(SLOTS)):
        raise Failure(f"{whose}: the shards have {len(slots)} slots; expected each of {SLOTS} once")


class Cluster:
    """The primaries of a cluster at rest, each with the slots that it claims itself."""

    def __init__(self, entry: Node) -> None:
        self.ranges: dict[Node, list[list[int]]] = {}
        # By id, the epoch and the slots. It differs after a failover, and after a slot has moved.
        self.layout: dict[str, list[str]] = {}
        for address in sorted(line[1] for line in self._lines(entry) if line[8:]):
            host, _, port = address.partition("@")[0].rpartition(":")
            node = Node(host or entry.host, int(port), entry.login)
            own = next(line for line in self._lines(node) if "myself" in line[2])
            if own[-1].startswith("["):
                raise Failure(f"{node}: a slot is on the move, {own[-1]}; try again afterwards")
            self.layout[own[0]] = [own[6], *own[8:]]
            self.ranges[node] = [[int(word.partition("-")[0]), int(word.rpartition("-")[2])] for word in own[8:]]
        check_coverage(list(self.ranges.values()), entry)
        self.primaries = list(self.ranges)
        self._owners = {slot: node for node, ranges in self.ranges.items() for slot in slots_in(ranges)}

    @staticmethod
    def _lines(node: Node) -> list[list[str]]:
        return [line.split() for line in node("CLUSTER", "NODES").decode().splitlines()]

    def owners(self, slots: set[int] | None) -> list[Node]:
        """The primaries that have any of `slots`; all of them for None."""
        return [node for node, ranges in self.ranges.items() if not slots or slots.intersection(slots_in(ranges))]

    def by_owner(self, keys: list[bytes]) -> dict[Node, list[bytes]]:
        shares = collections.defaultdict(list)
        for key in keys:
            shares[self._owners[slot_of(key)]].append(key)
        return shares


class Standalone(Cluster):
    """A server without cluster mode, which takes the keys of all slots."""

    def __init__(self, node: Node) -> None:
        self.ranges = {node: [[0, SLOTS - 1]]}
        self.primaries = [node]

    def by_owner(self, keys: list[bytes]) -> dict[Node, list[bytes]]:
        return {self.primaries[0]: keys}


def wait_for(condition: Callable[[], bool], what: str, timeout_s: float = TIMEOUT_S) -> None:
    end = time.monotonic() + timeout_s
    while not condition():
        if time.monotonic() > end:
            raise Failure(f"timed out after {timeout_s} s waiting for {what}")
        time.sleep(0.02)


class Scratch:
    """Starts servers that live for a moment, on this machine's loopback and with a password that nobody else knows."""

    def __init__(self, program: str) -> None:
        self._program = program
        self._login = Login(secrets.token_hex())

    @staticmethod
    def _reserve_port(stack: contextlib.ExitStack) -> int:
        """While the socket is bound the kernel hands the port to nobody, and a server that reuses addresses can listen on it."""
        holder = stack.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind((LOOPBACK, 0))
        return int(holder.getsockname()[1])

    @contextlib.contextmanager
    def server(self, directives: list[str], dump: Path | None = None) -> Iterator[Node]:
        with contextlib.ExitStack() as stack:
            directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gossamer-backup-")))
            port, bus_port = self._reserve_port(stack), self._reserve_port(stack)
            lines = [f"bind {LOOPBACK}", f"port {port}", f"cluster-port {bus_port}", f"requirepass {self._login.password}", 'save ""',
                     "enable-debug-command yes", *directives]
            (directory / "conf").write_text("\n".join(lines), encoding="ascii")
            if dump:
                (directory / "dump.rdb").symlink_to(dump.resolve())
            log = stack.enter_context((directory / "log").open("wb"))
            process = stack.enter_context(subprocess.Popen([self._program, "conf"], cwd=directory, stdout=log, stderr=log))
            stack.callback(process.kill)
            node = Node(LOOPBACK, port, self._login)

            def ready() -> bool:
                if process.poll() is not None:
                    said = (directory / "log").read_text(encoding="utf-8", errors="replace")
                    raise Failure(f"{self._program} ended{f' while it loaded {dump}' if dump else ''}:\n{said.strip()}")
                with contextlib.suppress(Failure):
                    return bool(node("PING"))
                return False
            # A large dump takes as long as it takes.
            wait_for(ready, "a server", float("inf"))
            yield node

    @contextlib.contextmanager
    def cluster(self, shards: int, databases: int) -> Iterator[Cluster]:
        with contextlib.ExitStack() as stack:
            directives = ["cluster-enabled yes", f"cluster-databases {databases}"]
            nodes = [stack.enter_context(self.server(directives)) for _ in range(shards)]
            for i, node in enumerate(nodes):
                node("CLUSTER", "ADDSLOTSRANGE", SLOTS * i // shards, SLOTS * (i + 1) // shards - 1)
                node("CLUSTER", "SET-CONFIG-EPOCH", i + 1)
                for other in nodes[:i]:
                    node("CLUSTER", "MEET", other.host, other.port, other("CONFIG", "GET", "cluster-port")[1])
            wait_for(lambda: all(b"cluster_state:ok" in node("CLUSTER", "INFO") for node in nodes), "the cluster to form")
            yield Cluster(nodes[0])


# ---- The start of an RDB file ----

def read_exactly(file: BinaryIO, size: int) -> bytes:
    data = file.read(min(size, os.fstat(file.fileno()).st_size))
    if len(data) < size:
        raise ValueError("it ends too early")
    return data


def read_length(file: BinaryIO) -> int:
    first, = read_exactly(file, 1)
    if first >= 0xC0:
        # Not a length, but the way in which a string is encoded.
        return ~(first & 0x3F)
    if first >= 0x80:
        return int.from_bytes(read_exactly(file, 4 if first == 0x80 else 8))
    return int.from_bytes(bytes([first & 0x3F]) + read_exactly(file, first >> 6))


def expand_lzf(packed: bytes) -> bytes:
    text = bytearray()
    rest = iter(packed)
    for control in rest:
        if control < 32:
            text.extend(itertools.islice(rest, control + 1))
            continue
        length = (control >> 5) + 2 + (next(rest) if control >> 5 == 7 else 0)
        distance = ((control & 31) << 8) + next(rest) + 1
        for _ in range(length):
            text.append(text[-distance])
    return bytes(text)


def read_string(file: BinaryIO) -> bytes:
    length = read_length(file)
    if length >= 0:
        return read_exactly(file, length)
    if ~length < 3:
        return b"%d" % int.from_bytes(read_exactly(file, 1 << ~length), "little", signed=True)
    packed_bytes, _ = read_length(file), read_length(file)
    return expand_lzf(read_exactly(file, packed_bytes))


class RdbStart:
    """What an RDB file says before its first value. If it has an unknown opcode there, it is neither empty nor has a first key."""

    AUX, FUNCTION, END = 0xFA, 0xF5, 0xFF
    FIRST_OPCODE = 0xF0
    # Opcodes that are followed by so many lengths, or by so many bytes.
    LENGTHS = {0xF4: 3, 0xF8: 1, 0xFB: 2, 0xFE: 1}
    BYTES = {0xF9: 1, 0xFC: 8, 0xFD: 4}

    def __init__(self, path: Path, name: object) -> None:
        self.replication_id: str | None = None
        self.is_gossamer = False
        self.first_key: bytes | None = None
        self.empty = False
        try:
            with path.open("rb") as file:
                self._read(file)
        except (ValueError, IndexError, StopIteration) as error:
            raise Failure(f"{name} is not a valid RDB file: {error}") from error

    def _read(self, file: BinaryIO) -> None:
        if not read_exactly(file, 9).startswith((b"REDIS", b"VALKEY")):
            raise ValueError("it does not begin with REDIS or VALKEY")
        while (code := read_exactly(file, 1)[0]) >= self.FIRST_OPCODE:
            if code == self.AUX:
                field, value = read_string(file), read_string(file)
                if field == b"repl-id":
                    self.replication_id = value.decode()
                self.is_gossamer |= field == b"gossamer-position"
            elif code == self.FUNCTION:
                read_string(file)
            elif code in self.LENGTHS:
                for _ in range(self.LENGTHS[code]):
                    read_length(file)
            elif code in self.BYTES:
                read_exactly(file, self.BYTES[code])
            else:
                self.empty = code == self.END
                return
        self.first_key = read_string(file)

    def history(self) -> str | None:
        """What Gossamer keeps of the replication ID through failovers and restarts, unless the shard starts empty."""
        return self.replication_id[-8:] if self.is_gossamer and self.replication_id else None

    def has_foreign_key(self, ranges: list[list[int]]) -> bool:
        return self.first_key is not None and slot_of(self.first_key) not in slots_in(ranges)


# ---- Snapshots ----

def sha256_of(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def check_complete(cluster: Cluster) -> None:
    """With synchronous replication, a primary that lacks acknowledged writes keeps its slots and still sends what it has."""
    for node in cluster.primaries:
        try:
            info = node("INFO", "sync").decode()
        except Failure:
            # Only a cluster in that mode has to allow its backup user INFO.
            if b"yes" in node("CONFIG", "GET", "sync-replication"):
                raise
            continue
        facts = dict(line.split(":", 1) for line in info.splitlines() if ":" in line)
        if facts.get("sync_state", "serving") != "serving":
            raise Failure(f"{node} does not serve its shard, so its data may be incomplete: {facts['sync_missing']}")


def fetch_shard(node: Node, ranges: list[list[int]], path: Path) -> str | None:
    """Saves the node's snapshot. Returns its replication ID if that proves whose it is.

    A server that sends a file can send that of another server with the same directory.
    """
    before = node.replication_id()
    transfer = node.fetch_dump(path)
    start = RdbStart(path, f"the snapshot of {node}")
    hint = "check that no other server uses its dir"
    if before and start.replication_id:
        # A primary takes a new ID when its first replica connects.
        if start.replication_id not in (before, node.replication_id()):
            raise Failure(f"{node} sent the snapshot of another server, with the replication ID {start.replication_id}; {hint}")
        return start.replication_id
    hint += ", and allow the backup user +info"
    if start.first_key is not None and start.has_foreign_key(ranges):
        raise Failure(f"{node} sent a snapshot with the key {quoted(start.first_key)} of another shard; {hint}")
    if start.first_key is None and transfer is Transfer.FROM_FILE:
        raise Failure(f"{node} sent a file in which no key shows whose it is; {hint}")
    return None


def take_snapshot(entry: Node, store: Path) -> Path:
    cluster = Cluster(entry)
    check_complete(cluster)
    taken = datetime.datetime.now(datetime.timezone.utc)
    store.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix=".partial-", dir=store) as partial:
        directory = Path(partial, f"{taken:%Y%m%dT%H%M%S.%fZ}")
        directory.mkdir(mode=0o700)

        def save(number: int, node: Node) -> dict[str, Any]:
            path = directory / f"shard-{number}.rdb"
            proof = fetch_shard(node, cluster.ranges[node], path)
            return {"file": path.name, "sha256": sha256_of(path), "primary": str(node), "slots": cluster.ranges[node],
                    "replication_id": proof}
        # All at once, so that the moments of the shards are close to each other. An interrupt does not wait for this pool.
        with multiprocessing.pool.ThreadPool(len(cluster.primaries)) as pool:
            shards = pool.starmap(save, enumerate(cluster.primaries))
        if Cluster(entry).layout != cluster.layout:
            raise Failure("slots changed their primary during the snapshot, so keys may be missing; try again")
        check_complete(cluster)
        # Releases without that directive have one database.
        databases = int((entry("CONFIG", "GET", "cluster-databases") or [1])[-1])
        manifest = {"version": MANIFEST_VERSION, "taken": taken.isoformat(), "databases": databases, "shards": shards}
        (directory / MANIFEST).write_text(json.dumps(manifest, indent=1) + "\n", encoding="ascii")
        for path in [*directory.iterdir(), directory]:
            sync(path)
        whole = directory.rename(store / directory.name)
    sync(store)
    return whole


def snapshots_in(store: Path) -> list[Path]:
    """From the oldest to the newest."""
    return sorted(path.parent for path in store.glob(f"*/{MANIFEST}") if SNAPSHOT_NAME.fullmatch(path.parent.name))


def shards_of(snapshot: Path) -> list[tuple[set[int], RdbStart]]:
    """The slots of each shard and the start of its file; nothing for a damaged snapshot."""
    try:
        shards = json.loads((snapshot / MANIFEST).read_bytes())["shards"]
        return [(set(slots_in(shard["slots"])), RdbStart(snapshot / Path(shard["file"]).name, snapshot)) for shard in shards]
    except (Failure, OSError, KeyError, TypeError, ValueError):
        return []


def may_lack_data_of(later: Path, earlier: Path) -> bool:
    """Whether a shard that had keys is empty in the later snapshot, or has begun a new history."""
    shards = shards_of(later)
    histories = {start.history() for _, start in shards}
    for slots, start in shards_of(earlier):
        heirs = [heir for other, heir in shards if other & slots]
        if not start.empty and (all(heir.empty for heir in heirs) or start.history() not in {None, *histories}):
            return True
    return False


def remove_old_snapshots(store: Path, newest: Path, keep: int) -> None:
    others = [other for other in snapshots_in(store) if other != newest]
    for earlier, later in itertools.pairwise([*others, newest]):
        mark = store / f"{earlier.name}.keep"
        if not mark.exists() and may_lack_data_of(later, earlier):
            mark.touch()
            sync(store)
            print(f"gossamer-backup: keeping {earlier}, because a shard has lost its data since; remove it when you no longer need it",
                  file=sys.stderr)
    for old in [other for other in others if not (store / f"{other.name}.keep").exists()][::-1][keep - 1:]:
        shutil.rmtree(old)


class Snapshot:
    """A snapshot whose files are what its manifest says. Of a directory of snapshots it is the newest."""

    def __init__(self, path: Path) -> None:
        self.path = (snapshots_in(path) or [path])[-1]
        place = self.path / MANIFEST
        try:
            manifest = json.loads(place.read_bytes())
            if manifest["version"] != MANIFEST_VERSION:
                raise Failure(f"{place}: version {manifest['version']}; expected {MANIFEST_VERSION}")
            self.taken = datetime.datetime.fromisoformat(manifest["taken"])
            self.databases = int(manifest["databases"])
            files = {self.path / Path(shard["file"]).name: shard for shard in manifest["shards"]}
            self.ranges = {file: shard["slots"] for file, shard in files.items()}
            self.unproven = [file for file, shard in files.items() if not shard.get("replication_id")]
            check_coverage(list(self.ranges.values()), place)
            for file, shard in files.items():
                if sha256_of(file) != shard["sha256"]:
                    raise Failure(f"{file} is damaged: expected the SHA-256 {shard['sha256']}")
        except json.JSONDecodeError as error:
            raise Failure(f"{place}:{error.lineno}: {error.msg}") from error
        except (KeyError, TypeError, ValueError) as error:
            raise Failure(f"{place}: {error!r}; expected version, taken, databases, and shards with file, sha256, slots") from error

    def check_shards(self, files: list[Path], scratch: Scratch) -> None:
        """Fails if one of `files` is of another shard. Their keys must tell where the manifest has no replication ID."""
        starts = {file: RdbStart(file, file) for file in self.unproven}
        ids = collections.Counter(start.replication_id for start in starts.values())
        for file in filter(starts.__contains__, files):
            start = starts[file]
            foreign = start.empty and start.replication_id is not None and ids[start.replication_id] > 1
            # A node can have a few keys of slots that it does not own.
            if start.has_foreign_key(self.ranges[file]):
                with self.load(file, scratch) as (_, batches):
                    foreign = not any(keys for _, keys in batches)
            if foreign:
                slots = ",".join(f"{first}-{last}" for first, last in self.ranges[file])
                raise Failure(f"{file} is the snapshot of another shard, so the slots {slots} are missing; "
                              "--slots restores the others")

    @contextlib.contextmanager
    def load(self, file: Path, scratch: Scratch) -> Iterator[tuple[Node, Iterator[tuple[int, list[bytes]]]]]:
        """A server with one of the dumps, and its keys. Those outside of the shard's slots were no client's to see."""
        slots = set(slots_in(self.ranges[file]))
        with scratch.server(["cluster-enabled no", f"databases {self.databases}"], file) as node:
            yield node, ((database, [key for key in keys if slot_of(key) in slots]) for database, keys in node.batches())


class RdbFile(Snapshot):
    """One RDB file, such as a node saves before it discards data. It may have keys of any slot and database."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.databases = 1024
        self.unproven = []
        self.ranges = {path: [[0, SLOTS - 1]]}


# ---- Restore and drill ----

def read_keys(node: Node, database: int, keys: list[bytes], *command: str) -> list[tuple[Any, int] | None]:
    """For each key the command's reply and its expiry in Unix milliseconds (0: none); None if it is gone."""
    replies = node.run([[*words, key] for key in keys for words in (command, ("PEXPIRETIME",))], database)
    return [None if expiry == -2 else (value, max(expiry, 0)) for value, expiry in zip(replies[::2], replies[1::2])]


def parts_that_fit(source: Node, database: int, keys: list[bytes], target: Node) -> Iterator[list[bytes]]:
    """Splits keys so that the target evicts nothing for them. Each part must be written before the next one is requested."""
    sizes: list[int] = []
    while keys and (free_bytes := target.bytes_until_eviction()) is not None:
        sizes = sizes or [size or 0 for size in source.run([("MEMORY", "USAGE", key, "SAMPLES", 0) for key in keys], database)]
        fitting = sum(total * MEMORY_FACTOR <= free_bytes for total in itertools.accumulate(sizes))
        if fitting == 0:
            raise Failure(f"{target} is close to its maxmemory, and would evict keys to make room for {quoted(keys[0])}; "
                          "raise maxmemory, and repeat the restore with --keep-existing or --replace")
        yield keys[:fitting]
        keys, sizes = keys[fitting:], sizes[fitting:]
    if keys:
        yield keys


def restore(snapshot: Snapshot, cluster: Cluster, scratch: Scratch, slots: set[int] | None = None, keep_existing: bool = False) -> int:
    """Returns how many keys it wrote. With `slots`, other slots and existing functions are left unchanged."""
    written = 0
    targets = cluster.owners(slots)
    evicted_before = {node: node.evicted_keys() for node in targets}
    need_functions = [node for node in targets if not (slots or keep_existing) or not node("FUNCTION", "LIST")]
    mode = () if keep_existing else ("REPLACE",)
    files = [file for file, ranges in snapshot.ranges.items() if not slots or not slots.isdisjoint(slots_in(ranges))]
    snapshot.check_shards(files, scratch)
    for file in files:
        with snapshot.load(file, scratch) as (source, batches):
            if source("FUNCTION", "LIST"):
                for node in need_functions:
                    node("FUNCTION", "RESTORE", source("FUNCTION", "DUMP"), "REPLACE")
            for database, batch in batches:
                for node, keys in cluster.by_owner([key for key in batch if not slots or slot_of(key) in slots]).items():
                    # Alone, as the keys would go to another database if the node has none of that number.
                    node("PING", database=database)
                    for part in parts_that_fit(source, database, keys, node):
                        dumps = zip(part, read_keys(source, database, part, "DUMP"))
                        commands = [("RESTORE", key, dump[1], dump[0], "ABSTTL", *mode) for key, dump in dumps if dump]
                        written += sum(not isinstance(reply, Exception) for reply in node.run(commands, database, ("BUSYKEY",)))
    evictions = [f"{node} evicted {number} keys" for node in targets if (number := node.evicted_keys() - evicted_before[node]) > 0]
    if evictions:
        raise Failure(f"keys were lost during the restore: {', '.join(evictions)}; raise maxmemory and restore again with --replace")
    return written


@dataclasses.dataclass
class Tally:
    """How many keys, and the first few."""
    count: int = 0
    examples: list[str] = dataclasses.field(default_factory=list)

    def add(self, key: bytes) -> None:
        self.count += 1
        if len(self.examples) < 3:
            self.examples.append(quoted(key))

    def __str__(self) -> str:
        return f"{self.count}, such as {', '.join(self.examples)}" if self.count else "0"


def compare(truth: Snapshot, restored: Cluster, scratch: Scratch) -> dict[str, Tally]:
    """Tells how a scratch cluster differs from `truth`. Keys that were compared are deleted there, so that the surplus is left."""
    found = {"missing": Tally(), "different": Tally(), "surplus": Tally()}
    for file in truth.ranges:
        with truth.load(file, scratch) as (source, batches):
            for database, batch in batches:
                for node, keys in restored.by_owner(batch).items():
                    # In this order a key that expires between the two is not taken for missing.
                    sides = [read_keys(side, database, keys, "DEBUG", "DIGEST-VALUE") for side in (node, source)]
                    for key, got, wanted in zip(keys, *sides):
                        if wanted and got != wanted:
                            found["different" if got else "missing"].add(key)
                    node.run([("DEL", key) for key in keys], database)
    for node in restored.primaries:
        for _, keys in node.batches():
            for key in keys:
                found["surplus"].add(key)
    return found


# ---- Command line ----

def entry_of(options: argparse.Namespace) -> Node:
    host, _, port = options.node.rpartition(":")
    if not host or not port.isdecimal():
        raise Failure(f"'{options.node}': expected HOST:PORT")
    login = Login(os.environ.get("REDISCLI_AUTH"), options.user, options.tls, options.cacert, options.cert, options.key)
    return Node(host.strip("[]"), int(port), login)


def run_snapshot(options: argparse.Namespace) -> None:
    path = take_snapshot(entry_of(options), options.directory)
    if options.keep:
        remove_old_snapshots(options.directory, path, options.keep)
    print(path)


def run_restore(options: argparse.Namespace) -> None:
    began = time.monotonic()
    snapshot = RdbFile(options.snapshot) if options.snapshot.is_file() else Snapshot(options.snapshot)
    entry = entry_of(options)
    cluster = Standalone(entry) if b"cluster_enabled:0" in entry("INFO", "cluster") else Cluster(entry)
    targets = cluster.owners(options.slots)
    if not options.replace and not options.keep_existing:
        for node in targets:
            if options.slots and node.has_keys_in(options.slots):
                raise Failure(f"{node} has keys in these slots; expected empty slots, or --replace or --keep-existing")
            if not options.slots and node.databases():
                raise Failure(f"{node} has keys; expected an empty cluster, or --replace or --keep-existing")
    keys = restore(snapshot, cluster, Scratch(options.server), options.slots, options.keep_existing)
    print(f"restored {keys} keys of {snapshot.path} into {len(targets)} shards in {time.monotonic() - began:.1f} s")


def run_drill(options: argparse.Namespace) -> None:
    scratch = Scratch(options.server)
    with tempfile.TemporaryDirectory(prefix="gossamer-backup-") as store:
        present = Snapshot(take_snapshot(entry_of(options), Path(store))) if options.node else None
        began = time.monotonic()
        snapshot = Snapshot(options.snapshot)
        truth = present or snapshot
        print(f"snapshot:  {snapshot.path}, {time.time() - snapshot.taken.timestamp():.0f} s old", flush=True)
        with scratch.cluster(options.shards or len(snapshot.ranges), max(snapshot.databases, truth.databases)) as cluster:
            keys = restore(snapshot, cluster, scratch)
            print(f"restored:  {keys} keys into {len(cluster.primaries)} shards in {time.monotonic() - began:.1f} s", flush=True)
            found = compare(truth, cluster, scratch)
    for kind, tally in found.items():
        print(f"{kind + ':':10} {tally}")
    if not present and any(tally.count for tally in found.values()):
        raise Failure("the restored cluster differs from its snapshot")


def count(text: str) -> int:
    if not 1 <= int(text) <= SLOTS:
        raise argparse.ArgumentTypeError(f"expected 1 to {SLOTS}")
    return int(text)


def slot_ranges(text: str) -> set[int]:
    slots: set[int] = set()
    for part in text.split(","):
        found = re.fullmatch(r"(\d+)(?:-(\d+))?", part)
        if not found or not (first := int(found[1])) <= (last := int(found[2] or first)) < SLOTS:
            raise argparse.ArgumentTypeError(f"'{part}': expected slots from 0 to {SLOTS - 1}, such as 0-99,200")
        slots.update(range(first, last + 1))
    return slots


def program(name: str) -> str:
    # The archive's programs need not be on the PATH.
    found = shutil.which(name) or shutil.which(name, path=Path(__file__).resolve().parent)
    if not found:
        raise argparse.ArgumentTypeError(f"no program {name}")
    return os.path.abspath(found)


def parse_options() -> argparse.Namespace:
    login = argparse.ArgumentParser(add_help=False)
    group = login.add_argument_group("connection, as with redis-cli")
    group.add_argument("--user", help="the ACL user; its password is taken from REDISCLI_AUTH")
    group.add_argument("--tls", action="store_true", help="connects with TLS")
    group.add_argument("--cacert", metavar="FILE", help="the CA certificate that verifies the servers")
    group.add_argument("--cert", metavar="FILE", help="the client certificate")
    group.add_argument("--key", metavar="FILE", help="the private key of the client certificate")
    reads = argparse.ArgumentParser(add_help=False)
    reads.add_argument("snapshot", type=Path, help="a snapshot, or a directory whose newest snapshot is used")
    reads.add_argument("--server", type=program, default="gossamer-server", help="the server program that loads the RDB files")

    parser = argparse.ArgumentParser("gossamer-backup", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--version", action="version", version=f"%(prog)s {'(not built)' if '@' in VERSION else VERSION}")
    commands = parser.add_subparsers(dest="command", required=True)
    command = commands.add_parser("snapshot", parents=[login], help="makes a snapshot and prints its path")
    command.add_argument("node", help="HOST:PORT of any node")
    command.add_argument("directory", type=Path, help="where the snapshots of this cluster are kept")
    command.add_argument("--keep", type=count, help="after a success, keeps only this many of the newest snapshots, and the last one "
                         "before a shard lost its data")
    command.set_defaults(run=run_snapshot)
    command = commands.add_parser("restore", parents=[reads, login], help="writes a snapshot, or a single RDB file, into a cluster")
    command.add_argument("node", help="HOST:PORT of any node")
    existing = command.add_mutually_exclusive_group()
    existing.add_argument("--replace", action="store_true", help="restores into a non-empty cluster, overwriting keys with the same names")
    existing.add_argument("--keep-existing", action="store_true", help="restores only the keys that the cluster lacks")
    command.add_argument("--slots", type=slot_ranges, metavar="RANGES",
                         help="restores only these slots, such as 0-99,200, and functions only to their primaries that have none; "
                              "needs +cluster|countkeysinslot +function|list")
    command.set_defaults(run=run_restore)
    command = commands.add_parser("drill", parents=[reads, login], help="restores into a temporary cluster; reports time and data loss")
    command.add_argument("--shards", type=count, help="default: as many as the snapshot has")
    command.add_argument("--against", dest="node", metavar="HOST:PORT", help="the live cluster to compare with; it is only read")
    command.set_defaults(run=run_drill)
    return parser.parse_args()


def main() -> None:
    options = parse_options()
    if "redis" not in globals():
        sys.exit("gossamer-backup needs redis-py: apt-get install -y python3-redis")
    # Scratch servers and partial snapshots go when the program is told to end.
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit("gossamer-backup: interrupted"))
    try:
        options.run(options)
    except (Failure, OSError) as error:
        sys.exit(f"gossamer-backup: {error}")


if __name__ == "__main__":
    main()
