#!/usr/bin/env python3
"""Builds the manual as a site, and checks its links, its resources, its diagrams and, in Chromium, its search.

Needs the packages that `tools/dev site` installs, and chromium.
"""

import html.parser
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
import urllib.parse

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests/browser"))

import chromium  # noqa: E402


class Document(html.parser.HTMLParser):
    def __init__(self, text):
        super().__init__()
        self.ids, self.links, self.resources = set(), [], []
        self.feed(text)

    def handle_starttag(self, tag, attributes):
        for name, value in attributes:
            if name == "id":
                self.ids.add(value)
            elif name in ("href", "xlink:href", "src", "srcset", "data", "poster"):
                (self.links if tag == "a" else self.resources).append(value)


def problems_of(site):
    """Returns the broken links and the resources that are not in the site. Links to other sites are not fetched."""
    documents, problems = {}, []
    for file in sorted(site.rglob("*")):
        if file.suffix in (".html", ".svg", ".css"):
            text = file.read_text(encoding="utf-8")
            documents[file] = Document(text)
            documents[file].resources += re.findall(r"""(?:\burl\(["']?|@import ["'])([^"')]+)""", text)
    for file, document in documents.items():
        for address in document.links + document.resources:
            url = urllib.parse.urlsplit(address)
            target = (file.parent / urllib.parse.unquote(url.path)).resolve() if url.path else file
            if url.scheme or url.netloc:
                if address in document.resources and url.scheme != "data":
                    problems.append(f"{file.relative_to(site)}: external resource {address}")
            elif not target.is_file() or not target.is_relative_to(site):
                problems.append(f"{file.relative_to(site)}: no file {address}")
            elif url.fragment and urllib.parse.unquote(url.fragment) not in documents[target].ids:
                problems.append(f"{file.relative_to(site)}: no anchor {address}")
    return problems


def build(root, site):
    return subprocess.run([SOURCE / "tools/site/build_site.py", site, "--root", root], capture_output=True, text=True, check=False)


class Manual(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        done = build(SOURCE, cls.site)
        assert done.returncode == 0, done.stderr

    def test_links_work_and_no_resource_is_external(self):
        self.assertEqual(problems_of(self.site), [])

    def test_every_page_is_in_the_navigation(self):
        navigation = Document((self.site / "index.html").read_text(encoding="utf-8").split("<nav ")[1])
        manual = SOURCE / "tools/manual"
        pages = {str(page.relative_to(manual).with_suffix(".html")) for page in manual.glob("*/*.md")}
        self.assertIn("server/runbook.html", pages)
        self.assertLessEqual(pages, set(navigation.links))

    def test_diagrams_are_drawn(self):
        self.assertRegex((self.site / "server/cluster.html").read_text(encoding="utf-8"), r"<text [^>]*>[^<]*PFAIL: ")

    def test_search_works_without_a_server(self):
        with chromium.Page(1280, 800) as page:
            page.open((self.site / "project/core/sync/index.html").as_uri())
            found = page.evaluate("""new Promise((resolve) => {
                const results = document.getElementById('site-results');
                new MutationObserver(() => resolve([...results.querySelectorAll('a')].map((link) => link.href)))
                    .observe(results, {childList: true});
                const input = document.getElementById('site-search');
                input.value = 'Automatic FAILOVER';
                input.dispatchEvent(new Event('input'));
            })""")
            self.assertEqual(found[0], (self.site / "server/cluster.html").as_uri() + "#automatic-failover")
            self.assertEqual(page.problems, [])
            self.assertEqual([url for url in page.requests if not url.startswith((self.site.as_uri(), "data:"))], [])


class Faults(unittest.TestCase):
    """Builds a manual of one page."""

    def build(self, text):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        (root / "tools/manual").mkdir(parents=True)
        (root / "tools/manual/README.md").write_text(f"# Manual\n\n{text}\n", encoding="utf-8")
        (root / "example.yaml").touch()
        self.site = root / "site"
        return build(root, self.site)

    def test_a_missing_anchor_and_an_external_image_are_found(self):
        self.build('[a](#missing) [b](https://example.invalid/) ![c](https://example.invalid/c.png) <a href="d.html">d</a>')
        self.assertEqual(problems_of(self.site), ["index.html: no anchor #missing", "index.html: no file d.html",
                                                  "index.html: external resource https://example.invalid/c.png"])

    def test_a_link_to_a_source_file_becomes_text(self):
        self.build("[A scenario](../../example.yaml)")
        self.assertEqual(problems_of(self.site), [])
        self.assertIn("A scenario</span> (<code>example.yaml</code>)", (self.site / "index.html").read_text(encoding="utf-8"))

    def test_a_missing_page_or_an_unsupported_diagram_fails_the_build(self):
        for text, error in (("[a](missing.md)", "there is no file tools/manual/missing.md"),
                            ("```mermaid\nsequenceDiagram\n```", "unsupported kind of diagram: sequenceDiagram"),
                            ("```mermaid\nflowchart TD\n  a ==> b\n```", "unsupported line in a diagram: a ==> b")):
            done = self.build(text)
            self.assertEqual((done.returncode, done.stderr), (1, f"tools/manual/README.md: {error}\n"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
