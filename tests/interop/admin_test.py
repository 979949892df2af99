#!/usr/bin/env python3
"""What an operator sees of a running server: CONFIG INFO, reserved connections, hot keys and logs."""

import socket

import case
from servers import PATIENCE, Reply, info, until


def fields(flat):
    return dict(zip(flat[::2], flat[1::2]))


class AdminTest(case.Case):
    def start(self, **options):
        return self.fleet.ours(cluster_enabled="no", **options)

    def test_config_info_describes_what_config_get_shows(self):
        server = self.start()
        described = {one["name"]: one for one in map(fields, server("CONFIG", "INFO", "*", "max*"))}
        values = fields(server("CONFIG", "GET", "*"))
        self.assertEqual(list(described), list(values))
        for name, one in described.items():
            allowed = ["yes", "no"] if one["type"] == "bool" else one.get("values", [values[name]])
            self.assertIn(values[name], allowed, name)
            if one["type"] == "numeric":
                self.assertTrue(int(one["range"][0]) <= int(values[name]) <= int(one["range"][1]), name)
        # These are the replies of Valkey 9.2.2.
        self.assertEqual(server("CONFIG", "INFO", "slaveof", "MAXMEMORY", "masterauth", "nosuch"), [
            ["name", "masterauth", "type", "string", "flags", ["sensitive", "alias"], "alias", "primaryauth"],
            ["name", "maxmemory", "type", "numeric", "flags", [], "range", ["0", "18446744073709551615"]],
            ["name", "slaveof", "type", "special", "flags", ["immutable", "multi-arg", "alias"], "alias", "replicaof"]])

    def test_reserved_connections_are_for_priority_subnets(self):
        server = self.start(maxclients=4, maxclients_reserved=2, priority_subnets="127.0.0.2/31")
        sockets = []

        def admits(source):
            sockets.append(self.enterContext(socket.create_connection(("127.0.0.1", server.port), PATIENCE, (source, 0))))
            sockets[-1].sendall(b"PING\r\n")
            return sockets[-1].recv(100) == b"+PONG\r\n"
        until(lambda: info(server)["connected_clients"] == "1", "only the test's own connection")
        self.assertEqual([admits(f"127.0.0.{last}") for last in (1, 1, 2, 3, 3)], [True, False, True, True, False])
        self.assertEqual([info(server)[name] for name in ("connected_priority_clients", "rejected_priority_connections")], ["2", "1"])
        self.assertEqual(server("CLIENT", "KILL", "FLAGS", "H"), 2)
        self.assertEqual(info(server)["connected_priority_clients"], "0")
        self.assertFalse(admits("127.0.0.1"))
        server("CONFIG", "SET", "priority-subnets", "")
        self.assertTrue(admits("127.0.0.1"))

    def test_hot_keys_leave_with_their_slot(self):
        source, target = (self.fleet.ours(hotkeys_top_k=5, hotkeys_sampling_percentage=100) for _ in range(2))
        self.fleet.form([source, target])

        def reported():
            return sorted(fields(one)["key"] for one in source("HOTKEYS", "GET"))

        def both_are_hot():
            source("GET", "b")
            source("GET", "f")
            source("CONFIG", "SET", "hotkeys-window-seconds", 1)
            if reported() != ["b", "f"]:
                return False
            source("CONFIG", "SET", "hotkeys-window-seconds", 300)
            return reported() == ["b", "f"]
        until(both_are_hot, "a complete window")
        source("CLUSTER", "SETSLOT", source("CLUSTER", "KEYSLOT", "b"), "NODE", target.id)
        until(lambda: reported() == ["f"], "the key to be dropped")

    def test_a_share_of_maxmemory_limits_cached_scripts(self):
        server = self.start(maxmemory_scripts="1%")
        for number in range(20):
            server("EVAL", f"return {number} --" + "x" * 100_000, 0)
        self.assertEqual(info(server)["number_of_cached_scripts"], "20")
        server("CONFIG", "SET", "maxmemory", "50mb")
        self.assertEqual([info(server)[name] for name in ("number_of_cached_scripts", "evicted_scripts")], ["5", "15"])

    def test_the_slow_log_cuts_commands_as_configured(self):
        server = self.start(slowlog_log_slower_than=0, slowlog_entry_max_argc=3, slowlog_entry_max_string_len=4)
        server("MSET", "abcdef", 1, "b", 2)
        self.assertEqual(server("SLOWLOG", "GET", 1)[0][3], ["MSET", "abcd... (2 more bytes)", "... (3 more arguments)"])

    def test_a_client_cannot_forge_a_line_of_the_log(self):
        server = self.start()
        server("EVAL", "server.log(server.LOG_WARNING, ARGV[1])", 0, "one\r\n1:M forged")
        self.assertIn("one  1:M forged", server.log())
        server("CONFIG", "SET", "log-format", "json")
        server("EVAL", "server.log(server.LOG_WARNING, ARGV[1])", 0, "one\r\ntwo")
        self.assertIn(r'"message":"one\r\ntwo"', server.log())

    def test_rejected_commands_show_no_password(self):
        server = self.start(slowlog_log_slower_than=0)
        for words in ("HELLO 4 AUTH user secret", "HELLO 3 AUTH secret", "AUTH user secret more",
                      f"MIGRATE 127.0.0.1 {server.port} key 0 1 nosuch AUTH secret"):
            self.assertRaises(Reply, server, *words.split())
        self.assertNotIn("secret", str(server("SLOWLOG", "GET", -1)))


if __name__ == "__main__":
    case.main()
