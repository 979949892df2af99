#!/usr/bin/env python3
"""Five client libraries through a resharding and failovers, a move here and back, the metrics of redis_exporter, a thousand kills.

usage: applications_test.py <gossamer-server> <gossamer-sim> [unittest arguments]. Needs python3-redis, npm with its registry, Node 20,
and Debian's prometheus-redis-exporter; what lacks its program is skipped.
"""

import http.client
import os
import pathlib
import shutil
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import append_only_test
import case
from clients_test import PYTHON
from servers import Client, Reply, detecting, free_ports, until, until_agree


class Background(case.Case):
    def begin(self, name, *words, **options):
        """Starts a program for as long as the test runs. Returns a function that gives the whole lines that it has printed."""
        path = pathlib.Path(self.directory, name)
        with path.open("wb") as out:
            process = subprocess.Popen([str(word) for word in words], stdout=out, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return lambda: path.read_text().split("\n")[:-1]


class Libraries(Background):
    """Each client reads and writes its keys in rounds. It prints `ok` for a round that had no error and found what the last one wrote."""

    def begin_clients(self, port):
        shutil.copytree(os.path.join(case.HERE, "libraries"), self.directory, dirs_exist_ok=True)
        self.run_program("npm", "ci", "--engine-strict", "--ignore-scripts", "--no-audit", "--no-fund", cwd=self.directory, timeout=300)
        node, python = (shutil.copy(os.path.join(case.HERE, "clients", name), self.directory) for name in ("rounds.cjs", "rounds.py"))
        clients = {name: self.begin(name, "node", node, name, port) for name in ("ioredis", "iovalkey", "node-redis", "valkey-glide")}
        return {**clients, "redis-py": self.begin("redis-py", PYTHON, python, port)}

    def until_good_rounds(self, clients, count):
        for name, rounds in clients.items():
            before = len(rounds())
            until(lambda: rounds()[before:][-count:] == ["ok"] * count, lambda: f"good rounds of {name}: {rounds()[-3:]}", 120)

    def test_no_error_beyond_the_outage(self):
        nodes = [self.fleet.ours() for _ in range(5)]
        first, second, third, heir_of_second, heir_of_third = nodes
        self.fleet.form(nodes[:3], nodes[3:])
        self.fleet.attach(heir_of_second, second, nodes)
        self.fleet.attach(heir_of_third, third, nodes)
        clients = self.begin_clients(first.port)
        self.until_good_rounds(clients, 3)

        keys = second("DBSIZE")
        self.redis_cli("--cluster", "reshard", f"127.0.0.1:{first.port}", "--cluster-from", second.id, "--cluster-to", third.id,
                       "--cluster-slots", 1000, "--cluster-yes")
        self.assertLess(second("DBSIZE"), keys - 15)
        until_agree(nodes, "all to know where the slots are")
        heir_of_second("CLUSTER", "FAILOVER")
        until(lambda: second.role == "slave", "the failover")
        self.until_good_rounds(clients, 5)
        self.assertEqual({name: set(rounds()) for name, rounds in clients.items()}, dict.fromkeys(clients, {"ok"}))

        third.kill()
        with detecting([node for node in nodes if node is not third]):
            until(lambda: heir_of_third.role == "master", "the election")
        self.until_good_rounds(clients, 3)
        recovered = {name: len(rounds()) for name, rounds in clients.items()}
        self.until_good_rounds(clients, 20)
        self.assertEqual({name: set(rounds()[recovered[name]:]) for name, rounds in clients.items()}, dict.fromkeys(clients, {"ok"}))


class Application:
    """Keeps orders in hashes and a queue, under locks, and announces each."""
    UNLOCK = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"

    def __init__(self, port):
        self.clients = {port: Client(port)}
        self.port = port
        self.orders = 0

    def __call__(self, *words):
        while True:
            try:
                return self.clients[self.port](*words)
            except Reply as error:
                if not str(error).startswith("MOVED"):
                    raise
                self.port = int(str(error).rsplit(":", 1)[1])
                self.clients[self.port] = self.clients.get(self.port) or Client(self.port)

    def run(self, stop):
        while not stop.wait(0.002):
            number = self.orders
            assert self("SET", f"lock:{number % 7}", number, "NX", "EX", 600) == "OK"
            self("HSET", f"order:{number}", "number", number)
            self("RPUSH", "queue", number)
            self("PUBLISH", "orders", number)
            assert self("EVAL", self.UNLOCK, 1, f"lock:{number % 7}", number) == 1
            self.orders += 1


class Move(case.Case):
    """The steps of the manual, with valkey-server where the path has one."""

    def theirs(self, **options):
        return self.fleet.redis(program=shutil.which("valkey-server") or "redis-server", **options)

    def replace(self, old, make):
        new = make()
        self.redis_cli("--cluster", "add-node", f"127.0.0.1:{new.port}", f"127.0.0.1:{old.port}", "--cluster-slave",
                       "--cluster-master-id", old.id)
        until(lambda: new.replication().get("master_link_status") == "up", "the keys")
        until_agree(self.fleet.servers, "all to know the replica")
        new("CLUSTER", "FAILOVER")
        until(lambda: old.role == "slave", "the failover")
        until_agree(self.fleet.servers, "all to know the primary")
        return new

    def test_here_and_back_under_load(self):
        primaries = [self.theirs() for _ in range(3)]
        self.fleet.form(primaries)
        application, subscriber, stop = Application(primaries[0].port), Client(primaries[0].port), threading.Event()
        subscriber("SUBSCRIBE", "orders")
        with ThreadPoolExecutor() as pool:
            load = pool.submit(application.run, stop)
            try:
                for make in (self.fleet.ours, self.theirs):
                    primaries = [self.replace(old, make) for old in primaries]
            finally:
                stop.set()
            load.result()
        numbers = [str(number) for number in range(application.orders)]
        self.assertGreater(len(numbers), 100)
        self.assertEqual(application("LRANGE", "queue", 0, -1), numbers)
        self.assertEqual([application("HGET", f"order:{number}", "number") for number in numbers], numbers)
        self.assertCountEqual([subscriber.read()[2] for _ in numbers], numbers)


class Exporter(Background):
    def metrics(self, server):
        port = free_ports(1)[0]
        self.begin(f"exporter-{port}", "prometheus-redis-exporter", f"-redis.addr=127.0.0.1:{server.port}",
                   f"-web.listen-address=127.0.0.1:{port}", stderr=subprocess.DEVNULL)
        page = http.client.HTTPConnection("127.0.0.1", port)
        self.addCleanup(page.close)

        def listens():
            try:
                page.connect()
            except ConnectionError:
                return False
            return True
        until(listens, "the exporter")
        page.request("GET", "/metrics")
        lines = [line.rsplit(" ", 1) for line in page.getresponse().read().decode().splitlines() if line.startswith("redis_")]
        return {name.removeprefix("redis_"): float(value) for name, value in lines}

    def after_some_work(self, make):
        primary, replica = make(maxmemory="100mb"), make()
        self.fleet.form([primary], [replica])
        self.fleet.attach(replica, primary, [primary, replica])
        for i in range(50):
            primary("SET", i, "x" * 10000, *(("EX", 1000) if i < 20 else ()))
            primary("GET", 2 * i)
        primary("SET", "brief", 1, "PX", 1)
        until(lambda: primary("DBSIZE") == 50, "the key to expire")
        for words in (("SUBSCRIBE", "news"), ("BLPOP", "queue", 1000)):
            client = Client(primary.port)
            self.addCleanup(client.close)
            client.send(*words)
        until(lambda: "blocked_clients:1" in primary("INFO") and primary("PUBSUB", "CHANNELS"), "the clients")
        return self.metrics(primary), self.metrics(replica)

    def test_metrics_are_those_of_redis_server(self):
        if not shutil.which("prometheus-redis-exporter"):
            self.skipTest("apt-get install -y prometheus-redis-exporter")
        (ours, replica), (theirs, _) = self.after_some_work(self.fleet.ours), self.after_some_work(self.fleet.redis)
        names = """up db_keys{db="db0"} db_keys_expiring{db="db0"} keyspace_hits_total keyspace_misses_total expired_keys_total
            evicted_keys_total connected_clients blocked_clients clients_in_timeout_table connected_slaves pubsub_channels
            commands_total{cmd="set"} commands_total{cmd="get"} memory_max_bytes config_maxmemory cluster_state cluster_slots_ok
            cluster_known_nodes cluster_size cluster_connections replica_resyncs_full rdb_last_bgsave_status aof_last_write_status
            aof_enabled aof_last_bgrewrite_status rejected_connections_total loading_dump_file exporter_last_scrape_error{err=""}""".split()
        self.assertEqual({name: ours.get(name) for name in names}, {name: theirs[name] for name in names})
        for name in ("memory_used_bytes", "net_input_bytes_total", "master_repl_offset"):
            self.assertTrue(500_000 < ours[name] < 700_000, (name, ours[name]))
        self.assertEqual([value for name, value in replica.items() if name.startswith("master_link_up")], [1])


class ThousandKills(case.Case):
    write_until_killed = append_only_test.Kills.write_until_killed

    def test_nothing_is_lost_that_was_acknowledged(self):
        for policy, threads in (("always", 1), ("everysec", 1), ("no", 1), ("everysec", 3)):
            self.write_until_killed(self.fleet.ours(appendfsync=policy, io_threads=threads, **append_only_test.ALONE), 250)


if __name__ == "__main__":
    case.main()
