#!/usr/bin/env python3
"""Runs the commands of the README and the manual, and compares the output that they quote.

usage: pages_test.py <gossamer-sim> <gossamer-server> [Simulator|Guarantees|Studies|Binaries|Catalog|Server]

Code blocks marked `sh` run in order, in a directory that looks like a built checkout. A command must exit with 0 unless its comment says
"exit code N". A quotation must appear in the output of the block before it. A YAML block is saved if the text before it says "as `NAME`:".
Studies runs the blocks marked `sh slow`, and recomputes the tables that summarize many runs. Binaries runs those marked `sh binary`,
with Valkey 9.1 as `valkey-server`. Catalog repeats the confirmations of bugs with Debian's builds of that server and of `redis-server`.
"""

import json
import os
import pathlib
import re
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests/interop"))
sys.path.insert(0, str(SOURCE / "tools/fidelity"))
sys.path.insert(0, str(SOURCE / "tools/lint"))

import catalog  # noqa: E402
import layers  # noqa: E402
import presets_test  # noqa: E402
from servers import find_valkey, free_ports, until  # noqa: E402

PART = re.compile(r"^```(?P<kind>[\w ]*)\n(?P<code>.*?)^```$|(?P<quote>(?:^> [^\n]*\n)+)", re.MULTILINE | re.DOTALL)
COMMAND = re.compile(r"^[^\n]*<<'(\w+)'\n.*?^\1$|^(?:[^\n]*\\\n)*[^\n]+", re.MULTILINE | re.DOTALL)
programs = []


def table(page: str, heading: str) -> list[list[str]]:
    """Returns the cells of the first table after a heading of the manual, without its header."""
    section = (SOURCE / "tools/manual" / page).read_text(encoding="utf-8").split(f"# {heading}\n")[1]
    rows = section.split("---|\n")[1].split("\n\n")[0].splitlines()
    return [[cell.strip() for cell in row.replace("`", "").split("|")[1:-1]] for row in rows if row.startswith("|")]


class Block:
    def __init__(self, kind, code):
        self.kind = kind
        self.commands = [match[0] for match in COMMAND.finditer(code)]
        self.quotes = []
        self.needs_servers = "tools/dev cluster" in code


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.work = pathlib.Path(directory.name)
        self.bin = self.work / "build/release/bin"
        self.bin.mkdir(parents=True)
        for program in programs:
            (self.bin / program.name).symlink_to(program)
        (self.work / "scenarios").symlink_to(SOURCE / "scenarios")

    def blocks(self, page):
        """Saves the page's files, and returns its shell blocks."""
        text, blocks = (SOURCE / page).read_text(encoding="utf-8"), []
        for part in PART.finditer(text):
            name = re.search(r"as `([\w.]+)`:\s*$", text[: part.start()])
            if part["kind"] == "yaml" and name:
                (self.work / name[1]).write_text(part["code"], encoding="utf-8")
            elif part["kind"] in ("sh", "sh slow", "sh binary"):
                blocks.append(Block(part["kind"], part["code"]))
            elif part["quote"]:
                blocks[-1].quotes.append(re.sub(r"^> ", "", part["quote"], flags=re.MULTILINE))
        return blocks

    def shell(self, command):
        """Runs one command, checks its exit code, and returns its output."""
        # The programs are built already; tests/tools/dev covers the building.
        command = command.replace("tools/dev sim ", "gossamer-sim ")
        done = subprocess.run(["bash", "-c", command], cwd=self.work, env={**os.environ, "PATH": f"{self.bin}:{os.environ['PATH']}"},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        stated = re.search(r"#.*exit code (\d+)", command)
        self.assertEqual(done.returncode, int(stated[1]) if stated else 0, f"{command}\n{done.stdout}")
        return done.stdout

    def check(self, blocks, run):
        self.assertTrue(any(block.quotes for block in blocks), "the page should have commands and quote their output")
        for block in blocks:
            output = " ".join("".join(run(command) for command in block.commands).split())
            for quote in block.quotes:
                self.assertIn(" ".join(quote.split()), output)

    def check_manual(self, kind: str, expected_pages: set[str]) -> None:
        pages = [page for page in sorted(SOURCE.glob("tools/manual/**/*.md")) if f"```{kind}\n" in page.read_text(encoding="utf-8")]
        self.assertLessEqual(expected_pages, {page.stem for page in pages})
        for page in pages:
            with self.subTest(page=page.name):
                self.check([block for block in self.blocks(page) if block.kind == kind], self.shell)


class Simulator(Case):
    def test_readme(self):
        self.check([block for block in self.blocks("README.md") if block.kind == "sh" and not block.needs_servers], self.shell)
        self.assertIn("<html", (self.work / "report.html").read_text(encoding="utf-8"))

    def test_manual(self):
        self.check_manual("sh", {"audit", "tutorial", "fuzzing", "debugging", "lost_writes"})

    def test_architecture_names_every_entry_of_tools(self):
        section = (SOURCE / "core/ARCHITECTURE.md").read_text(encoding="utf-8").split("## The tools directory\n")[1].split("\n## ")[0]
        named = {name for cell in re.findall(r"^\| (`.*?) \|", section, re.MULTILINE) for name in re.findall(r"`(\w+)[\w/]*`", cell)}
        self.assertEqual(named, {entry.name for entry in (SOURCE / "tools").iterdir() if entry.name.isidentifier()} - {"__pycache__"})

    def test_the_map_of_sim_follows_the_layers(self):
        section = (SOURCE / "core/ARCHITECTURE.md").read_text(encoding="utf-8").split("## The sim directory\n")[1].split("\n## ")[0]
        pairs = {(upper.split("/")[0], lower.split("/")[0]) for upper, below in layers.SIM.items() for lower in below}
        allowed = {(upper, lower) for upper, lower in pairs if upper != lower}
        drawn = set(re.findall(r"(\w+) --> (\w+)", section))
        self.assertLessEqual(drawn, allowed)
        for _ in layers.SIM:
            drawn |= {(upper, lower) for upper, middle in drawn for start, lower in drawn if start == middle}
        self.assertLessEqual(allowed, drawn)

    def test_changelog_begins_with_the_version_of_the_programs(self):
        version = re.search(r"^## (\d+\.\d+\.\d+)", (SOURCE / "CHANGELOG.md").read_text(encoding="utf-8"), re.MULTILINE)[1]
        for program in programs:
            self.assertEqual(self.shell(f"{program.name} --version").split()[:2], [program.name, version])
        self.assertIn(f"\nappVersion: {version}\n", (SOURCE / "tools/kubernetes/chart/Chart.yaml").read_text(encoding="utf-8"))


class Guarantees(unittest.TestCase):
    """Simulates each cell of the table of guarantees. The judge must permit the outcome, and the cell must describe it."""

    PERSISTENCE = {"no persistence": ["none"], "snapshots": ["dumps"], "appendfsync no$": ["aof-no"], "appendfsync always": ["aof-always"],
                   "appendfsync everysec": ["aof-everysec"], "no or everysec": ["aof-no", "aof-everysec"]}
    EVENTS = ({"action": "failover", "target": {"node": 3}},
              {"fault": "partition", "target": {"node": 0}, "for": "4s"},
              *({"fault": fault, "target": {"shard": 0}, "for": "500ms"} for fault in ("shutdown", "kill", "host-loss")))

    def outcome(self, synchronous: bool, persistence: str, event: dict) -> str:
        scenario = {"version": 1, "name": "cell", "duration": "12s", "timeline": [{"at": "3900ms", **event}],
                    "cluster": {"shards": 3, "replicas_per_shard": 1, "config": {"cluster-node-timeout": "1s"}},
                    "workload": {"clients": 10, "rate": 100, "reads": "0%", "persistence": persistence,
                                 "server": {"sync-replication": "yes" if synchronous else "no"}},
                    "expect": [{"invariant": "all"}, {"state": "served", "by": "end"}]}
        done = subprocess.run([programs[0], "run", "-", "--json"], input=json.dumps(scenario), capture_output=True, text=True, check=False)
        report = json.loads(done.stdout)
        self.assertEqual(report["violations"], [])
        if report["expectations"][1]["verdict"] == "fail":
            return "Stays down"
        return "a loss" if report["clients"]["lost"] else "Nothing"

    def test_table(self) -> None:
        for configuration, *cells in table("server/data_safety.md", "Guarantees"):
            [presets] = [presets for pattern, presets in self.PERSISTENCE.items() if re.search(pattern, configuration.lower())]
            for preset in presets:
                with self.subTest(configuration, persistence=preset):
                    self.assertEqual([self.outcome(configuration.startswith("Synchronous"), preset, event) for event in self.EVENTS],
                                     [cell if cell in ("Nothing", "Stays down") else "a loss" for cell in cells])


class Studies(Case):
    PAGE = "evidence/failover.md"
    # The divisor and the decimal places with which the page shows each figure.
    FORMATS = {"covered_us": (1e6, 1), "restart_per_node_us": (1e6, 2), "rest_bytes_per_s_node": (1e3, 0), "rest_cpu_percent_node": (1, 2)}

    def sweep(self, study: str, options: str) -> None:
        self.shell(f"gossamer-sim sweep scenarios/study/{study}.yaml --end-when-covered {options}")
        self.runs = [json.loads(line) for line in (self.work / f"{study}.sweep.jsonl").read_text(encoding="utf-8").splitlines()]

    def median(self, figure: str, **cell: str) -> str:
        divisor, places = self.FORMATS[figure]
        median = statistics.median(run["figures"][figure] for run in self.runs if cell.items() <= run["cell"].items())
        return f"{median / divisor:.{places}f}"

    def pair(self, figure: str, **cell: str) -> str:
        return " / ".join(self.median(figure, rules=rules, **cell) for rules in ("valkey", "gossamer"))

    def test_manual(self) -> None:
        self.check_manual("sh slow", {"failover"})

    def test_failover_times_of_100_nodes(self) -> None:
        self.sweep("faster_failover", "--cell nodes=100")
        for timeout, share, killed, _, _, lost, _, _ in table(self.PAGE, "Faster than Valkey"):
            for fault, quoted in (("kill", killed), ("host", lost)):
                loss = f"t{timeout.split()[0]}_{fault}_{share.split()[0]}"
                self.assertEqual(quoted, self.pair("covered_us", nodes="100", loss=loss), loss)

    def test_costs_by_cluster_size(self) -> None:
        for nodes, *quoted in table(self.PAGE, "Costs by cluster size"):
            self.sweep("scale", f"--cell nodes={nodes} --seeds 1..{5 if int(nodes) <= 250 else 1}")
            figures = ("rest_cpu_percent_node", "rest_bytes_per_s_node", "covered_us")
            self.assertEqual(quoted, [self.pair(figure, nodes=nodes) for figure in figures], nodes)
        self.assertIn(f"takes {self.median('restart_per_node_us')} s per node", (SOURCE / "tools/manual" / self.PAGE).read_text("utf-8"))

    def test_settings(self) -> None:
        self.sweep("gossip_knobs", "--rules valkey-9.1 --cell size=n100,loss=kill --seeds 1..8")
        for _, knobs, *quoted in table(self.PAGE, "Which setting makes failover faster?"):
            for knob in knobs.split(", "):
                self.assertEqual(quoted, [self.median(figure, knob=knob) for figure in ("covered_us", "rest_bytes_per_s_node")], knob)

    def test_failover_times_beside_real_servers(self) -> None:
        rows = table(self.PAGE, "On real servers")
        for rules, column in (("valkey-9.1", 2), ("gossamer", 4)):
            runs = catalog.run(programs[0], SOURCE / "scenarios/study/real_failover.yaml", "--rules", rules, "--seeds", "1..20")["runs"]
            medians = [statistics.median(run["incidents"][i]["slots_covered_us"] for run in runs) for i in range(2)]
            with self.subTest(rules):
                self.assertEqual([row[column] for row in rows], [f"{median / 1e6:.1f}" for median in medians])

    def test_bugs_on_the_models(self) -> None:
        for name, *cells in table("evidence/bugs.md", "Confirmation on binaries"):
            scenario = SOURCE / f"scenarios/regression/{name}.yaml"
            symptoms = catalog.symptoms_of(programs[0], scenario)
            for rules, quoted in zip(("valkey-9.1", "valkey-8.1", "valkey-8.0", "redis-8", "redis-7"), cells, strict=True):
                if quoted != "not run":
                    with self.subTest(name, rules=rules):
                        self.assertIn(catalog.model_share(programs[0], scenario, rules, symptoms), quoted)

    def test_client_libraries(self) -> None:
        for library, *quoted in table("evidence/fidelity.md", "Client libraries"):
            preset, figures = library.lower().replace(" ", "-").split(".")[0], []
            for fault in (("kill", 0, 30), ("pause", 1, 75)):
                medians = presets_test.simulated(programs[0], self.work, preset, *fault)
                figures += [round(medians["error seconds"], 1), medians["hanging"]]
            with self.subTest(library):
                self.assertEqual([float(cell.split(" / ")[1]) for cell in quoted], figures)

    def test_idle_cpu_usage(self) -> None:
        for server, nodes, _, quoted in table("simulator/model.md", "Where the costs come from"):
            scenario = {"version": 1, "name": "idle", "rules": server, "duration": "20s",
                        "cpu": {"preset": server, "cores_per_machine": 2, "nodes_per_machine": int(nodes)},
                        "cluster": {"shards": int(nodes) // 2, "config": {"cluster-node-timeout": "1s"}}}
            (self.work / "idle.json").write_text(json.dumps(scenario), encoding="utf-8")
            report = json.loads(self.shell("gossamer-sim run idle.json --json --quiet"))
            self.assertEqual(quoted, f"{report['processors']['utilisation']['mean_ppm'] / 1e4:.2f} %", f"{server}, {nodes} nodes")


class Binaries(Case):
    def setUp(self) -> None:
        super().setUp()
        (self.bin / "valkey-server").symlink_to(os.path.abspath(shutil.which(find_valkey(programs[1]))))

    def test_manual(self) -> None:
        self.check_manual("sh binary", {"bugs"})

    def test_readme(self) -> None:
        self.check([block for block in self.blocks("README.md") if block.kind == "sh binary"], self.shell)


class Catalog(unittest.TestCase):
    def check_column(self, binary: str) -> None:
        banner = subprocess.check_output([binary, "--version"], text=True)
        columns = catalog.read_columns(catalog.TABLE.search((SOURCE / "tools/manual/evidence/bugs.md").read_text(encoding="utf-8"))[2])
        # What a seed finds depends on the build. Debian's has no commit hash.
        matching = [cells for heading, cells in columns.items() if f" v={heading.split()[1]} sha=00000000:" in banner]
        if not matching:
            self.skipTest(f"the page has no column for {banner.strip()}")
        for name, cell in matching[0].items():
            if seed := re.search(r"seed (\d+)", cell):
                with self.subTest(name):
                    scenario = SOURCE / f"scenarios/regression/{name}.yaml"
                    report = catalog.run(programs[0], scenario, "--binary", binary, "--seed", seed[1])
                    self.assertTrue(catalog.failures(report) & catalog.symptoms_of(programs[0], scenario))

    def test_redis(self) -> None:
        self.check_column("redis-server")

    def test_valkey(self) -> None:
        self.check_column(find_valkey(programs[1]))


class Server(Case):
    """Runs on free ports, and waits for conditions where the README relies on time, so that a busy machine cannot fail the test."""

    def setUp(self):
        super().setUp()
        self.ports = free_ports(6)
        while self.ports != list(range(self.ports[0], self.ports[0] + 6)):
            self.ports = free_ports(6)
        self.addCleanup(self.kill_survivors)

    def ask(self, port, *arguments):
        return subprocess.run(["redis-cli", "-p", str(port), *arguments], capture_output=True, text=True, check=False).stdout

    def kill_survivors(self):
        for file in self.work.glob("build/cluster/*/pid"):
            pid = int(file.read_text(encoding="ascii"))
            try:
                if str(self.work) in pathlib.Path(f"/proc/{pid}/cmdline").read_text(encoding="utf-8"):
                    os.kill(pid, signal.SIGKILL)
            except OSError:
                pass

    def await_failover(self):
        survivors = [port for port in self.ports if self.ask(port, "config", "set", "cluster-node-timeout", "2000")]
        until(lambda: sum(self.ask(port, "role").startswith("master") for port in survivors) == 3, "a replica to take over")
        for port in survivors:
            self.ask(port, "config", "set", "cluster-node-timeout", "60000")
        until(lambda: all(self.ask(port, "-c", "exists", "greeting").endswith("1\n") for port in survivors), "the key to be served again")

    def run_adapted(self, command):
        command = re.sub(r"\b700([1-6])\b", lambda port: str(self.ports[int(port[1]) - 1]), command)
        command = command.replace("tools/dev cluster", f"'{SOURCE}/tools/gossamer_server/local_cluster.py' --server gossamer-server "
                                                       f"--port {self.ports[0]} --node-timeout 60000")
        command, sleeps = re.subn(r"; sleep \d+", "", command)
        if not sleeps:
            return self.shell(command)
        until(lambda: sum(self.ask(port, "dbsize") == "1\n" for port in self.ports) == 2, "the key to reach the replica")
        output = self.shell(command)
        self.await_failover()
        return output

    def test_readme(self):
        def client_output(command):
            # The launcher prints a hint that contains the quoted value, so only the output of clients counts.
            output = self.run_adapted(command)
            return output if command.startswith("redis-cli") else ""

        self.check([block for block in self.blocks("README.md") if block.needs_servers], client_output)


if __name__ == "__main__":
    programs = [pathlib.Path(sys.argv.pop(1)).resolve() for _ in range(2)]
    unittest.main(verbosity=2)
