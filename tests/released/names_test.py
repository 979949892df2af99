"""The programs still have the options, keys, commands and fields of the latest release, except those in intended_breaks.txt.

Called like the tests in tests/interop, with that directory in PYTHONPATH. With GOSSAMER_RECORD_NAMES=1, it writes the lists instead.
A line of a list is a path of words, of which the last one is the name.
"""

import json
import os
import pathlib
import re
import shlex
import shutil

import case
import servers
from releases import HERE, LATEST, LATEST_VERSION

# These print JSON that no schema describes. They run in a copy of stored/.
JSON_COMMANDS = {
    "audit": "audit nodes.txt --server-version valkey-9.1 --node-timeout 5s --zones a=10.1.*,b=10.2.*,c=10.3.* --library ioredis "
             "--data-size 1GB --write-rate 1MB/s --tolerate-pause 2s --seed-count 1 --jobs 1 --json",
    "check": "check pods.yaml --format json",
    "compare": "compare study.sweep.jsonl --cell-a timeout=short --cell-b timeout=long --json out.json",
    "seeds": "run clients.yaml --seeds 1..2 --jobs 1 --json",
}


def intended_breaks():
    return {line.split()[0] for line in (HERE / "intended_breaks.txt").read_text().splitlines() if line and not line.startswith("#")}


def options_in(text, path):
    """The options that a help describes, and their values where it lists them."""
    yield path
    for flags, values in re.findall(r"(?m)^  (-[\w-]+(?:, -[\w-]+)*)(?: (\S+\|\S+))?", text):
        yield from (f"{path} {flag}" for flag in flags.split(", "))
        yield from (f"{path} {flags.split()[-1]} {value}" for value in values.split("|") if value)


def json_keys(value, path):
    yield path
    for key, each in value.items() if isinstance(value, dict) else ():
        yield from json_keys(each, f"{path} {key}")
    for each in value if isinstance(value, list) else ():
        yield from json_keys(each, path)


def schema_words(node, root, path, references=("#",)):
    """The keys of a JSON Schema, and the words that they can have."""
    yield path
    for each in node if isinstance(node, list) else ():
        yield from schema_words(each, root, path, references)
    if not isinstance(node, dict):
        return
    if (reference := node.get("$ref", "#")) not in references:
        target = root
        for step in reference.split("/")[1:]:
            target = target[step]
        yield from schema_words(target, root, path, (*references, reference))
    for key, each in node.get("properties", {}).items():
        yield from schema_words(each, root, f"{path} {key}", references)
    for keyword in ("items", "anyOf", "oneOf", "allOf", "then", "else", "additionalProperties"):
        yield from schema_words(node.get(keyword), root, path, references)
    yield from (f"{path} {word}" for word in node.get("enum", [node.get("const")]) if isinstance(word, str) and len(word.split()) == 1)


class Names(case.Case):
    maxDiff = None
    place = case.MEMORY

    def assert_kept(self, kind, found):
        """An intended break covers the names below it too."""
        file, found = HERE / LATEST / "names" / f"{kind}.txt", set(found)
        if os.environ.get("GOSSAMER_RECORD_NAMES"):
            file.write_text("".join(f"{line}\n" for line in sorted(found)))
        intended = intended_breaks()
        self.assertEqual([line for line in file.read_text().splitlines() if line not in found and intended.isdisjoint(line.split())], [])

    def sim(self, command, expected=0):
        """Returns out.json if the command writes that, or else its output."""
        directory = pathlib.Path(shutil.copytree(HERE / LATEST / "stored", f"{self.directory}/stored", dirs_exist_ok=True))
        (directory / "out.json").unlink(missing_ok=True)
        out = self.run_program(case.programs["simulator"], *shlex.split(command), "--quiet", expected=expected, cwd=directory)
        return (directory / "out.json").read_text() if (directory / "out.json").exists() else out

    def schemas(self, *names):
        for name in names:
            schema = json.loads(self.sim(f"schema {name}"))
            yield from schema_words(schema, schema, name)

    def test_the_changelog_has_each_intended_break(self):
        news = (HERE / "../../CHANGELOG.md").read_text().split(f"\n## {LATEST_VERSION}\n")[0]
        self.assertEqual([name for name in intended_breaks() if not re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", news)], [])

    def test_options(self):
        top = self.sim("--help-all")
        found = set(options_in(top, "gossamer-sim"))
        for command in re.findall(r"(?m)^  ([a-z-]+)  ", top.split("Develop Gossamer:")[0]):
            found.update(options_in(self.sim(f"{command} --help-all").split("Everywhere:")[0], f"gossamer-sim {command}"))
        for path in ("gossamer-server", "gossamer-backup", *(f"gossamer-backup {command}" for command in ("snapshot", "restore", "drill"))):
            program, *command = path.split()
            found.update(options_in(self.run_program(pathlib.Path(case.programs["server"]).with_name(program), *command, "--help"), path))
        self.assert_kept("options", found)

    def test_scenario_language(self):
        figures = (f"figure {name}" for name in re.findall(r"(?m)^(\w+)  ", self.sim("list figures")))
        self.assert_kept("scenario", [*self.schemas("scenario"), *figures])

    def test_json_keys(self):
        found = set(self.schemas("report", "events", "sweep", "real"))
        for name, command in JSON_COMMANDS.items():
            found.update(json_keys(json.loads(self.sim(command, expected=int(name == "audit"))), name))
        self.assert_kept("json", found)

    def test_csv_columns_keep_their_positions(self):
        columns = self.sim("run clients.yaml --csv out.json").splitlines()[0].split(",")
        self.assert_kept("csv", (f"{position:03} {name}" for position, name in enumerate(columns, 1)))

    def test_commands_and_info_fields(self):
        primary, replica = nodes = [self.fleet.ours(sync_replication="yes", appendonly="yes") for _ in range(2)]
        self.fleet.form([primary], [replica])
        self.fleet.attach(replica, primary, nodes)
        servers.until(lambda: "sync_in_sync_copies:2" in primary("INFO", "sync"), "the replica to be in sync")
        found = {f"command {name.replace('|', ' ')}" for name in primary("COMMAND", "LIST")}
        for kind, command in (("info", ("INFO", "everything")), ("cluster-info", ("CLUSTER", "INFO"))):
            fields = re.findall(r"(?m)^([\w.-]+):", "".join(node(*command) for node in nodes))
            # These appear only after something has happened.
            found.update(f"{kind} {field}" for field in fields if not re.search(r"^(cmdstat|errorstat|latency)_|_(sent|received)$", field))
        self.assert_kept("server", found)

    def test_directives_stay_as_far_obeyed(self):
        found = {f"known {name}" for name in self.fleet.ours()("CONFIG", "GET", "*")[::2]}
        table = self.run_program(case.programs["server"], "--list-directives")
        for names, mutable, limits in re.findall(r"(?m)^\| (`.+?`) \|.*\| (yes|no) \| obeyed\b(.*)\|$", table):
            facts = ["obeyed", *["mutable"] * (mutable == "yes"), *["wholly-obeyed"] * ("in part" not in limits)]
            found.update(f"{fact} {name}" for fact in facts for name in re.findall(r"[\w-]+", names))
        self.assert_kept("directives", found)


if __name__ == "__main__":
    case.main()
