"""The installed headers and libraries provide the C++ API of every release; see API.md.

api_test.py <build directory> [unittest arguments]; CXX names the compiler.
"""

import collections
import functools
import lzma
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
RELEASES = sorted(file.parent for file in HERE.glob("*/headers.txt"))
# Optimization would remove calls, and with them the linker's check.
PROJECT = f"""cmake_minimum_required(VERSION 3.25)
project(api LANGUAGES CXX)
find_package(gossamer 0.1 REQUIRED CONFIG)
add_executable(api api.cc)
target_compile_options(api PRIVATE -O0 -w)
target_include_directories(api PRIVATE "{HERE}")
target_link_libraries(api PRIVATE gossamer::sim)
"""
Use = collections.namedtuple("Use", "release header name statement")
build = pathlib.Path()


def recorded_uses():
    return [Use(release.name, *row.split("\t")) for release in RELEASES
            for row in lzma.decompress((release / "api.tsv.xz").read_bytes()).decode().splitlines()]


def exceptions():
    return set(re.findall(r"^(\w+) (.+)$", (HERE / "api_exceptions.txt").read_text(), re.MULTILINE))


def promised_uses():
    excepted = exceptions()
    return [use for use in recorded_uses() if (use.release, use.name) not in excepted]


def program(headers, uses):
    """Returns a program whose compiler errors name the release and the declaration."""
    lines = [f'#include "{header}"' for header in (*headers, "nlohmann/json.hpp", "api_uses.h")]
    for number, use in enumerate({use.statement: use for use in uses}.values()):
        lines += [f'#line 1 "{use.release} {use.name}"', f"void Use{number}() {{ {use.statement} }}"]
    return "\n".join([*lines, "int main() {}\n"])


def run(*arguments):
    done = subprocess.run(arguments, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, arguments))}\n{done.stdout}")


class InstalledApi(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        directory = tempfile.TemporaryDirectory()
        cls.addClassCleanup(directory.cleanup)
        cls.work = pathlib.Path(directory.name)
        run("cmake", "--install", build, "--component", "development", "--prefix", cls.work / "prefix")
        root = cls.work / "prefix/include/gossamer"
        cls.headers = {str(file.relative_to(root)): re.sub(r"//.*", "", file.read_text()) for file in sorted(root.rglob("*.h"))}
        cls.includes = {header: re.findall(r'#include "((?:core|sim)/.+)"', text) for header, text in cls.headers.items()}

    def reachable(self, headers):
        found, pending = set(), list(headers)
        while pending:
            header = pending.pop()
            if header not in found:
                found.add(header)
                pending += self.includes.get(header, [])
        return found

    def test_released_headers_and_their_includes_are_installed(self):
        released = {header for release in RELEASES for header in (release / "headers.txt").read_text().split()}
        self.assertEqual(self.reachable(released | self.headers.keys()) - self.headers.keys(), set())

    def test_internal_headers_are_needed(self):
        listed = (HERE.parents[1] / "tools/cmake/installed_headers.txt").read_text()
        internal = set(re.findall(r"^(\S+) internal$", listed, re.MULTILINE))
        self.assertEqual(internal - self.reachable(self.headers.keys() - internal), set())

    def test_names_are_reachable_from_their_released_headers(self):
        """Compares words only, because compiling each header separately would take many minutes."""
        words = {header: set(re.findall(r"\w+", text)) for header, text in self.headers.items()}

        @functools.cache
        def visible(header):
            return set().union(*(words[other] for other in self.reachable([header])))

        self.assertEqual({(use.release, use.header, use.name) for use in promised_uses()
                          if not visible(use.header).issuperset(re.findall(r"\w+", use.name.split()[0]))}, set())

    def test_exceptions_name_released_declarations(self):
        self.assertEqual(exceptions() - {(use.release, use.name) for use in recorded_uses()}, set())

    def test_all_headers_and_uses_compile_and_link(self):
        (self.work / "CMakeLists.txt").write_text(PROJECT)
        (self.work / "api.cc").write_text(program(self.headers, promised_uses()))
        run("cmake", "-S", self.work, "-B", self.work / "build", f"-DCMAKE_PREFIX_PATH={self.work / 'prefix'}")
        run("cmake", "--build", self.work / "build")


if __name__ == "__main__":
    build = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
