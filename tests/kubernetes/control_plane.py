"""A Kubernetes without containers: the real API server, controllers and scheduler on this machine, for as long as a test runs.

Call network.enter() first: the addresses and ports are then the test's own.
"""

import json
import os
import shutil
import ssl
import subprocess
import urllib.request

from pods import until

import case

PROGRAMS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl", "helm"]
PACKAGES = ["etcd", "kubernetes-server", "kubernetes-client", "kubernetes-helm"]
TOKEN = "a-token-of-this-test"
PORT = 443
# Where pods reach the API server.
ADDRESS = "10.77.0.254"


def find_programs(directory, programs=PROGRAMS, packages=PACKAGES):
    """Puts the programs on PATH; conda-forge's, kept in `directory`, where the machine has none. Without them: skipped."""
    if all(map(shutil.which, programs)):
        return
    if not os.path.exists(os.path.join(directory, "bin", "helm")):
        if not shutil.which("micromamba"):
            case.skip(f"needs {', '.join(programs)} on PATH, or micromamba to fetch them")
        made = subprocess.run(["micromamba", "create", "-y", "-q", "-p", directory, "-c", "conda-forge", *packages], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        if made.returncode != 0:
            case.skip(f"micromamba cannot fetch {', '.join(packages)}: {made.stdout[-500:]}")
    os.environ["PATH"] = f"{directory}/bin:{os.environ['PATH']}"


class ControlPlane:
    def __init__(self, directory):
        self._directory = directory
        self._processes = []
        key = self._path("service-accounts.pem")
        subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
        with open(self._path("tokens.csv"), "w", encoding="ascii") as tokens:
            tokens.write(f"{TOKEN},operator,1,system:masters\n")
        server = {"server": f"https://127.0.0.1:{PORT}", "insecure-skip-tls-verify": True}
        with open(self._path("kubeconfig"), "w", encoding="ascii") as config:
            json.dump({"apiVersion": "v1", "kind": "Config", "current-context": "test",
                       "clusters": [{"name": "test", "cluster": server}],
                       "users": [{"name": "operator", "user": {"token": TOKEN}}],
                       "contexts": [{"name": "test", "context": {"cluster": "test", "user": "operator"}}]}, config)
        os.environ["KUBECONFIG"] = self._path("kubeconfig")
        os.environ["HOME"] = directory
        self._start("etcd", data_dir=self._path("etcd"), unsafe_no_fsync="true")
        self._start("kube-apiserver", etcd_servers="http://127.0.0.1:2379", bind_address="0.0.0.0", secure_port=PORT,
                    advertise_address=ADDRESS,
                    cert_dir=self._path("certificates"), token_auth_file=self._path("tokens.csv"), authorization_mode="RBAC",
                    service_account_issuer="https://kubernetes.default.svc", service_account_key_file=key,
                    service_account_signing_key_file=key, service_cluster_ip_range="10.96.0.0/16,fd96::/112",
                    endpoint_reconciler_type="none", disable_admission_plugins="TaintNodesByCondition")
        until(self._answers, lambda: f"the API server\n{self.logs()}")
        # There the controllers make the volumes. Every slot that moves is written down by every node, too much for a busy disk.
        os.makedirs("/tmp/hostpath_pv", exist_ok=True)
        run("mount", "-t", "tmpfs", "none", "/tmp/hostpath_pv")
        # Nobody renews the leases of the nodes, so that nobody may judge them by these.
        self._start("kube-controller-manager", kubeconfig=self._path("kubeconfig"), bind_address="127.0.0.1",
                    service_account_private_key_file=key, leader_elect="false", enable_hostpath_provisioner="true",
                    root_ca_file=self._path("certificates/apiserver.crt"),
                    controllers="*,-node-lifecycle-controller,-taint-eviction-controller")
        self._start("kube-scheduler", kubeconfig=self._path("kubeconfig"), bind_address="127.0.0.1", leader_elect="false")

    def _path(self, name):
        return os.path.join(self._directory, name)

    def _start(self, program, **options):
        words = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
        with open(self._path(f"{program}.log"), "wb") as log:
            self._processes.append(subprocess.Popen([program, *words], stdout=log, stderr=log, cwd=self._directory))

    def _answers(self):
        try:
            return self.call("GET", "/api/v1/namespaces/default")["kind"] == "Namespace"
        except OSError:
            return False

    def call(self, method, path, body=None):
        """What the API server answers. A PATCH merges."""
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(f"https://127.0.0.1:{PORT}{path}", method=method,
                                         data=None if body is None else json.dumps(body).encode(),
                                         headers={"Authorization": f"Bearer {TOKEN}", "Content-Type": kind})
        with urllib.request.urlopen(request, timeout=20, context=ssl._create_unverified_context()) as reply:
            return json.load(reply)

    def logs(self):
        texts = []
        for name in PROGRAMS[:4]:
            if os.path.exists(self._path(f"{name}.log")):
                with open(self._path(f"{name}.log"), encoding="utf-8", errors="replace") as log:
                    texts.append(f"==== {name}\n{log.read()[-3000:]}")
        return "\n".join(texts)

    def close(self):
        for process in reversed(self._processes):
            process.kill()
            process.wait()


def run(*words, given=None):
    """What a program prints; it must succeed."""
    done = subprocess.run(words, input=given, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(words)}\n{done.stdout}")
    return done.stdout
