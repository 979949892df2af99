"""An operator who does what the advice says, and adds no caution of their own."""

import contextlib
import json
import re

from judge import promise, rest
from judge.shell import Shell, blocks


def links_to_repair(cluster, item):
    """The nodes whose replication password the item tells the operator to correct."""
    if item["withheld"]:
        return []
    if item["remedy"] == "resync" or (item["remedy"] == "manual" and re.search("(primary|master)auth", item["title"])):
        return [node for node in cluster.running if node.name in json.dumps(item) and node.setting("masterauth") == "wrong"]
    return []


class Operator:
    def __init__(self, cluster):
        self.done = []  # remedies
        self.objection = None  # of the check that stopped the operator
        self.predictable = True  # whether exactly the plain commands have run, as the audit's prediction assumes
        self._cluster = cluster

    def follow(self, advice, service):
        resorts = []
        concerned = {line: promise.concerned_keys(self._cluster, line) for item in advice for line in promise.last_resorts(item)}
        with contextlib.closing(Shell(self._cluster.path, self._cluster.servers)) as shell:
            for item in advice:
                try:
                    self._follow_item(shell, item)
                    rest.until_no_worse(self._cluster, service)
                except AssertionError as error:
                    raise AssertionError(f"\"{item['title']}\": {error}") from None
                if self.objection:
                    self.predictable = False
                    break
                resorts += promise.last_resorts(item)
        if self.done:
            rest.until_serving(self._cluster, service)
        if not self.objection:
            promise.until_recovered(self._cluster, {key for line in resorts for key in concerned[line]}, resorts)

    def _follow_item(self, shell, item):
        if item["withheld"]:
            assert not (item["commands"] or promise.last_resorts(item) or blocks(item, "run")), "it is withheld, but has commands"
            return
        links = links_to_repair(self._cluster, item)
        if not links and not blocks(item, "run"):
            # The judge cannot do this step, but later items may rely on its checks.
            self.objection = shell.follow({**item, "runbook": blocks(item, "check")})
            return
        if item["conditional"]:
            # A last resort presumes that the nodes that do not answer are gone for good.
            self._cluster.kill_paused()
        if links or item["conditional"]:
            self.predictable = False
        self.objection = shell.follow(item, lambda: [node.repair_link() for node in links])
        if not self.objection:
            self.done.append(item["remedy"])
        for node in self._cluster.running:
            node.refresh_id()
