#!/usr/bin/env python3
"""--app: what becomes of the application's writes and messages. The programs count that themselves, as independent witnesses.

usage: data_test.py <gossamer-sim>
"""

import shlex

import app_test
from app_test import HERE, HOST_LOSS, KILL, PYTHON, Case

# The hash tags {b} and {f} are in shard 0, and {c} is in shard 1.
PRELUDE = """import threading, time
from small_client import *
def every(pause_s, step, until_s=1e9):
    number = 0
    while elapsed_s() < until_s:
        number += 1
        try: step(number)
        except OSError: pass
        time.sleep(pause_s)
def spawn(*arguments): threading.Thread(target=every, args=arguments, daemon=True).start()
client = Client()
"""

# Each kind of write is a pipeline for a number, and a test of whether the keys have that number.
ALL_TYPES = """
def has(key): return lambda n: str(n) in client.call("LRANGE", key, 0, -1)
kinds = [
    (lambda n: [("SET", f"{{b}}s{n}", n, "EX", 900)], lambda n: client.call("EXISTS", f"{{b}}s{n}")),
    (lambda n: [("RPUSH", "{b}list", n)], has("{b}list")),
    (lambda n: [("HSET", "{b}hash", n, n)], lambda n: client.call("HEXISTS", "{b}hash", n)),
    (lambda n: [("SADD", "{b}set", n)], lambda n: client.call("SISMEMBER", "{b}set", n)),
    (lambda n: [("ZADD", "{b}zset", n / 3, n)], lambda n: client.call("ZSCORE", "{b}zset", n)),
    (lambda n: [("XADD", "{b}stream", "*", "n", n)],
     lambda n: any(one[1][1] == str(n) for one in client.call("XRANGE", "{b}stream", "-", "+"))),
    (lambda n: [("EVAL", "return redis.call('RPUSH', KEYS[1], ARGV[1])", 1, "{b}script", n)], has("{b}script")),
    (lambda n: [("MULTI",), ("RPUSH", "{b}multi", n), ("INCR", "{b}count"), ("EXEC",)], has("{b}multi"))]
acknowledged = []
def write(n):
    client.run(*kinds[n % len(kinds)][0](n))
    acknowledged.append(n)
every(0.03, write, 18)
print(len(acknowledged), sum(not kinds[n % len(kinds)][1](n) for n in acknowledged))
every(0.03, lambda n: client.call("GET", "{b}count"))
"""

PARTITION = {**KILL, "fault": "partition", "for": "4s"}
ERASURE = {**KILL, "target": {"shard": 0}, "for": "1s"}
REDIS = ("--binary", "/usr/bin/redis-server")


class Program(Case):
    def command(self, code):
        (self.work / "program.py").write_text(PRELUDE + code)
        return shlex.join([f"PYTHONPATH={HERE}", PYTHON, "-S", "program.py"])

    def witness(self, app):
        return [int(word) for word in app["last_output"][-1]["text"].split()]


class Writes(Program):
    def assert_counts(self, *arguments, code=0):
        app = self.application(self.command(ALL_TYPES), *arguments, code=code)
        self.assertEqual([app["acknowledged_writes"], app["lost_writes"], app["unknown_writes"]], [*self.witness(app), 0])
        return app["lost_writes"]

    def test_a_replaced_primary_loses_what_the_program_misses(self):
        self.scenario(PARTITION, app={"beside": {"node": 0}})
        self.assertGreater(self.assert_counts(), 16)
        self.assertGreater(self.assert_counts(*REDIS), 16)

    def test_an_emptied_shard_fails(self):
        self.scenario(ERASURE, version=2, workload={"clients": 0, "persistence": "none"})
        self.assertGreater(self.assert_counts(code=1), 100)
        self.assertIn("emptied-shards is 1", self.sim("run", "s.json", "--app", self.command(ALL_TYPES), code=1).stdout)

    def test_a_restart_with_files_and_a_migration_lose_nothing(self):
        move = {"at": "8s", "action": "migrate-slots", "target": {"node": 0}, "to": {"node": 1}, "slots": "3300"}
        self.scenario(ERASURE, move, version=2, workload={"clients": 0, "persistence": "aof-always"})
        self.assertEqual(self.assert_counts(), 0)
        self.assertEqual(self.assert_counts(*REDIS), 0)

    def test_a_write_that_wait_has_not_confirmed_is_not_acknowledged(self):
        self.scenario(PARTITION, app={"beside": {"node": 0}})
        app = self.application(self.command("""
confirmed = []
def write(n):
    client.call("RPUSH", "{b}x", n)
    if client.call("WAIT", 1, 100) == 1: confirmed.append(n)
every(0.05, write, 19)
print(len(confirmed))
every(0.05, lambda n: client.call("LLEN", "{b}x"))"""))
        self.assertEqual([app["acknowledged_writes"], app["lost_writes"]], [*self.witness(app), 0])

    def test_expired_and_deleted_keys_are_not_lost(self):
        self.scenario(KILL, version=2)
        app = self.application(self.command("""
every(0.05, lambda n: client.run(("SET", f"{{b}}a{n}", n, "PX", 700), ("SET", f"{{b}}b{n}", n), ("DEL", f"{{b}}b{n - 5}")))"""))
        self.assertEqual((app["lost_writes"], app["unknown_writes"]), (0, 0))

    def test_a_script_that_cannot_be_replayed_is_unknown_after_a_fault_only(self):
        code = """every(0.05, lambda n: client.call("EVAL", "return redis.call('RPUSH', KEYS[1], %s)", 1, "{b}x"))"""
        self.scenario(PARTITION, app={"beside": {"node": 0}}, expect=[{"metric": "client-lost-writes", "max": 0}])
        lost = self.application(self.command(code % 1), code=1)["lost_writes"]
        program = self.command(code % "redis.call('CLUSTER', 'MYID')")
        app = self.application(program, code=3)
        self.assertIsNone(app["lost_writes"])
        self.assertGreaterEqual(app["unknown_writes"], lost)
        self.scenario(duration="3s", expect=[{"metric": "client-lost-writes", "max": 0}])
        self.assertEqual(self.application(program)["lost_writes"], 0)


class Retries(Program):
    def setUp(self):
        super().setUp()
        self.scenario({**KILL, "fault": "pause", "for": "500ms"}, duration="10s", expect=[{"metric": "app-duplicates", "max": 0}])

    def retrying(self, command, count):
        return self.command(f"""
calls = []
def step(n):
    calls.append(n)
    while client.attempt({command}) is None: pass
every(0.05, step, 9)
print(int(client.call({count})) - len(calls))
every(0.05, lambda n: client.call({count}))""")

    def test_a_repeated_push_is_a_duplicate(self):
        app = self.application(self.retrying("'RPUSH', '{b}x', n", "'LLEN', '{b}x'"), code=1)
        self.assertEqual((self.witness(app), app["duplicates"], app["possible_duplicates"]), ([1], 1, 0))

    def test_a_repeated_increment_is_only_possible(self):
        app = self.application(self.retrying("'INCR', '{b}x'", "'GET', '{b}x'"), code=3)
        self.assertEqual((self.witness(app), app["duplicates"], app["possible_duplicates"]), ([1], 0, 1))

    def test_a_repeated_set_is_harmless(self):
        self.application(self.retrying("'HSET', '{b}x', n, n", "'HLEN', '{b}x'"))


class Consumers(Program):
    def test_one_of_two_queues_in_a_shard_is_named(self):
        program = """
def consumer(queue, gives_up):
    own = Client(2)
    def step(n):
        try: own.call("BLPOP", queue, 1)
        except OSError: time.sleep(999 if gives_up else 0.1)
    spawn(0, step)
consumer("{b}mail", GIVES_UP)
consumer("{b}sms", False)
pushed = []
def push(n):
    client.run(("RPUSH", "{b}sms", n), ("RPUSH", "{b}mail", n))
    pushed.append(n)
every(0.1, push, 19)
print(client.call("LLEN", "{b}mail"))
every(0.1, lambda n: client.call("LLEN", "{b}mail"))"""
        self.assertEqual(self.application(self.command(program.replace("GIVES_UP", "False")))["consumers"], [])
        app = self.application(self.command(program.replace("GIVES_UP", "True")), code=1)
        self.assertEqual(app["consumers"], [{"source": "the queue '{b}mail'", "missed": self.witness(app)[0], "stopped": True}])

    def test_a_subscriber_that_returns_has_missed_some_messages(self):
        self.scenario(HOST_LOSS)
        app = self.application(self.command("""
sent, received, own = [], [], Client(4)
def listen(n):
    own.call("SSUBSCRIBE", "{b}room")
    try:
        while True: received.append(own.connection.read())
    finally: own.connection = None
spawn(0, listen)
time.sleep(0.1)
def publish(n):
    client.call("SPUBLISH", "{b}room", n)
    sent.append(n)
    time.sleep(0.01)
    print(len(sent) - len(received))
every(0.1, publish)"""))
        self.assertGreater(self.witness(app)[0], 5)
        self.assertEqual(app["consumers"], [{"source": "the shard channel '{b}room'", "missed": self.witness(app)[0], "stopped": False}])

    def test_keyspace_events_end_with_a_failover(self):
        self.scenario({"at": "5s", "action": "failover", "target": {"node": 3}},
                      workload={"clients": 0, "server": {"notify-keyspace-events": "Ex"}})
        app = self.application(self.command("""
listener = Connection(NODES[0], None)
listener.send("SUBSCRIBE", "__keyevent@0__:expired")
spawn(0, lambda n: listener.read())
every(0.05, lambda n: client.call("SET", f"{{b}}{n}", 1, "PX", 200))"""), code=1)
        self.assertIn("no message of the channel '__keyevent@0__:expired' has arrived since ", app["text"])

    def test_an_abandoned_connection_does_not_hang(self):
        self.scenario(HOST_LOSS)
        app = self.application(self.command("""
kept = set()
def step(n):
    kept.add(client.connection)
    client.call("INCR", "{b}x")
every(0.05, step)"""))
        self.assertEqual((app["state"], app["hanging"]), ("recovered", 1))

    def test_one_stuck_thread_of_many_hangs(self):
        self.scenario(HOST_LOSS)
        app = self.application(self.command("""
stuck = Client(None)
spawn(1, lambda n: stuck.call("INCR", "{b}x"))
every(0.05, lambda n: client.call("INCR", "{b}x"))"""), code=1)
        self.assertIn("commands hang; 1 has no reply", app["text"])


if __name__ == "__main__":
    app_test.main()
