"""Draws Mermaid flowcharts with Graphviz, because Debian 12 has no package of Mermaid.

A diagram begins with `flowchart TD` or `flowchart LR`. Each further line is one node or one edge, in one of these forms:

    a["box"]    a(["rounded"])    a{{"hexagon"}}    a --> b    a -->|"label"| b    a -.->|"dashed"| b
"""

import re
import subprocess
import textwrap

DIRECTIONS = {"flowchart TD": "TB", "flowchart LR": "LR"}
SHAPES = {("[", "]"): "shape=box", ("([", "])"): 'shape=box, style="rounded"', ("{{", "}}"): "shape=hexagon"}
NODE = re.compile(r'(\w+)([\[({]+)"([^"\\<]+)"([\])}]+)')
EDGE = re.compile(r'(\w+) (-->|-\.->)(?:\|"([^"\\<]+)"\|)? (\w+)')
STYLE = """graph [bgcolor=transparent, nodesep=0.4, ranksep=0.25]
node [fontname=Helvetica, fontsize=11, height=0.35, margin="0.2,0.07"]
edge [fontname=Helvetica, fontsize=10, arrowsize=0.7]"""


def wrapped(label: str, width: int) -> str:
    return "\\n".join(f"  {line}  " for line in textwrap.wrap(label, width))


def to_dot(mermaid: str) -> str:
    """Raises ValueError for a line that has none of the supported forms."""
    header, *lines = [line.strip() for line in mermaid.strip().split("\n")]
    if header not in DIRECTIONS:
        raise ValueError(f"unsupported kind of diagram: {header}")
    statements = [f"rankdir={DIRECTIONS[header]}", STYLE]
    for line in filter(None, lines):
        if (node := NODE.fullmatch(line)) and (node[2], node[4]) in SHAPES:
            statements.append(f'"{node[1]}" [label="{wrapped(node[3], 60)}", {SHAPES[node[2], node[4]]}]')
        elif edge := EDGE.fullmatch(line):
            label = f', label="{wrapped(edge[3], 24)}"' if edge[3] else ""
            statements.append(f'"{edge[1]}" -> "{edge[4]}" [style={"solid" if edge[2] == "-->" else "dashed"}{label}]')
        else:
            raise ValueError(f"unsupported line in a diagram: {line}")
    return "digraph {\n" + "\n".join(statements) + "\n}\n"


def to_svg(mermaid: str) -> str:
    """Returns an element for use inside an HTML page."""
    svg = subprocess.run(["dot", "-Tsvg"], input=to_dot(mermaid), stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
    # Graphviz numbers its IDs from 1, so they would collide between the diagrams of a page.
    return re.sub(r' id="\w+"|<!--.*?-->|<title>.*?</title>', "", svg[svg.index("<svg") :])
