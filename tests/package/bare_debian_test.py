"""The README's two commands and the archive work on a bare Debian 12 and 13, for an ordinary user with sudo and micromamba.

bare_debian_test.py <build directory> [unittest arguments]. Needs root, debootstrap and micromamba. Between runs, only the minimal systems
and the compiler caches are kept, in <build directory>/bare_debian.
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[2]
OLDEST, NEWEST = "bookworm", "trixie"
SET_UP = """
useradd --create-home user
echo 'user ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/user
echo "127.0.0.1 localhost $(uname -n)" >>/etc/hosts
echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/no-fsync
mkdir -p /home/user/.cache/ccache /home/user/gossamer
"""
# The mounts and all processes end with the namespaces.
ENTER = """
mount -t proc proc "$1/proc"
mount --rbind /dev "$1/dev"
mount --bind "$2" "$1/home/user/.cache/ccache"
chroot "$1" chown -R user: /home/user
exec chroot "$1" su --login --shell /bin/bash --whitelist-environment CI user --command "$3"
"""
kept = pathlib.Path()


def digest_line(scenario):
    return "Digest: " + re.search(rf"^{scenario}\.yaml 1 (\w+)$", (SOURCE / "scenarios/digests.txt").read_text(), re.MULTILINE)[1]


class System:
    """A fresh copy of a minimal installation, which is deleted after the test."""

    def __init__(self, test, release):
        self._test = test
        self._cache = kept / f"{release}-ccache"
        self._cache.mkdir(parents=True, exist_ok=True)
        self._root = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory(dir=kept))) / "root"
        self.home = self._root / "home/user"
        if not (kept / release).exists():
            subprocess.run(["unshare", "--mount", "debootstrap", "--variant=minbase", "--include=sudo", release, self._root],
                           stdout=subprocess.DEVNULL, check=True)
            self._root.rename(kept / release)
        subprocess.run(["cp", "-a", kept / release, self._root], check=True)
        for name in ("hosts", "resolv.conf"):
            shutil.copy(f"/etc/{name}", self._root / "etc")
        # The system reaches conda-forge in the same way as this machine.
        for file in (shutil.which("micromamba"), "/etc/ssl/certs/ca-certificates.crt"):
            subprocess.run(["cp", "--parents", "--dereference", file, self._root], check=True)
        subprocess.run(["chroot", self._root, "sh", "-ec", SET_UP], check=True)

    def run(self, command):
        """Runs it as the user, in the home directory, and returns its output."""
        done = subprocess.run(["unshare", "--mount", "--pid", "--kill-child", "sh", "-ec", ENTER, "sh", self._root, self._cache, command],
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        print(f"$ {command}\n{done.stdout}", flush=True)
        self._test.assertEqual(done.returncode, 0, command)
        return done.stdout


class BareDebian(unittest.TestCase):
    def follow_the_readme(self, release):
        """Returns the archive that was built afterwards."""
        system = System(self, release)
        sources = [path for path in SOURCE.iterdir() if path.name not in ("build", ".git")]
        subprocess.run(["cp", "-a", *sources, system.home / "gossamer"], check=True)
        demo = system.run("cd gossamer && time tools/dev demo")
        self.assertIn(digest_line("quickstart"), demo)
        self.assertRegex(demo, r"(?s) 6 nodes.* 1,998 nodes.*Verdict: pass\n\nTry next:")
        self.assertIn("<html", (system.home / "gossamer/build/storm.html").read_text())
        tests = system.run("cd gossamer && time tools/dev test")
        self.assertRegex(tests, r"\nSkipped: none\n\d+ passed, 0 failed")
        self.assertNotRegex(tests, "Building CXX object sim/(scenario|clients|model|measure|report)/", "the demo's build should be reused")
        # The storm's own seed has no stored digest.
        self.assertIn(digest_line("storm/ten_percent_2000"), system.run("cd gossamer && tools/dev demo --brief --seed 1"))
        system.run("cd gossamer && time tools/dev package")
        return next(system.home.glob("gossamer/build/release/gossamer-*.tar.gz"))

    def assert_archive_runs(self, archive, release):
        system = System(self, release)
        shutil.copy(archive, system.home)
        system.run("sudo apt-get update -qq && sudo apt-get install -y -qq libssl3 && tar xf gossamer-*.tar.gz")
        self.assertIn(digest_line("quickstart"), system.run("gossamer-*/bin/gossamer-sim run --brief gossamer-*/scenarios/quickstart.yaml"))
        system.run("gossamer-*/bin/gossamer-server --version")

    def test_debian_12(self):
        archive = self.follow_the_readme(OLDEST)
        self.assert_archive_runs(archive, OLDEST)
        self.assert_archive_runs(archive, NEWEST)

    def test_debian_13(self):
        self.assert_archive_runs(self.follow_the_readme(NEWEST), NEWEST)


if __name__ == "__main__":
    kept = pathlib.Path(sys.argv.pop(1)).resolve() / "bare_debian"
    if os.geteuid() != 0 or not shutil.which("debootstrap") or not shutil.which("micromamba"):
        print("skipped: needs root, debootstrap and micromamba")
        sys.exit(77)
    unittest.main(verbosity=2)
