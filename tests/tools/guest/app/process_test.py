#!/usr/bin/env python3
"""--app: the shutdown, written files, other services, restarts and names.

usage: process_test.py <gossamer-sim>
"""

import json

import app_test
from app_test import HOST_LOSS, KILL, Case, client, script

# Shard 1, which has the key c, is node 1 and its replica.
PRELUDE = """import signal
node = (os.environ["NODES"].split(",")[1].split(":")[0], 6379)
def work(seconds):
    with socket.create_connection(node) as s:
        for _ in range(int(seconds * 10)):
            s.sendall(b"INCR c\\r\\n")
            assert s.makefile().readline()
            time.sleep(0.1)
def refused(host, port):
    try: socket.create_connection((host, port))
    except OSError as error: return error
"""


def program(code):
    return script(PRELUDE + code)


def at_sigterm(code):
    return program(f"def handle(*_):\n    {code}\nsignal.signal(signal.SIGTERM, handle)\nwork(99)")


class Calm(Case):
    def setUp(self):
        super().setUp()
        self.calm()

    def calm(self, **more):
        self.scenario(duration="4s", **more)

    def refusal(self, command):
        return self.sim("run", "s.json", "--app", command, code=2).stderr


class Shutdown(Calm):
    def test_it_can_flush_but_changes_no_result(self):
        command = at_sigterm("work(2); print('total'); sys.exit(1)")
        self.calm(expect=[{"output": "total"}])
        report = self.report(command, "--node-log", "logs")
        app = report["application"]
        self.assertRegex(app["shutdown"], r"^exits with code 1 after 2\.0")
        self.assertRegex((self.work / "logs/app-0.log").read_text(), r"^6\.0\d+ total\n$")
        self.calm(app={"stop_timeout": "0s"})
        killed = self.report(command)
        self.assertEqual(killed["application"]["shutdown"], "")
        self.assertEqual(report["digest"], killed["digest"])
        for key in ("state", "commands", "connects", "ended_at_us", "last_output"):
            self.assertEqual(app[key], killed["application"][key])

    def test_a_slow_shutdown_does_not_prolong_a_fault(self):
        self.scenario({**KILL, "at": "3500ms", "fault": "partition"}, duration="4s", workload={"rate": 100}, expect=[{"invariant": "all"}])
        report = self.report(at_sigterm("pass"))
        self.assertEqual((report["application"]["shutdown"], report["clients"]["lost"]), ("does not exit, and is killed after 10.000 s", 0))

    def test_check_exit_makes_it_a_checker(self):
        self.calm(app={"check_exit": True, "stop_timeout": "1s"})
        self.assertIn("fails at SIGTERM; it exits with code 1", self.application(at_sigterm("sys.exit(1)"), code=1)["text"])
        self.assertIn("does not exit, and is killed after 1.000 s", self.application(at_sigterm("pass"), code=3)["text"])
        self.assertEqual(self.application(at_sigterm("sys.exit(143)"))["shutdown"], "exits with code 143")
        self.assertEqual(self.application(program("work(99)"))["shutdown"], "is killed by SIGTERM")


class Files(Calm):
    def test_output_expectations_search_files_which_are_kept(self):
        self.calm(expect=[{"output": "order lost", "never": True}, {"output": "twice", "min": 1, "max": 1}])
        (self.work / "logs/app-0.files").mkdir(parents=True)
        (self.work / "logs/app-0.files/old").touch()
        report = self.report(program("""
os.mkdir("__pycache__")
for name, text in (("__pycache__/a", "order lost"), ("data", "\\0order lost"), ("../outside", "twice\\n")):
    with open(name, "w") as file: file.write(text)
print("twice")
log = open("worker.log", "w")
log.write("order "); log.flush(); log.write("lost")
signal.signal(signal.SIGTERM, lambda *_: (log.close(), sys.exit()))
work(99)"""), "--node-log", "logs", code=1)
        lost, twice = report["expectations"][:2]
        self.assertIn("once (at 4.000 s in worker.log: order lost)", lost["reason"])
        self.assertEqual(twice["verdict"], "pass")
        folder = self.work / "logs/app-0.files"
        kept = {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*") if path.is_file()}
        outside = f"_root{self.work.resolve().parent}/outside"
        self.assertEqual(kept, {"worker.log": "order lost", "data": "\0order lost", outside: "twice\n"})

    def test_no_output_at_all_is_inconclusive(self):
        self.calm(expect=[{"output": "order lost", "never": True}])
        self.assertIn("has printed nothing", self.report(program("work(99)"), code=3)["expectations"][0]["reason"])


class OtherServices(Calm):
    def test_they_are_refused_and_listed(self):
        app = self.application(program("""
assert type(refused("localhost", 26318)) is type(refused("10.9.8.7", 5432)) is ConnectionRefusedError
assert type(refused("db.test", 1)) is socket.gaierror
work(99)"""))
        self.assertEqual((app["connects"], app["failed_connects"]), (1, 0))
        self.assertLessEqual({"connect to 10.9.8.7:5432", "connect to 127.0.0.1:26318", "lookup of db.test"}, set(app["not_simulated"]))

    def test_a_program_that_needs_one_is_not_blamed(self):
        text = self.refusal(program("while True: print(refused('localhost', 6379)); time.sleep(1)"))
        self.assertRegex(text, r"has not reached the cluster.*127.0.0.1:6379.*\$NODES and at valkey:6379\n.*\n.*Connection refused")
        self.assertIn("exits with code 3, perhaps", self.refusal(program("refused('10.9.8.7', 5432); work(3); sys.exit(3)")))

    def test_an_optional_one_does_not_excuse_a_crash_at_a_fault(self):
        self.scenario({**KILL, "target": {"node": 1}}, duration="6s")
        self.assertEqual(self.application(program("refused('localhost', 26318); work(99)"), code=1)["state"], "failed")

    def test_a_failure_right_after_a_call_that_is_not_simulated(self):
        call = "try: socket.socket(socket.AF_PACKET, socket.SOCK_RAW)\nexcept OSError: pass\n"
        self.assertIn("not simulated: socket of family 17", self.refusal(program(call + "sys.exit(1)")))
        self.assertIn("exits before it has reached the cluster", self.refusal(program(call)))
        self.assertEqual(self.application(program(call + "work(3); sys.exit(1)"), code=1)["state"], "failed")


class RefusedCalls(Case):
    # Node 1 is back before a failover, so a client only has to reconnect.
    def setUp(self):
        super().setUp()
        self.blip()

    def blip(self, **app):
        self.scenario({"at": "1500ms", "for": "500ms", "fault": "kill", "target": {"node": 1}}, duration="10s", app={"grace": "3s", **app})

    def reconnecting(self, before):
        return program(f"""
try: work(99)
except (OSError, AssertionError): pass
while True:
    try: {before}; work(99)
    except (OSError, AssertionError) as error: print(error)
    time.sleep(0.2)""")

    def test_a_death_at_the_call_is_undecided_even_with_a_supervisor(self):
        self.blip(restart="on-failure")
        for death in ("os.memfd_create('a')", "try: os.memfd_create('a')\nexcept OSError: os.abort()"):
            self.assertEqual(self.application(program("work(1)\n" + death), code=3)["state"], "undecided")

    def test_a_death_after_a_later_success_or_error_of_the_cluster_is_its_own(self):
        call = "try: os.memfd_create('a')\nexcept OSError as error: print(error)\n"
        for code in (call + "work(0.2); sys.exit(1)", "work(1); time.sleep(0.6)\n" + call + "work(1)"):
            self.assertEqual(self.application(program(code), code=1)["state"], "failed")

    def test_a_standstill_is_undecided_only_if_the_error_was_printed_after_the_last_success(self):
        self.assertEqual(self.application(self.reconnecting("os.memfd_create('a')"), code=3)["state"], "undecided")
        stuck = program("try: os.memfd_create('a')\nexcept OSError as error: print(error)\ntry: work(99)\nexcept Exception: time.sleep(99)")
        self.assertEqual(self.application(stuck, code=1)["state"], "never")

    def test_the_options_that_linux_always_has_can_be_read_and_written_back(self):
        names = "CORK DEFER_ACCEPT KEEPCNT KEEPIDLE KEEPINTVL LINGER2 MAXSEG NODELAY QUICKACK SYNCNT USER_TIMEOUT WINDOW_CLAMP".split()
        self.scenario({"at": "2s", "fault": "kill", "target": {"node": 4}}, duration="5s")
        app = self.application(program(f"""
s = socket.socket()
assert s.getsockopt(6, socket.TCP_MAXSEG) == 536
s.connect(node)
assert s.getsockopt(6, socket.TCP_MAXSEG) == 1448 and s.getsockopt(6, socket.TCP_CONGESTION, 16).startswith(b"cubic")
assert s.getsockopt(socket.SOL_SOCKET, socket.SO_RCVLOWAT) == 1 and s.getsockopt(0, socket.IP_TTL) == 64
for option in (getattr(socket, "TCP_" + name) for name in {names}):
    s.setsockopt(6, option, s.getsockopt(6, option))
work(99)"""))
        self.assertEqual(app["state"], "unaffected")


class Restarts(Case):
    def test_a_supervisor_brings_it_back(self):
        self.scenario({**KILL, "for": "1s"}, app={"restart": "on-failure", "restart_delay": "3s"},
                      expect=[{"metric": "app-restarts", "min": 1, "max": 1}])
        app = self.application(client("raises"))
        self.assertEqual((app["state"], app["restarts"], app["failures"]), ("recovered", 1, 0))
        self.assertGreater(app["recovery_us"], 0)

    def test_a_crash_loop_fails_unless_slots_are_down(self):
        app = {"restart": "on-failure", "restart_delay": "2s", "grace": "3s"}
        self.scenario({**KILL, "at": "2s", "target": {"node": 1}}, app=app, duration="12s")
        self.assertIn("keeps crashing", self.application(program("work(99)"), code=1)["text"])
        self.scenario({**KILL, "at": "2s", "target": {"shard": 1}}, app=app, duration="12s", expect=[{"metric": "lost-shards", "min": 1}])
        self.assertEqual(self.application(program("work(99)"), code=3)["state"], "undecided")

    def test_only_always_restarts_after_code_0(self):
        for policy, restarts in (("on-failure", 0), ("always", 2)):
            self.scenario(app={"restart": policy}, duration="4500ms")
            self.assertEqual(self.application(program("work(1)"))["restarts"], restarts)


class Network(Case):
    def lines(self, code):
        done = self.sim("run", "s.json", "--json", "--stop-at", "10s", "--app", program(code), code=3)
        return [(round(line["at_us"] / 1e6), line["text"]) for line in json.loads(done.stdout)["application"]["last_output"]]

    def test_the_name_follows_with_a_delay(self):
        self.scenario(KILL, app={"dns_delay": "3s"})
        self.assertEqual(self.lines("while True: print(len(socket.gethostbyname_ex('valkey')[2])); time.sleep(0.2)"), [(0, "6"), (8, "5")])

    def test_a_lost_machine_is_unreachable(self):
        self.scenario(HOST_LOSS, {**KILL, "target": {"node": 1}}, network={"vanished_address": "unreachable"})
        self.assertEqual(self.lines("time.sleep(6); print(refused(*node).strerror); print(refused('node-0', 6379).strerror)"),
                         [(6, "Connection refused"), (9, "No route to host")])


if __name__ == "__main__":
    app_test.main()
