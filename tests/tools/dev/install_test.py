"""tools/dev when packages cannot be installed: it stops before it builds, with apt's error and the remedy.

install_test.py, from the repository's root. The installers and the tools are stand-ins in a directory of their own, so
nothing is installed or built.
"""

import os
import subprocess
import tempfile
import unittest

# What each command of tools/dev needs first.
COMMANDS = ("test", "build", "demo", "lint", "generate", "bench", "fidelity", "study", "curve", "coverage", "package", "format",
            "picture", "sim", "site", "install-deps")

# What apt-get prints when it gives up, and what has to be said of it.
FAILURES = {
    "an interrupted dpkg": (
        "E: dpkg was interrupted, you must manually run 'dpkg --configure -a' to correct the problem.",
        r"dpkg --configure -a\n"),
    "a half-made installation": (
        "The following packages have unmet dependencies:\n"
        " chromium : Depends: libfoo (>= 2) but it is not going to be installed\n"
        "E: Unmet dependencies. Try 'apt --fix-broken install' with no packages (or specify a solution).",
        r"apt-get --fix-broken install\n"),
    "a held lock": (
        "E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 4711 (unattended-upgr)\n"
        "E: Unable to acquire the dpkg frontend lock (/var/lib/dpkg/lock-frontend), is another process using it?",
        r"apt-get install -o DPkg::Lock::Timeout=-1 g\+\+ .*# waits"),
    "no network": (
        "W: Failed to fetch http://deb.example/InRelease  Temporary failure resolving 'deb.example'\n"
        "E: Unable to locate package g++",
        r"apt-get update +# once it reaches the servers"),
    "an unknown package": (
        "E: Unable to locate package clang-format",
        r"apt-get update +# the names are those of Debian"),
    "a full disk": (
        "E: You don't have enough free space in /var/cache/apt/archives/.",
        r"apt-get clean +# or free space"),
    "anything else": (
        "E: Sub-process /usr/bin/dpkg returned an error code (1)",
        r"apt-get install g\+\+"),
}
CMAKE_VERSION = '[ "$1" = --version ] && echo cmake version 4.4.0 && exit 0'
# Writes a compiler that prints its version, and its arguments to the standard error.
MICROMAMBA = """echo "fetches $8"
mkdir -p "$5/bin" "$5/lib/gcc/target/16"
echo '%{!static:-rpath /lib}' >"$5/lib/gcc/target/16/specs"
printf '#!/bin/sh\\necho 16; echo "$*" >&2' >"$5/bin/$(uname -m)-conda-linux-gnu-g++"
chmod +x "$5"/bin/*"""


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = directory.name
        # tools/dev takes this directory for the repository, so what it fetches does not reach the real one.
        os.symlink(os.path.abspath("tools"), f"{self.directory}/tools")
        self.stand_in("g++", "echo 16")
        self.stand_in("node", "echo v26.0.0")
        self.stand_in("sudo", 'exec "$@"')
        self.stand_in("dpkg-query", "exit 1")
        self.stand_in("cmake", f"{CMAKE_VERSION}\necho it builds; exit 9")
        self.stand_in("ctest", "echo it tests; exit 9")

    def stand_in(self, name, script):
        path = os.path.join(self.directory, name)
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"#!/bin/sh\n{script}\n")
        os.chmod(path, 0o755)

    def apt_says(self, words):
        with open(os.path.join(self.directory, "words"), "w", encoding="utf-8") as file:
            file.write(words + "\n")
        self.stand_in("apt-get", f'[ "$1" = update ] && exit 0\ncat "{self.directory}/words" >&2; exit 100')

    def dev(self, *words, **environment):
        path = f"{self.directory}:/usr/bin:/bin"
        return subprocess.run(["tools/dev", *words], env={**os.environ, "GOSSAMER_INSTALL": "yes", "PATH": path, **environment},
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, check=False, cwd=self.directory)


class InstallTest(Case):
    def test_every_failure_is_reported_with_apts_error_and_the_remedy(self):
        for name, (words, remedy) in FAILURES.items():
            with self.subTest(name):
                self.apt_says(words)
                done = self.dev("test")
                self.assertEqual(done.returncode, 1)
                self.assertNotIn("it builds", done.stdout)
                for line in words.splitlines():
                    if line.startswith(("E:", "W:", " ")):
                        self.assertIn(line, done.stderr)
                self.assertRegex(done.stderr, rf"To fix this, run:\n  (sudo )?{remedy}")

    def test_every_command_stops(self):
        self.apt_says("E: no")
        for command in COMMANDS:
            with self.subTest(command):
                done = self.dev(command)
                self.assertEqual(done.returncode, 1)
                self.assertNotIn("it builds", done.stdout)
                self.assertIn("\nE: no\n", done.stderr)

    def test_what_is_installed_is_not_installed_again(self):
        self.apt_says("E: no")
        self.stand_in("dpkg-query", 'shift 3; for package; do printf " $package=installed "; done')
        self.assertIn("it builds", self.dev("build").stderr)

    def test_a_failed_update_alone_stops_nobody(self):
        self.stand_in("apt-get", '[ "$1" != update ]')
        self.assertIn("it builds", self.dev("build").stderr)

    def test_who_installs_otherwise_says_so(self):
        self.apt_says("E: no")
        self.assertIn("it builds", self.dev("build", GOSSAMER_INSTALL="no").stderr)


class ToolchainTest(Case):
    def setUp(self):
        super().setUp()
        self.stand_in("apt-get", "exit 0")
        self.stand_in("micromamba", MICROMAMBA)

    def test_tools_that_are_new_enough_are_used(self):
        self.stand_in("g++", "echo 17.1.0")
        done = self.dev("test", "--full")
        self.assertNotIn("fetches", done.stdout)
        self.assertIn("it builds", done.stderr)

    def test_an_old_compiler_is_replaced_once(self):
        self.stand_in("g++", "echo 9")
        self.stand_in("cmake", f"{CMAKE_VERSION}\ng++ a.cc; exit 9")
        first, second = self.dev("build"), self.dev("build")
        self.assertRegex(first.stdout, r"fetches gxx_impl_linux-\w+=16")
        self.assertNotIn("fetches", second.stdout)
        for done in (first, second):
            self.assertRegex(done.stderr, "--sysroot=/ .*a.cc")

    def test_an_old_tool_that_cannot_be_fetched_is_named(self):
        self.stand_in("micromamba", "exit 1")
        for program, version, name in (("g++", "12", "GCC 16"), ("cmake", "cmake version 4.3.9", "CMake 4.4"),
                                       ("node", "v20.1.0", "Node.js 26")):
            with self.subTest(program):
                self.stand_in(program, f"echo {version}")
                done = self.dev("test", "--full")
                self.assertEqual(done.returncode, 1)
                self.assertIn(f"cannot fetch {name}", done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
