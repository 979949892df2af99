"""gossamer-server opens the files of every release.

Called like the tests in tests/interop, with that directory in PYTHONPATH.
"""

import contextlib
import hashlib
import json
import pathlib
import re

import case
import servers
from releases import for_each, move_nodes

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


def with_checksum(payload):
    """Appends the CRC-64 with which a DUMP payload ends."""
    crc = 0
    for byte in payload:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x95AC9329AC4BC9B5 if crc & 1 else 0)
    return payload + crc.to_bytes(8, "little")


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

    def single_node_cluster(self):
        server = self.fleet.ours()
        self.fleet.form([server])
        return server

    def standalone(self, **options):
        return self.fleet.ours(cluster_enabled="no", save="", **options)

    def assert_has_keys(self, server):
        self.assertEqual(server("MGET", *(f"{{b}}{i}" for i in range(20))), [str(i) for i in range(20)])

    def assert_table_keeps(self, data, *facts):
        """Without its peers, a node saves its ID and these `facts` of its nodes.conf again."""
        stored = (data / "nodes.conf").read_text()
        move_nodes(data, lambda _: servers.free_ports(1)[0])
        self.assertEqual(self.fleet.ours(dir=data, save="")("CLUSTER", "SAVECONFIG"), "OK")
        for fact in (r"\w+(?= \S+ myself)", *facts):
            self.assertEqual(re.findall(fact, (data / "nodes.conf").read_text()), [re.search(fact, stored)[0]])

    def open_files(self, data, databases, **options):
        """Starts a server in the directory `data`, and compares what it serves with the JSON file beside it."""
        server = self.fleet.ours(dir=data, aclfile=data / "users.acl", save="", **options)
        if options["cluster_enabled"] == "yes":
            servers.until_ok([server])
        self.assertEqual(contents(server, databases), json.loads(data.with_suffix(".json").read_text()))
        return server

    def restart_sync_cluster(self, data, **persistence):
        """The stored boot IDs are zeros, so the nodes start as after a reboot."""
        expected = json.loads(data.with_suffix(".json").read_text())
        ports = servers.free_ports(len(expected["ports"]))
        nodes = []
        for i, port in enumerate(ports):
            move_nodes(data / str(i), dict(zip(expected["ports"], ports)).get)
            nodes.append(self.fleet.ours(port=port, dir=data / str(i), sync_replication="yes", sync_replica_timeout=servers.PATIENCE_MS,
                                         **{"save": "", **persistence}))
        servers.until(lambda: all(map(is_in_sync, nodes)), lambda: f"all copies to be in sync: {list(map(sync_info, nodes))}")
        servers.until_ok(nodes)
        for i in range(100):
            self.assertEqual(ask_owner(nodes, "LRANGE", f"key:{i}", 0, -1), [str(i)])
        servers.until(lambda: list(map(identity, nodes)) == expected["nodes"],
                      lambda: f"{expected['nodes']} instead of {list(map(identity, nodes))}")
        for i in range(10):
            self.assertEqual(ask_owner(nodes, "SET", f"new:{i}", i), "OK")

    @for_each("data/dump")
    def test_rdb_file(self, data):
        self.open_files(data, 2, cluster_enabled="no")

    @for_each("data/aof")
    def test_append_only_files(self, data):
        self.open_files(data, 2, cluster_enabled="no", appendonly="yes")

    @for_each("data/aof-rewriting")
    def test_append_only_files_of_a_server_that_was_killed_during_a_rewrite(self, data):
        self.open_files(data, 2, cluster_enabled="no", appendonly="yes")

    @for_each("data/aof")
    def test_snapshot_that_is_a_hard_link_to_the_base(self, data):
        """A full sync of releases up to 0.5.0 left such a link, through which the restore of a backup would overwrite the base."""
        (base,) = data.glob("appendonlydir/*.base.rdb")
        (data / "dump.rdb").hardlink_to(base)
        self.open_files(data, 2, cluster_enabled="no", appendonly="yes")
        self.assertEqual((base.stat().st_nlink, (data / "dump.rdb").read_bytes()), (1, base.read_bytes()))

    def test_commands_that_only_earlier_releases_accepted_and_logged(self):
        """This file is not recorded, but made of what 0.2.0 let through."""
        source = self.standalone()
        source("SADD", "set", "a", "b")
        with contextlib.closing(servers.Client(source.port, encoding="latin-1")) as client:
            # The second member becomes a duplicate of the first.
            payload = with_checksum(client("DUMP", "set").encode("latin-1")[:-8].replace(b"b", b"a"))
        commands = ("RPUSH list a b a", f"LREM list {-2 ** 63} a", "ZADD scores 1 a 2 b 3 c",
                    "ZRANGESTORE best scores 3 2 BYSCORE BYSCORE REV REV")
        log = b"".join(servers.request(*command.split()) for command in commands)
        log += b"*4\r\n$7\r\nRESTORE\r\n$3\r\nset\r\n$1\r\n0\r\n$%d\r\n%s\r\n" % (len(payload), payload)
        pathlib.Path(self.directory, "appendonly.aof").write_bytes(log)
        server = self.standalone(dir=self.directory, appendonly="yes")
        self.assertEqual([server("LRANGE", "list", 0, -1), server("ZRANGE", "best", 0, -1), server("SMEMBERS", "set")],
                         [["b"], ["b", "c"], ["a"]])

    @for_each("data/cluster")
    def test_cluster_node(self, data):
        stored = (data / "nodes.conf").read_text()
        server = self.open_files(data, 1, cluster_enabled="yes")
        self.assertRegex(stored, rf"^{server.id} \S+shard-id={server('CLUSTER', 'MYSHARDID')} ")
        self.assertEqual(server.nodes()[server.id]["slots"], "0-16383")

    @for_each("data/fences")
    def test_voter_keeps_its_vote_and_fence(self, data):
        self.assert_table_keeps(data, r"lastVoteEpoch \d+", r"fences \w+:\w+:\d+")

    @for_each("data/variables")
    def test_node_keeps_its_import_and_whom_it_has_forgotten(self, data):
        self.assert_table_keeps(data, r"recentImport \S+", r"forgottenNodes \S+")

    @for_each("data/beside-aof")
    def test_snapshot_that_was_saved_beside_an_append_only_file(self, data):
        self.assert_has_keys(self.standalone(dir=data))

    @for_each("data/promoted")
    def test_snapshot_with_a_lineage(self, data):
        self.assert_has_keys(self.standalone(dir=data))

    @for_each("data/outdated")
    def test_append_only_file_that_is_marked_as_outdated_yields_to_the_snapshot(self, data):
        self.assert_has_keys(self.standalone(dir=data, appendonly="yes"))

    @for_each("data/discarded/*")
    def test_keys_that_a_primary_saved_before_it_discarded_them(self, file):
        server = self.standalone()
        self.run_program(BACKUP, "restore", file, f"127.0.0.1:{server.port}", "--keep-existing", "--server", case.programs["server"])
        self.assert_has_keys(server)

    @for_each("data/lost-writes/*")
    def test_commands_that_a_former_primary_saved(self, file):
        server = self.standalone()
        with open(file, "rb") as commands:
            self.redis_cli("-p", server.port, "--pipe", stdin=commands)
        self.assert_has_keys(server)

    @for_each("data/integers")
    def test_sets_of_integers(self, data):
        sets = {f"bits{bits}": [-2 ** (bits - 1), -1, 0, 7, 2 ** (bits - 1) - 1] for bits in (16, 32, 64)}
        sets.update(full=range(512), over=range(513), almost=[1, "01", "+1", "-0", 2 ** 63])
        payloads = json.loads((data / "payloads.json").read_text())
        server = self.standalone(dir=data)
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


if __name__ == "__main__":
    case.main()
