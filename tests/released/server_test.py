"""gossamer-server opens the files of every release, and still has its commands, directives and INFO fields.

Called like the tests in tests/interop, with that directory in PYTHONPATH.
"""

import contextlib
import hashlib
import json
import pathlib
import re
import shutil
import tempfile

import case
import servers
from releases import for_each

BACKUP = pathlib.Path(case.HERE, "../../tools/gossamer_server/backup.py")


def value_of(client, key):
    if "hll" in key:
        return client("PFCOUNT", key)
    readers = {
        "string": lambda: client("GET", key),
        "list": lambda: client("LRANGE", key, 0, -1),
        "set": lambda: sorted(client("SMEMBERS", key)),
        "zset": lambda: client("ZRANGE", key, 0, -1, "WITHSCORES"),
        "hash": lambda: [[field, client("HGET", key, field), client("HPEXPIRETIME", key, "FIELDS", 1, field)]
                         for field in sorted(client("HKEYS", key))],
        "stream": lambda: [client("XRANGE", key, "-", "+"), client("XPENDING", key, "workers")]}
    return readers[client("TYPE", key)]()


def contents(server, databases):
    """The function, the users, and a hash of each key's value and expiration time, in the form of data/*.json."""
    with contextlib.closing(servers.Client(server.port, encoding="latin-1")) as client:
        found = {"function": str(client("FCALL", "twice", 0, 21)), "users": str(client("ACL", "LIST"))}
        for database in range(databases):
            client("SELECT", database)
            for key in client("KEYS", "*"):
                text = json.dumps([value_of(client, key), client("PEXPIRETIME", key)])
                found[f"{database} {key}"] = hashlib.sha256(text.encode()).hexdigest()[:16]
    return found


def sync_info(server):
    return dict(line.split(":", 1) for line in server("INFO", "sync").splitlines() if ":" in line)


def is_in_sync(server):
    info = sync_info(server)
    return info.get("sync_in_sync_copies") == "2" and info["sync_state"] != "waiting" and not info["sync_missing"]


def identity(server):
    return {"id": server.id, "record": sync_info(server).get("sync_record_id"), "keys": server("DBSIZE")}


def ask_owner(nodes, *command):
    """The reply of the node that serves the command's key, as soon as one does."""
    replies, errors = [], {}

    def serves(node):
        try:
            replies.append(node(*command))
        except servers.Reply as error:
            errors[node.port] = error
        return bool(replies)
    servers.until(lambda: any(map(serves, nodes)), lambda: f"a node to serve {command}: {errors}")
    return replies[0]


class Released(case.Case):
    maxDiff = None
    place = case.MEMORY

    def copy(self, data):
        return pathlib.Path(shutil.copytree(data, tempfile.mkdtemp(dir=self.directory), dirs_exist_ok=True))

    def single_node_cluster(self):
        server = self.fleet.ours()
        self.fleet.form([server])
        return server

    def open_files(self, data, databases, **options):
        """Starts a server in a copy of the directory `data`, and compares what it serves with the JSON file beside it."""
        directory = self.copy(data)
        server = self.fleet.ours(dir=directory, aclfile=directory / "users.acl", save="", **options)
        if options["cluster_enabled"] == "yes":
            servers.until_ok([server])
        self.assertEqual(contents(server, databases), json.loads(data.with_suffix(".json").read_text()))
        return server

    def restart_sync_cluster(self, data, **persistence):
        """The stored boot IDs are zeros, so the nodes start as after a reboot."""
        expected = json.loads(data.with_suffix(".json").read_text())
        ports = servers.free_ports(len(expected["ports"]))
        addresses = {str(old): f":{new}@{new + 10000}" for old, new in zip(expected["ports"], ports)}
        nodes = []
        for i, port in enumerate(ports):
            table = self.copy(data / str(i)) / "nodes.conf"
            table.write_text(re.sub(r":(\d+)@\d+", lambda old: addresses[old[1]], table.read_text()))
            nodes.append(self.fleet.ours(port=port, dir=table.parent, sync_replication="yes", sync_replica_timeout=servers.PATIENCE_MS,
                                         **{"save": "", **persistence}))
        servers.until(lambda: all(map(is_in_sync, nodes)), lambda: f"all copies to be in sync: {list(map(sync_info, nodes))}")
        servers.until_ok(nodes)
        for i in range(100):
            self.assertEqual(ask_owner(nodes, "LRANGE", f"key:{i}", 0, -1), [str(i)])
        servers.until(lambda: list(map(identity, nodes)) == expected["nodes"],
                      lambda: f"{expected['nodes']} instead of {list(map(identity, nodes))}")
        for i in range(10):
            self.assertEqual(ask_owner(nodes, "SET", f"new:{i}", i), "OK")
        self.assertEqual(set(expected["info"]).difference(*map(sync_info, nodes)), set())

    @for_each("data/dump")
    def test_rdb_file(self, data):
        self.open_files(data, 2, cluster_enabled="no")

    @for_each("data/aof")
    def test_append_only_files(self, data):
        self.open_files(data, 2, cluster_enabled="no", appendonly="yes")

    @for_each("data/cluster")
    def test_cluster_node(self, data):
        server = self.open_files(data, 1, cluster_enabled="yes")
        self.assertRegex((data / "nodes.conf").read_text(), rf"^{server.id} \S+shard-id={server('CLUSTER', 'MYSHARDID')} ")
        self.assertEqual(server.nodes()[server.id]["slots"], "0-16383")

    @for_each("data/fences")
    def test_voter_keeps_its_vote_and_fence(self, data):
        table = self.copy(data) / "nodes.conf"
        stored = table.read_text()
        ports = iter(servers.free_ports(stored.count("@")))
        table.write_text(re.sub(r":\d+@\d+", lambda _: f":{(port := next(ports))}@{port + 10000}", stored))
        self.assertEqual(self.fleet.ours(dir=table.parent, save="")("CLUSTER", "SAVECONFIG"), "OK")
        for fact in (r"\w+(?= \S+ myself)", r"lastVoteEpoch \d+", r"fences \w+:\w+:\d+"):
            self.assertEqual(re.findall(fact, table.read_text()), [re.search(fact, stored)[0]])

    @for_each("data/integers")
    def test_sets_of_integers(self, data):
        sets = {f"bits{bits}": [-2 ** (bits - 1), -1, 0, 7, 2 ** (bits - 1) - 1] for bits in (16, 32, 64)}
        sets.update(full=range(512), over=range(513), almost=[1, "01", "+1", "-0", 2 ** 63])
        payloads = json.loads((data / "payloads.json").read_text())
        server = self.fleet.ours(dir=self.copy(data), save="", cluster_enabled="no")
        for key, members in sets.items():
            # The client's arguments are text, so the payload goes into an inline command.
            escaped = "".join(f"\\x{byte:02x}" for byte in bytes.fromhex(payloads[key]))
            server.client.send_bytes(f'RESTORE copy:{key} 0 "{escaped}"\r\n'.encode())
            self.assertEqual(server.client.read(), "OK")
            for name in (key, f"copy:{key}"):
                self.assertCountEqual(server("SMEMBERS", name), map(str, members), name)

    @for_each("data/sync-stopped")
    def test_stopped_sync_cluster(self, data):
        self.restart_sync_cluster(data, appendonly="yes", appendfsync="everysec")

    @for_each("data/sync-killed")
    def test_killed_sync_cluster(self, data):
        self.restart_sync_cluster(data, appendonly="yes", appendfsync="always")

    @for_each("data/sync-failed-over")
    def test_killed_sync_cluster_after_failovers(self, data):
        """One shard has writes of three terms. The other has none of its current term."""
        self.restart_sync_cluster(data, appendonly="yes", appendfsync="always")

    @for_each("data/sync-snapshots")
    def test_stopped_sync_cluster_with_only_rdb_files(self, data):
        self.restart_sync_cluster(data, save=("86400", "1"))

    @for_each("stored/backups")
    def test_backup(self, backups):
        server = self.single_node_cluster()
        self.run_program(BACKUP, "restore", backups, f"127.0.0.1:{server.port}", "--server", case.programs["server"])
        self.assertEqual({key: server("GET", key) for key in server("KEYS", "*")}, {f"key:{i}": str(i) for i in range(60)})

    @for_each("commands.txt")
    def test_commands_directives_and_info_fields(self, file):
        server = self.single_node_cluster()
        offered = {"commands": server("COMMAND", "LIST"), "directives": server("CONFIG", "GET", "*")[::2], "info": servers.info(server)}
        for kind, names in offered.items():
            self.assertEqual(set(file.with_stem(kind).read_text().split()) - set(names), set(), kind)

    @for_each("obeyed.txt")
    def test_obeyed_directives_stay_obeyed(self, file):
        table = self.run_program(case.programs["server"], "--list-directives")
        # No release has obeyed these any further.
        always_partial = "|".join((
            r"\w+-max-listpack-\w+", "daemonize", "hide-user-data-from-log", "hz", "key-load-delay", "latency-monitor-threshold",
            "lazyfree-lazy-expire", "lazyfree-lazy-server-del", "no-appendfsync-on-rewrite", "oom-score-adj-values", "rdb-key-save-delay",
            "cluster-slot-stats-enabled", "rdbchecksum", "rdbcompression", "set-proc-title", "tcp-keepalive"))
        table = re.sub(rf"^(\| `(?:{always_partial})`.*\| obeyed) \*\*in part.*", r"\1 |", table, flags=re.M)
        obeyed = set()
        for names, mutable in re.findall(r"^\| (.+?) \|.*\| (yes|no) \| obeyed \|$", table, re.M):
            for name in re.findall(r"[\w-]+", names):
                # An immutable directive may become mutable.
                obeyed.add(f"{name} immutable")
                if mutable == "yes":
                    obeyed.add(f"{name} mutable")
        self.assertEqual(set(file.read_text().splitlines()) - obeyed, set())


if __name__ == "__main__":
    case.main()
