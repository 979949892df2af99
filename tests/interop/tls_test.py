#!/usr/bin/env python3
"""TLS on all connections of a server, beside Redis; and Multipath TCP."""

import os
import pathlib
import select
import shutil
import socket
import ssl
import subprocess
import tempfile

import case
from servers import PATIENCE, PATIENCE_MS, Client, Reply, free_ports, info, until, until_agree

# Larger than the buffers of a socket, so that writes have to wait.
LARGE = "0123456789abcdef-" * 300_000


class TlsTest(case.Case):
    @classmethod
    def setUpClass(cls):
        case.need("openssl", "openssl")
        cls.files = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for serial, name in enumerate(("ca", "stranger", "node", "renewed", "app"), 1):
            signed = [] if name in ("ca", "stranger") else ["-CA", "ca.crt", "-CAkey", "ca.key"]
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", *signed,
                            "-subj", f"/CN={name}", "-addext", f"subjectAltName=URI:urn:{name},DNS:{name}.example",
                            "-set_serial", str(serial), "-keyout", f"{name}.key", "-out", f"{name}.crt"],
                           cwd=cls.files, check=True, capture_output=True)

    def context(self, name):
        """That of a client with this certificate, or with none."""
        context = ssl.create_default_context(cafile=self.files / "ca.crt")
        context.check_hostname = False
        if name:
            context.load_cert_chain(self.files / f"{name}.crt", self.files / f"{name}.key")
        return context

    def settings(self, name="node"):
        return {"tls_ca_cert_file": self.files / "ca.crt", "tls_cert_file": self.files / f"{name}.crt",
                "tls_key_file": self.files / f"{name}.key", "tls_replication": "yes"}

    def start(self, kind, **options):
        """A server that speaks nothing but TLS."""
        return kind(tls=self.context("app"), **{**self.settings(), "tls_cluster": "yes", **options})

    def connect(self, port, name="app"):
        client = Client(port, tls=self.context(name))
        self.addCleanup(client.close)
        return client

    def raw(self, port, context, **options):
        return self.enterContext(context.wrap_socket(socket.create_connection(("127.0.0.1", port), PATIENCE), **options))

    def test_a_port_switches_between_plaintext_and_tls(self):
        server = self.fleet.ours(cluster_enabled="no", **{**self.settings(), "tls_replication": "no"})
        server("CONFIG", "SET", "port", 0, "tls-port", server.port)
        client = self.connect(server.port)
        client("CONFIG", "SET", "tls-port", 0, "port", server.port)
        self.assertEqual(client("PING"), "PONG")
        self.assertEqual(self.redis_cli("-p", server.port, "ping"), "PONG\n")

    def test_a_burst_of_handshakes_is_spread_over_many_turns(self):
        server = self.start(self.fleet.ours)
        raw = [self.raw(server.port, self.context("app"), do_handshake_on_connect=False) for _ in range(100)]
        until(lambda: info(server)["connected_clients"] == "101", "the connections to be accepted")
        turns = int(info(server)["eventloop_cycles"])
        server.pause()
        for connection in raw:
            connection.setblocking(False)
            self.assertRaises(ssl.SSLWantReadError, connection.do_handshake)
        server.resume()
        until(lambda: len(select.select(raw, [], [], 0)[0]) == len(raw), "the server to answer")
        self.assertGreaterEqual(int(info(server)["eventloop_cycles"]) - turns, 50)

    def test_a_cluster_beside_redis(self):
        # Without pings in the stream the old primary needs no dump after the failover, during which it would not answer.
        everybody = [self.start(kind, io_threads=threads, repl_ping_replica_period=3600)
                     for kind, threads in 2 * ((self.fleet.ours, 2), (self.fleet.redis, 1))]
        ours, redis, our_replica, redis_replica = everybody
        self.fleet.form([ours, redis], [our_replica, redis_replica])
        self.assertRaisesRegex(Reply, f"MOVED 15495 127.0.0.1:{redis.port}", ours, "GET", "a")
        for key, primary, replica in (("b", ours, redis_replica), ("a", redis, our_replica)):
            primary("SET", key, LARGE)
            self.fleet.attach(replica, primary, everybody)
            primary("APPEND", key, "end")
            self.assertEqual(primary("WAIT", 1, 0), 1)
            replica("READONLY")
            self.assertTrue(replica("GET", key) == LARGE + "end")
            self.assertIn(f"port={replica.port},", primary.replication()["slave0"])
            self.assertEqual(replica("ROLE")[2], primary.port)
        for sender, receiver in ((ours, redis), (redis, ours)):
            listener = self.connect(receiver.port)
            listener("SUBSCRIBE", receiver.port)
            sender("PUBLISH", receiver.port, LARGE)
            self.assertTrue(listener.read()[2] == LARGE)
        our_replica("CLUSTER", "FAILOVER", "FORCE")
        until(lambda: redis.role == "slave", "the failover")
        until_agree(everybody, "all to know of it")

    def test_migrate_in_both_directions(self):
        ours, redis = (self.start(kind, cluster_enabled="no") for kind in (self.fleet.ours, self.fleet.redis))
        ours("SET", "a", LARGE)
        for source, target in ((ours, redis), (redis, ours)):
            self.assertEqual(source("MIGRATE", "127.0.0.1", target.port, "a", 0, PATIENCE_MS), "OK")
            self.assertTrue(target("GET", "a") == LARGE)

    def test_clients_are_told_the_ports_of_their_kind(self):
        ports = free_ports(2)
        primary, replica = (self.fleet.ours(tls_port=port, **self.settings()) for port in ports)
        self.fleet.form([primary], [replica])
        self.fleet.attach(replica, primary, [primary, replica])
        self.assertRegex(primary("CLIENT", "LIST", "TYPE", "replica"), f"laddr=127.0.0.1:{ports[0]} ")
        for client, port in ((replica, primary.port), (self.connect(ports[1]), ports[0])):
            self.assertRaisesRegex(Reply, f"MOVED .*:{port}$", client, "GET", "a")
            self.assertEqual(client("CLUSTER", "SLOTS")[0][2][1], port)

    def test_tls_auth_clients_decides_which_clients_connect(self):
        server = self.start(self.fleet.ours)
        for mode, allowed in (("yes", ["app"]), ("optional", ["app", None]), ("no", ["app", None, "stranger"])):
            server("CONFIG", "SET", "tls-auth-clients", mode)
            for name in ("app", None, "stranger"):
                if name in allowed:
                    self.assertEqual(self.connect(server.port, name)("PING"), "PONG")
                else:
                    self.assertRaises(OSError, lambda: self.connect(server.port, name)("PING"))
        plain = Client(server.port)
        self.addCleanup(plain.close)
        self.assertRaises(ConnectionError, plain, "PING")
        # The bus wants a certificate whatever clients need, also of one who brings a client's session.
        context = self.context(None)
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        session = self.raw(server.port, context).session
        self.assertTrue(self.raw(server.port, context, session=session).session_reused)
        self.assertRaises(OSError, self.raw, server.port + 10000, context, session=session)

    def test_a_password_applies_to_clients_still_in_the_handshake(self):
        server = self.start(self.fleet.ours, cluster_enabled="no")
        late = self.raw(server.port, self.context("app"), do_handshake_on_connect=False)
        until(lambda: f":{late.getsockname()[1]} " in server("CLIENT", "LIST"), "the connection to be accepted")
        server("CONFIG", "SET", "requirepass", "pw")
        late.do_handshake()
        late.sendall(b"PING\r\n")
        self.assertIn(b"NOAUTH", late.recv(100))

    def test_a_replica_rejects_a_primary_with_an_untrusted_certificate(self):
        port = free_ports(1)[0]
        self.fleet.ours(cluster_enabled="no", tls_port=port, **self.settings("stranger"))
        replica = self.start(self.fleet.ours, cluster_enabled="no")
        replica("REPLICAOF", "127.0.0.1", port)
        until(lambda: "certificate verify failed" in replica.log(), "the refusal")
        self.assertEqual(replica.replication()["master_link_status"], "down")

    def test_a_certificate_names_the_user(self):
        server = self.start(self.fleet.ours)
        server("ACL", "SETUSER", "default", "off")
        for field, user in (("CN", "app"), ("URI", "urn:app")):
            server("CONFIG", "SET", "tls-auth-clients-user", field)
            server("ACL", "SETUSER", user, "+acl|whoami")
            self.assertRaisesRegex(Reply, "NOAUTH", self.connect(server.port), "ACL", "WHOAMI")
            server("ACL", "SETUSER", user, "on")
            self.assertEqual(self.connect(server.port)("ACL", "WHOAMI"), user)
        self.assertIn("acl_access_denied_tls_cert:2", server("INFO", "stats"))

    def test_certificates_are_renewed_while_it_runs(self):
        def install(name):
            for kind in ("crt", "key"):
                shutil.copy(self.files / f"{name}.{kind}", self.files / f"current.{kind}")

        def shown():
            return {self.raw(port, self.context("app")).getpeercert()["serialNumber"] for port in (server.port, server.port + 10000)}
        install("node")
        server = self.start(self.fleet.ours, **self.settings("current"))
        for name, value in (("tls-key-file", self.files / "app.key"), ("tls-ca-cert-file", "missing"), ("tls-protocols", "SSLv2"),
                            ("tls-ca-cert-dir", self.enterContext(tempfile.TemporaryDirectory()))):
            self.assertRaisesRegex(Reply, f"Unable to update TLS configuration: {name} '", server, "CONFIG", "SET", name, value)
        install("renewed")
        self.assertEqual(shown(), {"03"})
        server("CONFIG", "SET", "tls-cert-file", self.files / "current.crt", "tls-auto-reload-interval", 1)
        self.assertEqual(shown(), {"04"})
        install("node")
        until(lambda: "tls_server_cert_serial:03" in server("INFO", "tls"), "the reload")
        self.assertEqual(shown(), {"03"})

    def test_a_second_certificate_serves_clients_that_need_its_algorithm(self):
        self.run_program("openssl", "req", "-x509", "-newkey", "rsa:2048", "-CA", "ca.crt", "-CAkey", "ca.key", "-subj", "/CN=rsa",
                         "-set_serial", 9, "-passout", "pass:word", "-keyout", "rsa.key", "-out", "rsa.crt", cwd=self.files)
        server = self.start(self.fleet.ours, tls_alt_cert_file=self.files / "rsa.crt", tls_alt_key_file=self.files / "rsa.key",
                            tls_alt_key_file_pass="word")
        for ciphers, serial in (("aECDSA", "03"), ("aRSA", "09")):
            context = self.context("app")
            context.maximum_version = ssl.TLSVersion.TLSv1_2
            context.set_ciphers(ciphers)
            self.assertEqual(self.raw(server.port, context).getpeercert()["serialNumber"], serial)
        self.assertRegex(server("INFO", "tls"), "(?s)tls_server_cert_serial:03.*tls_server_alt_cert_serial:09")
        self.assertRaisesRegex(Reply, "needs tls-alt-cert-file and tls-alt-key-file", server, "CONFIG", "SET", "tls-alt-key-file", "")
        for name in ("node", "renewed"):
            self.assertRaisesRegex(Reply, "another key algorithm", server, "CONFIG", "SET", "tls-alt-cert-file",
                                   self.files / f"{name}.crt", "tls-alt-key-file", self.files / f"{name}.key")

    def test_only_the_listed_groups_exchange_keys(self):
        server = self.start(self.fleet.ours, cluster_enabled="no")
        self.assertRaisesRegex(Reply, "tls-groups 'nosuch'", server, "CONFIG", "SET", "tls-groups", "nosuch")
        server("CONFIG", "SET", "tls-groups", "prime256v1")
        context = self.context("app")
        context.set_ecdh_curve("secp384r1")
        self.assertRaises(OSError, self.raw, server.port, context)
        self.assertEqual(self.connect(server.port)("PING"), "PONG")

    def test_other_servers_need_the_expected_name_but_clients_do_not(self):
        def bus_accepts(name):
            context = self.context(name)
            # Only before TLS 1.3 does a client learn of a refusal within the handshake.
            context.maximum_version = ssl.TLSVersion.TLSv1_2
            try:
                self.raw(node.port + 10000, context)
            except OSError:
                return False
            return True
        node = self.start(self.fleet.ours, tls_expected_peer_name="node.example")
        self.assertEqual([bus_accepts("node"), bus_accepts("app"), node("PING")], [True, False, "PONG"])
        primary, replica = (self.start(self.fleet.ours, cluster_enabled="no", tls_expected_peer_name="other.example") for _ in range(2))
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: "certificate verify failed" in replica.log(), "the refusal")
        replica("CONFIG", "SET", "tls-expected-peer-name", "other.example node.example")
        until(lambda: replica.replication()["master_link_status"] == "up", "the replica to be in step")

    def test_records_may_come_in_any_pieces(self):
        server = self.start(self.fleet.ours, cluster_enabled="no")
        for piece, commands in ((1, 3), (1000, 3000), (1 << 20, 9000)):
            incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
            tls = self.context("app").wrap_bio(incoming, outgoing)
            wire = self.enterContext(socket.create_connection(("127.0.0.1", server.port), PATIENCE))
            wire.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while tls.version() is None:
                try:
                    tls.do_handshake()
                except ssl.SSLWantReadError:
                    wire.sendall(outgoing.read())
                    incoming.write(wire.recv(65536) or self.fail("closed in the handshake"))
            # The end of the handshake, the requests and the end of TLS travel together; the socket stays open.
            tls.write(b"INCR %d\r\n" % piece * commands)
            self.assertRaises(ssl.SSLWantReadError, tls.unwrap)
            while outgoing.pending:
                wire.sendall(outgoing.read(piece))
            while wire.recv(65536):
                pass
            self.assertEqual(server("GET", piece), str(commands))

    def test_large_replies_to_a_slow_reader_survive_a_flush(self):
        server = self.start(self.fleet.ours, cluster_enabled="no")
        values = {str(size): LARGE[size % 17:][:size] for size in (1, 16375, 16383, 16384, 16385, 32768, 100_000, 5_000_000)}
        for key, value in values.items():
            server("SET", key, value)
        # More pieces than one write takes, and more bytes than the socket does.
        keys = [*values, *list(values)[:-1] * 40] * 2
        client = self.connect(server.port)
        client.send("MGET", *keys)
        client.send("FLUSHALL")
        until(lambda: server("DBSIZE") == 0, "the values to be gone while their replies wait")
        self.assertTrue(client.read() == [values[key] for key in keys])
        self.assertEqual(client.read(), "OK")

    def test_multipath_tcp(self):
        primary = self.start(self.fleet.ours, cluster_enabled="no", mptcp="yes")
        replica = self.start(self.fleet.ours, cluster_enabled="no", repl_mptcp="yes")
        replica("REPLICAOF", "127.0.0.1", primary.port)
        until(lambda: replica.replication()["master_link_status"] == "up", "the replica to be in step")
        try:
            with socket.socket(proto=socket.IPPROTO_MPTCP) as probe:
                probe.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        except OSError:
            self.skipTest("the kernel has no Multipath TCP; plain TCP took its place")
        for server in (primary, replica):
            sockets = [path for path in pathlib.Path(f"/proc/{server.process.pid}/fd").iterdir() if path.is_socket()]
            self.assertIn(b"MPTCP\0", [os.getxattr(path, "system.sockprotoname") for path in sockets])


if __name__ == "__main__":
    case.main()
