#!/usr/bin/env python3
"""What several files define with one name, in one namespace, is one thing.

The linker keeps one of the inline functions, types and templates of a name, whichever comes first. If their bodies differ,
some callers get another's, without a word from compiler or linker. The rule looks at what headers define, and at types that
sources define outside of anonymous namespaces.
"""

import argparse
import re
import sys
from collections.abc import Iterable, Iterator

import common
import sizes

NAMESPACE = re.compile(r"namespace\s*(?:\[\[.*?\]\]\s*)?([\w:]*)\s*$")
TYPE = re.compile(r"\b(?:class|struct|union|enum(?:\s+class|\s+struct)?)\s+(?:\[\[.*?\]\]\s*|alignas\(.*?\)\s*|ABSL_\w+\s+)*([\w:]+)")
FUNCTION = re.compile(r"([~\w:]+|operator\s*[^\s(]+)\s*\((.*)\)[^()]*$", re.DOTALL)


def types_of(parameters: str) -> str:
    """The parameters without their names and default values, as overloads tell them apart."""
    depth, parts = 0, [""]
    for character in parameters:
        depth += (character in "<({") - (character in ">)}")
        if character == "," and depth == 0:
            parts.append("")
        else:
            parts[-1] += character
    types = (re.sub(r"(?<=[\w>&*\s])\b(?!const\b)\w+\s*$", "", part.split("=")[0].strip()) for part in parts)
    return ", ".join("".join(text.split()) for text in types)


def is_inline(head: str) -> bool:
    return bool(re.search(r"\b(?:inline|constexpr|consteval)\b|^\s*template\b", head))


def definitions(path: str, text: str) -> Iterator[tuple[str, int]]:
    """Yields (qualified name, line) of what this file defines and the linker may merge with another file's."""
    code = common.without_directives(common.blanked(text))
    around: list[str] = []
    start = position = 0
    while position < len(code):
        character = code[position]
        if character == "{":
            head = code[start:position]
            namespace = NAMESPACE.search(head)
            if namespace:
                around.append(namespace.group(1))
                start = position + 1
            else:
                if "" not in around:
                    name = name_of(path, head)
                    if name:
                        yield "::".join([*around, name]), code.count("\n", 0, start + len(head) - len(head.lstrip())) + 1
                position = sizes.matching_brace(code, position)
                start = position + 1
        elif character == "}":
            if around:
                around.pop()
            start = position + 1
        elif character == ";":
            start = position + 1
        position += 1


def name_of(path: str, head: str) -> str | None:
    """The name that a definition with this head gives away to the linker; None if it stays in the file."""
    kind = sizes.classify(head)
    if kind == "function":
        match = FUNCTION.search(re.sub(r"\)\s*:(?!:).*$", ")", head, flags=re.DOTALL))
        if not match or not path.endswith(".h") or not is_inline(head) or re.search(r"\bstatic\b", head):
            return None
        return f"{match.group(1)}({types_of(match.group(2))})"
    if "=" in head or re.search(r"\btemplate\s*<\s*>", head):
        return None
    match = TYPE.search(re.sub(r"\btemplate\s*<[^{]*?>\s*(?=class|struct|union)", "", head))
    return match.group(1) if match else None


def check(files: Iterable[tuple[str, str]]) -> common.Findings:
    findings = common.Findings("definitions")
    first: dict[str, tuple[str, int]] = {}
    for path, text in files:
        for name, line in definitions(path, text):
            known = first.setdefault(name, (path, line))
            if known[0] != path:
                findings.add(path, line, "definition", f"{name} is defined in {known[0]}:{known[1]} too, expected another name")
    return findings


def self_test() -> int:
    def found(first: str, second: str, path: str = "tests/b.h") -> bool:
        wrapped = [f"namespace a::b {{\n{text}\n}}\n" for text in (first, second)]
        return bool(check([("tests/a.h", wrapped[0]), (path, wrapped[1])]).items)

    function = "inline Instant At(int64_t ms) { return {ms}; }"
    cases = [
        ("one function, two meanings", found(function, "constexpr Instant At(int64_t seconds) { return {seconds * 1000}; }")),
        ("overloads", not found(function, "inline Instant At(Duration ms) { return {ms}; }")),
        ("a declaration", not found(function, "Instant At(int64_t ms);")),
        ("a function of the source alone", not found(function, function, "tests/b.cc")),
        ("another namespace", not found(function, "namespace c { inline Instant At(int64_t ms) { return {ms}; } }")),
        ("an attribute macro is no name", not found("class ABSL_LOCKABLE A { int a; };", "class ABSL_LOCKABLE B { int b; };")),
        ("two types", found("struct Scale { int a; };", "class Scale final : public Base {\n int b;\n};")),
        ("types of sources", found("struct Scale { int a; };", "struct Scale { int b; };", "tests/b.cc")),
        ("hidden types", not found("struct Scale { int a; };", "namespace {\nstruct Scale { int b; };\n}", "tests/b.cc")),
        ("a type announced", not found("struct Scale { int a; };", "struct Scale;")),
        ("templates", found("template <typename T>\nT Id(T a) { return a; }", "template <typename T>\nT Id(T b) { return b; }")),
        ("specializations", not found("template <>\nstruct hash<A> {};", "template <>\nstruct hash<B> {};")),
        ("values", not found("constexpr Foo kFoo = {1};", "constexpr Foo kBar = {1};")),
    ]
    return common.self_test("definitions", cases)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--root", default=common.default_root())
    parser.add_argument("--self-test", action="store_true")
    arguments = parser.parse_args()
    if arguments.self_test:
        return self_test()
    files = [(path, common.read(arguments.root, path)) for path in common.source_files(arguments.root)]
    return check(files).finish(len(files))


if __name__ == "__main__":
    sys.exit(main())
