#!/usr/bin/env python3
"""Scripts and functions: ours runs them as a redis-server does, and each takes what the other one wrote.

usage: scripts_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import os
import re
import threading

import case
from servers import Client, Reply, request, until

SCRIPTS = os.path.join(case.HERE, "..", "core", "commands", "valkey_9_1_scripts.txt")
LIBRARY = """#!lua name=counters
redis.register_function('add', function(keys, args) return redis.call('INCRBY', keys[1], args[1]) end)
redis.register_function{function_name='read', callback=function(keys) return redis.call('GET', keys[1]) end, flags={'no-writes'}}
"""
# Redis 7.0.15 does not survive this one.
ENDS_REDIS = "error({})"
# Redis 7.0 answers these otherwise than Valkey 9.1, whose replies are those of the file.
OTHERWISE = """
return redis.call()
return redis.pcall()
return redis.call('get')
return redis.call('get',{})
return redis.call('get',true)
return redis.call('get',nil)
local ok,r=pcall(redis.call) return {tostring(ok),type(r),type(r)=='table' and r.err or r}
redis.log(9,'x')
redis.set_repl()
return redis.acl_check_cmd()
return redis.acl_check_cmd({})
return {type(os.clock()), type(os.time)}
return os.time()
return redis.call('echo',1/3)
return redis.call('echo',-0.0)
return redis.call('config')
return redis.call('config','nosuch')
return redis.call('object','encoding')
return redis.call('client','nosuch')
#!nolua\nreturn 1
""".replace("\\n", "\n")
# How Redis 7.0 says the same.
OLDER_WORDS = [(r"\bRedis command", "Valkey command"), (r"Unknown Valkey command", "Unknown command"),
               (r"\bredis\.(log|setresp|set_repl|acl_check_cmd)\(", r"server.\1(")]


def unquoted(text):
    """The first word of a line, as redis-cli quotes it."""
    word = re.match(r'"((?:[^"\\]|\\.)*)"', text).group(1)
    return word.encode("latin-1").decode("unicode_escape")


def scripts():
    with open(SCRIPTS, encoding="ascii") as file:
        return [unquoted(line) for line in file if line.startswith('"')]


def ask(server, *words):
    try:
        return server(*words)
    except Reply as error:
        text = re.sub("script: [0-9a-f]{40}", "script: DIGEST", str(error))
        for older, newer in OLDER_WORDS:
            text = re.sub(older, newer, text)
        return f"error: {text}"


class ScriptsTest(case.Case):
    def both(self, **options):
        return self.fleet.ours(cluster_enabled="no", **options), self.fleet.redis(cluster_enabled="no", **options)

    def test_replies(self):
        ours, real = self.both()
        others = 0
        for script in scripts():
            if script == ENDS_REDIS:
                continue
            with self.subTest(script):
                replies = [ask(server, "EVAL", script, 0) for server in (ours, real)]
                if f"\n{script}\n" in OTHERWISE:
                    others += 1
                    self.assertNotEqual(*replies, "no longer different: take it from the list")
                else:
                    self.assertEqual(*replies)
        self.assertEqual(others, 20)

    def test_effects_and_libraries_replicate_to_and_from_redis(self):
        """Effects and libraries, by commands and by dumps, in both directions."""
        for primary, replica in (self.both(), reversed(self.both())):
            with self.subTest(primary="redis" if primary.redis else "ours"):
                primary("FUNCTION", "LOAD", LIBRARY)
                replica("REPLICAOF", "127.0.0.1", primary.port)
                until(lambda r=replica: "master_link_status:up" in r("INFO", "replication"), "the link")
                self.assertEqual(primary("FCALL", "add", 1, "n", 5), 5)
                script = "for i = 1, ARGV[1] do redis.call('RPUSH', KEYS[1], math.random()) end return redis.call('LLEN', KEYS[1])"
                self.assertEqual(primary("EVAL", script, 1, "list", 100), 100)
                primary("FUNCTION", "LOAD", LIBRARY.replace("counters", "more").replace("'add'", "'a'").replace("'read'", "'r'"))
                self.assertEqual(primary("WAIT", 1, 0), 1)
                self.assertEqual(replica("FCALL", "read", 1, "n"), "5")
                self.assertEqual(replica("FCALL", "r", 1, "n"), "5")
                self.assertEqual(replica("LRANGE", "list", 0, -1), primary("LRANGE", "list", 0, -1))
                with self.assertRaisesRegex(Reply, "READONLY"):
                    replica("FCALL", "add", 1, "n", 5)

    def test_libraries_survive_a_restart(self):
        for options in ({"save": "3600 1"}, {"appendonly": "yes"}):
            with self.subTest(**options):
                server = self.fleet.ours(cluster_enabled="no", **options)
                server("FUNCTION", "LOAD", LIBRARY)
                server("FCALL", "add", 1, "n", 5)
                server.stop()
                server.start()
                self.assertEqual(server("FCALL", "add", 1, "n", 5), 10)
                self.assertEqual(server("DEL", "n"), 1)

    def test_others_are_served_beside_a_slow_script(self):
        for start, threads in ((self.fleet.redis, 1), (self.fleet.ours, 1), (self.fleet.ours, 4)):
            with self.subTest(program=start.__name__, io_threads=threads):
                server = start(cluster_enabled="no", busy_reply_threshold=50, io_threads=threads)
                replies = []
                slow = threading.Thread(target=lambda s=server, r=replies: r.append(
                    ask(Client(s.port), "EVAL", "while true do pcall(function() redis.call('PING') end) end", 0)))
                slow.start()
                until(lambda s=server: "BUSY" in str(ask(s, "PING")), "clients to be told")
                self.assertIn("BUSY", ask(Client(server.port), "GET", "a"))
                self.assertIn("BUSY", ask(server, "FUNCTION", "KILL"))
                self.assertEqual(server("SCRIPT", "KILL"), "OK")
                slow.join()
                self.assertIn("killed by user", replies[0])
                self.assertEqual(server("PING"), "PONG")

    def test_half_a_script_is_not_kept(self):
        """SHUTDOWN NOSAVE ends a script that has written; after a restart nothing of it is there."""
        server = self.fleet.ours(cluster_enabled="no", busy_reply_threshold=50, appendonly="yes")
        server("SET", "a", "before")
        script = "redis.call('SET', 'a', 'half') redis.call('SET', 'b', 'half') while true do end"
        slow = threading.Thread(target=lambda: self.assertRaises((Reply, OSError), Client(server.port), "EVAL", script, 0))
        slow.start()
        until(lambda: "BUSY" in str(ask(server, "PING")), "the script to be slow")
        self.assertIn("UNKILLABLE", ask(server, "SCRIPT", "KILL"))
        with self.assertRaises(OSError):
            server("SHUTDOWN", "NOSAVE")
        slow.join()
        server.stop()
        server.start()
        self.assertEqual(server("MGET", "a", "b"), ["before", None])

    def test_no_write_around_a_stopped_script_is_acknowledged_and_lost(self):
        endless = "while true do end"
        for script, kept in ((endless, "1"), ("redis.call('SET', 'half', 1) " + endless, None)):
            server = self.fleet.ours(cluster_enabled="no", busy_reply_threshold=50, appendonly="yes", appendfsync="always")
            client = self.enterContext(contextlib.closing(Client(server.port)))
            for command in (("MULTI",), ("SET", "a", 1), ("EVAL", script, 0), ("SUBSCRIBE", "c"), ("PUBLISH", "c", 1)):
                client(*command)
            client.send_bytes(request("EXEC") + request("SET", "b", 1))
            until(lambda server=server: "BUSY" in str(ask(server, "PING")), "the script to be slow")
            self.assertRaises(OSError, server, "SHUTDOWN", "NOSAVE")
            if kept is None:
                self.assertRaises(ConnectionError, client.read)
            server.stop()
            server.start()
            self.assertEqual(server("MGET", "a", "half"), [kept, None])

    def test_locks_of_redis_py(self):
        server = self.fleet.ours(cluster_enabled="no")
        self.assertEqual(self.run_program("/usr/bin/python3", os.path.join(case.HERE, "clients/redis_py_lock.py"), server.port),
                         "held, extended, released\n")


if __name__ == "__main__":
    case.main()
