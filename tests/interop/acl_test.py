#!/usr/bin/env python3
"""Users of a running server: their files, their connections, and other servers that log in."""

import pathlib
import re
import socket

import case
from servers import PATIENCE_MS, Client, Reply, free_ports, until

RULES = ["on", ">pw", "~app:*", "%R~it's", "&news.*", "+@all", "-@dangerous", "(+get ~other)"]


class AclTest(case.Case):
    def file(self, name, text):
        path = pathlib.Path(self.directory, name)
        path.write_text(text, encoding="utf-8")
        return path

    def log_in(self, server, *credentials):
        client = Client(server.port)
        self.addCleanup(client.close)
        client("AUTH", *credentials)
        return client

    def test_redis_and_ours_read_each_others_file(self):
        path = self.file("users.acl", "")
        ours, redis = (start(cluster_enabled="no", aclfile=path) for start in (self.fleet.ours, self.fleet.redis))
        for name, writer, reader in (("a", ours, redis), ("b", redis, ours)):
            writer("ACL", "SETUSER", name, *RULES)
            writer("ACL", "SAVE")
            reader("ACL", "LOAD")
            client = self.log_in(reader, name, "pw")
            self.assertEqual([client("SET", "app:1", 1), client("GET", "other")], ["OK", None])
            for words in (("SET", "it's", 1), ("FLUSHALL",), ("PUBLISH", "other", 1)):
                self.assertRaisesRegex(Reply, "NOPERM", client, *words)

    def test_acl_load_is_atomic_and_closes_revoked_sessions(self):
        path = self.file("users.acl", "user gone on >pw\nuser hears on >pw &a &b +@all\n")
        server = self.fleet.ours(cluster_enabled="no", aclfile=path, io_threads=2)
        gone, hears_a, hears_b = (self.log_in(server, name, "pw") for name in ("gone", "hears", "hears"))
        hears_a("SUBSCRIBE", "a")
        hears_b("SUBSCRIBE", "b")
        self.file("users.acl", "user new\nuser hears +nosuch\n")
        self.assertRaisesRegex(Reply, r"users.acl:2: .*'\+nosuch'", server, "ACL", "LOAD")
        self.assertEqual(server("ACL", "USERS"), ["default", "gone", "hears"])
        self.file("users.acl", "user hears on >pw &a +@all\n")
        server("CONFIG", "SET", "requirepass", "stays")
        server("ACL", "LOAD")
        until(lambda: gone.ended() and hears_b.ended(), "both to be closed")
        self.assertEqual(server("PUBLISH", "a", 1), 1)
        self.assertRaisesRegex(Reply, "WRONGPASS", self.log_in, server, "default", "any")

    def test_an_unauthenticated_client_cannot_accumulate_replies(self):
        server = self.fleet.ours()
        server("CONFIG", "SET", "requirepass", "pw")
        with socket.create_connection(("127.0.0.1", server.port), 1) as deaf:
            with self.assertRaises(TimeoutError):
                while True:
                    deaf.sendall(b"HELLO\r\n" * 10000)
            self.assertLess(max(map(int, re.findall(r" omem=(\d+)", server("CLIENT", "LIST")))), 1 << 20)
            self.assertLess(max(map(int, re.findall(r" qbuf=(\d+)", server("CLIENT", "LIST")))), 16 << 20)

    def test_no_start_without_the_users(self):
        words = [case.programs["server"], "--bind", "127.0.0.1", "--port", free_ports(1)[0], "--dir", self.directory, "--aclfile", "none"]
        self.assertIn("No such file", self.run_program(*words, expected=5))
        self.assertIn("only one of the two", self.run_program(*words, "--user", "a", expected=2))

    def test_config_rewrite_keeps_the_users(self):
        included = self.file("more.conf", "user included on >pw +get\n")
        server = self.fleet.ours(config_file=self.file("server.conf", f"include {included}\nuser old on >pw\n"))
        server("ACL", "SETUSER", "new", *RULES)
        self.assertEqual(server("ACL", "DELUSER", "old"), 1)
        users = server("ACL", "LIST")
        server("CONFIG", "REWRITE")
        server.kill()
        server.start()
        self.assertEqual(server("ACL", "LIST"), users)
        server("ACL", "SETUSER", "included", "off")
        self.assertRaisesRegex(Reply, "included file", server, "CONFIG", "REWRITE")

    def test_roles_survive_a_restart(self):
        stored = {"config_file": self.file("server.conf", "user old on >pw role=gone\nrole gone +get\n")}
        saved = {"aclfile": self.file("users.acl", "user old on >pw role=gone\nrole gone +get\n")}
        for options, command in ((stored, ("CONFIG", "REWRITE")), (saved, ("ACL", "SAVE"))):
            server = self.fleet.ours(cluster_enabled="no", **options)
            server("ACL", "SETROLE", "#app", *RULES[2:])
            server("ACL", "SETUSER", "old", "role=#app")
            self.assertEqual(server("ACL", "DELROLE", "gone"), 1)
            digest = server("ACL", "DIGEST")
            server(*command)
            server.kill()
            server.start()
            self.assertEqual(server("ACL", "DIGEST"), digest)
            client = self.log_in(server, "old", "pw")
            self.assertEqual(client("SET", "app:1", 1), "OK")
            client("SUBSCRIBE", "news.1")
            server("ACL", "SETROLE", "#app", "resetchannels")
            until(client.ended, "the subscriber to be closed")

    def test_servers_authenticate_to_each_other(self):
        for starts in ((self.fleet.ours, self.fleet.redis), (self.fleet.redis, self.fleet.ours)):
            guarded, other = (start(cluster_enabled="no") for start in starts)
            guarded("ACL", "SETUSER", "replica", "on", ">pw", "+psync", "+replconf", "+ping")
            guarded("ACL", "SETUSER", "mover", "on", ">pw", "+restore", "+select", "~a")
            guarded("ACL", "SETUSER", "default", "off")
            other("MSET", "a", 1, "b", 2)
            migrate = ["MIGRATE", "127.0.0.1", guarded.port, "", 0, PATIENCE_MS, "AUTH2", "mover", "pw", "KEYS"]
            self.assertEqual(other(*migrate, "a"), "OK")
            self.assertRaisesRegex(Reply, "NOPERM", other, *migrate, "b")
            self.assertEqual(other("KEYS", "*"), ["b"])
            other("CONFIG", "SET", "masteruser", "replica", "masterauth", "pw")
            other("REPLICAOF", "127.0.0.1", guarded.port)
            until(lambda: other.replication()["master_link_status"] == "up", "the replica to be in step")
            self.assertEqual(other("KEYS", "*"), ["a"])


if __name__ == "__main__":
    case.main()
