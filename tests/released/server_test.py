"""gossamer-server opens the files of the release 402731e, and still has its commands, directives and INFO fields.

Called like the tests in tests/interop, with that directory in PYTHONPATH.
"""

import contextlib
import hashlib
import json
import pathlib
import shutil

import case
import servers

RELEASE = pathlib.Path(__file__).resolve().parent / "402731e"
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


class Released(case.Case):
    maxDiff = None

    def open_files(self, name, databases, **options):
        """Starts a server in a copy of data/<name>, and compares what it serves with data/<name>.json."""
        directory = shutil.copytree(RELEASE / "data" / name, f"{self.directory}/{name}")
        server = self.fleet.ours(dir=directory, aclfile=f"{directory}/users.acl", save="", **options)
        if options["cluster_enabled"] == "yes":
            servers.until_ok([server])
        self.assertEqual(contents(server, databases), json.loads((RELEASE / "data" / f"{name}.json").read_text()))
        return server

    def test_rdb_file(self):
        self.open_files("dump", 2, cluster_enabled="no")

    def test_append_only_files(self):
        self.open_files("aof", 2, cluster_enabled="no", appendonly="yes")

    def test_cluster_node(self):
        server = self.open_files("cluster", 1, cluster_enabled="yes")
        self.assertEqual(server.id, "ab077d350a2d20b59d82664e5961ffe350aee4f3")
        self.assertEqual(server("CLUSTER", "MYSHARDID"), "7bfb5a2d76b5da7777711381c127e90cc3fca87e")
        self.assertEqual(server.nodes()[server.id]["slots"], "0-16383")

    def test_backup(self):
        server = self.fleet.ours()
        self.fleet.form([server])
        self.run_program(BACKUP, "restore", RELEASE / "stored/backups", f"127.0.0.1:{server.port}", "--server", case.programs["server"])
        self.assertEqual({key: server("GET", key) for key in server("KEYS", "*")}, {f"key:{i}": str(i) for i in range(60)})

    def test_commands_directives_and_info_fields(self):
        server = self.fleet.ours()
        self.fleet.form([server])
        offered = {"commands": server("COMMAND", "LIST"), "directives": server("CONFIG", "GET", "*")[::2],
                   "info": [line.split(":")[0] for line in server("INFO").splitlines()]}
        for kind, names in offered.items():
            self.assertEqual(set((RELEASE / f"{kind}.txt").read_text().split()) - set(names), set(), kind)


if __name__ == "__main__":
    case.main()
