#!/usr/bin/env python3
"""Writes the manual page of a program from what its --help prints, so that the two cannot differ.

A line that begins with "usage:" is the synopsis. An indented line with a gap of two or more spaces is a term and its description, which
continues on lines that are indented further. Other indented lines stay as they are.
"""

import argparse
import os
import pathlib
import re
import subprocess

PROGRAMS = ("gossamer-backup", "gossamer-reconcile", "gossamer-server", "gossamer-sim")
DOCUMENTATION = "share/doc/gossamer-server"


def roff(text: str) -> str:
    """Escapes what roff would take for a request, an escape, a hyphen or a typographic quote."""
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")
    return "\\&" + text if text.startswith(".") else text


def read_help(command: list[str]) -> tuple[str, list[str]]:
    """Returns the synopsis and all other lines."""
    # With this width, argparse breaks no lines.
    text = subprocess.check_output([*command, "--help"], text=True, env={**os.environ, "COLUMNS": "1000", "NO_COLOR": "1"})
    # The program names the pages of the sources from which it was built.
    text = re.sub(r"/.*/(?=tools/manual/)", f"{DOCUMENTATION}/", text)
    usage = re.search(r"^usage: (.*)\n", text, re.IGNORECASE | re.MULTILINE)
    if not usage:
        raise ValueError(f"{command} --help has no usage line")
    return usage[1], text.replace(usage[0], "").splitlines()


def paragraphs(lines: list[str]) -> list[str]:
    out: list[str] = []
    in_paragraph = False
    for line, following in zip(lines, [*lines[1:], ""]):
        text = line.strip()
        term, *description = re.split(r" {2,}", text, maxsplit=1)
        if not text or text.startswith("{"):  # argparse lists the commands once more, in braces
            in_paragraph = False
        elif not line.startswith(" "):
            out += [roff(text)] if in_paragraph else [".PP", roff(text[0].upper() + text[1:])]
            in_paragraph = True
        elif description or (not line.startswith("   ") and (text.startswith("-") or following.startswith("   "))):
            out += [".TP", f"\\fB{roff(term)}\\fR", *map(roff, description)]
            in_paragraph = False
        elif line.startswith("   "):
            out.append(roff(text))
        else:
            out += [".IP", ".nf", roff(text), ".fi"]
            in_paragraph = False
    # A heading begins a paragraph by itself.
    return out[1:] if out[:1] == [".PP"] else out


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--out", type=pathlib.Path, required=True, help="the page, which is named after the program")
    parser.add_argument("--version", required=True)
    parser.add_argument("--summary", required=True, help="what whatis prints")
    parser.add_argument("--command", action="append", default=[], help="a command of the program that has its own --help")
    parser.add_argument("program", nargs="+", help="the words that start the program")
    arguments = parser.parse_args()
    name = arguments.out.stem
    synopsis, lines = read_help(arguments.program)
    page = [f'.TH {roff(name.upper())} 1 "" "{roff(name)} {arguments.version}" "User Commands"',
            ".SH NAME", roff(f"{name} - {arguments.summary}"), ".SH SYNOPSIS", roff(synopsis), ".SH DESCRIPTION", *paragraphs(lines)]
    if arguments.command:
        page.append(".SH COMMANDS")
    for command in arguments.command:
        synopsis, lines = read_help([*arguments.program, command])
        page += [f".SS {roff(command)}", roff(synopsis), ".PP", *paragraphs(lines)]
    page += [".SH SEE ALSO", ",\n".join(f"\\fB{roff(other)}\\fR(1)" for other in PROGRAMS if other != name), ".PP",
             roff(f"The manual is in {DOCUMENTATION}/site/index.html, or in site/index.html of the archive.")]
    arguments.out.parent.mkdir(parents=True, exist_ok=True)
    arguments.out.write_text("\n".join(page) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
