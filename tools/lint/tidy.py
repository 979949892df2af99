#!/usr/bin/env python3
"""clang-tidy over the sources whose code differs from an earlier commit, newest changes first, or over all.

    tools/lint/tidy.py --build build/tidy                              what is not committed yet
    tools/lint/tidy.py --build build/tidy --commits 20 --minutes 6
    tools/lint/tidy.py --build build/tidy --all

A header counts through one source that includes it. Moved files, comments and includes are no changes: nothing new can be
found in them. When the minutes are over it stops, names the files that it did not reach, and fails. Findings
in lines that are older than this check are not reported.

Most of the time goes into the headers that all sources include. So sources that are compiled alike are checked together, as
one file that includes them; those whose local names collide go into the next one. What clang-tidy looks for in the main file
only, unused `using` declarations, it does not find that way.
"""

import argparse
import concurrent.futures
import contextlib
import io
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterable
from typing import NamedTuple

import common

EMPTY_TREE = "4b825dc642cb6eb9a060e54bf8d69288fbee4904"
# The commit that added clang-tidy to CI.
FIRST_CHECKED = "8a46dc69"
INCLUDE = re.compile(r'^\s*#\s*include\s+"([^"]+)"', re.MULTILINE)
# Lines of clang-tidy that count what it suppressed.
NOISE = re.compile(r"^\d+ warnings?( and \d+ errors?)? generated|^Suppressed |^Use -header-filter")
ERROR = re.compile(r"^(\S+?):\d+:\d+: (?:fatal )?error:", re.MULTILINE)
MOST_TOGETHER = 14
# A changed line in which clang-tidy can find nothing new.
SILENT = re.compile(r"\s*(?:$|#\s*include\b|#.* GOSSAMER_\w+_H_$|//(?!.*NOLINT))")


def git(root: str, *words: str) -> str:
    # A diff may hold any bytes: git takes an append-only file for text.
    return subprocess.run(["git", "-C", root, *words], check=True, capture_output=True, text=True, errors="replace").stdout


def changed_code(diff: str) -> set[str]:
    """The files of a diff, by their new names, in which a line of code was added or taken away."""
    found, path = set(), ""
    for line in diff.splitlines():
        if line.startswith("diff --git "):
            path = ""
        elif line.startswith("+++ "):
            path = line[len("+++ b/") :] if line.startswith("+++ b/") else ""
        elif path and line[:1] in ("+", "-") and not SILENT.match(line[1:]):
            found.add(path)
    return found


def changed_files(root: str, commits: int) -> list[str]:
    """Those whose code differs from what it was so many commits ago, the latest change first."""
    known = int(git(root, "rev-list", "--count", "--first-parent", "HEAD"))
    base = f"HEAD~{commits}" if commits < known else EMPTY_TREE
    trees = [f"{tree}/" for tree in common.TREES]
    changed = changed_code(git(root, "diff", "--no-color", "--no-ext-diff", "--dst-prefix=b/", "-M", "-U0", base, "--", *trees))
    new = git(root, "ls-files", "--others", "--exclude-standard", "--", *trees).splitlines()
    here = git(root, "diff", "--name-only", "HEAD", "--", *trees).splitlines()
    log = git(root, "log", "--first-parent", "-m", f"-{commits}", "--format=", "--name-only", "--", *trees).splitlines()
    order = dict.fromkeys([*new, *here, *(log if commits else []), *sorted(changed)])
    return [path for path in order if path in changed or path in new]


def added_lines(diff: str) -> dict[str, list[range]]:
    """The lines that a diff without context adds to each file."""
    found: dict[str, list[range]] = {}
    lines: list[range] = []
    for path, first, count in re.findall(r"^\+\+\+ b/(.*)|^@@ \S+ \+(\d+)(?:,(\d+))? @@", diff, re.MULTILINE):
        if path:
            lines = found.setdefault(path, [])
        elif count != "0":
            lines.append(range(int(first), int(first) + int(count or 1)))
    return found


def new_lines(root: str) -> dict[str, list[range]]:
    """The lines of C++ that were written after FIRST_CHECKED; all lines, in a clone that lacks this commit."""
    base = git(root, "rev-list", "--ignore-missing", "--no-walk", FIRST_CHECKED, "--").strip() or EMPTY_TREE
    found = added_lines(git(root, "diff", "--no-color", "--no-ext-diff", "--dst-prefix=b/", "-M", "-l0", "-U0", base, "--", "*.h", "*.cc"))
    untracked = git(root, "ls-files", "--others", "--exclude-standard", "--", "*.h", "*.cc").splitlines()
    return found | {path: [range(1, 1_000_000)] for path in untracked}


def line_filter(lines: dict[str, list[range]]) -> str:
    """The option that limits clang-tidy's findings to these lines."""
    files = [{"name": f"/{path}", "lines": [[part[0], part[-1]] for part in parts]} for path, parts in lines.items() if parts]
    # An empty list would accept every file.
    return "--line-filter=" + json.dumps(files or [{"name": "/no file"}], separators=(",", ":"))


def reached(includes: dict[str, list[str]], path: str) -> set[str]:
    """Every file of ours that `path` includes, by way of others too."""
    found: set[str] = set()
    waiting = [path]
    while waiting:
        for other in includes.get(waiting.pop(), ()):
            if other not in found:
                found.add(other)
                waiting.append(other)
    return found


def sources_of(changed: Iterable[str], includes: dict[str, list[str]], sources: list[str]) -> list[str]:
    """The sources through which each changed file is read: as few as may be, in the order of the changes."""
    changed = [path for path in changed if path in includes]
    reach = {source: reached(includes, source) for source in sources}
    chosen: dict[str, None] = {}
    for path in changed:
        if path in reach:
            chosen[path] = None
        elif not any(path in reach[source] for source in chosen):
            # Best a source that has to be looked at anyway, then the header's own, then the one that reads least.
            readers = [source for source in sources if path in reach[source]]
            if readers:
                own = path.removesuffix(".h") + ".cc"
                chosen[min(readers, key=lambda s: (s not in changed, s != own, len(reach[s]), s))] = None
    return list(chosen)


class Command(NamedTuple):
    """How a source is compiled, but for its own name and what it writes."""

    directory: str
    compiler: str
    flags: tuple[str, ...]


def command_of(directory: str, text: str) -> Command:
    # The compiler may be started by others, which are ended by it: "env NAME=value ccache clang++".
    words = shlex.split(text)
    first = next(i for i, word in enumerate(words) if "=" not in word and re.search(r"(clang|g|c)\+\+(-\d+)?$", word))
    flags: list[str] = []
    rest = iter(words[first + 1 :])
    for word in rest:
        if word in ("-o", "-MF", "-MT"):
            next(rest, None)
        elif word not in ("-c", "-MD") and not word.endswith(".cc"):
            flags.append(word)
    return Command(directory, words[first], tuple(flags))


def colliding(errors: str, directory: str, paths: list[str]) -> list[str]:
    """The sources with errors, but never the first one; the last one when the errors are elsewhere."""
    places = {os.path.normpath(os.path.join(directory, place)) for place in ERROR.findall(errors)}
    return [path for path in paths[1:] if path in places] or paths[1:][-1:]


class Checker:
    """Checks sources together, several files at a time, until all are done or the time is over."""

    def __init__(self, tool: list[str], commands: dict[str, Command], paths: list[str], minutes: float) -> None:
        self.tool = tool
        self.commands = commands
        self.waiting = list(paths)
        self.deadline = time.monotonic() + 60 * minutes
        self.lock = threading.Lock()
        self.failed = 0
        self.missed: list[str] = []

    def take(self) -> list[str]:
        """The next source with others that are compiled like it."""
        with self.lock:
            if not self.waiting:
                return []
            command = self.commands[self.waiting[0]]
            taken = [path for path in self.waiting if self.commands[path] == command][:MOST_TOGETHER]
            self.waiting = [path for path in self.waiting if path not in taken]
            return taken

    def run(self, words: list[str], directory: str) -> subprocess.CompletedProcess[str]:
        left = self.deadline - time.monotonic()
        if left <= 0:
            raise subprocess.TimeoutExpired(words, 0)
        return subprocess.run(words, cwd=directory, capture_output=True, text=True, timeout=None if left == float("inf") else left,
                              check=False)

    def check(self, paths: list[str], name: str) -> None:
        command = self.commands[paths[0]]
        while True:
            with open(name, "w", encoding="utf-8") as file:
                file.writelines(f'#include "{path}"\n' for path in paths)
            done = self.run([command.compiler, *command.flags, "-fsyntax-only", "-w", "-ferror-limit=0", name], command.directory)
            if done.returncode == 0 or len(paths) == 1:
                break
            others = colliding(done.stderr, command.directory, paths)
            paths[:] = [path for path in paths if path not in others]
            with self.lock:
                self.waiting[:0] = others
        config = os.path.join(common.default_root(), ".clang-tidy")
        trees = "|".join(common.TREES)
        done = self.run([*self.tool, "--quiet", f"--config-file={config}", "--checks=-bugprone-suspicious-include",
                         f"--header-filter=.*/({trees})/.*", name, "--", *command.flags], command.directory)
        text = "\n".join(line for line in (done.stdout + done.stderr).splitlines() if not NOISE.match(line))
        with self.lock:
            self.failed += done.returncode != 0
            print(*([text] if done.returncode else []), *(f"tidy: {os.path.relpath(path)}" for path in paths), sep="\n", flush=True)

    def work(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            while paths := self.take():
                try:
                    self.check(paths, os.path.join(directory, "together.cc"))
                except subprocess.TimeoutExpired:
                    with self.lock:
                        self.missed += paths


def run(tool: list[str], commands: dict[str, Command], paths: list[str], jobs: int, minutes: float) -> int:
    checker = Checker(tool, commands, paths, minutes)
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        for worker in [pool.submit(checker.work) for _ in range(jobs)]:
            worker.result()
    missed = [os.path.relpath(path) for path in paths if path in checker.missed]
    if missed:
        print(f"tidy: {minutes:g} minutes are over; not reached:", *missed, sep="\n  ")
    print(f"tidy: {len(paths) - len(missed)} of {len(paths)} sources, {'findings above' if checker.failed else 'no finding'}")
    return 1 if checker.failed or missed else 0


def compiled(root: str, build: str) -> dict[str, Command]:
    """The sources of ours that the build directory knows how to compile, by their paths from the root."""
    ours = set(common.source_files(root))
    found = {}
    with open(os.path.join(build, "compile_commands.json"), encoding="utf-8") as commands:
        for command in json.load(commands):
            path = os.path.relpath(os.path.join(command["directory"], command["file"]), root)
            if path in ours:
                found[path] = command_of(command["directory"], command["command"])
    return found


def self_test() -> int:
    def diff(*lines: str) -> set[str]:
        return changed_code("\n".join(["diff --git a/core/a.cc b/core/b.cc", "--- a/core/a.cc", "+++ b/core/b.cc", "@@ -1 +1 @@", *lines]))

    sources = ["a.cc", "b.cc", "c.cc"]
    includes = {"a.cc": ["a.h"], "b.cc": ["b.h", "a.h"], "c.cc": ["deep.h"], "deep.h": ["b.h"]}
    includes.update({"a.h": [], "b.h": [], "alone.h": []})

    def chosen(*changed: str) -> list[str]:
        return sources_of(changed, includes, sources)

    def outcome(tool: str, minutes: float) -> tuple[int, bool]:
        commands = {"a.cc": Command("/", "true", ()), "b.cc": Command("/", "true", ("-O2",))}
        with contextlib.redirect_stdout(io.StringIO()) as said:
            return run([tool], commands, ["a.cc", "b.cc"], 2, minutes), "not reached:\n  a.cc\n  b.cc" in said.getvalue()

    def changed_beside_other_bytes() -> list[str]:
        with tempfile.TemporaryDirectory() as root:
            os.mkdir(f"{root}/tests")
            for name, content in (("a.aof", b"\x80\n"), ("a.cc", b"int a;\n")):
                with open(f"{root}/tests/{name}", "wb") as file:
                    file.write(content)
            git(root, "init")
            git(root, "add", ".")
            git(root, "-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false", "commit", "-m", "test")
            return changed_files(root, 1)

    flags = command_of("/b", "/usr/bin/env A=g++ ccache /usr/bin/clang++ -I/x -O2 -MD -MT a.o -MF a.d -o a.o -c ../a.cc")
    errors = "../p/b.cc:3:5: error: redefinition of 'F'\n/p/a.cc:3:5: note: previous definition is here\n"
    hunks = "+++ b/a.h\n@@ -3 +3 @@\n@@ -5 +4,0 @@\n@@ -8,0 +8,2 @@\n+++ b/b.h\n@@ -5 +4,0 @@\n"

    cases = [
        ("a changed line", diff("-int a;", "+int b;") == {"core/b.cc"}),
        ("only moved", changed_code("diff --git a/core/a.cc b/core/b.cc\nsimilarity index 100%\nrename from core/a.cc") == set()),
        ("only includes, comments and blank lines", diff('-#include "core/a.h"', "+  // Why.", "+") == set()),
        ("only the include guard", diff("-#define GOSSAMER_A_H_", "+#endif  // GOSSAMER_B_H_") == set()),
        ("an excuse taken away", diff("-// NOLINT(google-runtime-int)") == {"core/b.cc"}),
        ("a deleted file", changed_code("diff --git a/a.cc b/a.cc\n--- a/a.cc\n+++ /dev/null\n-int a;") == set()),
        ("a file that is not UTF-8", "tests/a.cc" in changed_beside_other_bytes()),
        ("sources in the order of their changes", chosen("c.cc", "a.cc") == ["c.cc", "a.cc"]),
        ("a header through its own source", chosen("b.h") == ["b.cc"]),
        ("a header through another's", chosen("deep.h") == ["c.cc"]),
        ("a header that a changed source reads", chosen("b.h", "c.cc") == ["c.cc"]),
        ("a header that was read already", chosen("c.cc", "b.h") == ["c.cc"]),
        ("a header that nobody reads", chosen("alone.h") == []),
        ("a file that is gone", chosen("gone.cc") == []),
        ("the flags of a source", flags == Command("/b", "/usr/bin/clang++", ("-I/x", "-O2"))),
        ("who collides", colliding(errors, "/b", ["/p/a.cc", "/p/b.cc", "/p/c.cc"]) == ["/p/b.cc"]),
        ("nobody knows who", colliding("", "/b", ["/p/a.cc", "/p/b.cc", "/p/c.cc"]) == ["/p/c.cc"]),
        ("a finding", outcome("false", 1) == (1, False)),
        ("none", outcome("true", 1) == (0, False)),
        ("no time left", outcome("true", 0) == (1, True)),
        ("only added lines are reported", line_filter(added_lines(hunks)) == '--line-filter=[{"name":"/a.h","lines":[[3,3],[8,9]]}]'),
    ]
    return common.self_test("tidy", cases)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--root", default=common.default_root())
    parser.add_argument("--self-test", action="store_true")
    parser.add_argument("--build", default="build/tidy", help="a build directory with compile_commands.json")
    parser.add_argument("--tool", default="clang-tidy")
    parser.add_argument("--all", action="store_true", help="every source")
    parser.add_argument("--commits", type=int, default=0, help="how many to go back (default: %(default)s)")
    parser.add_argument("--minutes", type=float, default=float("inf"), help="fail if it takes longer (default: no limit)")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    parser.add_argument("--list", action="store_true", help="only name the sources")
    arguments = parser.parse_args()
    if arguments.self_test:
        return self_test()
    commands = compiled(arguments.root, arguments.build)
    sources = sorted(commands)
    if not arguments.all:
        includes = {path: INCLUDE.findall(common.read(arguments.root, path)) for path in common.source_files(arguments.root)}
        sources = sources_of(changed_files(arguments.root, arguments.commits), includes, sources)
    if arguments.list:
        print(*sources, sep="\n")
        return 0
    os.chdir(arguments.root)
    absolute = {os.path.abspath(path): command for path, command in commands.items()}
    # The filter can be longer than the kernel's limit for one argument.
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as options:
        print(shlex.quote(line_filter(new_lines("."))), file=options, flush=True)
        tool = [arguments.tool, f"@{options.name}"]
        return run(tool, absolute, [os.path.abspath(path) for path in sources], arguments.jobs, arguments.minutes)


if __name__ == "__main__":
    sys.exit(main())
