"""What the job and start.sh ask of Kubernetes, for the pods of pods.py. kubelet_test.py has them ask the real one."""

import http.server
import json
import pathlib
import threading


class StatefulSets(http.server.HTTPServer):
    """Raising `revision` makes all pods old. `linger` is as for Pod.stop."""

    def __init__(self, pods, linger):
        super().__init__(("127.0.0.1", 0), Request)
        self.pods = {pod.host.split(".")[0]: pod for pod in pods.pods}
        self.linger = linger
        self.revision = 1
        self.revisions = dict.fromkeys(self.pods, 1)
        self.restarted = []
        self.node_labels = {}
        pathlib.Path(pods.directory, "token").write_text("token", encoding="ascii")
        self.environment = {"API": f"http://127.0.0.1:{self.server_port}", "ACCOUNT": pods.directory, "NAMESPACE": "test"}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()

    def restart(self, name):
        pod = self.pods[name]
        if pod.process.poll() is None:
            pod.stop(self.linger)
        pod.start()
        self.revisions[name] = self.revision
        self.restarted.append(pod)


class Request(http.server.BaseHTTPRequestHandler):
    def _object(self):
        """Its kind and its name."""
        return self.path.split("?")[0].split("/v1/")[1].removeprefix("namespaces/test/").split("/")[:2]

    def _answer(self, value):
        body = json.dumps(value, indent=2).encode()
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        kind, name = self._object()
        sets = self.server
        if kind == "nodes":
            self._answer({"metadata": {"labels": sets.node_labels[name]}})
        elif kind == "statefulsets":
            self._answer({"metadata": {"generation": sets.revision},
                          "status": {"observedGeneration": sets.revision, "updateRevision": str(sets.revision)}})
        else:
            self._answer({"metadata": {"labels": {"controller-revision-hash": str(sets.revisions[name])}},
                          "status": {"conditions": [{"type": "Ready", "status": str(sets.pods[name].is_ready())}]}})

    def do_POST(self):
        self.do_DELETE()

    def do_DELETE(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self._answer({})
        self.server.restart(self._object()[1])
