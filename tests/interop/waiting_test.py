#!/usr/bin/env python3
"""Clients that wait for elements, for messages, or for a key to stay as it is: ours does what a redis-server does.

usage: waiting_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import threading

import case
from servers import Client, Reply, until


class Waiter(threading.Thread):
    """Sends one command from a connection of its own. `reply` is there after join()."""

    def __init__(self, server, *words):
        super().__init__()
        self._client = Client(server.port)
        self._words = words
        self.reply = "nothing"
        self.start()

    def run(self):
        try:
            self.reply = self._client(*self._words)
        except Reply as error:
            self.reply = f"error: {error}"
        self._client.close()

    def joined(self):
        self.join()
        return self.reply


class WaitingTest(case.Case):
    def both(self):
        """Each kind of server in turn; ours with one thread and with four."""
        for options in ({"redis": True}, {"io_threads": 1}, {"io_threads": 4}):
            with self.subTest(**options):
                make = self.fleet.redis if options.pop("redis", False) else self.fleet.ours
                yield make(cluster_enabled="no", **options)

    def waits(self, server, *words):
        """A client that waits by now."""
        before = self.blocked(server)
        waiter = Waiter(server, *words)
        until(lambda: self.blocked(server) == before + 1, f"{words} to wait")
        return waiter

    @staticmethod
    def blocked(server):
        return int(server("INFO", "clients").split("blocked_clients:")[1].split()[0])

    def test_pushed_elements_go_to_blocked_clients(self):
        for server in self.both():
            first, second = (self.waits(server, "BLPOP", "none", "list", 0) for _ in range(2))
            server("RPUSH", "list", "a")
            self.assertEqual(first.joined(), ["list", "a"])
            # A key of another type wakes nobody.
            server("SADD", "list", "x")
            server("DEL", "list")
            server("RPUSH", "list", "b", "c")
            self.assertEqual(second.joined(), ["list", "b"])
            self.assertEqual(server("LRANGE", "list", 0, -1), ["c"])
            self.assertEqual(server("BRPOP", "list", 0), ["list", "c"])
            moves = self.waits(server, "BLMOVE", "from", "to", "LEFT", "RIGHT", 0)
            server("LPUSH", "from", "d")
            self.assertEqual(moves.joined(), "d")
            self.assertEqual(server("LRANGE", "to", 0, -1), ["d"])
            some = self.waits(server, "BLMPOP", 0, 2, "x", "from", "RIGHT", "COUNT", 2)
            server("RPUSH", "from", 1, 2, 3)
            self.assertEqual(some.joined(), ["from", ["3", "2"]])
            least = self.waits(server, "BZPOPMIN", "scores", 0)
            server("ZADD", "scores", 2, "b", 1, "a")
            self.assertEqual(least.joined(), ["scores", "a", "1"])
            self.assertEqual(server("BZMPOP", 1, 1, "scores", "MAX"), ["scores", [["b", "2"]]])

    def test_a_disconnected_client_pops_no_element(self):
        for server in self.both():
            def waiting(*keys, s=server):
                client = Client(s.port)
                for key in keys:
                    client.send("BLPOP", key, 0)
                until(lambda: self.blocked(s) == 1, "the client to wait")
                return client

            def left(key, s=server):
                until(lambda: self.blocked(s) == 0, "the client to be forgotten")
                s("RPUSH", key, "x")
                return s("LPOP", key)
            waiting("a").close()
            self.assertEqual(left("a"), "x")
            # It goes on to wait for the second key, and hangs up there.
            client = waiting("a", "b")
            server("RPUSH", "a", "x")
            self.assertEqual(client.read(), ["a", "x"])
            until(lambda s=server: self.blocked(s) == 1, "the client to wait again")
            client.close()
            self.assertEqual(left("b"), "x")
            if server.redis:
                continue  # It may hear of the element first, and lose it.
            client = waiting("a", "b")
            server.pause()
            client.hang_up()
            server.client.send("RPUSH", "a", "x")
            server.resume()
            self.assertEqual(server.client.read(), 1)
            self.assertEqual(server("LPOP", "a"), "x")
            client.close()

    def test_a_timeout_or_client_unblock_ends_a_blocking_command(self):
        for server in self.both():
            self.assertIsNone(server("BLPOP", "none", 0.05))
            self.assertIsNone(server("BLMOVE", "none", "x", "LEFT", "LEFT", 0.05))
            for words, error in ((("BLPOP", "a", "x"), "timeout is not a float"), (("BLPOP", "a", -1), "timeout is negative"),
                                 (("BLMPOP", 0, 0, "a", "LEFT"), "numkeys should be greater than 0")):
                with self.assertRaisesRegex(Reply, error):
                    server(*words)
            client = Client(server.port)
            number = client("CLIENT", "ID")
            thread = threading.Thread(target=lambda c=client: self.assertIsNone(c("BLPOP", "none", 0)))
            thread.start()
            until(lambda s=server: self.blocked(s) == 1, "the client to wait")
            self.assertEqual(server("CLIENT", "UNBLOCK", number), 1)
            thread.join()
            client.close()
            # In a transaction nobody waits.
            server("MULTI")
            server("BLPOP", "none", 0)
            self.assertEqual(server("EXEC"), [None])

    def test_a_watched_key_that_changes_ends_the_transaction(self):
        for server in self.both():
            other = Client(server.port)

            def after(change, s=server, o=other):
                s("WATCH", "a", "b")
                change(o)
                s("MULTI")
                s("INCR", "counted")
                return s("EXEC")
            self.assertEqual(after(lambda o: o("SET", "c", 1)), [1])
            self.assertIsNone(after(lambda o: o("SET", "a", 1)))
            self.assertIsNone(after(lambda o: o("SET", "a", 1)))
            self.assertIsNone(after(lambda o: o("HSET", "b", "x", 1)))
            self.assertIsNone(after(lambda o: o("HDEL", "b", "x")))
            self.assertIsNone(after(lambda o: o("FLUSHALL")) if server("SET", "a", 1) else None)
            server("WATCH", "a")
            other("SET", "a", 1)
            server("UNWATCH")
            server("MULTI")
            self.assertEqual(server("EXEC"), [])
            other.close()

    def test_messages_reach_subscribers(self):
        for server in self.both():
            listener = Client(server.port)
            self.assertEqual(listener("SUBSCRIBE", "news"), ["subscribe", "news", 1])
            self.assertEqual(listener("PSUBSCRIBE", "n*"), ["psubscribe", "n*", 2])
            with self.assertRaisesRegex(Reply, "Can't execute 'get'"):
                listener("GET", "a")
            self.assertEqual(listener("PING"), ["pong", ""])
            self.assertEqual(server("PUBLISH", "news", "hello"), 2)
            self.assertEqual(server("PUBLISH", "other", "hello"), 0)
            self.assertEqual(listener.read(), ["message", "news", "hello"])
            self.assertEqual(listener.read(), ["pmessage", "n*", "news", "hello"])
            self.assertEqual(server("PUBSUB", "CHANNELS"), ["news"])
            self.assertEqual(server("PUBSUB", "NUMSUB", "news", "x"), ["news", 1, "x", 0])
            self.assertEqual(server("PUBSUB", "NUMPAT"), 1)
            self.assertIn("pubsub_channels:1\r\npubsub_patterns:1\r\n", server("INFO", "stats"))
            self.assertEqual(listener("UNSUBSCRIBE"), ["unsubscribe", "news", 1])
            self.assertEqual(listener("PUNSUBSCRIBE"), ["punsubscribe", "n*", 0])
            self.assertIsNone(listener("GET", "a"))
            self.assertEqual(listener("SUBSCRIBE", "news"), ["subscribe", "news", 1])
            listener.close()
            until(lambda s=server: s("PUBLISH", "news", "hello") == 0, "the listener to be forgotten")

    def test_messages_go_through_a_mixed_cluster(self):
        ours, redis, third = self.fleet.ours(), self.fleet.redis(), self.fleet.ours()
        self.fleet.form([ours, redis, third])
        listeners = [Client(server.port) for server in (ours, redis, third)]
        for listener in listeners:
            listener("SUBSCRIBE", "news")
        for sender in (ours, redis):
            self.assertEqual(sender("PUBLISH", "news", f"from {sender.port}"), 1)
            for listener in listeners:
                self.assertEqual(listener.read(), ["message", "news", f"from {sender.port}"])
        for listener in listeners:
            listener.close()


if __name__ == "__main__":
    case.main()
