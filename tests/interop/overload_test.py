#!/usr/bin/env python3
"""One client cannot make a gossamer-server hold unbounded memory, or change the time that another one sees.

usage: overload_test.py <gossamer-server> <gossamer-sim> [unittest arguments]
"""

import contextlib
import threading
import time

import case
from servers import Blocker, Client, Reply, info, memory_kb, request, until


def memory_stats(server):
    reply = server("MEMORY", "STATS")
    return dict(zip(reply[::2], reply[1::2]))


class Overload(case.Case):
    place = case.MEMORY

    def client(self, server):
        client = Client(server.port)
        self.addCleanup(client.close)
        client("PING")
        return client

    def blocker(self, key):
        blocker = Blocker(key)
        self.addCleanup(blocker.close)
        return blocker


class ReplyTest(Overload):
    def test_a_configured_limit_ends_the_client_before_the_reply_is_built(self):
        for option, counter in (({"client_output_buffer_limit": ("normal", "4mb", "0", "0")}, "client_output_buffer_limit_disconnections"),
                                ({"maxmemory_clients": "4mb"}, "evicted_clients")):
            server = self.fleet.ours(cluster_enabled="no", **option)
            server("SET", "k", "v" * 10_000)
            self.assertRaises(ConnectionError, self.client(server), "MGET", *["k"] * 30_000)
            self.assertEqual(info(server)[counter], "1")
            self.assertLess(memory_kb(server, "VmHWM"), 60_000)

    def test_without_one_the_client_gets_an_error(self):
        server = self.fleet.ours(cluster_enabled="no")
        server("HSET", "h", "f", "v" * 1_000_000)
        self.assertRaisesRegex(Reply, "its reply exceeds the limit", server, "HRANDFIELD", "h", -1_000_000, "WITHVALUES")
        self.assertEqual(server("PING"), "PONG")

    def test_a_script_cannot_pile_up_messages_for_a_subscriber(self):
        server = self.fleet.ours(cluster_enabled="no", client_output_buffer_limit=("pubsub", "4mb", "0", "0"))
        subscriber = self.client(server)
        subscriber("SUBSCRIBE", "news")
        server("EVAL", "for i = 1, 3000 do redis.call('PUBLISH', 'news', ARGV[1]) end", 0, "x" * 100_000)
        self.assertRaises(ConnectionError, subscriber.read)
        self.assertLess(memory_kb(server, "VmHWM"), 60_000)

    def test_a_monitor_that_does_not_read_is_disconnected(self):
        server = self.fleet.ours(cluster_enabled="no")
        self.client(server)("MONITOR")
        # Between the scripts the server begins to send the output, which still counts.
        for _ in range(2):
            server("EVAL", "for i = 1, 150 do redis.call('EXISTS', ARGV[1]) end", 0, "x" * 1_000_000)
        until(lambda: info(server)["client_output_buffer_limit_disconnections"] == "1", "the monitor to be disconnected")

    def test_a_source_that_is_named_many_times_is_not_copied(self):
        server = self.fleet.ours(cluster_enabled="no")
        server("SET", "k", "v" * 100_000)
        self.assertEqual(server("BITOP", "OR", "result", *["k"] * 2000), 100_000)
        self.assertLess(memory_kb(server, "VmHWM"), 60_000)

    def test_a_transaction_counts_as_input(self):
        server = self.fleet.ours(cluster_enabled="no", client_query_buffer_limit="1mb")
        client = self.client(server)
        client("MULTI")
        with self.assertRaises(ConnectionError):
            for _ in range(20):
                client("SET", "k", "v" * 100_000)


class ManyClientsTest(Overload):
    def crowd(self, count, *command):
        server = self.fleet.ours(cluster_enabled="no", maxmemory_clients="8mb")
        clients = [self.client(server) for _ in range(count)]
        for client in clients if command else ():
            client(*command)
        return server, clients

    def test_replies_count_as_they_are_built(self):
        server, clients = self.crowd(40)
        server("SET", "k", "v" * 8000)
        server.pause()
        for client in clients:
            client.send("MGET", *["k"] * 400)
        server.resume()
        until(lambda: info(server)["keyspace_hits"] == "16000", "all commands to run")
        self.assertLess(memory_kb(server, "VmHWM"), 80_000)

    def test_replies_that_were_read_count_no_more(self):
        server, clients = self.crowd(200)
        server("SET", "k", "v" * 8000)
        for client in clients:
            client("MGET", *["k"] * 8)
        self.assertEqual(info(server)["evicted_clients"], "0")

    def test_one_entry_wakes_many_readers(self):
        server, clients = self.crowd(150)
        for client in clients:
            client.send("XREAD", "BLOCK", 0, "STREAMS", "s", "$")
        until(lambda: info(server)["blocked_clients"] == "150", "the clients to block")
        server("XADD", "s", "*", "f", "x" * 1_000_000)
        self.assertLess(memory_kb(server, "VmHWM"), 80_000)

    def test_a_script_publishes_to_many_subscribers(self):
        server, _ = self.crowd(150, "SUBSCRIBE", "news")
        server("EVAL", "for i = 1, 1000 do redis.call('PUBLISH', 'news', ARGV[1]) end", 0, "x" * 1000)
        self.assertLess(memory_kb(server, "VmHWM"), 80_000)

    def test_a_script_invalidates_many_keys_for_many_trackers(self):
        server, clients = self.crowd(60, "HELLO", 3)
        for client in clients:
            client("CLIENT", "TRACKING", "ON", "BCAST")
        server("EVAL", "for i = 1, 2000 do redis.call('SET', i .. ARGV[1], 1) end", 0, "x" * 1000)
        until(lambda: int(info(server)["evicted_clients"]) > 0, "clients to be evicted")
        self.assertLess(memory_kb(server, "VmHWM"), 80_000)

    def test_threads_reuse_the_memory_that_eviction_frees(self):
        server = self.fleet.ours(cluster_enabled="no", io_threads=8, maxmemory="30mb", maxmemory_policy="allkeys-lru")
        for number, client in enumerate([self.client(server) for _ in range(8)]):
            for i in range(80):
                client("SET", f"{number}:{i}", "v" * (200_000 + 2500 * i))
        self.assertLess(memory_kb(server, "VmHWM"), 90_000)

    def test_subscribers_share_a_large_message(self):
        server, clients = self.crowd(150, "PSUBSCRIBE", "n*")
        server("CONFIG", "SET", "maxmemory-clients", 0)
        messages = ("x" * 1_000_000, "short")
        for message in messages:
            server("PUBLISH", "news", message)
        self.assertLess(memory_kb(server, "VmHWM"), 80_000)
        for message in messages:
            self.assertEqual(clients[-1].read(), ["pmessage", "n*", "news", message])

    def test_a_shared_message_counts_once(self):
        server, clients = self.crowd(20, "SUBSCRIBE", "news")
        for limit in ("0", "20mb"):
            server("CONFIG", "SET", "maxmemory-clients", limit)
            for _ in range(12):
                server("PUBLISH", "news", "x" * 1_000_000)
            until(lambda: int(info(server)["mem_clients_normal"]) > 5_000_000, "the messages to count")
            self.assertLess(int(info(server)["mem_clients_normal"]), 15_000_000)
            self.assertLess(memory_stats(server)["clients.normal"], 15_000_000)
            for client in clients:
                for _ in range(12):
                    client.read()
            until(lambda: int(info(server)["mem_clients_normal"]) < 100_000, "the messages to count no more")

    def test_shared_messages_count_as_they_are_published(self):
        server, clients = self.crowd(20)
        for i, client in enumerate(clients):
            client("SUBSCRIBE", i)
        server("EVAL", "for i = 1, 200 do redis.call('PUBLISH', i % 20, ARGV[1]) end", 0, "x" * 1_000_000)
        self.assertLess(memory_kb(server, "VmHWM"), 80_000)

    def test_replaced_values_count_for_the_replies_that_keep_them(self):
        server, clients = self.crowd(20)
        server("SET", "k", "v" * 1_000_000)
        server.pause()
        for client in clients:
            client.send_bytes((request("SETRANGE", "k", 0, "y") + request("GET", "k")) * 7)
        server.resume()
        until(lambda: int(info(server)["evicted_clients"]) >= 10, "clients to be evicted")
        self.assertLess(memory_kb(server, "VmHWM"), 80_000)

    def test_a_client_that_repeats_a_shared_value_is_evicted(self):
        server, (client,) = self.crowd(1)
        server("SET", "k", "v" * 1_000_000)
        client.send_bytes(request("GET", "k") * 30)
        until(lambda: info(server)["evicted_clients"] == "1", "the client to be evicted")

    def test_the_output_limit_acts_before_others_are_evicted(self):
        server, (large, reader) = self.crowd(2)
        server("SET", "k", "v" * 3_500_000)
        server("CONFIG", "SET", "client-output-buffer-limit", "normal 3mb 0 0")
        large("CLIENT", "SETNAME", "n" * 5_000_000)
        self.assertRaises(ConnectionError, reader, "GET", "k")
        self.assertEqual(info(server)["evicted_clients"], "0")

    def test_blocked_commands_count_until_they_end(self):
        server, clients = self.crowd(10)
        keys = [f"{i:0200}" for i in range(3000)]
        for client in clients:
            client.send("BLPOP", *keys, 0)

        def settled():
            now = info(server)
            return int(now["blocked_clients"]) + int(now["evicted_clients"]) == len(clients)

        until(settled, "the clients to block")
        self.assertIn(info(server)["blocked_clients"], ("2", "3"))
        self.assertGreater(int(info(server)["mem_clients_normal"]), 4_000_000)
        server("RPUSH", keys[0], *"abc")
        until(lambda: int(info(server)["mem_clients_normal"]) < 100_000, "the commands to count no more")

    def test_idle_clients_keep_no_keys_of_a_blocked_command(self):
        server, clients = self.crowd(20)
        before = int(info(server)["allocator_allocated"])
        for client in clients:
            client("BLPOP", *(f"{i:0200}" for i in range(3000)), 0.001)
        self.assertLess(int(info(server)["allocator_allocated"]) - before, 8_000_000)

    def test_names_and_the_overhead_of_short_words_count(self):
        for data in (request("CLIENT", "SETNAME", "n" * 1_000_000),
                     request("CLIENT", "SETINFO", "LIB-NAME", "n" * 1_000_000),
                     request("CLIENT", "SETINFO", "LIB-VER", "n" * 1_000_000),
                     request("MULTI") + request("EXISTS", *["k"] * 300) * 100,
                     request("EXISTS", *["k"] * 50_000)[:-1]):
            server, clients = self.crowd(12)
            for client in clients:
                with contextlib.suppress(ConnectionError):
                    client.send_bytes(data)
                    if data.endswith(b"\n"):
                        client.read()
            until(lambda: info(server)["evicted_clients"] != "0", f"an eviction after {data[:40]}")

    def test_the_tracking_table_is_shown_and_bounded(self):
        server, (client,) = self.crowd(1, "CLIENT", "TRACKING", "ON")
        for i in range(20):
            client("MGET", *(f"{i}:{j:01000}" for j in range(500)))
        table_bytes = int(info(server)["mem_tracking_table"])
        self.assertTrue(4_000_000 < table_bytes <= 4 << 20, table_bytes)
        self.assertEqual(memory_stats(server)["tracking.table"], table_bytes)
        server("CONFIG", "SET", "maxmemory-clients", "2mb")
        until(lambda: int(info(server)["mem_tracking_table"]) <= 1 << 20, "the table to shrink")
        self.assertGreater(int(info(server)["mem_tracking_table"]), 1_000_000)
        server("FLUSHALL")
        self.assertEqual(info(server)["mem_tracking_table"], "0")

    def test_monitors_share_a_long_line(self):
        server, clients = self.crowd(20, "MONITOR")
        server("SET", "k", "v" * 1_000_000)
        for client in clients:
            self.assertTrue(client.read().endswith("v" * 1_000_000 + '"'))
        self.assertEqual(info(server)["evicted_clients"], "0")

    def test_monitors_come_and_go(self):
        server, (closed, reset, staying) = self.crowd(3, "MONITOR")
        closed.close()
        self.assertEqual(reset("RESET"), "RESET")
        server("GET", "first")
        self.assertEqual(reset("MONITOR"), "OK")
        server("GET", "second")
        self.assertIn('"second"', reset.read())
        until(lambda: '"second"' in staying.read(), "the command to be shown")

    def test_idle_clients_keep_no_memory_of_a_wide_command(self):
        server, clients = self.crowd(40)
        before = int(info(server)["allocator_allocated"])
        for wide in (request("EXISTS", *["k"] * 30_000), b"EXISTS" + b" k" * 30_000 + b"\r\n"):
            for client in clients:
                client.send_bytes(wide)
                client.read()
        self.assertLess(int(info(server)["allocator_allocated"]) - before, 8_000_000)


class TimeTest(Overload):
    def test_an_expiry_counts_from_after_the_slow_command_before_it(self):
        server = self.fleet.ours(cluster_enabled="no")
        server("SET", "a", 1)
        client, blocker = self.client(server), self.blocker("a")
        client.send_bytes(request(*blocker.command) + request("SET", "lock", "mine", "PX", 100000))
        blocker.until_running()
        time.sleep(0.01)
        released_ms = time.time_ns() // 1_000_000
        blocker.release()
        self.assertEqual([client.read(), client.read()], ["OK", "OK"])
        self.assertGreaterEqual(server("PEXPIRETIME", "lock"), released_ms + 100000)

    def test_an_expiry_counts_from_no_earlier_than_its_request(self):
        server = self.fleet.ours(cluster_enabled="no", io_threads=1)
        server("SET", "a", 1)
        first, second, shared = (self.client(server) for _ in range(3))
        blockers = [self.blocker("a"), self.blocker("a")]
        first.send(*blockers[0].command)
        blockers[0].until_running()
        # These two are served in the next turn, in this order.
        second.send(*blockers[1].command)
        shared.send("PING")
        blockers[0].release()
        blockers[1].until_running()
        time.sleep(0.01)
        sent_ms = time.time_ns() // 1_000_000
        shared.send("SET", "lock", "mine", "PX", 100000)
        blockers[1].release()
        self.assertEqual([shared.read(), shared.read()], ["PONG", "OK"])
        self.assertGreaterEqual(server("PEXPIRETIME", "lock"), sent_ms + 100000)


class PublishTest(Overload):
    def pair(self):
        nodes = [self.fleet.ours(), self.fleet.ours()]
        self.fleet.form(nodes)
        return nodes

    def test_a_burst_is_paced_and_arrives_whole_and_in_order(self):
        sender, receiver = self.pair()
        publisher, subscriber = self.client(sender), self.client(receiver)
        subscriber("SUBSCRIBE", "marks")
        rounds, burst = 50, b"PUBLISH news hello\r\n" * 20_000

        def publish():
            for i in range(rounds):
                publisher.send_bytes(burst + b"PUBLISH marks %d\r\n" % i)
        publisher.send("CLIENT", "REPLY", "OFF")
        threading.Thread(target=publish, daemon=True).start()
        self.assertEqual([subscriber.read()[2] for _ in range(rounds)], [str(i) for i in range(rounds)])
        # A million queued messages would take more than that.
        self.assertLess(memory_kb(sender, "VmHWM"), 70_000)

    def test_idle_links_keep_no_buffer(self):
        sender, _ = self.pair()
        sender("PUBLISH", "news", "x" * 30_000)
        until(lambda: int(info(sender)["mem_cluster_links"]) < 1000, "the links to release their buffers")

    def test_a_node_that_has_stopped_reading_does_not_stop_publishers(self):
        sender, receiver = self.pair()
        receiver.pause()
        for _ in range(300):
            self.assertEqual(sender("PUBLISH", "news", "x" * 100_000), 0)

    def test_subscribers_are_disconnected_when_their_messages_are_dropped(self):
        sender, receiver = self.pair()
        subscriber, busy, blocker = self.client(receiver), self.client(receiver), self.blocker("a")
        subscriber("SUBSCRIBE", "quiet")
        receiver("CONFIG", "SET", "data-plane-stall-timeout", 0)
        receiver("SET", "a", 1)
        busy.send(*blocker.command)
        blocker.until_running()
        for _ in range(200):
            sender("PUBLISH", "news", "x" * 1_000_000)
        until(lambda: int(info(sender)["mem_cluster_links"]) < 1_000_000, "the messages to leave")
        blocker.release()
        self.assertRaises(ConnectionError, subscriber.read)
        self.assertLess(memory_kb(receiver, "VmHWM"), 130_000)

    def test_publish_while_the_data_are_loaded(self):
        server = self.fleet.ours()
        self.fleet.form([server])
        server("MSET", *(word for i in range(1000) for word in (f"{{a}}{i}", "x" * 1000 + str(i))))
        server("CONFIG", "SET", "rdbcompression", "no")
        server.stop()
        server.launch(key_load_delay=1_000_000)
        self.assertEqual(server("PUBLISH", "news", "early"), 0)
        server("CONFIG", "SET", "key-load-delay", 0)
        server.until_loaded()


if __name__ == "__main__":
    case.main()
