"""Every way to install Gossamer that the manual shows gives a simulator that runs a scenario outside the checkout.

package_test.py <build directory> [unittest arguments]; CXX names the compiler. Nothing is installed on the machine.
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
EXAMPLES = SOURCE / "tests/released/examples"
QUICKSTART = "share/gossamer/scenarios/quickstart.yaml"
RUNBOOK = "tools/manual/server/runbook.md"
SITE_FILES = ("site/index.html", "site/server/runbook.html", "site/search/search_index.js")
COMPLETIONS = ("share/bash-completion/completions/gossamer-sim", "share/zsh/vendor-completions/_gossamer-sim",
               "share/fish/vendor_completions.d/gossamer-sim.fish")
SIMULATOR_FILES = (
    "bin/gossamer-sim", "share/man/man1/gossamer-sim.1", *COMPLETIONS,
    "share/gossamer/schema/scenario.schema.json", "share/gossamer/wireshark/cluster_bus.lua", "share/gossamer/many_machines/slurm.sh",
    QUICKSTART, "share/doc/gossamer/copyright", "share/doc/gossamer/copyright.uplot", "share/doc/gossamer/copyright.lua")
SERVER_FILES = ("bin/gossamer-server", "bin/gossamer-backup", "bin/gossamer-reconcile", "lib/systemd/system/gossamer-server.service",
                "share/doc/gossamer-server/README.md", "share/doc/gossamer-server/tools/manual/server/running.md",
                "share/doc/gossamer-server/copyright", "share/doc/gossamer-server/copyright.lua")
build = pathlib.Path()


def quickstart_digest(source):
    return re.search(r"^quickstart\.yaml 1 (\w+)$", (source / "scenarios/digests.txt").read_text(), re.MULTILINE)[1]


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.work = pathlib.Path(directory.name)
        self.prefix = self.work / "prefix"

    def run_program(self, *arguments, expected=0, cwd=None):
        done = subprocess.run(arguments, cwd=cwd or self.work, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, expected, f"{' '.join(map(str, arguments))}\n{done.stdout}")
        return done.stdout

    def assert_files(self, root, files):
        self.assertEqual([file for file in files if not (root / file).is_file()], [], f"missing in {root}")

    def assert_manual_is_complete(self, root):
        self.assert_files(root, [file.relative_to(SOURCE) for file in SOURCE.glob("tools/manual/**/*.*")])
        self.run_program(sys.executable, SOURCE / "tools/lint/pages.py", "--root", root)

    def assert_simulator_works(self, prefix, digest):
        self.assert_files(prefix, SIMULATOR_FILES)
        out = self.run_program(prefix / "bin/gossamer-sim", "run", prefix / QUICKSTART, "--seed", "1", "--html", "report.html")
        self.assertIn(f"Digest: {digest}\n", out)
        self.assertIn("quickstart", (self.work / "report.html").read_text())

    def assert_programs_find_their_files(self, prefix: pathlib.Path, runbook: pathlib.Path, measurements: pathlib.Path) -> None:
        self.assertTrue(runbook.is_file() and (measurements / "rates.csv").is_file())
        server = prefix / "bin/gossamer-server"
        self.assertIn(f"  {runbook}\n", self.run_program(server, "--help"))
        (self.work / "dump.rdb").write_text("not a snapshot")
        log = self.run_program(server, "--port", "0", "--unixsocket", "socket", "--cluster-enabled", "no", expected=5)
        self.assertIn(f"(see {runbook}#a-server-does-not-start)", log)
        self.assertIn(f"no row of {measurements}/runs.csv ",
                      self.run_program(prefix / "bin/gossamer-sim", "fidelity", "--rows", "nosuch", expected=2))
        # The server is found beside the script, so the error is about the snapshot.
        self.assertIn("nosuch", self.run_program(prefix / "bin/gossamer-backup", "drill", "nosuch", expected=1))

    def assert_programs_describe_themselves(self, prefix: pathlib.Path) -> None:
        version = self.run_program(prefix / "bin/gossamer-sim", "--version").split()[1]
        for name in ("gossamer-server", "gossamer-backup", "gossamer-reconcile"):
            self.assertEqual(self.run_program(prefix / "bin" / name, "--version"), f"{name} {version}\n")
        # -S hides redis-py.
        self.run_program(sys.executable, "-S", prefix / "bin/gossamer-backup", "--version")
        self.assertIn("python3-redis", self.run_program(sys.executable, "-S", prefix / "bin/gossamer-backup", "drill", ".", expected=1))
        for name, word in (("gossamer-sim", "transport"), ("gossamer-server", RUNBOOK), ("gossamer-backup", "RANGES"),
                           ("gossamer-reconcile", "PATIENCE_S")):
            page = prefix / f"share/man/man1/{name}.1"
            self.assertIn(word, page.read_text())
            self.assertNotIn(str(SOURCE), page.read_text().replace("\\", ""))
            self.assertNotRegex(self.run_program("sh", "-c", 'mandoc -T lint -W warning "$0" | grep -v date; true', page), r"\S")

    def build_project(self, source, *options):
        """Builds with CMake's default generator, and returns the build directory."""
        directory = self.work / f"{source.name}-build"
        self.run_program("cmake", "-S", source, "-B", directory, *options)
        self.run_program("cmake", "--build", directory, "--parallel", str(os.cpu_count()))
        return directory

    def last_commit(self):
        """Returns this repository's URL and the commit that is checked out."""
        if not (SOURCE / ".git").exists():
            self.skipTest("the sources are not a git repository")
        return SOURCE.as_uri(), self.run_program("git", "rev-parse", "HEAD", cwd=SOURCE).strip()

    def make_parent(self):
        parent = pathlib.Path(shutil.copytree(SOURCE / "tests/package/parent", self.work / "parent"))
        shutil.copy(EXAMPLES / "run_scenario.cc", parent)
        shutil.copy(SOURCE / "scenarios/quickstart.yaml", parent)
        return parent


class Install(Case):
    def setUp(self):
        super().setUp()
        self.run_program("cmake", "--install", build, "--prefix", self.prefix)

    def test_programs(self):
        self.assert_simulator_works(self.prefix, quickstart_digest(SOURCE))
        self.assert_programs_describe_themselves(self.prefix)
        self.assert_programs_find_their_files(self.prefix, self.prefix / "share/doc/gossamer-server" / RUNBOOK,
                                              self.prefix / "share/gossamer/fidelity")
        self.assertIn(f"Documentation=file:/usr/share/doc/gossamer-server/{RUNBOOK}\n",
                      (self.prefix / "lib/systemd/system/gossamer-server.service").read_text())

    def test_programs_written_against_a_release(self):
        programs = self.build_project(EXAMPLES, f"-DCMAKE_PREFIX_PATH={self.prefix}")
        self.assertEqual(self.run_program(programs / "host_a_node"), (EXAMPLES / "expected.txt").read_text())
        self.assertEqual(self.run_program(programs / "run_scenario", self.prefix / QUICKSTART).strip(), quickstart_digest(SOURCE))


class Manual(Case):
    def test_each_program_has_the_whole_manual_with_working_links(self):
        for component, package in (("runtime", "gossamer"), ("server", "gossamer-server")):
            prefix = self.work / f"{component} prefix"
            self.run_program("cmake", "--install", build, "--component", component, "--prefix", prefix)
            manual = prefix / "share/doc" / package
            self.assert_manual_is_complete(manual)
            self.assertEqual([page for page in prefix.rglob("*.md") if manual not in page.parents], [], "pages with unchecked links")


class DebianPackages(Case):
    def test_packages(self):
        self.run_program("cmake", "--build", build, "--target", "site")
        self.run_program("cpack", "--config", build / "CPackConfig.cmake", "-B", self.work)
        packages = {file.name.split("_")[0]: file for file in self.work.glob("*.deb")}
        self.assertEqual(packages.keys(), {"gossamer", "gossamer-server", "libgossamer-dev"})
        # Fails if a dependency does not exist.
        self.run_program("apt-get", "install", "--simulate", "--no-install-recommends", "--allow-downgrades", *packages.values())
        self.run_program("lintian", "--fail-on", "error", *packages.values())
        for name, file in packages.items():
            self.run_program("dpkg-deb", "--extract", file, self.work / name)
        for name in ("gossamer", "gossamer-server"):
            self.assert_manual_is_complete(self.work / name / "usr/share/doc" / name)
            self.assert_files(self.work / name / "usr/share/doc" / name, SITE_FILES)

        fields = self.run_program("dpkg-deb", "--field", packages["gossamer"], "Version", "Depends")
        self.assertRegex(fields, r"Version: \d+\.\d+\.\d+.*\nDepends: .*libc6")
        self.assertEqual(self.run_program("dpkg-deb", "--field", packages["gossamer"], "Suggests"), "python3-redis\n")
        self.run_program("gunzip", "gossamer/usr/share/man/man1/gossamer-sim.1.gz")
        self.assert_simulator_works(self.work / "gossamer/usr", quickstart_digest(SOURCE))

        depends = self.run_program("dpkg-deb", "--field", packages["gossamer-server"], "Depends")
        self.assertIn("adduser", depends)
        self.assertIn("libssl3", depends)
        # Debian's C++ library is older than the compiler's, so no program may need it.
        for program in self.work.glob("gossamer*/usr/bin/gossamer-*"):
            if program.name != "gossamer-backup":
                self.assertNotRegex(self.run_program("ldd", program), r"libstdc\+\+")
        self.run_program("dpkg-deb", "--control", packages["gossamer-server"], self.work / "control")
        self.assert_files(self.work / "control", ("postinst", "prerm", "postrm"))
        server = self.work / "gossamer-server/usr"
        self.assert_files(server, SERVER_FILES)
        self.assert_files(server, [f"share/man/man1/gossamer-{name}.1.gz" for name in ("server", "backup", "reconcile")])
        # The first error is the directive after the packaged file, so the file itself has none.
        self.assertIn("nosuch", self.run_program(server / "bin/gossamer-server", server / "share/gossamer-server/server.conf",
                                                 "--nosuch", "1", expected=2))

        self.assert_files(self.work / "libgossamer-dev/usr", ["include/gossamer/sim/model/world.h"])


class Archive(Case):
    def test_archive(self):
        self.run_program("cmake", "--build", build, "--target", "archive")
        folder = self.work / "any folder"
        folder.mkdir()
        self.run_program("tar", "xf", max(build.glob("gossamer-*.tar.gz"), key=os.path.getmtime), "--strip-components=1", "-C", folder)
        simulator, server = folder / "bin/gossamer-sim", folder / "bin/gossamer-server"
        for program in (simulator, server, folder / "bin/gossamer-reconcile"):
            needed = set(re.findall(r"\(NEEDED\).*\[(lib.*)\]", self.run_program("readelf", "--dynamic", program)))
            self.assertEqual(needed - {"libm.so.6"}, {"libc.so.6", "libcrypto.so.3", "libssl.so.3"})
        self.assertIn(f"Digest: {quickstart_digest(SOURCE)}\n", self.run_program(simulator, "run", folder / "scenarios/quickstart.yaml"))
        # Scripts depend on C++ exceptions, and so on the statically linked runtime.
        self.run_program(sys.executable, SOURCE / "tests/interop/scripts_test.py", server, simulator)
        self.assert_manual_is_complete(folder)
        self.assert_files(folder, (*SITE_FILES, *COMPLETIONS))
        self.assert_programs_describe_themselves(folder)
        self.assert_programs_find_their_files(folder, folder / RUNBOOK, folder / "tests/fidelity")
        self.assert_files(folder, ("LICENSE", "third_party/licenses/libabsl-dev", "tools/gossamer_server/package/server.conf"))


class Subproject(Case):
    def test_parent_keeps_its_own_settings_and_gets_no_tests(self):
        directory = self.work / "build"
        self.run_program("cmake", "-G", "Ninja", "-S", self.make_parent(), "-B", directory, "-DURL=unused",
                         f"-DFETCHCONTENT_SOURCE_DIR_GOSSAMER={SOURCE}")
        self.assertIn("Total Tests: 1\n", self.run_program("ctest", "--test-dir", directory, "-N"))
        commands = self.run_program("ninja", "-C", directory, "-t", "commands")
        self.assertIn("bin/gossamer-sim", commands)
        self.assertNotIn(f"{SOURCE}/tests/", commands)
        self.assertNotRegex(commands, "gtest|benchmark|-Werror|-fuse-ld")
        self.assertIn("CMAKE_BUILD_TYPE:STRING=\n", (directory / "CMakeCache.txt").read_text())
        self.assertFalse((directory / "CPackConfig.cmake").exists())
        # The parent's program includes a header at its path of an earlier release.
        # Its one command is run by hand, since Ninja would build the libraries first.
        compile_it = next(line for line in commands.splitlines() if line.endswith("/run_scenario.cc"))
        self.run_program("sh", "-c", compile_it, cwd=directory)


class GitClone(Case):
    def test_install_from_a_clone(self):
        url, commit = self.last_commit()
        clone = self.work / "gossamer"
        self.run_program("git", "clone", url, clone)
        self.run_program("git", "checkout", commit, cwd=clone)
        digest = quickstart_digest(clone)
        self.run_program("env", "GOSSAMER_INSTALL=no", "tools/dev", "build", "release", cwd=clone)
        self.run_program("cmake", "--install", "build/release", "--prefix", self.prefix, cwd=clone)
        shutil.rmtree(clone)
        self.assert_simulator_works(self.prefix, digest)
        self.assert_files(self.prefix, SERVER_FILES)


class FetchContent(Case):
    def test_fetch_into_another_project(self):
        url, commit = self.last_commit()
        parent = self.make_parent()
        directory = self.build_project(parent, "-DCMAKE_BUILD_TYPE=Release", f"-DURL={url}", f"-DCOMMIT={commit}")
        digest = quickstart_digest(directory / "_deps/gossamer-src")
        self.assertEqual(sorted(os.listdir(directory / "_deps/gossamer-build/bin")),
                         ["gossamer-reconcile", "gossamer-server", "gossamer-sim"])
        shutil.rmtree(directory / "_deps/gossamer-src")
        tests = self.run_program("ctest", "--test-dir", directory, "--verbose")
        self.assertIn("100% tests passed out of 1\n", tests)
        self.assertIn(f"Digest: {digest}\n", tests)
        self.run_program("cmake", "--install", directory, "--prefix", self.prefix)
        self.assertEqual([file.name for file in self.prefix.rglob("*") if file.is_file()], ["run_scenario"])
        self.assertEqual(self.run_program(self.prefix / "bin/run_scenario", parent / "quickstart.yaml").strip(), digest)


if __name__ == "__main__":
    build = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main(verbosity=2)
