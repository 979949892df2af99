#!/usr/bin/env python3
"""`gossamer-sim new` reads mock nodes on the loopback interface. Usage: live_input_test.py GOSSAMER_SIM"""

import hashlib
import json
import os
import pathlib
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
import unittest

PASSWORD = "s3cret-word"
Reply = str | bytes | list["Reply"]


def encode(reply: Reply) -> bytes:
    """Bytes are sent as they are."""
    if isinstance(reply, bytes):
        return reply
    if isinstance(reply, list):
        return b"*%d\r\n" % len(reply) + b"".join(map(encode, reply))
    return b"$%d\r\n%s\r\n" % (len(reply), reply.encode())


class Session(socketserver.StreamRequestHandler):
    server: "Node"
    disable_nagle_algorithm = True

    def handle(self) -> None:
        allowed = not self.server.needs_password
        while (line := self.rfile.readline(1)) == b"*":
            words = [(self.rfile.readline(), self.rfile.readline())[1].decode().strip() for _ in range(int(self.rfile.readline()))]
            if words[0] == "AUTH":
                self.server.commands.add("AUTH")
                allowed = words[-1] == PASSWORD
                reply: Reply = b"+OK\r\n" if allowed else f"-WRONGPASS {words[-1]}\r\n".encode()
            else:
                reply = self.server.answer(words) if allowed else b"-NOAUTH Authentication required.\r\n"
            self.wfile.write(encode(reply))
        if line:
            self.wfile.write(b"-ERR Protocol error\r\n")


class Node(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, letter: str) -> None:
        super().__init__(("127.0.0.1", 0), Session)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.needs_password = False
        self.commands: set[str] = set()
        self.log: list[str] = []
        self.config: dict[str, str] | None = {"cluster-node-timeout": "5000", "cluster-require-full-coverage": "no"}
        self.replies: dict[str, Reply] = {
            "PING": b"+PONG\r\n",
            "INFO": f"redis_version:7.2.4\r\nvalkey_version:8.1.3\r\navailability_zone:zone-{letter}\r\n",
            "CLUSTER MYID": letter * 40,
        }
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def answer(self, words: list[str]) -> Reply:
        command = " ".join(words[:2]) if words[0] in ("CLUSTER", "CONFIG") else words[0]
        self.commands.add(command)
        self.log.append(" ".join(words))
        for exact in (" ".join(words), " ".join(words[:2])):
            if exact != command and exact in self.replies:
                return self.replies[exact]
        if command == "CONFIG GET" and self.config is not None:
            return [words[2], self.config[words[2]]] if words[2] in self.config else []
        return self.replies.get(command, b"-ERR unknown command\r\n")


class LiveInput(unittest.TestCase):
    def setUp(self) -> None:
        self.seed, self.peer = Node("a"), Node("b")
        for node in (self.seed, self.peer):
            self.addCleanup(node.server_close)
            self.addCleanup(node.shutdown)
            node.replies["CLUSTER NODES"] = (
                f"{'a' * 40} {self.seed.address}@1 myself,master - 0 0 1 connected 0-8191\n"
                f"{'b' * 40} {self.peer.address}@2 master - 0 0 2 connected 8192-16383\n"
            )

    def sim(self, *words: str, code: int = 0, stdin: str = "", **variables: str) -> subprocess.CompletedProcess[str]:
        environment = {name: value for name, value in os.environ.items() if not name.endswith("CLI_AUTH")} | variables
        done = subprocess.run([program, *words], input=stdin, env=environment, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, code, done.stderr)
        self.assertNotIn(PASSWORD, done.stdout + done.stderr)
        return done

    def assert_error(self, part: str, code: int, *words: str) -> None:
        message = self.sim("new", *words, code=code).stderr
        self.assertIn(part, message)
        self.assertEqual(message.count("\n"), 1, message)

    def test_scenario_has_what_was_read(self) -> None:
        scenario = self.sim("new", self.seed.address, "--lose", "zone=zone-b").stdout
        for part in ("rules: valkey-8.1", "cluster-node-timeout: 5s", "cluster-require-full-coverage: false", "zone-a:"):
            self.assertIn(part, scenario)
        read_only = {"PING", "INFO", "CONFIG GET", "CLUSTER NODES", "CLUSTER SHARDS", "CLUSTER MYID", "CLUSTER INFO"}
        self.assertEqual(self.seed.commands | self.peer.commands, read_only | {"CLUSTER GETSLOTMIGRATIONS"})
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            file.write(scenario)
            file.flush()
            checked = self.sim("check", file.name)
        self.assertIn(f"{self.seed.address} in zone zone-a", checked.stderr)
        self.assertIn("valid but badly placed", checked.stdout)

    def audit_with_keys(self, replies: dict[str, Reply]) -> str:
        self.peer.replies["CLUSTER NODES"] = str(self.seed.replies["CLUSTER NODES"]).replace("myself,", "").replace("@2 ", "@2 myself,")
        for node in (self.seed, self.peer):
            node.replies |= {"INFO": "valkey_version:8.1.3\r\ndb0:keys=3,expires=0\r\n", **replies}
        return self.sim("audit", self.seed.address, "--json", "--no-simulation", code=1).stdout

    def test_audit_finds_foreign_keys_and_prints_no_password_hash(self) -> None:
        for node, digest in ((self.seed, "5ec" * 21), (self.peer, "6ec" * 21)):
            node.replies["ACL LIST"] = [f"user shop on #{digest} +@all"]
        report = self.audit_with_keys({"CLUSTER COUNTKEYSINSLOT": b":0\r\n", "CLUSTER COUNTKEYSINSLOT 7": b":3\r\n"})
        self.assertIn(f"Primary {self.peer.address} has 3 keys in slots that it does not own: 7.", report)
        self.assertIn("in the ACL user shop", report)
        self.assertNotRegex(report, "ec[56]ec")

    def test_audit_names_missing_permissions_and_sends_each_denied_command_once(self) -> None:
        denied = ("ACL LIST", "CLUSTER COUNTKEYSINSLOT")
        report = self.audit_with_keys({command: b"-NOPERM\r\n" for command in denied})
        self.assertIn("the user lacks +acl|list +cluster|countkeysinslot", report)
        self.assertEqual(sum(line.startswith(denied) for line in self.seed.log + self.peer.log), 2)

    def test_gaps_become_assumptions(self) -> None:
        self.seed.config = None
        self.peer.replies["CLUSTER MYID"] = "c" * 40
        notes = self.sim("new", self.seed.address).stderr
        self.assertIn("another server answers", notes)
        self.assertIn("CONFIG GET is refused, so the node timeout is assumed to be 15s", notes)

    def test_hello_gives_the_version_if_info_is_refused(self) -> None:
        for server, version, line in (("valkey", "9.1.0", "rules: valkey-9.1"), ("redis", "7.0.15", "rules: redis-7\n"),
                                      ("redis", "7.2.4", "# rules: ")):
            for node in (self.seed, self.peer):
                node.replies.update({"INFO": b"-NOPERM\r\n", "HELLO": ["server", server, "version", version]})
            self.assertIn("\n" + line, self.sim("new", self.seed.address).stdout)

    def test_run_points_to_new_for_an_address_or_a_list_of_nodes(self) -> None:
        self.assertIn("gossamer-sim new HOST:PORT", self.sim("run", self.seed.address, code=5).stderr)
        nodes = pathlib.Path(__file__).resolve().parents[3] / "scenarios/example_nodes.txt"
        self.assertIn("gossamer-sim new FILE", self.sim("run", str(nodes), code=2).stderr)
        scenario = "version: 2\nname: x\ncluster: master is connected\n"
        self.assertNotIn("list of nodes", self.sim("run", "-", stdin=scenario, code=2).stderr)

    def test_own_line_identifies_a_node_without_myid(self) -> None:
        del self.peer.replies["CLUSTER MYID"]
        self.assertIn("another server answers", self.sim("new", self.seed.address).stderr)
        self.peer.replies["CLUSTER NODES"] = str(self.seed.replies["CLUSTER NODES"]).replace("myself,", "").replace("@2 ", "@2 myself,")
        self.assertIn("zone-b", self.sim("new", self.seed.address).stdout)

    def test_cluster_slots_replaces_cluster_nodes(self) -> None:
        del self.seed.replies["CLUSTER NODES"]
        self.seed.replies["CLUSTER SLOTS"] = [
            [b":%d\r\n" % first, b":%d\r\n" % (first + 8191), [*node.address.split(":"), node.replies["CLUSTER MYID"]]]
            for first, node in ((0, self.seed), (8192, self.peer))
        ]
        scenario = self.sim("new", self.seed.address).stdout
        for part in ("8192-16383", "zone-a", "zone-b"):
            self.assertIn(part, scenario)

    def test_forbidden_cluster_info_is_sent_once(self) -> None:
        self.seed.replies["CLUSTER INFO"] = b"-NOPERM\r\n"
        self.assertIn("zone-b", self.sim("new", self.seed.address).stdout)
        self.assertNotIn("CLUSTER INFO", self.peer.commands)

    def test_failed_node_gets_no_password(self) -> None:
        healthy = str(self.seed.replies["CLUSTER NODES"])
        for flag in ("fail", "fail?"):
            self.seed.replies["CLUSTER NODES"] = healthy.replace("@2 master", f"@2 master,{flag}")
            self.sim("new", self.seed.address, REDISCLI_AUTH=PASSWORD)
            self.assertIn("INFO", self.peer.commands)
            self.assertEqual("AUTH" in self.peer.commands, flag == "fail?")

    def test_audit_recognises_sync_replication(self) -> None:
        def audit() -> dict[str, object]:
            words = ("--json", "--fail-on", "never", "--skip", "zones,restarts,settings", "--seed-count", "1")
            return dict(json.loads(self.sim("audit", self.seed.address, *words).stdout))

        info = "redis_version:7.2.4\r\nsync_enabled:1\r\n"
        self.seed.replies["INFO"] = info
        partly = audit()
        self.assertFalse(partly["sync_replication"])
        self.assertIn("use sync-replication; it is assumed to be off", str(partly["notes"]))
        self.peer.replies["INFO"] = info
        self.assertTrue(audit()["sync_replication"])

    def audit_text(self, *words: str) -> str:
        return " ".join(self.sim("audit", self.seed.address, "--fail-on", "never", *words).stdout.split())

    def test_audit_finds_a_busy_primary(self) -> None:
        self.peer.replies = dict.fromkeys(self.peer.replies, b"-BUSY running a script\r\n")
        self.assertIn(f"Down: {self.peer.address} refuses requests (BUSY)", self.audit_text("--no-simulation"))

    def test_audit_checks_the_permission_to_replicate(self) -> None:
        self.seed.config = self.peer.config = {"masteruser": "copy"}
        self.seed.replies["ACL"] = b"-NOPERM\r\n"
        self.assertIn("lacks +acl|dryrun", self.audit_text("--no-simulation"))
        self.assertNotIn("ACL", self.peer.commands)
        self.seed.replies["ACL"] = b"+OK\r\n"
        denials: list[Reply] = ["User copy has no permissions", b"-ERR User 'copy' not found\r\n"]
        for denial in denials:
            self.peer.replies["ACL"] = denial
            self.assertIn(f"The ACL of {self.peer.address} denies PSYNC", self.audit_text("--no-simulation"))

    def login_verdict(self, config: dict[str, str], acl_user: Reply, *words: str) -> str:
        for node in (self.seed, self.peer):
            node.config = {"masteruser": "", "requirepass": "", **config}
            node.replies["ACL GETUSER"] = acl_user
        text = self.audit_text("--no-simulation", "--json", *words)
        self.assertNotIn("0ther", text)
        self.assertNotIn(hashlib.sha256(config["masterauth"].encode()).hexdigest(), text)
        return "wrong" if "wrong_primary_auth" in text else "unknown" if "whether primaryauth" in text else "right"

    def test_audit_compares_primaryauth(self) -> None:
        def user(flag: str, *passwords: str) -> Reply:
            return ["flags", [flag], "passwords", [hashlib.sha256(one.encode()).hexdigest() for one in passwords]]

        denied = b"-NOPERM\r\n"
        self.assertEqual(self.login_verdict({"masterauth": ""}, denied), "right")
        self.assertEqual(self.login_verdict({"masterauth": "0ther"}, denied), "wrong")
        self.seed.needs_password = self.peer.needs_password = True
        cases: list[tuple[dict[str, str], Reply, str]] = [
            ({"masterauth": PASSWORD}, denied, "right"),
            ({"masterauth": "0ther", "requirepass": PASSWORD}, denied, "unknown"),
            ({"masterauth": "0ther", "requirepass": PASSWORD}, user("on", PASSWORD), "wrong"),
            ({"masterauth": "0ther", "requirepass": "0ther"}, denied, "unknown"),
            ({"masterauth": "0ther", "requirepass": "0ther"}, user("on", PASSWORD), "wrong"),
            ({"masterauth": "0ther", "requirepass": PASSWORD}, user("on", PASSWORD, "0ther"), "right"),
            ({"masterauth": PASSWORD, "masteruser": "copy"}, denied, "unknown"),
            ({"masterauth": "0ther", "masteruser": "copy"}, user("on", "0ther"), "right"),
            ({"masterauth": "0ther", "masteruser": "copy"}, user("off", "0ther"), "wrong"),
        ]
        for config, acl_user, expected in cases:
            with self.subTest(config=config, acl_user=acl_user):
                self.assertEqual(self.login_verdict(config, acl_user, "-a", PASSWORD), expected)

    def test_audit_finds_an_atomic_migration(self) -> None:
        for state in ("snapshotting", "success", "failed", "cancelled"):
            self.peer.replies["CLUSTER GETSLOTMIGRATIONS"] = [["operation", "EXPORT", "state", state]]
            self.assertEqual("migration is running" in self.audit_text("--no-simulation"), state == "snapshotting")

    def test_audit_has_one_figure_for_a_slot_that_only_its_owner_deleted(self) -> None:
        self.seed.config = self.peer.config = {"cluster-require-full-coverage": "yes"}
        self.seed.replies["CLUSTER NODES"] = str(self.seed.replies["CLUSTER NODES"]).replace(" 0-8191", " 1-8191")
        self.seed.replies["CLUSTER INFO"] = "cluster_state:fail\r\ncluster_slots_assigned:16383\r\n"
        self.peer.replies["CLUSTER INFO"] = "cluster_state:ok\r\ncluster_slots_assigned:16384\r\n"
        text = self.audit_text()
        self.assertIn("8,192 slots are down: no node owns slot 0.", text)
        self.assertNotIn("100 %", text)

    def test_audit_tries_the_address_that_the_seed_announces(self) -> None:
        third = Node("c")
        self.addCleanup(third.server_close)
        self.addCleanup(third.shutdown)
        with socket.socket() as refusing:
            refusing.bind(("127.0.0.1", 0))
            announced = f"127.0.0.1:{refusing.getsockname()[1]}"
            nodes = str(self.peer.replies.pop("CLUSTER NODES")).replace(self.seed.address, announced)
            self.seed.replies["CLUSTER NODES"] = f"{nodes}{'c' * 40} {third.address}@3 master - 0 0 3 connected\n"
            self.assertIn(f"{announced} does not answer clients", self.audit_text("--no-simulation"))

    def test_audit_names_a_refused_config_and_loopback_addresses(self) -> None:
        self.seed.config = self.peer.config = None
        text = self.audit_text("--seed-count", "1")
        self.assertIn("CONFIG GET is refused", text)
        self.assertNotIn("config set", text)
        self.assertIn("All nodes announce 127.0.0.1", text)

    def test_passwords(self) -> None:
        self.seed.needs_password = self.peer.needs_password = True
        address = self.seed.address
        self.assert_error("needs a password", 2, address)
        self.assert_error("wrong password", 2, address, "-a", PASSWORD + "x")
        self.assert_error("port", 2, f"redis://:{PASSWORD}@127.0.0.1:0")
        for done in (
            self.sim("new", address, REDISCLI_AUTH=PASSWORD),
            self.sim("new", "-u", f"valkey://ops:{PASSWORD}@{address}"),
            self.sim("new", address, "--askpass", stdin=PASSWORD + "\n"),
        ):
            self.assertIn("zone-b", done.stdout)

    def test_usage_errors_hide_passwords(self) -> None:
        uri = f"redis://ops:{PASSWORD}@127.0.0.1"
        for words in ([uri], ["audit", "nodes.txt", uri]):
            self.assertIn("***", self.sim(*words, code=2).stderr)

    def test_other_servers(self) -> None:
        address = self.seed.address
        self.assert_error("without --tls", 5, address, "--tls")
        del self.seed.replies["CLUSTER NODES"]
        for mode, part in (("standalone", "standalone server"), ("sentinel", "Sentinel")):
            self.seed.replies["INFO"] = f"redis_mode:{mode}\r\n"
            self.assert_error(part, 2, address)
        for greeting, part in ((b"HTTP/1.1 400 Bad Request\r\n", "does not speak RESP"), (b"\x15\x03\x03\r\n", "add --tls")):
            self.seed.replies["PING"] = greeting
            self.assert_error(part, 5, address)
        self.assert_error("HOST:PORT", 5, "no-such-file.txt")


if __name__ == "__main__":
    program = sys.argv.pop(1)
    unittest.main(verbosity=2)
