#!/usr/bin/env python3
"""What can be said of the Helm chart without Helm: values, schema and manual agree, and its plain files can be read."""

import glob
import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

import jsonschema
import yaml

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
CHART = os.path.join(ROOT, "tools", "kubernetes", "chart")


def read(*path):
    with open(os.path.join(CHART, *path), encoding="utf-8") as file:
        return file.read()


def leaves(values, before=""):
    """The dotted names of all values."""
    for name, value in values.items():
        if isinstance(value, dict) and value:
            yield from leaves(value, f"{before}{name}.")
        else:
            yield before + name


class Chart(unittest.TestCase):
    def setUp(self):
        self.values = yaml.safe_load(read("values.yaml"))
        self.schema = json.loads(read("values.schema.json"))

    def test_defaults_follow_the_schema(self):
        jsonschema.Draft7Validator.check_schema(self.schema)
        jsonschema.validate(self.values, self.schema)

    def test_values_of_every_release_follow_the_schema(self):
        paths = sorted(glob.glob(os.path.join(ROOT, "tests/released/*/stored/values.yaml")))
        self.assertTrue(paths)
        for path in paths:
            with self.subTest(path):
                jsonschema.validate(yaml.safe_load(read(path)), self.schema)

    def test_schema_refuses(self):
        for change in ({"shards": 2}, {"shard": 3}, {"memory": "2 GB"}, {"persistence": {"mode": "disk"}},
                       {"placement": {"zones": "Hard"}}, {"join": "10.0.0.7"}, {"rollout": {"order": "any"}},
                       {"networkPolicy": {"enabled": "false"}}, {"ipFamilies": ["IPv6", "IPv6"]}, {"unhealthyPodEvictionPolicy": "Always"},
                       {"auth": {"enabled": False, "usersSecret": "users"}}, {"syncReplication": {"enabled": "yes"}},
                       {"syncReplication": {"witnesses": 0}}, {"syncReplication": {"reads": "any"}}, {"userId": 0}, {"cpuLimit": "two"}):
            with self.subTest(change), self.assertRaises(jsonschema.ValidationError):
                jsonschema.validate(change, self.schema)

    def test_no_revision_lacks_the_shards_that_a_rollback_may_delete(self):
        least = re.search(r'define "gossamer.leastShards" -}}\n(\d+)\n', read("templates", "_helpers.tpl"))[1]
        self.assertEqual(int(least), self.schema["properties"]["shards"]["minimum"])

    def test_manual_names_every_value(self):
        manual = read("../../manual/server/kubernetes_values.md")
        named = set(re.findall(r"^\| `([\w.]+)` \|", manual, re.MULTILINE))
        self.assertEqual(named, set(leaves(self.values)))

    def test_templates_use_every_value(self):
        used = set(re.findall(r"\.Values\.([\w.]+)", "".join(read("templates", name) for name in os.listdir(f"{CHART}/templates"))))
        # A template may hold a part of the values in a variable.
        used |= {f"placement.{name}" for name in re.findall(r"\$place\.(\w+)", read("templates", "_placement.tpl"))}
        used |= {f"syncReplication.{name}" for name in re.findall(r"(?:\$sync|default dict\))\.(\w+)", read("templates", "_helpers.tpl"))}
        self.assertEqual(set(leaves(self.values)) - used, set())

    def test_scripts_are_shell(self):
        scripts = glob.glob(f"{CHART}/*/*.sh")
        self.assertTrue(scripts)
        for script in scripts:
            subprocess.run(["sh", "-n", script], check=True)

    def test_the_image_replaces_only_an_image(self):
        for files in (["notes.txt"], ["index.json"], ["oci-layout", "index.json", "notes.txt"]):
            with self.subTest(files), tempfile.TemporaryDirectory() as folder:
                for name in files:
                    pathlib.Path(folder, name).touch()
                done = subprocess.run([f"{CHART}/../image", "--out", folder, "server.deb"], capture_output=True, text=True, check=False)
                self.assertIn(f"{files[-1]}, which is not part of an image", done.stderr)
                self.assertCountEqual(os.listdir(folder), files)

    def test_monitoring_files_can_be_read(self):
        rules = [rule for group in yaml.safe_load(read("monitoring", "alerts.yaml"))["groups"] for rule in group["rules"]]
        panels = json.loads(read("monitoring", "dashboard.json"))["panels"]
        expressions = [rule["expr"] for rule in rules] + [target["expr"] for panel in panels for target in panel["targets"]]
        for expression in expressions:
            # Every metric is asked of this release's pods only.
            self.assertEqual(re.findall(r"redis_\w+(?!\w|\{PODS)", expression), [], expression)


if __name__ == "__main__":
    unittest.main(verbosity=2)
