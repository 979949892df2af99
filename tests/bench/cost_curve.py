#!/usr/bin/env python3
"""Time and memory of gossamer-sim by the size of the cluster, calm and in a storm: a table in Markdown, and a picture.

Each size of cost_curve.yaml runs twice, in a process of its own: until just before the kill, and to its end.
Both figures include building the cluster.
"""

import argparse
import dataclasses
import json
import math
import pathlib
import subprocess
import sys

SCENARIO = pathlib.Path(__file__).with_suffix(".yaml")
SIZES = (100, 200, 500, 1000, 2000, 5000, 10000)
KINDS = {"calm": ("#1f77b4", ["--stop-at", "9999ms"]), "storm": ("#d62728", [])}
INCONCLUSIVE = 3
PANEL_WIDTH, PANEL_HEIGHT, MARGIN = 300, 220, 55


@dataclasses.dataclass(frozen=True)
class Cost:
    virtual_s: float
    wall_s: float
    memory_mib: float


def measure(program: str, nodes: int, words: list[str]) -> Cost:
    done = subprocess.run([program, "run", str(SCENARIO), "--cell", f"nodes={nodes}", "--json", "--quiet", *words],
                          capture_output=True, text=True, check=False)
    if done.returncode not in (0, INCONCLUSIVE):
        sys.exit(f"{nodes} nodes: gossamer-sim ended with {done.returncode}\n{done.stderr}")
    report = json.loads(done.stdout)
    return Cost(report["virtual_us"] / 1e6, report["wall_us"] / 1e6, report["peak_rss_bytes"] / 2**20)


def three_digits(value: float) -> str:
    return f"{value:,.{max(0, 2 - math.floor(math.log10(value)))}f}"


def row(nodes: int, costs: dict[str, Cost]) -> str:
    cells = [f"{three_digits(cost.wall_s)} s | {three_digits(cost.virtual_s / cost.wall_s)} | {cost.memory_mib:,.0f} MiB"
             for cost in costs.values()]
    return f"| {nodes:,} | {' | '.join(cells)} |"


def panel(left: int, title: str, series: dict[str, dict[int, float]]) -> list[str]:
    """Both axes are logarithmic, and end at powers of ten."""
    def decades(values: list[float]) -> range:
        least = math.floor(math.log10(min(values)))
        return range(least, max(math.ceil(math.log10(max(values))), least + 1) + 1)

    across = decades([nodes for points in series.values() for nodes in points])
    up = decades([value for points in series.values() for value in points.values()])

    def x(nodes: float) -> float:
        return round(left + PANEL_WIDTH * (math.log10(nodes) - across[0]) / (len(across) - 1), 1)

    def y(value: float) -> float:
        return round(30 + PANEL_HEIGHT * (up[-1] - math.log10(value)) / (len(up) - 1), 1)

    parts = [f'<text x="{left}" y="18" font-weight="bold">{title}</text>']
    for value in (10.0**power for power in up):
        parts.append(f'<path d="M{left} {y(value)}h{PANEL_WIDTH}" stroke="#ddd"/>'
                     f'<text x="{left - 6}" y="{y(value) + 4}" text-anchor="end">{value:,g}</text>')
    for nodes in (10**power for power in across):
        parts.append(f'<path d="M{x(nodes)} 30v{PANEL_HEIGHT}" stroke="#ddd"/>'
                     f'<text x="{x(nodes)}" y="{PANEL_HEIGHT + 48}" text-anchor="middle">{nodes:,} nodes</text>')
    for place, (kind, points) in enumerate(series.items()):
        colour = KINDS[kind][0]
        line = " ".join(f"{x(nodes)},{y(value)}" for nodes, value in points.items())
        parts.append(f'<polyline points="{line}" fill="none" stroke="{colour}" stroke-width="2"/>'
                     f'<text x="{left + 10}" y="{64 - 16 * place}" fill="{colour}">{kind}</text>')
        parts += [f'<circle cx="{x(nodes)}" cy="{y(value)}" r="3" fill="{colour}"/>' for nodes, value in points.items()]
    return parts


def picture(costs: dict[int, dict[str, Cost]]) -> str:
    times = {kind: {nodes: of[kind].wall_s / of[kind].virtual_s for nodes, of in costs.items()} for kind in KINDS}
    memory = {kind: {nodes: of[kind].memory_mib for nodes, of in costs.items()} for kind in KINDS}
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{2 * PANEL_WIDTH + 4 * MARGIN}" height="{PANEL_HEIGHT + 60}" '
        'font-family="sans-serif" font-size="12"><rect width="100%" height="100%" fill="white"/>',
        *panel(MARGIN, "seconds for a virtual second", times),
        *panel(PANEL_WIDTH + 3 * MARGIN, "peak memory, MiB", memory), "</svg>\n"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="gossamer-sim")
    parser.add_argument("--max-nodes", type=int, default=SIZES[-1], help="10,000 nodes need 14 GiB")
    parser.add_argument("--picture", type=pathlib.Path, help="an SVG file, written anew after each size")
    options = parser.parse_args()
    print("| nodes | calm | times real time | memory | storm | times real time | memory |\n" + "|---" * 7 + "|")
    costs = {}
    for nodes in (size for size in SIZES if size <= options.max_nodes):
        costs[nodes] = {kind: measure(options.program, nodes, words) for kind, (_, words) in KINDS.items()}
        print(row(nodes, costs[nodes]), flush=True)
        if options.picture:
            options.picture.write_text(picture(costs), encoding="utf-8")


if __name__ == "__main__":
    main()
