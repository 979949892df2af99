"""Pods of a test: processes on this machine with the chart's scripts and agents, which need neither root nor Kubernetes."""

import http.client
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
SCRIPTS = os.path.join(ROOT, "tools", "kubernetes", "chart", "scripts")
sys.path[:0] = [os.path.join(ROOT, "tests", folder) for folder in ("interop", "released")]

from releases import LATEST  # noqa: E402
from servers import Client, PATIENCE, Reply, free_ports, until  # noqa: E402,F401

# As all servers log it, but for capitals.
ELECTION_WON = "election won"
# Stands for the name service: the names of pods lead to the addresses in $HOSTS.
GETENT = """#!/bin/sh
sed -n "s/^$2 //p" "$HOSTS"
"""


def released_chart(test, directory):
    """A new folder in `directory` with the chart of the latest release. Without the repository's history, the test is skipped."""
    archive = subprocess.run(["git", "-C", ROOT, "archive", f"{LATEST}:tools/kubernetes/chart"], capture_output=True, check=False)
    if archive.returncode != 0:
        test.skipTest("needs the repository's history")
    folder = tempfile.mkdtemp(dir=directory)
    subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
    return folder


def make_certificates(folder):
    """Fills a new folder as the Secret of `tls.secret`; returns what a client needs."""
    os.makedirs(folder)
    for name, signed in (("ca", []), ("tls", ["-CA", "ca.crt", "-CAkey", "ca.key"])):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", *signed,
                        "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.crt"], cwd=folder, check=True,
                       capture_output=True)
    os.remove(f"{folder}/ca.key")
    context = ssl.create_default_context(cafile=f"{folder}/ca.crt")
    context.check_hostname = False
    context.load_cert_chain(f"{folder}/tls.crt", f"{folder}/tls.key")
    return context


class Pods:
    """`program` is the server, and `tool` is gossamer-reconcile. The names of the pods are looked up among these pods."""

    def __init__(self, program, tool, directory, **environment):
        self.directory = directory
        self._hosts = os.path.join(directory, "hosts")
        programs = os.path.join(directory, "programs")
        os.makedirs(programs)
        os.symlink(tool, os.path.join(programs, "gossamer-reconcile"))
        self.program = program
        self.cached = {}  # outdated DNS records
        self.recreates_lost_shards = False
        self._tls = None
        with open(os.path.join(programs, "getent"), "w", encoding="ascii") as script:
            script.write(GETENT)
        os.chmod(os.path.join(programs, "getent"), 0o755)
        self.environment = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}", "HOSTS": self._hosts, "LINGER_S": "0",
                            "FAILOVER_S": "0", "PATIENCE_S": str(PATIENCE), "REDISCLI_AUTH": 'a "secret" \\ word', **environment}
        self.environment["MEMBERS"] = os.path.join(directory, "members")
        self.pods = []
        self._jobs = []

    def use_tls(self):
        self.environment["TLS"] = os.path.join(self.directory, "tls")
        self._tls = make_certificates(self.environment["TLS"])

    def add(self, shard, ordinal, address="127.0.0.1", port=None, **config):
        self.pods.append(Pod(self, f"db-{shard}-{ordinal}.db-nodes.test", address, port or free_ports(1)[0], config))
        self.tell_names()
        return self.pods[-1]

    def tell_names(self):
        shards = {}
        for pod in self.pods:
            shards.setdefault(pod.host.split("-")[1], []).append(pod.node)
        members = [*map(" ".join, shards.values()), "recreate-lost-shards" * self.recreates_lost_shards]
        names = [f"{pod.host} {self.cached.get(pod, pod.address)}" for pod in self.pods]
        for path, lines in ((self._hosts, names), (self.environment["MEMBERS"], members)):
            pathlib.Path(f"{path}.new").write_text("\n".join(lines) + "\n", encoding="ascii")
            os.replace(f"{path}.new", path)

    def entry(self):
        """What a client needs: how to connect to a node, and a first one."""
        def connect(place):
            host, port = place.rsplit(":", 1)
            client = Client(int(port), host, self._tls)
            client("AUTH", self.environment["REDISCLI_AUTH"])
            return client
        return connect, f"{self.pods[0].address}:{self.pods[0].port}"

    def run(self, script, *words, expected=0, **environment):
        """What a script of the chart or a command of gossamer-reconcile prints. Its exit code must be `expected`."""
        program = [os.path.join(SCRIPTS, script)] if script.endswith(".sh") else ["gossamer-reconcile", script]
        done = subprocess.run([*program, *words], env={**self.environment, **environment}, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        assert done.returncode == expected, f"{script} {words}: {done.returncode}\n{done.stdout}"
        return done.stdout

    def begin(self, *words, **environment):
        """Starts a command of gossamer-reconcile, and returns its process and a function that reads its log."""
        log = pathlib.Path(tempfile.mkdtemp(dir=self.directory), "log")
        with open(log, "wb") as output:
            self._jobs.append(subprocess.Popen(["gossamer-reconcile", *words], env={**self.environment, **environment}, stdout=output,
                                               stderr=output))
        return self._jobs[-1], lambda: log.read_text(encoding="utf-8")

    def close(self):
        for job in self._jobs:
            job.kill()
            job.wait()
        for pod in self.pods:
            pod.kill()

    def logs(self):
        return "\n".join(f"==== {pod.node} {pod.address}\n{pod.log()[-4000:]}" for pod in self.pods)

    def elections_won(self):
        return sum(pod.log().lower().count(ELECTION_WON) for pod in self.pods)


class Pod:
    def __init__(self, pods, host, address, port, config):
        self._pods = pods
        self.host = host
        self.port = port
        self.node = f"{host}:{port}"
        self.address = address
        self.data = os.path.join(pods.directory, host)
        os.makedirs(self.data)
        # So long that nobody takes a node for dead because the machine is busy.
        self._config = {"cluster-enabled": "yes", "cluster-node-timeout": 15000, "cluster-allow-replica-migration": "no",
                        "repl-diskless-sync-delay": 0, **config}
        self.process = self.agent = None
        self._environment = {}
        (self._probe_port,) = free_ports(1)

    def configure(self, **config):
        """Changes directives for the next start."""
        self._config.update(config)

    def start(self, wrapper=(), **environment):
        self.kill()
        shutil.rmtree(os.path.join(self.data, "agent"), ignore_errors=True)
        config = os.path.join(self.data, "chart.conf")
        with open(config, "w", encoding="ascii") as text:
            text.writelines(f"{name} {value}\n" for name, value in {**self._config, "bind": self.address}.items())
        # Stands for the image: start.sh finds the program that the pods have now.
        image = tempfile.mkdtemp(dir=self.data)
        os.symlink(self._pods.program, os.path.join(image, os.path.basename(self._pods.program)))
        own = {"PATH": f"{image}:{self._pods.environment['PATH']}", "SERVER_IP": self.address, "PROBE_PORT": str(self._probe_port),
               "CONFIG": config, "DATA": self.data, "RUN": self.data, "NODE": self.node, "ANNOUNCE": self.address, **environment}
        self._environment = {**self._pods.environment, **own}
        self.start_agent()
        self.process = self._spawn([*wrapper, os.path.join(SCRIPTS, "start.sh")])

    def _spawn(self, command):
        with open(os.path.join(self.data, "output"), "ab") as output:
            return subprocess.Popen(command, env=self._environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def start_agent(self):
        self.agent = self._spawn(["gossamer-reconcile", "agent"])

    def restart_if_ended(self):
        """As the kubelet restarts the server's container, but without a back-off."""
        if self.process.poll() is not None:
            self.process = self._spawn([os.path.join(SCRIPTS, "start.sh")])

    def __call__(self, *words):
        client = self._pods.entry()[0](f"{self.address}:{self.port}")
        try:
            return client(*words)
        finally:
            client.close()

    def log(self):
        with open(os.path.join(self.data, "output"), encoding="utf-8", errors="replace") as log:
            return log.read()

    def answers(self):
        try:
            self("PING")
        except OSError:
            return False
        except Reply:
            pass
        return True

    def is_ready(self):
        probe = http.client.HTTPConnection("127.0.0.1", self._probe_port, timeout=PATIENCE)
        try:
            probe.request("GET", "/")
            return probe.getresponse().status == 200
        except OSError:
            return False
        finally:
            probe.close()

    def until_logged(self, text):
        until(lambda: text in self.log(), f"{self.node} to log {text!r}")

    def stop(self, linger=lambda: None):
        """As Kubernetes ends a pod: the hook, then the signal. `linger` takes the place of a time that passes between them."""
        said = self._pods.run("ask.sh", "stopping", str(PATIENCE), RUN=self.data)
        linger()
        self.process.terminate()
        self.process.wait(timeout=PATIENCE)
        self.kill()
        assert not said, said

    def kill(self):
        for process in filter(None, (self.process, self.agent)):
            process.kill()
            process.wait()

    def lose_volume(self):
        self.kill()
        shutil.rmtree(self.data)
        os.makedirs(self.data)

    def until_ready(self):
        until(self.is_ready, f"{self.node} to be ready")
