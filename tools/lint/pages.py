#!/usr/bin/env python3
"""Every Markdown page renders with intact tables, has working links, and can be reached from README.md.

The pages are parsed with markdown-it, which follows the same rules for tables as GitHub. Links to other sites are not fetched.
"""

import argparse
import os
import posixpath
import re
import sys
import tempfile
import urllib.parse
from collections.abc import Iterator
from dataclasses import dataclass, field

import common

DEBIAN = "/usr/bin/python3"  # python3-markdown-it belongs to this interpreter

try:
    import markdown_it
except ImportError:
    if sys.executable == DEBIAN or not os.path.exists(DEBIAN):
        print("pages: skipped, python3-markdown-it is not installed")
        sys.exit(77)
    os.execv(DEBIAN, [DEBIAN, *sys.argv])

TREES = common.TREES + ("scenarios", "third_party")
START = "README.md"
# Pages that describe test data next to them, and need no link.
UNLISTED = ("tests/golden/",)
CELL_BORDER = re.compile(r"(?<!\\)\|")


@dataclass
class Page:
    anchors: set[str] = field(default_factory=set)
    links: list[tuple[int, str]] = field(default_factory=list)  # line and target


def pages(root: str) -> Iterator[str]:
    yield from sorted(name for name in os.listdir(root) if name.endswith(".md"))
    for tree in TREES:
        for directory, subdirectories, names in os.walk(os.path.join(root, tree)):
            subdirectories[:] = sorted(d for d in subdirectories if d not in ("build", "corpus", "node_modules"))
            yield from (os.path.relpath(os.path.join(directory, name), root) for name in sorted(names) if name.endswith(".md"))


def anchor_of(title: str, taken: set[str]) -> str:
    """The anchor that GitHub generates for a heading."""
    anchor = base = re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")
    repeats = 0
    while anchor in taken:
        repeats += 1
        anchor = f"{base}-{repeats}"
    return anchor


def cell_count(row: str) -> int:
    return len(CELL_BORDER.split(re.sub(r"^\||(?<!\\)\|$", "", row.strip())))


def parse(path: str, text: str, findings: common.Findings) -> Page:
    """Returns the anchors and links of a page, and reports its broken tables."""
    page, lines, line = Page(), text.split("\n"), 1
    tokens = markdown_it.MarkdownIt("commonmark").enable("table").parse(text)
    for index, token in enumerate(tokens):
        if token.map:
            line = token.map[0] + 1
        if token.type == "table_open" and token.map:
            first, end = token.map
            if first > 0 and lines[first - 1].strip() and not lines[first - 1].startswith(("#", "<!--")):
                findings.add(path, line, "table", "a table needs a blank line before it")
            columns = cell_count(lines[first])
            for row in range(first + 2, end):
                if cell_count(lines[row]) != columns:
                    findings.add(path, row + 1, "table", f"{cell_count(lines[row])} cells in a table with {columns} columns")
        if token.type != "inline":
            continue
        children, parent = token.children or [], tokens[index - 1].type
        if parent == "heading_open":
            title = "".join(child.content for child in children if child.type in ("text", "code_inline"))
            page.anchors.add(anchor_of(title, page.anchors))
        if parent == "paragraph_open" and re.search(r"^\|.*\|$", token.content, re.MULTILINE):
            findings.add(path, line, "table", "these rows render as a paragraph, not as a table")
        for child in children:
            if child.type in ("link_open", "image"):
                page.links.append((line, str(child.attrGet("href") or child.attrGet("src"))))
            elif child.type == "text" and re.search(r"\]\(|\]\[\w+\]", child.content):
                findings.add(path, line, "link", "this link renders as plain text")
    return page


def check_links(root: str, parsed: dict[str, Page], findings: common.Findings) -> dict[str, set[str]]:
    """Reports broken links, and returns the pages to which each page links."""
    linked: dict[str, set[str]] = {path: set() for path in parsed}
    for path, page in parsed.items():
        for line, link in page.links:
            url = urllib.parse.urlsplit(link)
            if url.scheme:
                continue
            target = posixpath.normpath(posixpath.join(posixpath.dirname(path), urllib.parse.unquote(url.path))) if url.path else path
            if not os.path.exists(os.path.join(root, target)):
                findings.add(path, line, "link", f"{link}: there is no file {target}")
            elif target in parsed:
                linked[path].add(target)
                if url.fragment and urllib.parse.unquote(url.fragment) not in parsed[target].anchors:
                    findings.add(path, line, "anchor", f"{link}: {target} has no such heading")
    return linked


def check_tree(root: str, findings: common.Findings) -> int:
    """Checks all pages, and returns their number."""
    parsed = {path: parse(path, common.read(root, path), findings) for path in pages(root)}
    linked = check_links(root, parsed, findings)
    reached, pending = {START}, [START]
    while pending:
        new = linked[pending.pop()] - reached
        reached |= new
        pending += new
    for path in parsed.keys() - reached:
        if not path.startswith(UNLISTED):
            findings.add(path, 1, "unreachable", f"no chain of links leads here from {START}")
    return len(parsed)


def self_test() -> int:
    def rules_for(readme: str) -> set[str]:
        findings = common.Findings("pages")
        with tempfile.TemporaryDirectory() as root:
            os.mkdir(os.path.join(root, "core"))
            for path, text in ((START, readme), ("core/A.md", "# A\n\n## 1.2 The `cron`, again?\n\n## A\n\n[up](../README.md)\n")):
                with open(os.path.join(root, path), "w", encoding="utf-8") as file:
                    file.write(text)
            check_tree(root, findings)
        return findings.rules()

    link, table = "[a](core/A.md)\n\n", "| a | b |\n|---|---|\n"
    cases: tuple[tuple[str, set[str]], ...] = (
        (link + table + "| 1 | `x\\|y` |\n| | 2 |\n", set()),
        ("[a](core/A.md#12-the-cron-again) [b](core/A.md#a-1) [c](core) [d](https://example.com/x.md#y)\n", set()),
        (link + "```\n| a |\n[x](missing.md)\n```\n", set()),
        (link + table + "| 1 |\n", {"table"}),
        (link + table + "| 1 | `x|y` |\n", {"table"}),
        (link + table + "| 1 | 2 |\nA sentence.\n", {"table"}),
        (link + "- An item.\n" + table + "| 1 | 2 |\n", {"table"}),
        (link + "| a | b |\n|---|\n| 1 | 2 |\n", {"table"}),
        (link + "[b](core/B.md)\n", {"link"}),
        (link + "![b](missing.png)\n", {"link"}),
        (link + "[b][undefined]\n", {"link"}),
        (link + table + "| [b](core/A.md#b) | 2 |\n", {"anchor"}),
        (link + "[b](#b)\n", {"anchor"}),
        ("No link.\n", {"unreachable"}),
    )
    return common.self_test("pages", [(repr(text), rules_for(text) == rules) for text, rules in cases])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", default=common.default_root())
    parser.add_argument("--self-test", action="store_true")
    arguments = parser.parse_args()
    if arguments.self_test:
        return self_test()
    findings = common.Findings("pages")
    return findings.finish(check_tree(arguments.root, findings))


if __name__ == "__main__":
    sys.exit(main())
