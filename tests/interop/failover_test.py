#!/usr/bin/env python3
"""The data of a cluster of ours and of Redis's: copied both ways, and kept when a primary dies or hands over.

usage: failover_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import signal
import threading
import time

import case
from servers import Blocker, Client, Reply, detecting, shorten_lease, until, until_agree, until_heard, until_ok


READERS = {"string": ["GET"], "hash": ["HGETALL"], "set": ["SMEMBERS"], "list": ["LRANGE", 0, -1], "zset": ["ZRANGE", 0, -1, "WITHSCORES"]}


def value_of(server, key):
    kind = server("TYPE", key)
    command, *rest = READERS[kind]
    value = server(command, key, *rest)
    if kind == "hash":
        value = dict(zip(value[::2], value[1::2], strict=True))
    return kind, sorted(value) if kind == "set" else value


def make_collections(server, tag=""):
    """One of each kind, small and large."""
    for size in (3, 700):
        names = [f"element {i}" if i % 3 else str(i * 1000) for i in range(size)]
        server("HSET", f"{tag}hash{size}", *[word for name in names for word in (name, name[::-1])])
        server("RPUSH", f"{tag}list{size}", *names, "x" * 20000)
        server("SADD", f"{tag}set{size}", *names)
        server("SADD", f"{tag}numbers{size}", *range(-5, size))
        server("ZADD", f"{tag}sorted{size}", *[word for i, name in enumerate(names) for word in (i / 4, name)])


def data_of(server):
    """All keys with their values and expiries. REQUIRES: few enough for one scan."""
    server("READONLY")
    cursor, keys = server("SCAN", 0, "COUNT", 100000)
    assert cursor == "0", cursor
    return {key: (value_of(server, key), server("PEXPIRETIME", key)) for key in keys}


class Writer(threading.Thread):
    """Counts up keys in one slot until it is told to stop, wherever their owner is."""

    def __init__(self, servers, tag):
        super().__init__()
        self._ports = [server.port for server in servers]
        self._tag = tag
        self._port = self._ports[0]
        self._client = None
        self._ended = False
        self.acknowledged = {}
        self.errors = 0
        self.start()

    def _write(self, key):
        try:
            if self._client is None:
                self._client = Client(self._port)
            self.acknowledged[key] = self._client("INCR", key)
            return True
        except Reply as error:
            if str(error).startswith("MOVED "):
                self._port = int(str(error).rsplit(":", 1)[1])
            else:
                self.errors += 1
        except (OSError, ConnectionError):
            # Nobody knows whether the last write counts.
            self.errors += 1
            self._port = self._ports[(self._ports.index(self._port) + 1) % len(self._ports)]
            time.sleep(0.01)
        if self._client is not None:
            self._client.close()
            self._client = None
        return False

    def run(self):
        number = 0
        while not self._ended:
            while not self._write(f"{self._tag}{number % 100}") and not self._ended:
                pass
            number += 1

    def stop(self):
        self._ended = True
        self.join()


class FailoverTest(case.Case):
    place = case.MEMORY

    def shard(self, primary, replica):
        """A cluster of three primaries, the first one of kind `primary` with a replica of kind `replica`."""
        kinds = {"ours": self.fleet.ours, "redis": self.fleet.redis}
        members = [kinds[primary](), self.fleet.redis(), self.fleet.ours(), kinds[replica]()]
        self.fleet.form(members[:3], members[3:])
        return members

    def fill(self, server, count=2000):
        low, high = map(int, server.nodes()[server.id]["slots"].split("-"))
        self.tag = next(f"{{{i}}}" for i in range(10000) if low <= server("CLUSTER", "KEYSLOT", f"{{{i}}}") <= high)
        for i in range(count):
            words = ["SET", f"{self.tag}key:{i}", f"value {i} " * (i % 40)]
            server(*words, *(["PX", 10**9 + i] if i % 3 == 0 else []))
        if count > 1000:
            make_collections(server, self.tag)

    def until_alike(self, servers):
        first = data_of(servers[0])
        self.assertGreater(len(first), 1000)
        until(lambda: all(data_of(server) == first for server in servers[1:]), "all to have the same data")

    def test_data_outlive_their_primary_and_come_back_to_it(self):
        for primary, replica in (("ours", "redis"), ("redis", "ours")):
            with self.subTest(primary=primary, replica=replica):
                members = self.shard(primary, replica)
                first, heir = members[0], members[3]
                self.fill(first)
                self.fleet.attach(heir, first, members)
                first("SET", f"{self.tag}later", "x")
                self.assertEqual(first("WAIT", 1, 0), 1)
                self.until_alike([first, heir])
                before = data_of(heir)
                first.kill()
                with detecting(members[1:]):
                    until(lambda h=heir: h.role == "master", "the heir to be elected")
                until_ok([heir])
                self.assertEqual(data_of(heir), before)
                heir("SET", f"{self.tag}while it was away", "y")
                first.start()
                until(lambda f=first: f.replication()["role"] == "slave" and f.replication()["master_link_status"] == "up",
                      "the old primary to follow")
                self.until_alike([heir, first])
                self.fleet.close()

    def test_a_handover_loses_no_write(self):
        for primary, replica in (("ours", "redis"), ("redis", "ours")):
            with self.subTest(primary=primary, replica=replica):
                members = self.shard(primary, replica)
                first, second = members[0], members[3]
                self.fill(first)
                self.fleet.attach(second, first, members)
                writer = Writer([first, second], self.tag)
                self.addCleanup(writer.stop)
                for _ in range(2):
                    # A primary hears only those of whom it knows that they are its replicas.
                    until_agree(members, "all to know the roles")
                    second("CLUSTER", "FAILOVER")
                    until(lambda s=second, f=first: s.role == "master" and f.role == "slave", "the roles to change")
                    until(lambda f=first: f.replication()["master_link_status"] == "up", "the old primary to follow")
                    seen = sum(writer.acknowledged.values())
                    until(lambda w=writer, n=seen: sum(w.acknowledged.values()) > n + 100, "writes to go on")
                    first, second = second, first
                writer.stop()
                self.assertEqual(writer.errors, 0)
                for key, value in writer.acknowledged.items():
                    self.assertEqual(int(first("GET", key)), value, key)
                self.until_alike([first, second])
                # Nobody had to copy everything again.
                self.assertIn("sync_full:0" if second.redis else "sync_", second("INFO", "stats"))
                self.fleet.close()

    def test_a_command_that_is_renamed_for_clients_is_still_replicated(self):
        members = self.shard("redis", "ours")
        first, replica = members[0], members[3]
        replica.kill()
        replica.start(rename_command=("FUNCTION", "ANOTHER"))
        self.fleet.attach(replica, first, members)
        first("FUNCTION", "LOAD", "#!lua name=library\nredis.register_function('one', function() return 1 end)")
        self.assertEqual(first("WAIT", 1, 0), 1)
        self.assertEqual(len(replica("ANOTHER", "LIST")), 1)
        self.assertIn("sync_full:1\r", first("INFO", "stats"))


class StallTest(case.Case):
    """The bus never waits for a command. A server whose keys make no progress is replaced all the same."""

    def block(self, member):
        """Returns a client of `member` whose command is running, and what keeps that from ending."""
        # Its slot, 3300, is the first member's.
        member("SET", "b", 1)
        client, blocker = Client(member.port), Blocker("b")
        self.addCleanup(client.close)
        self.addCleanup(blocker.close)
        client.send(*blocker.command)
        blocker.until_running()
        return client, blocker

    def test_the_bus_answers_during_a_slow_command(self):
        busy, other = members = [self.fleet.ours(data_plane_stall_timeout=3600000) for _ in range(2)]
        self.fleet.form(members)
        client, blocker = self.block(busy)
        until_heard(other, 3)
        blocker.release()
        self.assertEqual(client.read(), "OK")

    def test_a_hung_server_is_failed_over(self):
        members = [self.fleet.ours(data_plane_stall_timeout=1500) for _ in range(4)]
        hung, heir = members[0], members[3]
        self.fleet.form(members[:3], [heir])
        self.fleet.attach(heir, hung, members)
        shorten_lease(hung, members[1:], 5000)
        _, blocker = self.block(hung)
        until(lambda: "suspending cluster bus traffic" in hung.log(), "the server to notice that it hangs")
        with detecting(members[1:]):
            until(lambda: heir.role == "master", "the replica to take over")
        blocker.release()
        until(lambda: hung.role == "slave", "the other one to follow")
        until_agree(members, "all to agree")


class HandoverTest(case.Case):
    def test_outside_of_a_cluster_a_replica_takes_over_by_command(self):
        for old, new in (("ours", "ours"), ("ours", "redis"), ("redis", "ours")):
            with self.subTest(old=old, new=new):
                primary, replica = (getattr(self.fleet, kind)(cluster_enabled="no") for kind in (old, new))
                with self.assertRaisesRegex(Reply, "FAILOVER requires connected replicas"):
                    primary("FAILOVER")
                replica("REPLICAOF", "127.0.0.1", primary.port)
                until(lambda p=primary: "state=online" in p.replication().get("slave0", ""), "the replica to be in step")
                for _ in range(1000):
                    primary("INCR", "n")
                primary("FAILOVER", "TO", "127.0.0.1", replica.port)
                until(lambda r=replica: r.replication()["role"] == "master", "the replica to take over")
                until(lambda p=primary: p.replication().get("master_link_status") == "up", "the old primary to follow")
                self.assertEqual(replica("INCR", "n"), 1001)
                until(lambda p=primary: p("GET", "n") == "1001", "the old primary to hear of a write")
                self.assertEqual("sync_full:0" in replica("INFO", "stats"), True, "the old primary had all data")
                with self.assertRaisesRegex(Reply, "READONLY"):
                    primary("INCR", "n")


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_IGN)
    case.main()
