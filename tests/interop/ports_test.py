#!/usr/bin/env python3
"""CONFIG SET of port and bind; that of tls-port is in tls_test.py."""

import contextlib
import pathlib
import socket

import case
from servers import Client, Reply, free_ports, until


def answers(port, host="127.0.0.1"):
    try:
        with contextlib.closing(Client(port, host)) as client:
            return client("PING") == "PONG"
    except ConnectionRefusedError:
        return False


class PortsTest(case.Case):
    def test_the_cluster_learns_a_new_port_and_the_bus_stays(self):
        config = pathlib.Path(self.directory, "server.conf")
        config.touch()
        moved, other = self.fleet.ours(config_file=config), self.fleet.redis()
        self.fleet.form([moved, other])
        old, new = moved.port, free_ports(1)[0]
        moved("CONFIG", "SET", "port", new)
        self.assertEqual((answers(old), answers(new)), (False, True))
        address = f"127.0.0.1:{new}@{old + 10000}"
        until(lambda: other.nodes()[moved.id]["address"] == address, "the other node to know")
        moved("CONFIG", "REWRITE")
        self.assertNotIn("announce", config.read_text())
        moved.stop()
        moved.start(port=new)
        self.assertEqual(moved.nodes()[moved.id]["address"], address)
        socket.create_connection(("127.0.0.1", old + 10000)).close()

    def test_a_port_that_is_announced_instead_stays(self):
        server = self.fleet.ours(cluster_announce_port=443)
        server("CONFIG", "SET", "port", free_ports(1)[0])
        self.assertIn(":443@", server("CLUSTER", "NODES"))

    def test_announced_ports_read_and_are_rewritten_as_they_were_set(self):
        config = pathlib.Path(self.directory, "announce.conf")
        config.touch()
        server = self.fleet.ours(config_file=str(config))
        names = ["cluster-announce-bus-port", "cluster-announce-port", "cluster-announce-tls-port"]
        own = f":{server.port}@{server.port + 10000}"
        self.assertEqual(server("CONFIG", "GET", *names)[1::2], ["0", "0", "0"])
        for ports, address in (([server.port + 10000, server.port, 0], own), ([2, 1, 3], ":1@2"), ([0, 0, 0], own)):
            server("CONFIG", "SET", *(word for pair in zip(names, ports) for word in pair))
            server("CONFIG", "REWRITE")
            for _ in range(2):
                self.assertEqual(server("CONFIG", "GET", *names)[1::2], [str(port) for port in ports])
                self.assertIn(address, server("CLUSTER", "NODES"))
                server.stop()
                server.start()

    def test_bind_from_every_thread(self):
        server = self.fleet.ours(io_threads=3)
        for i in range(2, 8):
            with contextlib.closing(Client(server.port)) as client:
                client("CONFIG", "SET", "bind", f"127.0.0.1 127.0.0.{i}")
            self.assertEqual([n for n in range(1, 8) if answers(server.port, f"127.0.0.{n}")], [1, i])

    def test_what_is_refused_changes_nothing(self):
        server, other = self.fleet.ours(), self.fleet.ours()
        before = server("CONFIG", "GET", "*")
        for name, value, why in (("port", other.port, "Unable to listen on this port.*in use"), ("port", 0, "both 0"),
                                 ("bind", "127.0.0.2 999.0.0.1", "Failed to bind.*999"), ("bind", "", "bind is empty"),
                                 ("tls-port", free_ports(1)[0], "TLS configuration")):
            self.assertRaisesRegex(Reply, f"'{name}'.*{why}", server, "CONFIG", "SET", "timeout", 99, name, value)
            self.assertEqual(server("CONFIG", "GET", "*"), before)
            self.assertEqual((answers(server.port), answers(server.port, "127.0.0.2")), (True, False))


if __name__ == "__main__":
    case.main()
