#!/usr/bin/env python3
"""Whatever a comment names as its source can be opened.

A comment gives its sources after the word SOURCE and a colon, up to the end of the sentence, with semicolons between them:

    core/cluster/PROTOCOL.md 7.2 and 9                   sections of a page that numbers them
    core/README.md, "Guarantees"                         a section of another page
    sim/engine/trace.h                                   a file, from the root or from beside the comment
    Valkey 9.1, networking.c processInlineBuffer()       a program's release, and a file, a function or a setting of it
    https://perfetto.dev/docs; RFC 9293; Holm (1979), "A simple sequentially rejective multiple test procedure"

Words in parentheses may follow each of them.
"""

import argparse
import os
import re
import sys
from collections.abc import Iterator

import common

TREES = common.TREES + ("scenarios",)
SUFFIXES = (".h", ".cc", ".proto", ".py", ".sh", ".cmake", ".txt", ".lua", ".js", ".yaml")

WORD = "SOURCE" + ":"
COMMENT = re.compile(r"(?:^|\s)(//|#|--)\s(?:.*\s)?" + WORD)
SENTENCE_END = re.compile(r"\.(?=\s|$)")
QUOTED = re.compile(r'"[^"]*"')
REMARK = re.compile(r" \([^()]+\)$")

NUMBERS = r"\d+(?:\.\d+)*"
PATH = re.compile(
    rf'(?P<path>[\w./-]+\.\w+)(?: (?P<numbers>{NUMBERS}(?:(?:, | and ){NUMBERS})*)|, "(?P<heading>[^"]+)")?'
)
ELSEWHERE = (
    re.compile(r"https?://[^\s/]+\.[^\s/]+(?:/\S*)?"),
    re.compile(r"RFC \d+"),
    re.compile(r'[A-Z][\w., -]+ \(\d{4}\), "[^"]+"'),
    # A file, a function, or a setting, whose name has a line between its words.
    re.compile(rf"[A-Za-z][\w+-]*(?: [A-Za-z][\w+-]*)? {NUMBERS}, (?:[\w./-]+\.\w+|\w+\(\)|\w+(?:[_-]\w+)+)(?: .*)?"),
)
EXPECTED = "expected a file of the tree, 'page.md 1.2', a URL, or 'Program 1.2, file.c function()'"


def sentence_of(lines: list[str], index: int) -> str:
    """What follows the word in the comment that begins on, or goes through, the line."""
    match = COMMENT.search(lines[index])
    assert match
    marker = match.group(1)
    words = [lines[index][match.end() :]]
    for line in lines[index + 1 :]:
        if not line.strip().startswith(marker):
            break
        words.append(line.strip()[len(marker) :])
    text = " ".join(" ".join(words).split())
    hidden = QUOTED.sub(lambda quoted: "x" * len(quoted.group(0)), text)
    end = SENTENCE_END.search(hidden)
    return text[: end.start()] if end else text


def items_of(sentence: str) -> list[str]:
    """The sources in a sentence, without the remarks behind them."""
    return [REMARK.sub("", item.strip()) for item in sentence.split(";")]


def headings(page: str) -> list[str]:
    """The headings of a Markdown page, without those that are code."""
    text = re.sub(r"^```.*?^```", "", page, flags=re.MULTILINE | re.DOTALL)
    return [line.lstrip("#").strip() for line in text.split("\n") if re.match(r"#+ ", line)]


def problem_of_section(path: str, page: str, numbers: str | None, heading: str | None) -> str | None:
    """What is wrong with a citation of a page that exists; None if nothing is."""
    titles = headings(page)
    known = [match.group(1) for match in (re.match(rf"({NUMBERS})\.? ", title) for title in titles) if match]
    if heading is not None:
        return None if heading in titles else f'{path} has no section "{heading}", expected one of: {"; ".join(titles)}'
    if numbers is None:
        return f"{path} numbers its sections, expected one of them: {', '.join(known)}" if known else None
    for number in re.findall(NUMBERS, numbers):
        if number not in known:
            return f"{path} has no section {number}, expected one of: {', '.join(known) or 'none, it numbers none'}"
    return None


def problem_of(item: str, place: str, root: str) -> str | None:
    """What is wrong with a source that a comment in the file `place` gives; None if nothing is."""
    if any(form.fullmatch(item) for form in ELSEWHERE):
        return None
    match = PATH.fullmatch(item)
    if not match:
        return f"'{item}' is nothing that a reader can open, {EXPECTED}"
    cited = match.group("path")
    for path in (cited, os.path.join(os.path.dirname(place), cited)):
        if not os.path.isfile(os.path.join(root, path)):
            continue
        if path.endswith(".md"):
            return problem_of_section(path, common.read(root, path), match.group("numbers"), match.group("heading"))
        return None if item == cited else f"'{item}': only pages have sections, expected '{cited}'"
    return f"there is no file {cited}, {EXPECTED}"


def check_text(path: str, text: str, root: str, findings: common.Findings) -> None:
    lines = text.split("\n")
    for index, line in enumerate(lines):
        if WORD in line and COMMENT.search(line):
            for item in items_of(sentence_of(lines, index)):
                problem = problem_of(item, path, root)
                if problem:
                    findings.add(path, index + 1, "source", problem)


def files(root: str) -> Iterator[str]:
    for tree in TREES:
        for directory, subdirectories, names in os.walk(os.path.join(root, tree)):
            subdirectories[:] = sorted(d for d in subdirectories if d not in ("build", "corpus", "data", "__pycache__"))
            for name in sorted(names):
                if name.endswith(SUFFIXES):
                    yield os.path.relpath(os.path.join(directory, name), root)


def check_tree(root: str) -> int:
    findings, count = common.Findings("sources"), 0
    for path in files(root):
        count += 1
        check_text(path, common.read(root, path), root, findings)
    return findings.finish(count)


def self_test() -> int:
    root, place = common.default_root(), "tools/lint/common.py"

    def findings_for(text: str) -> list[tuple[str, int, str, str]]:
        findings = common.Findings("sources")
        check_text(place, text.replace("SOURCE ", WORD + " "), root, findings)
        return findings.items

    good = (
        "// SOURCE core/cluster/PROTOCOL.md 7.2.",
        "// Reports. SOURCE core/cluster/PROTOCOL.md\n// 7.2, 7.3 and 9. Thread safety: none.",
        "int x = 0;  // SOURCE core/bus/WIRE.md 1",
        '// SOURCE core/README.md, "Guarantees".',
        "# SOURCE tools/lint/layers.py; layers.py (its table of modules).",
        "-- SOURCE https://perfetto.dev/docs/reference/trace-packet-proto. More.",
        "// SOURCE Valkey 9.1, networking.c processInlineBuffer(); Linux 6.5, tcp_syn_retries.",
        '// SOURCE RFC 9293; Holm (1979), "A procedure. For tests" (ties, continuity).',
        'Log("SOURCE nothing");',
        "// SOURCES of heat.",
    )
    bad = (
        ("// SOURCE bus spec section 7.2.", 1, "can open"),
        ("// SOURCE core/cluster/PROTOCOL.md 99.1.", 1, "no section 99.1"),
        ("// SOURCE core/cluster/PROTOCOL.md 7.2 and 99.", 1, "no section 99,"),
        ("// SOURCE core/cluster/PROTOCOL.md.", 1, "numbers its sections"),
        ("// SOURCE core/README.md 3.", 1, "numbers none"),
        ('// SOURCE core/README.md, "Threats".', 1, 'no section "Threats"'),
        ("\n// Text.\n// SOURCE core/bus/absent.h.", 3, "no file core/bus/absent.h"),
        ("// SOURCE tools/lint/layers.py 3.", 1, "only pages have sections"),
        ("// SOURCE Valkey, networking.c.", 1, "can open"),
        ("// SOURCE Valkey 9.1.", 1, "can open"),
        ("// SOURCE layers.py; the releases themselves.", 1, "the releases themselves"),
        ("// SOURCE the\n// logs of servers. More.", 1, "'the logs of servers'"),
        ("// Text.\n// SOURCE ", 2, "can open"),
    )
    cases = [(f"{text!r} must pass", not findings_for(text)) for text in good]
    for text, line, message in bad:
        found = findings_for(text)
        cases.append((f"{text!r} must fail", len(found) == 1 and found[0][1] == line and message in found[0][3]))
    return common.self_test("sources", cases)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--root", default=common.default_root())
    parser.add_argument("--self-test", action="store_true")
    arguments = parser.parse_args()
    return self_test() if arguments.self_test else check_tree(arguments.root)


if __name__ == "__main__":
    sys.exit(main())
