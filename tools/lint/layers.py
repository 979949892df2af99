#!/usr/bin/env python3
"""Layering by #include: who may include whom, which foreign headers, no cycles, no unbuilt file, no overfull folder."""

import argparse
import collections
import os
import re
import sys
from collections.abc import Callable, Iterable

import common

# Folder -> folders of the same tree that it may include besides itself; a name stands for the folders below it, too.
# The order is that of the layers, from the ground up.
CORE: dict[str, tuple[str, ...]] = {
    "base": (),
    "slots": ("base",),
    "bus": ("base", "slots"),
    "cluster/settings": ("base",),
    "cluster/state": ("base", "slots", "bus", "cluster/settings"),
    "cluster/text": ("base", "slots", "bus", "cluster/settings", "cluster/state"),
    "cluster/protocol": ("base", "slots", "bus", "cluster/settings", "cluster/state", "cluster/text"),
    "cluster/start": (
        "base", "slots", "bus", "cluster/settings", "cluster/state", "cluster/text", "cluster/protocol",
    ),
    "cluster/command": (
        "base", "slots", "bus", "cluster/settings", "cluster/state", "cluster/text", "cluster/protocol",
    ),
    "cluster": ("base", "slots", "bus"),
    "resp": ("base",),
    "scripting": ("base", "resp"),
    "keyspace": ("base", "slots"),
    "replication": ("base", "resp"),
    "sync": ("base", "slots", "cluster/settings", "replication"),
    "reconcile": ("base", "slots", "bus", "cluster/text", "resp", "sync"),
    "persistence": ("base", "slots", "keyspace"),
    "commands": ("base", "slots", "bus", "cluster", "resp", "scripting", "keyspace", "replication", "persistence"),
    "storage": ("base", "persistence", "commands"),
    "config": ("base", "cluster", "resp", "commands", "storage", "sync"),
    "node": (
        "base", "slots", "bus", "cluster", "resp", "scripting", "keyspace", "replication", "persistence", "commands", "storage",
        "config", "sync",
    ),
}
SIM: dict[str, tuple[str, ...]] = {
    "engine": (),
    "text": (),
    "scenario": ("text",),
    "inventory": ("text", "scenario"),
    "node": ("engine", "scenario"),
    "clients": ("engine", "scenario", "node"),
    "model": ("engine", "scenario", "node", "clients"),
    "check/common": ("scenario",),
    "check/data": ("scenario", "clients", "check/common"),
    "check/nodes": ("engine", "scenario", "node", "clients", "check/common", "check/data"),
    "check/app": ("text", "node", "clients", "check/common", "check/data", "check/nodes"),
    "check/evidence": ("scenario", "node", "clients", "model", "check/common", "check/data", "check/nodes", "check/app"),
    "check/protocol": ("engine", "scenario", "model", "check/common", "check/data", "check/evidence"),
    "check/health": ("text", "scenario", "inventory"),
    "measure": ("engine", "text", "scenario", "clients", "model", "check"),
    "report": ("text", "scenario", "clients", "model", "check/common", "check/app", "check/evidence", "measure"),
    "export": ("scenario", "model", "check", "report"),
    "record": ("engine", "model"),
    "audit": ("text", "scenario", "inventory", "clients", "model", "check/health", "measure"),
    "audit/report": ("text", "scenario", "check/health", "report", "audit"),
    "fuzz": ("scenario", "clients", "model", "check", "measure"),
    "sweep": ("text", "scenario", "model", "measure", "report"),
}
FOLDERS = {"core": CORE, "sim": SIM}

# Folder -> its subfolders in tiers, from the ground up; the names in one string share a tier. A subfolder may include itself and
# lower tiers, but neither the rest of its tier nor the files of the folder itself, which are on top. What it may include outside
# the folder is what the folder may.
SUBFOLDERS: dict[str, tuple[str, ...]] = {
    "core/commands": ("util", "table", "acl", "state", "dispatch", "transfer types server"),
    "core/node": ("environment", "member persistence memory clients", "replication migration", "sync", "admin"),
    "core/sync": ("state", "roles"),
    "sim/scenario": ("types", "expect", "schema", "layout", "load", "generate"),
    "sim/inventory": ("describe", "saved"),
    "sim/clients": ("traffic",),
    "sim/check/app": ("wire", "data"),
    "sim/check/health": ("common", "observe", "remedy"),
    "sim/model": ("common", "network cpu", "host", "lanes start", "timeline"),
    "sim/check/protocol": ("common", "safety liveness quality"),
    "sim/measure": ("common",),
    "sim/report": ("common", "json", "text", "formats html"),
    "tools/gossamer_server": ("os", "net", "disk", "bus clients"),
    "tools/guest/linux": ("shim", "host", "kernel", "calls"),
    "tools/gossamer_sim": ("run", "cli output replay", "input fuzz", "commands"),
}

# Folders of tools/ that may include only themselves and paths that begin like these, so that their programs link little else.
TOOLS: dict[str, tuple[str, ...]] = {
    "tools/os": ("core/",),
    "tools/os/net": ("core/base/", "core/resp/", "core/cluster/text/"),
    "tools/gossamer_reconcile": ("core/", "tools/os/"),
}

# The judge of data sees only what an outsider sees. It may include these headers, which have no node state, and no others, not even
# indirectly.
JUDGE = "sim/check/data/"
OUTSIDE_HEADERS = (
    JUDGE, "core/base/", "core/slots/", "core/resp/reply_parser.h", "core/cluster/settings/", "sim/engine/delay_histogram.h",
    "sim/scenario/types/", "sim/scenario/expect/", "sim/clients/client_result.h", "sim/clients/traffic/history.h",
    "sim/clients/key_values.h", "sim/clients/failure_periods.h", "sim/clients/request_series.h", "sim/clients/write_history.h",
    "sim/clients/readings.h", "sim/clients/sample.h", "sim/check/common/verdict.h",
)

# Subfolders that are one layer with their parent. The rules of the protocol call each other in both directions.
PARTS_OF_PARENT = ("core/cluster/protocol/elections",)

# A folder of core/, sim/ or tools/ with more C++ files than this needs subfolders.
MAX_FOLDER_FILES = 48

# Foreign headers with a directory or an extension in their name; the C++ library's own names have neither.
FOREIGN_CORE = ("absl/",)
FOREIGN_SIM = FOREIGN_CORE + ("yaml-cpp/", "nlohmann/", "google/protobuf/")
# Headers that one folder alone may include.
FOREIGN_ALONE = {"core/base": ("openssl/sha.h",), "core/scripting": ("lua5.1/",), "core/persistence": ("lz4frame.h", "zstd.h")}
# Part of the C++ library for our purposes.
STANDARD_WITH_EXTENSION = ("immintrin.h", "xmmintrin.h", "emmintrin.h", "nmmintrin.h", "arm_neon.h")

# Named by a CMake module or a script rather than by a CMakeLists.txt.
LISTED_ELSEWHERE = ("tools/cmake/fuzz_replay_main.cc",)

# Folder -> folder that it includes -> the first place, as path:line.
Edges = dict[str, dict[str, str]]

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*([<"])([^>"]+)[>"]', re.MULTILINE)


def module_of(path: str) -> str:
    """The folder of a file: core/bus/codec.h -> core/bus."""
    folder = os.path.dirname(path)
    return os.path.dirname(folder) if folder in PARTS_OF_PARENT else folder


def is_within(folder: str, other: str) -> bool:
    return folder == other or folder.startswith(other + "/")


def tier_of(folder: str, parent: str) -> int | None:
    """The tier of `parent`, a key of SUBFOLDERS, or of a folder directly below it; None if the table does not have it."""
    tiers = SUBFOLDERS[parent]
    if folder == parent:
        return len(tiers)
    name = os.path.relpath(folder, parent)
    return next((tier for tier, names in enumerate(tiers) if name in names.split()), None)


def parent_of(folder: str) -> str | None:
    """The key of SUBFOLDERS that is or contains the folder."""
    return next((parent for parent in SUBFOLDERS if is_within(folder, parent)), None)


def subfolder_problem(folder: str, wanted: str) -> str | None:
    """The rule of SUBFOLDERS that a file of `folder` breaks by including one of `wanted`, or None."""
    parent = parent_of(folder)
    if parent is None:
        return None
    tier = tier_of(folder, parent)
    if tier is None:
        return f"{folder} is not in the table of subfolders (tools/lint/layers.py)"
    if wanted == folder or not is_within(wanted, parent):
        return None
    wanted_tier = tier_of(wanted, parent)
    if wanted_tier is not None and wanted_tier < tier:
        return None
    below = ", ".join(" ".join(SUBFOLDERS[parent][:tier]).split()) or "nothing"
    return f"{folder} may include {below} of {parent}/, not {wanted}"


def may_include(source: str, target: str) -> str | None:
    """Whether a file of ours may include another one of ours; None, or the rule it breaks."""
    tree, other = source.split("/")[0], target.split("/")[0]
    problem = subfolder_problem(module_of(source), module_of(target))
    if problem:
        return problem
    folder = module_of(source)
    if folder in TOOLS and not target.startswith((folder + "/", *TOOLS[folder])):
        return f"{folder} may include {', '.join(TOOLS[folder])}, not {target}"
    if other in ("tools", "tests"):
        if tree == other or (tree == "tests" and other == "tools"):
            return None
        return f"nothing outside {other}/ includes {other}/"
    if tree in ("tools", "tests"):
        return None
    if tree == "core" and other == "sim":
        return "core/ stands below sim/ and may not include it"
    module = module_of(source).partition("/")[2]
    if module not in FOLDERS[tree]:
        module = (parent_of(module_of(source)) or module_of(source)).partition("/")[2]
    wanted = module_of(target).partition("/")[2]
    if module not in FOLDERS[tree]:
        return f"{tree}/{module} is not in the table of folders (tools/lint/layers.py)"
    if tree == other and not any(is_within(wanted, allowed) for allowed in (module, *FOLDERS[tree][module])):
        below = ", ".join(FOLDERS[tree][module]) or "nothing"
        return f"{tree}/{module} may include {below} of {tree}/, not {wanted}"
    return None


def foreign_allowed(source: str, header: str) -> bool:
    tree = source.split("/")[0]
    if tree not in ("core", "sim"):
        return True
    if "/" not in header and ("." not in header or header in STANDARD_WITH_EXTENSION):
        return True
    alone = FOREIGN_ALONE.get(module_of(source))
    if alone is not None and header.startswith(alone):
        return True
    return header.startswith(FOREIGN_CORE if tree == "core" else FOREIGN_SIM)


def check_text(root: str | None, path: str, text: str, findings: common.Findings, edges: Edges) -> None:
    # Blank the comments but keep the quoted names: look them up in the original at the same place.
    code = common.blanked(text)
    for match in INCLUDE.finditer(text):
        if code[match.start() : match.start(2)].strip() != match.group(0)[: match.start(2) - match.start()].strip():
            continue
        line = text.count("\n", 0, match.start()) + 1
        quoted, name = match.group(1) == '"', match.group(2)
        if name.split("/")[0] not in common.TREES or not quoted:
            check_foreign(path, line, quoted, name, findings)
            continue
        problem = may_include(path, name)
        if problem:
            findings.add(path, line, "layer", problem)
        if name.endswith(".cc"):
            findings.add(path, line, "include-source", "a source file is not included")
        generated = name.endswith(".pb.h") or name == "tests/source_dir.h"
        if root and not generated and not os.path.exists(os.path.join(root, name)):
            findings.add(path, line, "include-path", f'"{name}": no such file from the root of the repository')
        edges.setdefault(module_of(path), {}).setdefault(module_of(name), f"{path}:{line}")


def check_foreign(path: str, line: int, quoted: bool, name: str, findings: common.Findings) -> None:
    if quoted and "/" not in name:
        findings.add(path, line, "include-path", f'"{name}": write our includes from the root of the repository')
    elif not foreign_allowed(path, name):
        findings.add(path, line, "foreign", f"{path.split('/')[0]}/ may not include <{name}>")


def path_to_node_state(path: str, read: Callable[[str], str]) -> list[str] | None:
    """A chain of includes from the file to a header that is not in OUTSIDE_HEADERS, or None."""
    chains, seen = collections.deque([[path]]), {path}
    while chains:
        chain = chains.popleft()
        for _, name in INCLUDE.findall(read(chain[-1])):
            if name in seen or name.split("/")[0] not in common.TREES:
                continue
            if not name.startswith(OUTSIDE_HEADERS):
                return [*chain, name]
            seen.add(name)
            chains.append([*chain, name])
    return None


def find_cycle(edges: Edges) -> list[str] | None:
    """A cycle between modules of core and sim as a list of modules, or None."""
    state: dict[str, str] = {}
    trail: list[str] = []

    def visit(module: str) -> list[str] | None:
        state[module] = "open"
        trail.append(module)
        for other in sorted(edges.get(module, {})):
            if other == module or other.split("/")[0] not in ("core", "sim"):
                continue
            if state.get(other) == "open":
                return trail[trail.index(other) :] + [other]
            if other not in state:
                cycle = visit(other)
                if cycle:
                    return cycle
        trail.pop()
        state[module] = "done"
        return None

    for module in sorted(edges):
        if module not in state and module.split("/")[0] in ("core", "sim"):
            cycle = visit(module)
            if cycle:
                return cycle
    return None


def check_cycles(edges: Edges, findings: common.Findings) -> None:
    cycle = find_cycle(edges)
    if cycle:
        where, line = edges[cycle[0]][cycle[1]].rsplit(":", 1)
        findings.add(where, int(line), "cycle", "directories include each other: " + " -> ".join(cycle))


def is_listed(path: str, build_file: tuple[str, str]) -> bool:
    """Whether the CMakeLists.txt (its directory, its text) names the source."""
    directory, text = build_file
    name = re.escape(os.path.relpath(path, directory or "."))
    return re.search(rf"(?<![\w./-]){name}(?![\w./-])", re.sub(r"#[^\n]*", "", text)) is not None


def check_listed(root: str, path: str, findings: common.Findings) -> None:
    """A file that no CMakeLists.txt names is compiled by nobody, and no header check sees it."""
    directory = os.path.dirname(path)
    while True:
        build_file = os.path.join(root, directory, "CMakeLists.txt")
        if os.path.exists(build_file):
            if is_listed(path, (directory, common.read(root, os.path.join(directory, "CMakeLists.txt")))):
                return
        if not directory:
            break
        directory = os.path.dirname(directory)
    findings.add(path, 1, "unlisted", "no CMakeLists.txt above it names this file")


def folder_problem(folder: str, has_sources: bool, build_text: str) -> str | None:
    """What is wrong with a folder of core/ or sim/, or None. `build_text`: the CMakeLists.txt of the folder above it."""
    tree, _, name = folder.partition("/")
    parent = parent_of(folder)
    known = name in FOLDERS[tree] if parent is None else tier_of(folder, parent) is not None
    if has_sources and not known and folder not in PARTS_OF_PARENT:
        return "this folder is not in the table of folders (tools/lint/layers.py)"
    base = re.escape(os.path.basename(folder))
    if re.search(rf"(?<![\w./-]){base}(?![\w.-])", re.sub(r"#[^\n]*", "", build_text)) is None:
        return f"{os.path.dirname(folder)}/CMakeLists.txt does not name this folder"
    return None


def check_folders(root: str, findings: common.Findings) -> None:
    """A folder that the build does not know is compiled by nobody; one that the table does not know may include anything."""
    for tree in FOLDERS:
        for directory, subdirectories, _ in os.walk(os.path.join(root, tree)):
            subdirectories.sort()
            above = os.path.relpath(directory, root)
            build_file = os.path.join(above, "CMakeLists.txt")
            build_text = common.read(root, build_file) if os.path.exists(os.path.join(root, build_file)) else ""
            for name in subdirectories:
                has_sources = any(file.endswith(common.SUFFIXES) for file in os.listdir(os.path.join(directory, name)))
                problem = folder_problem(f"{above}/{name}", has_sources, build_text)
                if problem:
                    findings.add(f"{above}/{name}", 1, "folder", problem)


def overfull_folders(paths: Iterable[str]) -> dict[str, int]:
    """The folders that have too many of these files, with their number."""
    counts = collections.Counter(os.path.dirname(path) for path in paths if not path.startswith("tests/"))
    return {folder: count for folder, count in counts.items() if count > MAX_FOLDER_FILES}


def check_tree(root: str) -> int:
    findings, count = common.Findings("layers"), 0
    edges: Edges = {}
    check_folders(root, findings)
    for path in common.source_files(root):
        count += 1
        check_text(root, path, common.read(root, path), findings, edges)
        if path.startswith(JUDGE) and (chain := path_to_node_state(path, lambda name: common.read(root, name))):
            findings.add(path, 1, "judge", "the judge may not see node state: " + " -> ".join(chain[1:]))
        if path not in LISTED_ELSEWHERE:
            check_listed(root, path, findings)
    check_cycles(edges, findings)
    for folder, files in overfull_folders(common.source_files(root)).items():
        findings.add(folder, 1, "folder-size", f"{files} C++ files, at most {MAX_FOLDER_FILES}: divide the folder")
    return findings.finish(count)


def rules_for(path: str, text: str) -> set[str]:
    findings = common.Findings("layers")
    check_text(None, path, text, findings, {})
    return findings.rules()


def folder_cases() -> list[tuple[str, bool]]:
    """The self tests of SUBFOLDERS and of the size of folders."""
    includes = [
        ("core/commands/state", "core/commands/table", True),
        ("core/commands/state", "core/commands/state", True),
        ("core/commands/state", "core/commands/dispatch", False),
        ("core/commands/types", "core/commands/server", False),
        ("core/commands/util", "core/keyspace", True),
        ("core/commands/util", "core/storage", False),
        ("core/commands/novel", "core/base", False),
        ("core/commands/state/novel", "core/base", False),
        ("sim/model", "sim/model/timeline", True),
        ("sim/model/timeline", "sim/model", False),
        ("sim/model/host", "sim/scenario/types", True),
        ("sim/model/host", "sim/check/protocol/common", False),
        ("tools/gossamer_sim", "tools/gossamer_sim/commands", True),
        ("tools/gossamer_sim/commands", "tools/gossamer_sim/cli", True),
        ("tools/gossamer_sim/run", "tools/gossamer_sim/cli", False),
        ("tools/gossamer_sim/output", "tools/gossamer_sim/cli", False),
        ("tools/gossamer_sim/run", "sim/sweep", True),
        ("tools/gossamer_sim/novel", "core/base", False),
    ]
    cases = [
        (f"{source} includes {target}: {allowed}", (may_include(f"{source}/a.cc", f"{target}/b.h") is None) == allowed)
        for source, target, allowed in includes
    ]
    cases.append(("a known subfolder", folder_problem("sim/model/host", True, "host/disk.cc") is None))
    cases.append(("an unknown subfolder", folder_problem("sim/model/novel", True, "novel/a.cc") is not None))
    for folder, extra, overfull in [("sim/a", 0, False), ("sim/a", 1, True), ("tools/a", 1, True), ("tests/a", 1, False)]:
        paths = [f"{folder}/{number}.cc" for number in range(MAX_FOLDER_FILES + extra)] + [f"{folder}/below/a.cc"]
        cases.append((f"{folder} with {extra} files over the limit", bool(overfull_folders(paths)) == overfull))
    return cases


def self_test() -> int:
    bad = [
        ("core/base/a.h", '#include "core/slots/b.h"\n', "layer"),
        ("core/bus/a.h", '#include "core/cluster/b.h"\n', "layer"),
        ("core/cluster/state/a.h", '#include "core/cluster/protocol/b.h"\n', "layer"),
        ("core/cluster/text/a.h", '#include "core/cluster/b.h"\n', "layer"),
        ("core/cluster/novel/a.h", '#include "core/base/b.h"\n', "layer"),
        ("core/cluster/a.cc", '#include "sim/engine/b.h"\n', "layer"),
        ("core/cluster/a.cc", "// text\n  #  include \"sim/engine/b.h\"\n", "layer"),
        ("core/resp/a.cc", '#include "core/bus/b.h"\n', "layer"),
        ("core/novel/a.cc", '#include "core/base/b.h"\n', "layer"),
        ("sim/model/a.cc", '#include "tools/gossamer_sim/b.h"\n', "layer"),
        ("sim/engine/a.cc", '#include "sim/model/b.h"\n', "layer"),
        ("sim/measure/a.cc", '#include "sim/report/b.h"\n', "layer"),
        ("sim/novel/a.cc", '#include "core/base/b.h"\n', "layer"),
        ("tools/gossamer_sim/a.cc", '#include "tests/support/b.h"\n', "layer"),
        ("tools/os/net/a.cc", '#include "sim/text/b.h"\n', "layer"),
        ("tools/os/net/a.cc", '#include "tools/gossamer_server/os/b.h"\n', "layer"),
        ("tools/gossamer_reconcile/a.cc", '#include "tools/gossamer_server/net/b.h"\n', "layer"),
        ("core/base/a.h", '#include "b.h"\n', "include-path"),
        ("sim/model/a.cc", '#include "core/base/b.cc"\n', "include-source"),
        ("core/base/a.cc", "#include <yaml-cpp/yaml.h>\n", "foreign"),
        ("core/base/a.cc", "#include <sys/socket.h>\n", "foreign"),
        ("core/base/a.cc", "#include <unistd.h>\n", "foreign"),
        ("core/commands/a.cc", "#include <lua5.1/lua.hpp>\n", "foreign"),
        ("sim/report/a.cc", "#include <CLI/CLI.hpp>\n", "foreign"),
        ("core/base/a.cc", '#include "nlohmann/json.hpp"\n', "foreign"),
    ]
    # The simulated world includes no judge.
    bad += [
        (f"sim/{world}/a.cc", f'#include "sim/{judge}/b.h"\n', "layer")
        for world in ("node", "clients", "clients/traffic", "model", "model/host")
        for judge in SIM
        if is_within(judge, "check")
    ]
    good = [
        ("core/cluster/a.cc", '#include "core/bus/b.h"\n#include <vector>\n#include "absl/status/status.h"\n'),
        ("core/cluster/a.cc", '#include "core/cluster/state/b.h"\n#include "core/cluster/command/b.h"\n'),
        ("core/commands/a.cc", '#include "core/cluster/state/b.h"\n'),
        ("core/scripting/a.cc", "#include <lua5.1/lua.hpp>\n"),
        ("sim/report/a.cc", '#include "sim/measure/b.h"\n#include "core/cluster/state/b.h"\n'),
        ("core/cluster/a.cc", '// #include "sim/engine/b.h"\n/*\n#include "sim/engine/b.h"\n*/\n'),
        ("sim/scenario/a.cc", "#include <yaml-cpp/yaml.h>\n#include <nlohmann/json.hpp>\n"),
        ("tests/core/base/a.cc", '#include "core/base/b.h"\n#include <gtest/gtest.h>\n#include "tests/support/c.h"\n'),
        ("tools/os/net/a.cc", '#include "tools/os/net/b.h"\n#include "core/resp/b.h"\n'),
        ("tools/gossamer_sim/a.cc", "#include <CLI/CLI.hpp>\n#include <unistd.h>\n"),
    ]
    cases = [(f"{path}: {text!r} must break {rule}", rule in rules_for(path, text)) for path, text, rule in bad]
    cases += [(f"{path}: {text!r} must pass", not rules_for(path, text)) for path, text in good]
    for header, allowed in [("core/base/time.h", True), ("core/cluster/cluster_node.h", False), ("sim/clients/clients.h", False)]:
        texts = {"sim/check/data/a.cc": '#include "sim/clients/traffic/history.h"',
                 "sim/clients/traffic/history.h": f'#include "{header}"', header: ""}
        cases.append((f"the judge reaches {header}", (path_to_node_state("sim/check/data/a.cc", texts.__getitem__) is None) == allowed))
    ring = {"sim/model": {"sim/check": "sim/model/a.h:1"}, "sim/check": {"sim/model": "sim/check/a.h:1"}}
    cases.append(("a cycle is found", find_cycle(ring) is not None))
    cases.append(("a chain is no cycle", find_cycle({"sim/model": {"sim/engine": "sim/model/a.h:1"}}) is None))
    build_text = "gossamer_subdirectories(\n  base  # novel\n  cluster)\n"
    cases.append(("a known folder", folder_problem("core/base", True, build_text) is None))
    cases.append(("a folder that the build does not know", folder_problem("core/bus", True, build_text) is not None))
    cases.append(("a folder in a comment", folder_problem("core/novel", False, build_text) is not None))
    cases.append(("a folder that the table does not know", folder_problem("sim/cluster", True, build_text) is not None))
    cases.append(("a folder of data", folder_problem("sim/cluster", False, build_text) is None))
    build_file = ("core/base", "gossamer_layer(base HEADERS time.h # rng.h\n)")
    cases.append(("a listed file", is_listed("core/base/time.h", build_file)))
    cases.append(("an unlisted file", not is_listed("core/base/me.h", build_file)))
    cases.append(("a file in a comment", not is_listed("core/base/rng.h", build_file)))
    return common.self_test("layers", cases + folder_cases())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", default=common.default_root())
    parser.add_argument("--self-test", action="store_true")
    arguments = parser.parse_args()
    return self_test() if arguments.self_test else check_tree(arguments.root)


if __name__ == "__main__":
    sys.exit(main())
