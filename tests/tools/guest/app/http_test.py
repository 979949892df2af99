#!/usr/bin/env python3
"""--app with HTTP requests to a web service.

usage: http_test.py <gossamer-sim>
"""

import json
import shlex

import app_test
import jsonschema
import yaml
from app_test import HERE, KILL, PYTHON, Case, script

HTTP = {"port": 8080, "path": "/orders/$N", "rate": 10}


def service(flaw=""):
    return shlex.join([PYTHON, "-S", str(HERE / "service.py"), flaw])


def results_of(app):
    return {one["result"]: one["count"] for one in app["http_results"]}


class Http(Case):
    def serve(self, command, *timeline, code=0, http=None, expect=(), **app):
        more = {"expect": expect} if expect else {}
        self.scenario(*timeline, app={"http": {**HTTP, **(http or {})}, "grace": "5s", **app}, duration="15s", **more)
        return self.report(command, "--node-log", "logs", code=code)

    def test_failed_responses_are_counted(self):
        report = self.serve(service(), KILL, code=1, expect=[{"metric": "app-http-errors", "max": 0}])
        jsonschema.validate(report, json.loads(self.sim("schema", "report").stdout))
        app, outage = report["application"], report["outages"][0]
        self.assertEqual((app["state"], app["http_requests"]), ("recovered", 149))
        self.assertAlmostEqual(app["http_errors"], (outage["until_us"] - 5e6) / 1e5, delta=2)
        self.assertEqual(results_of(app), {"200": 149 - app["http_errors"], "503": app["http_errors"]})
        self.assertIn(f"app-http-errors is {app['http_errors']}", report["expectations"][0]["reason"])
        self.assertEqual(self.report(service(), code=1)["digest"], report["digest"])

    def test_the_request(self):
        self.serve(service(), http={"method": "POST", "path": ["/orders", "/orders/$N"], "headers": "X-Id: $N", "body": "n=$N"})
        self.assertIn(r"POST /orders/11 HTTP/1.1\r\nHost: localhost:8080\r\nX-Id: 11\r\nContent-Length: 4\r\n\r\nn=11'",
                      (self.work / "logs/app-0.log").read_text())

    def test_failures_count_although_its_commands_succeed(self):
        self.assertAlmostEqual(self.serve(service("caches-errors"), KILL)["application"]["recovery_us"], 3e6, delta=3e5)
        app = self.serve(service("caches-errors"), KILL, grace="2s", code=1)["application"]
        self.assertRegex(app["text"], r"had not recovered after 2.000 s: HTTP requests fail; .* for GET /orders/\$N .*\(503\)")
        app = self.serve(service("caches-errors"), {**KILL, "at": "11s"}, code=3)["application"]
        self.assertIn("the run ends too soon", app["text"])

    def test_a_path_that_is_rejected_from_the_fault_on_is_inconclusive(self):
        self.assertIn("gets the status 429 since", self.serve(service("stays-open"), KILL, code=3)["application"]["text"])

    def test_a_restart_closes_and_refuses_connections(self):
        app = self.serve(service("raises"), KILL, restart="on-failure")["application"]
        results = results_of(app)
        self.assertEqual((app["restarts"], results["closed"]), (1, 1))
        self.assertAlmostEqual(results["refused"], 10, delta=1)

    def test_what_fails_without_a_fault_is_inconclusive(self):
        listen = "s = socket.create_server(('', 8080))\n"
        for command, http, text, result in (
                (service(), {"port": 81}, "never listens on port 81", None),
                (service(), {"path": "/x"}, "GET /x gets the status 404", "404"),
                (script(listen + "time.sleep(99)"), {"timeout": "1s"}, "cannot be judged", "timeout"),
                (script(listen + "while True: s.accept()[0].sendall(b'+OK\\r\\n')"), {}, "cannot be judged", "malformed")):
            app = self.serve(command, http=http, code=3)["application"]
            self.assertIn(text, app["text"])
            self.assertEqual([one["result"] for one in app["http_results"]], [result] if result else [])

    def test_a_finding_keeps_the_settings_and_the_files(self):
        settings = {"copies": 1, "grace": "1s", "stop_timeout": "2s", "http": {**HTTP, "rate": 2, "headers": "A: b"}}
        command = script("open('a.log', 'w').write('kept'); time.sleep(6); sys.exit(1)")
        self.sim("fuzz", "--app", command, "--app-settings", json.dumps(settings), "--seeds", "1..1", code=1)
        finding = next((self.work / "findings").glob("*.yaml"))
        self.assertEqual(yaml.safe_load(finding.read_text())["app"], settings)
        self.assertEqual((finding.with_suffix("") / "app-0.files/a.log").read_text(), "kept")

    def test_wrong_settings(self):
        for settings, text in (("{http: {}}", "port"), ("{http: {port: 1, path: [x]}}", "such as /orders"),
                               ('{http: {port: 1, headers: "A: b\\nc"}}', "Name: value"), ("{beside: {node: 0}}", "beside needs"),
                               ("{http: {port: 1, method: get}}", "no HTTP method"),
                               ("{restart_delay: 2s}", "without restart"), ("{check_exit: true, stop_timeout: 0s}", "no effect")):
            self.assertIn(text, self.sim("fuzz", "--app", service(), "--app-settings", settings, code=2).stderr)


if __name__ == "__main__":
    app_test.main()
