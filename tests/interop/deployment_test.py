#!/usr/bin/env python3
"""The server under service managers: everything that starts a thread or touches a file, within their filters, limits and signals.

usage: deployment_test.py <gossamer-server> <gossamer-sim> Direct|Systemd|MoreSystemd [unittest arguments]

Direct needs no privileges. The others boot systemd in namespaces, which needs root. They use the files of Debian's installed
redis-server, or those of its valkey-server if GOSSAMER_VALKEY_DEB names a directory into which `dpkg -x` has unpacked that.
"""

import contextlib
import grp
import os
import pathlib
import shutil
import socket
import ssl
import sys

import case
import network
import services
from servers import PATIENCE, Client, Reply, Server, free_ports, info, request, until
from services import Service

PACKAGE = pathlib.Path(case.HERE).parents[1] / "tools/gossamer_server/package"
KEYS = [f"{{a}}key:{i}" for i in range(200)]


class Deployment(case.Case):
    place = case.MEMORY

    def setUp(self) -> None:
        super().setUp()
        self.port, self.tls_port = free_ports(2)
        self.stack = contextlib.ExitStack()

    def tearDown(self) -> None:
        self.stack.close()
        super().tearDown()

    def connect(self) -> Client:
        clients = []

        def loaded() -> bool:
            with contextlib.suppress(OSError):
                clients.append(self.stack.enter_context(contextlib.closing(Client(self.port))))
                return info(clients[-1])["loading"] == "0"
            return False
        until(loaded, "the server to answer")
        return clients[-1]

    def write_keys(self, client: Client, value: str) -> None:
        client("MSET", *(word for key in KEYS for word in (key, value)))

    def assert_keys(self, client: Client | Server, value: str) -> None:
        self.assertEqual(client("MGET", *KEYS), [value] * len(KEYS))

    def until_saved(self, client: Client) -> None:
        until(lambda: all(info(client)[name] == "0" for name in ("rdb_bgsave_in_progress", "aof_rewrite_in_progress",
                                                                 "aof_rewrite_scheduled")), "the files to be written")
        self.assertEqual([info(client)[name] for name in ("rdb_last_bgsave_status", "aof_last_bgrewrite_status")], ["ok", "ok"])

    def configure(self, service: Service) -> None:
        key, certificate = pathlib.Path(self.directory, "key"), pathlib.Path(self.directory, "certificate")
        self.run_program("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-subj", "/CN=node",
                         "-keyout", key, "-out", certificate)
        beside = os.path.dirname(service.config)
        service.put(f"{beside}/tls.pem", key.read_bytes() + certificate.read_bytes())
        service.put(f"{beside}/users.acl", b"")
        service.configure(f"port {self.port}", f"tls-port {self.tls_port}", "tls-auth-clients no", f"aclfile {beside}/users.acl",
                          *(f"tls-{kind}-file {beside}/tls.pem" for kind in ("cert", "key", "ca-cert")), "unixsocket socket",
                          "cluster-enabled no", "enable-debug-command yes", "repl-diskless-sync-delay 0", "io-threads 2",
                          f"server-cpulist {min(os.sched_getaffinity(0))}")

    def exercise(self, service: Service) -> None:
        self.configure(service)
        try:
            service.start()
            for step in (self.use_threads_and_limits, self.use_files, self.replicate, self.restart, self.join_a_cluster):
                step(service)
            service.stop()
        except (AssertionError, OSError, Reply):
            print(service.log_text()[-4000:])
            raise

    def use_threads_and_limits(self, service: Service) -> None:
        client = self.connect()
        for name, value in (("io-threads", 3), ("maxclients", 100), ("maxclients", 900), ("jemalloc-bg-thread", "no"),
                            ("jemalloc-bg-thread", "yes"), ("oom-score-adj", "yes"), ("bind-source-addr", "localhost"),
                            ("bind-source-addr", ""), ("bind", "127.0.0.1"), ("tls-session-caching", "no")):
            client("CONFIG", "SET", name, value)
        with contextlib.suppress(Reply):
            client("CONFIG", "SET", "maxclients", 4000000000)
        self.write_keys(client, "flushed")
        for command in ("INFO everything", "MEMORY STATS", "MEMORY PURGE", "FLUSHALL ASYNC"):
            client(*command.split())
        self.assertEqual(client("EVAL", "return redis.sha1hex(''):len()", 0), 40)
        context = ssl.create_default_context(cafile=pathlib.Path(self.directory, "certificate"))
        context.check_hostname = False
        with contextlib.closing(Client(self.tls_port, tls=context)) as secure:
            self.assertEqual(secure("PING"), "PONG")
        with socket.socket(socket.AF_UNIX) as local:
            local.settimeout(PATIENCE)
            local.connect(str(service.file(f"{service.data}/socket")))
            local.sendall(request("PING"))
            self.assertEqual(local.recv(99), b"+PONG\r\n")

    def use_files(self, service: Service) -> None:
        client = self.connect()
        self.write_keys(client, "saved")
        # Large enough for the calls that flush and drop a file's pages while it is written.
        client("CONFIG", "SET", "rdbcompression", "no")
        client("SETRANGE", "large", 40 << 20, "x")
        for command in ("BGSAVE", "CONFIG SET appendonly yes", "DEL large", "BGREWRITEAOF", "DEBUG RELOAD", "DEBUG LOADAOF",
                        "ACL SETUSER ann on nopass", "ACL SAVE", "ACL LOAD", "CONFIG REWRITE"):
            client(*command.split())
            self.until_saved(client)
        service.file(service.log).rename(service.file(service.log + ".1"))
        client("SAVE")
        self.assertIn("DB saved on disk", service.log_text())
        self.assert_keys(client, "saved")

    def replicate(self, _: Service) -> None:
        client = self.connect()
        for diskless, load in (("no", "disabled"), ("yes", "swapdb")):
            client("CONFIG", "SET", "repl-diskless-sync", diskless, "repl-diskless-load", load)
            self.write_keys(client, "as primary")
            replica = self.fleet.ours(cluster_enabled="no", replicaof=("127.0.0.1", str(self.port)))
            until(lambda: replica.replication()["master_link_status"] == "up", "the replica")
            self.assert_keys(replica, "as primary")
            replica.kill()
            primary = self.fleet.ours(cluster_enabled="no", repl_diskless_sync=diskless)
            self.write_keys(primary, "as replica")
            client("REPLICAOF", "localhost", primary.port)
            until(lambda: info(client)["master_link_status"] == "up", "the link to the primary")
            self.assert_keys(client, "as replica")
            client("REPLICAOF", "NO", "ONE")
            self.assertEqual(client("MIGRATE", "localhost", primary.port, KEYS[0], 0, PATIENCE * 1000, "REPLACE"), "OK")
            self.until_saved(client)

    def restart(self, service: Service) -> None:
        client = self.connect()
        self.write_keys(client, "before the crash")
        self.assertRaises(ConnectionError, client, "DEBUG", "SEGFAULT")
        service.restart_after_crash()
        self.assertRegex(service.log_text(), "(?s)BUG REPORT START.*STACK TRACE.*BUG REPORT END")
        client = self.connect()
        self.assert_keys(client, "before the crash")
        self.assertIn("ann", client("ACL", "USERS"))
        self.assertRaises(ConnectionError, client, "DEBUG", "RESTART")
        client = self.connect()
        client("CONFIG", "SET", "appendonly", "no", "save", "3600 1")
        client("CONFIG", "REWRITE")
        # The wait for this replica and the last save outlast the second after which an init script repeats its signal.
        replica = self.fleet.ours(cluster_enabled="no", replicaof=("127.0.0.1", str(self.port)))
        until(lambda: "state=online" in info(client).get("slave0", ""), "the replica")
        replica.pause()
        client("CONFIG", "SET", "shutdown-timeout", 1, "rdb-key-save-delay", 500_000 // len(KEYS))
        self.write_keys(client, "before the stop")
        service.stop()
        replica.kill()
        service.start()
        self.assert_keys(self.connect(), "before the stop")

    def join_a_cluster(self, service: Service) -> None:
        service.stop()
        service.configure("cluster-enabled yes", f"gossamer-record-inputs {service.data}/inputs")
        service.start()
        client, other = self.connect(), self.fleet.ours()
        name = client("CLUSTER", "MYID")
        client("CLUSTER", "MEET", other.address, other.port)
        until(lambda: other.id in client("CLUSTER", "NODES"), "the nodes to meet")
        client("CLUSTER", "SAVECONFIG")
        service.stop()
        service.start()
        client = self.connect()
        self.assertEqual(client("CLUSTER", "MYID"), name)
        self.assertIn(other.id, client("CLUSTER", "NODES"))


class Direct(Deployment):
    def filtered(self) -> services.Filtered:
        home = pathlib.Path(self.directory, "service")
        home.mkdir()
        return self.stack.enter_context(contextlib.closing(services.Filtered(case.programs["server"], home)))

    def test_everything_passes_the_filter_of_debians_unit(self) -> None:
        service = self.filtered()
        self.exercise(service)
        self.assertIn("a system call filter forbids sched_setaffinity", service.log_text())

    def test_the_group_of_a_unix_socket_needs_no_forbidden_call(self) -> None:
        service = self.filtered()
        service.configure(f"port {self.port}", "unixsocket socket")
        own = grp.getgrgid(os.getegid())
        for group in (own, next(group for group in grp.getgrall() if group.gr_gid != own.gr_gid)):
            service.configure(f"unixsocketgroup {group.gr_name}")
            service.start()
            self.assertEqual("unixsocketgroup needs chown" in service.log_text(), group is not own)
            service.stop()


class Booted(Deployment):
    def setUp(self) -> None:
        super().setUp()
        try:
            self.machine = services.Machine(self.stack)
        except services.Unavailable as error:
            self.stack.close()
            self.skipTest(f"systemd cannot boot in namespaces here: {error}")
        self.machine.install(case.programs["server"], "/usr/bin/gossamer-server")

    def exercise(self, service: Service) -> None:
        try:
            super().exercise(service)
        except (AssertionError, OSError, Reply):
            print(self.machine.console())
            raise

    def take_the_place_of_debians_server(self) -> str:
        """Returns the name of that server."""
        unpacked = os.environ.get("GOSSAMER_VALKEY_DEB")
        name = "valkey" if unpacked else "redis"
        if unpacked:
            self.machine("adduser", "--system", "--group", name)
            for path in ("/etc/valkey/valkey.conf", "/etc/init.d/valkey-server", "/etc/default/valkey-server"):
                self.machine.install(unpacked + path, path)
        for unit in (pathlib.Path(unpacked, "usr/lib/systemd/system") if unpacked else services.DEBIAN_UNITS).glob(f"{name}-server*"):
            self.machine.install(unit, f"/run/units/{unit.name}")
        for parent in ("var/lib", "var/log"):
            shutil.rmtree(self.machine.root / parent / name, ignore_errors=True)
            (self.machine.root / parent / name).mkdir()
        self.machine("chown", "-R", f"{name}:{name}", f"/etc/{name}", f"/var/lib/{name}", f"/var/log/{name}")
        self.machine("ln", "-sf", "gossamer-server", f"/usr/bin/{name}-server")
        return name


class Systemd(Booted):
    def test_debians_unit(self) -> None:
        name = self.take_the_place_of_debians_server()
        self.exercise(services.Unit(self.machine, f"{name}-server", f"/etc/{name}/{name}.conf", f"/var/lib/{name}",
                                    f"/var/log/{name}/{name}-server.log"))

    def test_our_unit(self) -> None:
        self.machine.install(PACKAGE / "gossamer-server.service", "/run/units/gossamer-server.service")
        self.machine.install(PACKAGE / "server.conf", "/usr/share/gossamer-server/server.conf")
        self.machine("rm", "-rf", "/etc/gossamer", "/var/lib/gossamer")
        self.machine("sh", "-c", (PACKAGE / "postinst").read_text(), "postinst", "configure")
        service = services.Unit(self.machine, "gossamer-server", "/etc/gossamer/server.conf", "/var/lib/gossamer", "/var/lib/gossamer/log")
        # The packaged configuration must start as it is. That also creates the data directory.
        service.start()
        service.stop()
        service.file("/var/lib/gossamer/nodes.conf").unlink()
        service.configure(f"logfile {service.log}")
        self.exercise(service)
        # This unit has a filter too, but it allows the call.
        self.assertNotIn("Cannot apply server-cpulist", service.log_text())


class MoreSystemd(Booted):
    def test_debians_template(self) -> None:
        name = self.take_the_place_of_debians_server()
        self.machine("cp", "-p", f"/etc/{name}/{name}.conf", f"/etc/{name}/{name}-one.conf")
        service = services.Unit(self.machine, f"{name}-server@one", f"/etc/{name}/{name}-one.conf", f"/var/lib/{name}",
                                f"/var/log/{name}/{name}-server-one.log")
        service.configure(f"pidfile /run/{name}-one/{name}-server.pid", f"logfile {service.log}")
        self.exercise(service)

    def test_debians_init_script(self) -> None:
        self.exercise(services.InitScript(self.machine, self.take_the_place_of_debians_server()))

    def test_the_settings_of_valkeys_own_unit(self) -> None:
        # SOURCE: Valkey 9.1, utils/systemd-valkey_server.service.
        settings = {"Type": "notify", "UMask": "0077", "LimitNOFILE": 10032, "NoNewPrivileges": "yes", "TimeoutStopSec": "infinity",
                    "ExecStart": "/usr/bin/valkey-server /srv/valkey/valkey.conf --supervised systemd --daemonize no"}
        unit = self.machine.root / "run/units/valkey.service"
        unit.write_text("[Service]\n" + "".join(f"{name}={value}\n" for name, value in settings.items()))
        self.machine("ln", "-sf", "gossamer-server", "/usr/bin/valkey-server")
        self.machine("mkdir", "-p", "/srv/valkey")
        service = services.Unit(self.machine, "valkey", "/srv/valkey/valkey.conf", "/srv/valkey", "/srv/valkey/log")
        service.configure(f"dir {service.data}", f"logfile {service.log}")
        self.exercise(service)


if __name__ == "__main__":
    case.need("systemd-analyze", "systemd")
    case.need("redis-server", "redis-server")
    if not all(word.startswith(("Direct", "-")) for word in sys.argv[3:] or [""]):
        network.enter()
    case.main()
