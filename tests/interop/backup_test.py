#!/usr/bin/env python3
"""gossamer-backup: snapshots of clusters, restores into others, and drills."""

import contextlib
import hashlib
import json
import os
import pathlib
import select
import shutil
import socket
import socketserver
import tempfile
import threading

import case
from servers import Reply, Server, until, until_agree, until_ok

BACKUP = pathlib.Path(case.HERE, "../../tools/gossamer_server/backup.py")
IN_2100_MS = 4102444800000
KEYS = [*(f"key:{i}" for i in range(1200)), "", "{}a", "a{b", "a}{b}{c}", "{{b}}", "a b\r\n\0ä"]


def at_owner(primaries, *words):
    for server in primaries:
        try:
            return server(*words)
        except Reply as reply:
            if not str(reply).startswith("MOVED"):
                raise
    raise AssertionError(f"nobody serves {words}")


def address(server):
    return f"{server.address}:{server.port}"


class Relay(socketserver.ThreadingTCPServer):
    """Stands at a node's announced port. Commands go to `node`, but its snapshot comes from `source`."""
    daemon_threads = True
    node: Server
    source: Server

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def finish_request(self, request: socket.socket, _: object) -> None:
        with contextlib.suppress(ConnectionError), contextlib.ExitStack() as stack:
            link, source = (stack.enter_context(socket.create_connection(("127.0.0.1", one.port))) for one in (self.node, self.source))
            while data := (ready := select.select([request, link], [], [])[0][0]).recv(65536):
                if ready is request and b"REPLCONF" in data:
                    link = source
                (link if ready is request else request).sendall(data)


class BackupTest(case.Case):
    def setUp(self):
        super().setUp()
        self.store = pathlib.Path(self.directory, "snapshots")

    def snapshot(self, server, *words, **options):
        return self.run_program(BACKUP, "snapshot", address(server), self.store, *words, **options).strip()

    def use(self, command, *words, **options):
        return self.run_program(BACKUP, command, self.store, *words, "--server", case.programs["server"], **options)

    def test_into_another_number_of_shards(self):
        old = [self.fleet.ours(), self.fleet.redis()]
        new = [self.fleet.ours() for _ in range(3)]
        self.fleet.form(old)
        self.fleet.form(new)
        for key in KEYS:
            at_owner(old, "SET", key, key)
        at_owner(old, "ZADD", "board", 1.5, "a")
        at_owner(old, "PEXPIREAT", "board", IN_2100_MS)
        old[0]("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('seven', function() return 7 end)")
        self.snapshot(old[1])

        self.assertIn(f"restored {len(KEYS) + 1} keys", self.use("restore", address(new[0])))
        self.assertEqual([at_owner(new, "GET", key) for key in KEYS], KEYS)
        self.assertEqual(at_owner(new, "ZSCORE", "board", "a"), "1.5")
        self.assertEqual(at_owner(new, "PEXPIRETIME", "board"), IN_2100_MS)
        self.assertEqual([server("FCALL", "seven", 0) for server in new], [7, 7, 7])
        self.assertIn("expected an empty cluster", self.use("restore", address(new[0]), expected=1))

        at_owner(old, "SET", "later", 1)
        at_owner(old, "ZADD", "board", 2, "a")
        at_owner(old, "DEL", "key:5")
        self.assertEqual(self.use("drill", "--shards", 4, "--against", address(old[0])).splitlines()[2:],
                         ["missing:   1, such as 'later'", "different: 1, such as 'board'", "surplus:   1, such as 'key:5'"])

        old[0]("CLUSTER", "SETSLOT", 0, "MIGRATING", old[1].id)
        self.assertIn("on the move", self.snapshot(old[1], "--keep", 1, expected=1))
        self.assertEqual(len(list(self.store.iterdir())), 1)

    def test_incomplete_or_damaged_backups_are_refused(self):
        server, small = self.fleet.ours(cluster_databases=2), self.fleet.ours()
        self.assertIn("expected each of 16384", self.snapshot(server, expected=1))
        self.fleet.form([server])
        self.fleet.form([small])
        server("SELECT", 1)
        server("SET", "a", 1)
        taken = [pathlib.Path(self.snapshot(server, "--keep", 2)) for _ in range(3)]
        self.assertEqual(sorted(self.store.iterdir()), taken[1:])
        server("SET", "a", 2)
        self.use("restore", address(server), "--replace")
        self.assertEqual(server("GET", "a"), "1")

        self.use("restore", address(small), expected=1)
        self.assertEqual(small("DBSIZE"), 0)
        (taken[2] / "shard-0.rdb").write_bytes(b"REDIS")
        self.assertIn("shard-0.rdb is damaged", self.use("drill", expected=1))
        (taken[2] / "manifest.json").write_text('{\n"version": }')
        self.assertIn("manifest.json:2: ", self.use("drill", expected=1))

    def test_the_last_snapshot_before_a_shard_lost_its_data_is_kept(self):
        for writes_again in (False, True):
            self.store = self.store.with_name(f"store-{writes_again}")
            server = self.fleet.ours(save="")
            self.fleet.form([server])
            server("SET", "a", 1)
            good = pathlib.Path(self.snapshot(server, "--keep", 1))
            server.kill()
            server.start()
            until_ok([server])
            if writes_again:
                server("SET", "b", 1)
            for _ in range(3):
                self.snapshot(server, "--keep", 1)
            kept = sorted(path for path in self.store.iterdir() if path.is_dir())
            self.assertEqual((len(kept), kept[0]), (2, good))

    def check_that_a_foreign_snapshot_is_refused(self, start) -> None:
        relay = self.enterContext(Relay())
        self.addCleanup(relay.shutdown)
        relay.node = relay.source = first = start(cluster_announce_port=relay.server_address[1])
        second, stranger = start(), start()
        first("CLUSTER", "ADDSLOTSRANGE", 0, 8191)
        second("CLUSTER", "ADDSLOTSRANGE", 8192, 16383)
        first("CLUSTER", "MEET", second.address, second.port)
        until_ok([first, second])
        self.fleet.form([stranger])
        everybody = (first, second, stranger)

        def refusal(source: Server) -> str:
            relay.source = source
            said = self.snapshot(second, "--keep", 1, expected=1)
            relay.source = first
            return said
        self.snapshot(second)
        # Keys that are compressed or stored as numbers, and that follow other opcodes.
        first("SET", "{b}" + "long" * 200, 1, "PXAT", IN_2100_MS)
        second("SET", -70002, 1)
        for server in everybody:
            server("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('seven', function() return 7 end)")
            server("CONFIG", "SET", "repl-diskless-sync", "no", "maxmemory-policy", "allkeys-lfu")
        good = pathlib.Path(self.snapshot(second, "--keep", 1))
        self.assertTrue(all(shard["replication_id"] for shard in json.loads((good / "manifest.json").read_text())["shards"]))
        for source in (second, stranger):
            self.assertIn("sent the snapshot of another server", refusal(source))

        for server in everybody:
            server("ACL", "SETUSER", "default", "-info")
        self.assertIn("key '-70002' of another shard", refusal(second))
        # Valkey sends an older RDB version from memory in any case.
        if not stranger.redis:
            self.assertIn("no key shows whose it is", refusal(stranger))
        self.assertEqual(list(self.store.iterdir()), [good])
        self.snapshot(second)
        first("FLUSHALL")
        first("CONFIG", "SET", "repl-diskless-sync", "yes")
        self.snapshot(second)

    def test_the_snapshot_of_another_server_is_refused(self) -> None:
        self.check_that_a_foreign_snapshot_is_refused(self.fleet.ours)

    def test_the_snapshot_of_another_valkey_server_is_refused(self) -> None:
        self.check_that_a_foreign_snapshot_is_refused(lambda **options: self.fleet.redis(program=case.valkey(), **options))

    def test_a_stored_snapshot_that_has_one_shard_twice_is_refused(self) -> None:
        nodes, target = [self.fleet.ours() for _ in range(2)], self.fleet.ours()
        self.fleet.form(nodes)
        self.fleet.form([target])
        for keys in ([], ["a", "b"]):
            for key in keys:
                at_owner(nodes, "SET", key, 1)
            path = pathlib.Path(self.snapshot(nodes[0]))
            manifest = json.loads((path / "manifest.json").read_text())
            kept, lost = manifest["shards"]
            shutil.copy(path / kept["file"], path / lost["file"])
            lost["sha256"] = hashlib.sha256((path / lost["file"]).read_bytes()).hexdigest()
            del kept["replication_id"], lost["replication_id"]
            (path / "manifest.json").write_text(json.dumps(manifest))
            self.assertIn("snapshot of another shard", self.use("restore", address(target), expected=1))
            self.assertIn("snapshot of another shard", self.use("drill", expected=1))
            self.assertEqual(target("DBSIZE"), 0)
        self.assertIn("restored 1 keys", self.use("restore", address(target), "--slots", "{}-{}".format(*kept["slots"][0])))

    def test_a_primary_that_has_lost_its_synchronous_copy_is_not_taken(self):
        server = self.fleet.ours(sync_replication="yes", save="")
        self.fleet.form([server])
        server("SET", "a", 1)
        good = pathlib.Path(self.snapshot(server))
        server.kill()
        server.start()
        self.assertIn("may lack acknowledged writes", self.snapshot(server, "--keep", 1, expected=1))
        self.assertEqual(list(self.store.iterdir()), [good])
        server("CLUSTER", "FAILOVER", "ACCEPT-LOSS")
        until(lambda: "sync_state:serving" in server("INFO", "sync") and "cluster_state:ok" in server("CLUSTER", "INFO"), "the primary")
        self.use("restore", address(server))
        self.assertEqual(server("GET", "a"), "1")
        server("ACL", "SETUSER", "default", "-info")
        self.assertIn("permission", self.snapshot(server, expected=1))
        server("CONFIG", "SET", "sync-replication", "no")
        self.snapshot(server)

    def test_hash_field_expirations_of_valkey(self):
        old, new = self.fleet.redis(program=case.valkey()), self.fleet.ours()
        self.fleet.form([old])
        self.fleet.form([new])
        self.assertEqual(pathlib.Path(self.snapshot(old), "shard-0.rdb").read_bytes()[:9], b"REDIS0011")
        old("HSETEX", "h", "PXAT", IN_2100_MS, "FIELDS", 1, "a", "b")
        old("ACL", "SETUSER", "backup", "on", ">secret", "+select", "+cluster|nodes", "+config|get", "+replconf", "+sync")
        for diskless in ("yes", "no"):
            old("CONFIG", "SET", "repl-diskless-sync", diskless)
            self.snapshot(old, "--user", "backup", env={**os.environ, "REDISCLI_AUTH": "secret"})
            self.use("restore", address(new))
            self.assertEqual(new("HPEXPIRETIME", "h", "FIELDS", 1, "a"), [IN_2100_MS])
            new("FLUSHALL")
        old("ACL", "SETUSER", "default", "-sync")
        self.assertIn("NOPERM", self.snapshot(old, expected=1))

    def test_a_rejected_key_is_named(self):
        old, new = self.fleet.ours(), self.fleet.redis()
        self.fleet.form([old])
        self.fleet.form([new])
        old("HSETEX", "h", "PXAT", IN_2100_MS, "FIELDS", 1, "a", "b")
        self.snapshot(old)
        self.assertRegex(self.use("restore", address(new), expected=1), "cannot restore key 'h'.*hash field expirations")

    def test_a_restore_stops_before_it_causes_evictions(self):
        old, new = self.fleet.ours(), self.fleet.ours(maxmemory="5mb", maxmemory_policy="allkeys-lru")
        self.fleet.form([old])
        self.fleet.form([new])
        for key in KEYS[:100]:
            old("SET", key, "x" * 100000)
        self.snapshot(old)
        own = [f"own:{i}" for i in range(10)]
        for key in own:
            new("SET", key, "y" * 100000)
        self.assertIn("would evict keys", self.use("restore", address(new), "--keep-existing", expected=1))
        self.assertEqual(sum(new("EXISTS", key) for key in own), len(own))
        # Enough for all keys, but not for one batch with its safety factor.
        new("CONFIG", "SET", "maxmemory", "20mb")
        self.use("restore", address(new), "--keep-existing")
        self.assertEqual(new("DBSIZE"), 110)

    def test_an_eviction_by_another_client_fails_a_restore(self):
        node = self.fleet.ours(maxmemory_policy="allkeys-lru")
        self.fleet.form([node])
        node("SET", "key", "value")
        self.snapshot(node)
        # The restore runs this program after it has begun, so the eviction falls within it.
        server = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "server")
        cli = f"redis-cli -p {node.port}"
        server.write_text(f"""#!/bin/sh
{cli} config set maxmemory 1
until {cli} dbsize | grep -x 0; do {cli} set other 1; done
{cli} config set maxmemory 0
exec '{case.programs["server"]}' "$@"
""", encoding="utf-8")
        server.chmod(0o755)
        self.assertRegex(self.run_program(BACKUP, "restore", self.store, address(node), "--replace", "--server", server, expected=1),
                         r"evicted \d+ keys")
        self.use("restore", address(node), "--replace")
        self.assertEqual(node("GET", "key"), "value")

    def test_an_rdb_file_into_a_standalone_server(self):
        node = self.fleet.ours(cluster_enabled="no")
        node("MSET", "lost", "old", "changed", "old")
        node("SAVE")
        node("DEL", "lost")
        node("SET", "changed", "new")
        self.run_program(BACKUP, "restore", pathlib.Path(node.directory, "dump.rdb"), address(node), "--keep-existing",
                         "--server", case.programs["server"])
        self.assertEqual(node("MGET", "lost", "changed"), ["old", "new"])

    def test_missing_keys_are_recovered_from_one_rdb_file(self):
        nodes = [self.fleet.ours() for _ in range(2)]
        self.fleet.form(nodes)
        node = nodes[0]
        node("MSET", "{b}lost", "old", "{b}changed", "old")
        node("SET", "{f}deleted", "old")
        node("SAVE")
        node("DEL", "{b}lost")
        node("DEL", "{f}deleted")
        node("SET", "{b}changed", "new")
        restore = (BACKUP, "restore", f"{node.directory}/dump.rdb", address(nodes[1]), "--server", case.programs["server"])
        self.assertIn("restored 1 keys", self.run_program(*restore, "--slots", node("CLUSTER", "KEYSLOT", "b"), "--keep-existing"))
        self.assertEqual([node("GET", key) for key in ("{b}lost", "{b}changed", "{f}deleted")], ["old", "new", None])

    def test_one_lost_shard(self):
        lost, *alive = nodes = [self.fleet.ours() for _ in range(3)]
        self.fleet.form(nodes)
        library = "#!lua name=lib\nredis.register_function('age', function() return '%s' end)"
        for value in ("old", "new"):
            for key in KEYS:
                at_owner(nodes, "SET", key, value)
            for server in nodes:
                server("FUNCTION", "LOAD", "REPLACE", library % value)
            if value == "old":
                self.snapshot(lost)
        lost_id, lost_keys = lost.id, lost("KEYS", "*")
        lost.kill()
        for server in alive:
            server("CLUSTER", "FORGET", lost_id)
        alive[0]("CLUSTER", "ADDSLOTSRANGE", 0, 5461)
        until_agree(alive, "the slots to be reassigned")
        until_ok(alive)

        restore = ("restore", address(alive[0]), "--slots")
        for invalid in ("", "5-4", "0-16384", "1-2-3"):
            self.assertIn("expected slots from", self.use(*restore, invalid, expected=2))
        self.assertIn("expected empty slots", self.use(*restore, "0-6000", expected=1))
        self.use(*restore, "0,1-999")
        self.use(*restore, "1000-5461")
        self.assertEqual([server("FCALL", "age", 0) for server in alive], ["new", "new"])
        wanted = ["old" if key in lost_keys else "new" for key in KEYS]
        self.assertEqual([at_owner(alive, "GET", key) for key in KEYS], wanted)
        alive[0]("FUNCTION", "FLUSH")
        alive[0]("SET", lost_keys[0], "changed")
        self.use(*restore, "0-5461", "--replace")
        self.assertEqual([server("FCALL", "age", 0) for server in alive], ["old", "new"])
        self.assertEqual([at_owner(alive, "GET", key) for key in KEYS], wanted)


if __name__ == "__main__":
    case.main()
