"""An operator who does what the advice says, and adds no caution of their own."""

import collections
import contextlib
import json
import pathlib
import re

from judge import promise, rest
from judge.shell import FAILOVER_ATTEMPTS, Shell, blocks


def links_to_repair(cluster, item):
    """The nodes whose replication password the item tells the operator to correct."""
    if item["withheld"]:
        return []
    if item["remedy"] == "resync" or (item["remedy"] == "manual" and re.search("(primary|master)auth", item["title"])):
        return [node for node in cluster.running if node.name in json.dumps(item) and node.setting("masterauth") == "wrong"]
    return []


def includes_definitions(node):
    """Whether an included file or the command line defines a user or loads a module."""
    files = [word for word in node.arguments if isinstance(word, pathlib.Path)]
    included = [name for file in files for name in re.findall(r"^include (/.*)", file.read_text(), re.M)]
    text = "".join(pathlib.Path(name).read_text() for name in included)
    return bool(re.search("^(user|loadmodule) ", text, re.M)) or "--user" in node.arguments


class Operator:
    """Answers truthfully whether the silent nodes' files are lost, and what the configuration files say. Confirms all else."""

    def __init__(self, cluster, has_files, by_steps):
        """`by_steps`: does one step of each report and waits for nothing, as a person does. Otherwise follows it as a script."""
        self.done = []  # the remedies of the last report
        self.objection = None  # the item with a precondition that neither the audit nor the operator can verify
        self.predictable = True  # whether exactly the plain commands have run, as the audit's prediction assumes
        self._cluster = cluster
        self._has_files = has_files
        self._by_steps = by_steps
        self._attempts = collections.Counter()
        self._postponed = []

    def follow(self, advice, service):
        self.done, self.objection, self.predictable = [], None, not self._by_steps
        resorts, step = [], None
        concerned = {line: promise.concerned_keys(self._cluster, line) for item in advice for line in promise.last_resorts(item)}
        with contextlib.closing(Shell(self._cluster.path, self._cluster.servers)) as shell:
            for item in advice:
                if self._by_steps and item["remedy"] == "restore_minimum" and "lower_minimum" in self.done:
                    self._postponed.append(item)
                elif self._by_steps and step not in (None, item["step"]):
                    break
                elif self._accepts(item):
                    self._follow_item(shell, item, service)
                    step = item["step"]
                    resorts += promise.last_resorts(item)
                elif self.objection:
                    break
            while self._postponed and not self.done and not self.objection:
                self._follow_item(shell, self._postponed.pop(), service)
        if self.done:
            rest.until_serving(self._cluster, service)
        if not self.objection:
            promise.until_recovered(self._cluster, {key for line in resorts for key in concerned[line]}, resorts)

    def _accepts(self, item):
        if item["withheld"]:
            assert not (item["commands"] or promise.last_resorts(item) or blocks(item, "run")), "it is withheld, but has commands"
            return False
        condition = item["conditional"]["condition"] if item["conditional"] else ""
        # No key is given up by choice.
        if (self._has_files and "files are lost" in condition) or "is the one to keep" in condition:
            self.predictable = False
            return False
        if not (blocks(item, "run") or blocks(item, "check") or links_to_repair(self._cluster, item)):
            return False
        if blocks(item, "check") or any("included file" not in claim for claim in item["unverified"]):
            self.objection, self.predictable = f"{item['title']}: {'; '.join(item['unverified'])}", False
            return False
        if item["unverified"] and any(map(includes_definitions, self._cluster.running)):
            self.predictable = False
            return False
        # A server can give up a failover, and some advice stays until the operator has made a decision.
        key = json.dumps([item["title"], blocks(item, "run")])
        self._attempts[key] += 1
        return self._attempts[key] <= (FAILOVER_ATTEMPTS if "failover" in item["remedy"] else 2)

    def _follow_item(self, shell, item, service):
        links = links_to_repair(self._cluster, item)
        if item["conditional"] and "stopped" in item["conditional"]["condition"]:
            self._cluster.kill_paused()
        if links or (item["conditional"] and not item["unverified"]):
            self.predictable = False
        try:
            if self._by_steps:
                self._run_without_waits(shell, item, links)
            else:
                shell.follow(item, lambda: [node.repair_link() for node in links])
            rest.until_no_worse(self._cluster, service)
        except AssertionError as error:
            raise AssertionError(f"\"{item['title']}\": {error}") from None
        self.done.append(item["remedy"])
        for node in self._cluster.running:
            node.refresh_id()

    def _run_without_waits(self, shell, item, links):
        for node in links:
            node.repair_link()
        for block in blocks(item, "run"):
            if block["text"].startswith("Once"):
                rest.settle(self._cluster)
            shell.run(block)
