#!/usr/bin/env python3
"""Records the C++ API of a release for tests/released/api_test.py. Needs Debian's python3-clang.

    tools/api/record_api.py PREFIX/include/gossamer tests/released/RELEASE

Reads RELEASE/headers.txt and writes RELEASE/api.tsv.xz. Each row has a header, a name that it declares, and a C++ statement that
uses the name. tests/released/api_uses.h defines the helpers in those statements.
"""

import argparse
import importlib
import lzma
import os
import pathlib
import re
import sys
from collections.abc import Iterator
from typing import Any

# The bindings have no type annotations, and only this tool needs them.
cindex = importlib.import_module("clang.cindex")
Cursor = Any
Uses = Iterator[tuple[str, str]]

HEADER_LIST = pathlib.Path(__file__).resolve().parents[1] / "cmake/installed_headers.txt"
CLASSES = ("CLASS_DECL", "STRUCT_DECL", "UNION_DECL")
FUNCTIONS = ("FUNCTION_DECL", "CXX_METHOD", "CONSTRUCTOR", "CONVERSION_FUNCTION")
TEMPLATES = ("CLASS_TEMPLATE", "FUNCTION_TEMPLATE", "TYPE_ALIAS_TEMPLATE_DECL")


def kind(cursor: Cursor) -> str:
    try:
        return str(cursor.kind.name)
    except ValueError:  # the bindings lack some kinds of C++20
        return ""


def children(cursor: Cursor, *kinds: str) -> list[Cursor]:
    return [child for child in cursor.get_children() if kind(child) in kinds]


def is_public(cursor: Cursor) -> bool:
    return cursor.access_specifier.name not in ("PRIVATE", "PROTECTED")


def full_name(cursor: Cursor) -> str:
    parent = cursor.semantic_parent
    scope = "" if kind(parent) == "TRANSLATION_UNIT" else full_name(parent)
    return "::".join(filter(None, (scope, cursor.spelling)))


def spell(clang_type: Any) -> str:
    """Spells a type without aliases, so that changing an alias changes the API."""
    canonical = str(clang_type.get_canonical().spelling)
    if "std::bitset" in canonical and "gossamer::" in clang_type.spelling:
        return str(clang_type.spelling)  # a set of enumerators grows with its enum
    return canonical.replace(str(2**64 - 1), "std::dynamic_extent")


def value(type_name: str) -> str:
    return f"Any<{type_name}>()"


def initializer(type_name: str) -> str:
    if re.fullmatch("[a-z ]+", type_name):
        return f"Exactly<{type_name.removeprefix('const ')}>()"
    is_table = type_name.endswith("]") or type_name.startswith("std::array<")  # its length may grow
    return "{}" if is_table else value(type_name)


def typed(expression: str, clang_type: Any) -> str:
    type_name = spell(clang_type)
    if type_name in ("void", "auto") or re.search(r"\(lambda|\(unnamed|__gnu_cxx|std::_|std::bitset|_internal::", type_name):
        return f"(void){expression};"
    return f"USE(({expression}), {type_name});"


def function_uses(function: Cursor) -> Iterator[str]:
    """Yields a call with all arguments, and one without the optional ones."""
    if function.availability.name == "NOT_AVAILABLE":
        return
    result = function.result_type.get_canonical()
    owned = result.get_template_argument_type(0) if re.fullmatch("std::unique_ptr<.*>", result.spelling) else result
    if owned.kind.name == "RECORD" and owned.get_declaration().get_definition() is None and "<" not in owned.spelling:
        yield f"auto address = &{full_name(function)}; Keep(&address);"  # a call would have to destroy an incomplete type
        return
    callee, owner = full_name(function), function.semantic_parent
    if kind(function) == "CONSTRUCTOR":
        if owner.is_abstract_record():
            return
        callee = f"::new ({full_name(owner)})"
    elif kind(function) == "FUNCTION_DECL":
        if kind(function.lexical_parent) in CLASSES:
            callee = function.spelling  # only argument-dependent lookup finds a friend
    elif not function.is_static_method():
        const = "const " if function.is_const_method() else ""
        reference = "&&" if function.type.get_ref_qualifier().name == "RVALUE" else "&"
        member = f"operator {spell(function.result_type)}" if kind(function) == "CONVERSION_FUNCTION" else function.spelling
        callee = f"{value(const + full_name(owner) + reference)}.{member}"
    arguments = [value(spell(argument)) for argument in function.type.argument_types()]
    optional = sum(any(token.spelling == "=" for token in parameter.get_tokens()) for parameter in function.get_arguments())
    for count in sorted({len(arguments) - optional, len(arguments)}):
        yield typed(f"{callee}({', '.join(arguments[:count])})", function.result_type)


def virtual_methods(record: Cursor) -> dict[str, bool]:
    """Maps the declaration of each overridable method, inherited or not, to whether it is pure."""
    methods: dict[str, bool] = {}
    for base in children(record, "CXX_BASE_SPECIFIER"):
        methods |= virtual_methods(base.type.get_canonical().get_declaration())
    for method in children(record, "CXX_METHOD"):
        if method.is_virtual_method():
            parameters = ", ".join(map(spell, method.type.argument_types()))
            const = " const" if method.is_const_method() else ""
            declaration = f"{spell(method.result_type)} {method.spelling}({parameters}){const}"
            methods[declaration] = method.is_pure_virtual_method()
            if children(method, "CXX_FINAL_ATTR"):
                del methods[declaration]
    return methods


def class_uses(record: Cursor) -> Uses:
    name = full_name(record)
    yield name, f"(void)sizeof({name});"
    bases, fields = children(record, "CXX_BASE_SPECIFIER"), children(record, "FIELD_DECL")
    for base in filter(is_public, bases):
        yield name, f"static_assert(std::is_convertible_v<{name}*, {spell(base.type)}*>);"
    methods = virtual_methods(record)
    if methods and not children(record, "CXX_FINAL_ATTR"):
        for chosen in (list(methods), [method for method, pure in methods.items() if pure]):
            overrides = "".join(f"{method} override {{ std::abort(); }} " for method in chosen)
            yield name, f"struct Derived : {name} {{ {overrides}}}; static_assert(!std::is_abstract_v<Derived>);"
    aggregate = kind(record) != "UNION_DECL" and not (methods or bases or children(record, "CONSTRUCTOR"))
    if aggregate and fields and all(map(is_public, fields)):
        values = ", ".join(initializer(spell(field.type)) for field in fields)
        yield f"{name} (order)", f"using T = {name}; (void)sizeof(T{{{values}}});"
        if not any(field.is_bitfield() for field in fields):
            # The initializer alone misses a new field whose type is like its neighbors'.
            copy = "".join(f"decltype(T::{field.spelling}) {field.spelling}; " for field in fields)
            offsets = " && ".join(f"offsetof(T, {field.spelling}) == offsetof(Copy, {field.spelling})" for field in fields)
            yield f"{name} (order)", f"using T = {name}; struct Copy {{ {copy}}}; static_assert({offsets});"
    for member in record.get_children():
        if kind(member) == "FRIEND_DECL":
            for friend in children(member, "FUNCTION_DECL"):
                yield from uses(friend)
        elif is_public(member):
            yield from uses(member)


def uses(cursor: Cursor) -> Uses:
    what = kind(cursor)
    if not what or not cursor.kind.is_declaration() or not cursor.spelling:
        return
    name, owner = full_name(cursor), cursor.semantic_parent
    if what in CLASSES and cursor.is_definition() and "<" not in cursor.displayname:
        yield from class_uses(cursor)
    elif what in FUNCTIONS:
        yield from ((name, call) for call in function_uses(cursor))
    elif what == "DESTRUCTOR":
        yield name, f"std::destroy_at({value(full_name(owner) + '*')});"
    elif what == "FIELD_DECL":
        yield name, typed(f"{value(full_name(owner) + '&')}.{cursor.spelling}", cursor.type)
    elif what == "VAR_DECL":
        yield name, f"{typed(name, cursor.type)} Keep(&{name});"
    elif what in ("TYPE_ALIAS_DECL", "TYPEDEF_DECL"):
        yield name, typed(value(name + "&"), cursor.underlying_typedef_type)
    elif what == "ENUM_DECL":
        for enumerator in children(cursor, "ENUM_CONSTANT_DECL"):
            constant = full_name(enumerator)
            yield constant, f"(void){constant};"
            yield f"{name} (values)", f"static_assert({constant} == {name}({enumerator.enum_value}));"
    elif what in (*TEMPLATES, "USING_DECLARATION") and kind(owner) == "NAMESPACE":
        yield name, f"using {name};"
    elif what in TEMPLATES and not children(owner, "CXX_FINAL_ATTR"):
        if all(is_public(other) for other in owner.get_children() if other.spelling == cursor.spelling):
            yield name, f"struct Derived : {full_name(owner)} {{ using {name}; }};"


def declarations(scope: Cursor) -> Iterator[Cursor]:
    for child in scope.get_children():
        if kind(child) == "NAMESPACE":
            if full_name(child).startswith("gossamer") and child.spelling != "compat":
                yield from declarations(child)
        elif kind(scope) == "NAMESPACE" and is_public(child):
            if kind(child) in CLASSES or (child.semantic_parent is not None and kind(child.semantic_parent) == "NAMESPACE"):
                yield child


def elaborate_hidden_classes(text: str, declared: list[Cursor]) -> str:
    """Adds `struct` where a class is meant and a function has the same name."""
    classes = {full_name(cursor) for cursor in declared if kind(cursor) in CLASSES}
    for name in classes & {full_name(cursor) for cursor in declared if kind(cursor) == "FUNCTION_DECL"}:
        text = re.sub(rf"(?<!: ){name}(?![\w(:])", f"struct {name}", text)
    return text


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("include", type=pathlib.Path, help="the installed headers of the release")
    parser.add_argument("release", type=pathlib.Path, help="its directory in tests/released")
    arguments = parser.parse_args()
    internal = re.findall(r"^(\S+) internal$", HEADER_LIST.read_text(), re.MULTILINE)
    headers = set((arguments.release / "headers.txt").read_text().split()).difference(internal)
    # In 0.1.0, sim/report/svg.h compiles only before sim/engine/draw.h.
    source = "".join(f'#include "{header}"\n' for header in sorted(headers, reverse=True))
    path = str(arguments.include / "api.cc")
    unit = cindex.Index.create().parse(path, ["-std=c++20", "-w", f"-I{arguments.include}"], [(path, source)])
    if unit.diagnostics:
        sys.exit("\n".join(map(str, unit.diagnostics)))
    rows: set[str] = set()
    declared = list(declarations(unit.cursor))
    for declaration in declared:
        header = os.path.relpath(declaration.location.file.name, arguments.include)
        if header in headers:
            rows.update(f"{header}\t{name.removeprefix('gossamer::')}\t{statement}\n" for name, statement in uses(declaration))
    text = elaborate_hidden_classes("".join(sorted(rows)), declared)
    (arguments.release / "api.tsv.xz").write_bytes(lzma.compress(text.encode()))
    print(f"{arguments.release}: {len(rows)} uses")
    return 0


if __name__ == "__main__":
    sys.exit(main())
