"""Judges a history: it must be linearizable, with each transaction as one operation, and show progress after every fault.

usage, in tests/interop: python3 -m durable.checker <history.jsonl>

The checker knows nothing of the server or the simulator, and excuses nothing. Values are unique and lists only grow, so the final read of
a key gives the order of its writes and no search is needed. The time is that of sorting the history.

lost-write       an acknowledged value is not in the final list
stale-read       a read lacks a value that was acknowledged, or returned to another reader, before the read began
dirty-read       a read is not a prefix of the final list: it saw a write that was undone or reordered
not-atomic       only some of a transaction's writes survive, or another client's write came between its commands
failed-write     a value is in the final list although its request got an error
phantom-value    a value was never appended to that key, or is there twice
wrong-length     an append returned a length other than its position in the final list
cycle            no serial order agrees with both the lists and real time, as when a read sees half of a transaction
no-final-read    a key cannot be judged
no-progress      a shard acknowledged no write after a fault, or during a survivable one
"""

import bisect
import collections
import dataclasses
import itertools
import math
import sys
from collections.abc import Iterator

from .history import APPEND, FAILED, OK, READ, History, Operation, load

EXAMPLES = 3
Finding = tuple[str, str]


@dataclasses.dataclass
class Verdict:
    """`anomalies` has a description of each one, by kind."""

    counts: dict[str, int]
    anomalies: dict[str, list[str]]

    def __str__(self) -> str:
        lines = [", ".join(f"{count} {name}" for name, count in self.counts.items())]
        for kind, found in self.anomalies.items():
            lines += [f"{kind}: {len(found)}", *(f"  {text}" for text in found[:EXAMPLES])]
        return "\n".join(lines if self.anomalies else [*lines, "no anomalies"])


def _describe(operation: Operation) -> str:
    steps = "; ".join(f"append {step.value} to {step.key}" if step.action == APPEND else
                      f"read {step.key}" + ("" if step.result is None else f" ({len(step.result)} values)") for step in operation.steps)
    return f"[{operation.invoked_s:.3f} to {operation.completed_s:.3f} s, {operation.client} at {operation.node}: {steps}]"


class _Lists:
    """The final lists, and where each operation falls in them. Operations are named by their index."""

    def __init__(self, operations: list[Operation]) -> None:
        self.operations = operations
        self.final: dict[str, list[int]] = {step.key: step.result for operation in operations
                                            if operation.final and operation.outcome == OK for step in operation.steps}
        self.writer = {(step.key, step.value): i for i, operation in enumerate(operations) for step in operation.writes}
        if len(self.writer) != sum(len(operation.writes) for operation in operations):
            raise ValueError("the history appends a value twice to one key")
        self.position: dict[tuple[str, int | None], int] = {
            (key, value): at for key, values in self.final.items() for at, value in enumerate(values)}
        # For each operation, the commands that agree with the final lists: (key, length before, length after).
        self.spans = [list(self._spans(operation)) for operation in operations]

    def is_prefix(self, key: str, values: list[int]) -> bool:
        return key in self.final and self.final[key][:len(values)] == values

    def writer_at(self, key: str, at: int) -> int | None:
        return self.writer.get((key, self.final[key][at])) if 0 <= at < len(self.final[key]) else None

    def _spans(self, operation: Operation) -> Iterator[tuple[str, int, int]]:
        for step in operation.steps:
            if step.action == APPEND and (at := self.position.get((step.key, step.value))) is not None:
                yield step.key, at, at + 1
            elif step.action == READ and operation.outcome == OK and self.is_prefix(step.key, step.result):
                yield step.key, len(step.result), len(step.result)


def _check_final_lists(lists: _Lists) -> Iterator[Finding]:
    for key in sorted({step.key for operation in lists.operations for step in operation.steps} - lists.final.keys()):
        yield "no-final-read", key
    for key, values in lists.final.items():
        for value, count in collections.Counter(values).items():
            if count > 1 or (key, value) not in lists.writer:
                yield "phantom-value", f"{value} in {key}, {count} times"


def _check_writes(lists: _Lists) -> Iterator[Finding]:
    for operation in lists.operations:
        places = [(step, lists.position.get((step.key, step.value))) for step in operation.writes if step.key in lists.final]
        if len({at is None for _, at in places}) > 1:
            yield "not-atomic", _describe(operation)
        for step, at in places:
            if operation.outcome == OK and at is None:
                yield "lost-write", f"{step.value} of {_describe(operation)}"
            elif operation.outcome == OK and at != step.result - 1:
                yield "wrong-length", f"{step.result} for index {at}: {_describe(operation)}"
            elif operation.outcome == FAILED and at is not None:
                yield "failed-write", f"{operation.error}: {_describe(operation)}"


def _check_isolation(lists: _Lists) -> Iterator[Finding]:
    for operation, spans in zip(lists.operations, lists.spans):
        lengths: dict[str, int] = {}
        for key, before, after in spans:
            if lengths.get(key, before) != before:
                yield "not-atomic", _describe(operation)
            lengths[key] = after


def _check_reads(lists: _Lists) -> Iterator[Finding]:
    # By key: when a client learned that the list had some length.
    learned = collections.defaultdict(list)
    for operation, spans in zip(lists.operations, lists.spans):
        for key, _, length in spans if operation.outcome == OK else ():
            learned[key].append((operation.completed_s, length))
    longest: dict[str, list[int]] = {}
    for key, events in learned.items():
        events.sort()
        longest[key] = [0, *itertools.accumulate((length for _, length in events), max)]
    for operation in lists.operations:
        for step in operation.steps:
            if step.action != READ or operation.outcome != OK or step.key not in lists.final:
                continue
            known = longest[step.key][bisect.bisect_left(learned[step.key], (operation.invoked_s, 0))]
            if not lists.is_prefix(step.key, step.result):
                yield "dirty-read", f"{step.key} in {_describe(operation)}"
            elif len(step.result) < known:
                yield "stale-read", f"{step.key} already had {known} values: {_describe(operation)}"


def _predecessors(lists: _Lists) -> list[set[int]]:
    """What must precede each operation. Further vertices stand for moments, so that real time needs only linearly many edges."""
    count = len(lists.operations)
    completions = sorted((operation.completed_s, i) for i, operation in enumerate(lists.operations) if operation.outcome == OK)
    before: list[set[int]] = [set() for _ in range(count)]
    before += [{i, count + rank - 1} if rank else {i} for rank, (_, i) in enumerate(completions)]
    for i, (operation, spans) in enumerate(zip(lists.operations, lists.spans)):
        if earlier := bisect.bisect_left(completions, (operation.invoked_s, 0)):
            before[i].add(count + earlier - 1)
        for key, first, last in spans:
            if (previous := lists.writer_at(key, first - 1)) is not None and previous != i:
                before[i].add(previous)
            if (following := lists.writer_at(key, last)) is not None and following != i:
                before[following].add(i)
    return before


def _check_order(lists: _Lists) -> Iterator[Finding]:
    """Reports one cycle, if there are any."""
    before = _predecessors(lists)
    done = [False] * len(before)
    for root in range(len(before)):
        # A depth-first search. `path` has the edges that are left for each vertex on the stack.
        path = {} if done[root] else {root: iter(before[root])}
        stack = list(path)
        while stack:
            vertex = next(path[stack[-1]], None)
            if vertex is None:
                done[stack[-1]] = True
                del path[stack.pop()]
            elif vertex in path:
                cycle = [lists.operations[i] for i in reversed(stack[stack.index(vertex):]) if i < len(lists.operations)]
                yield "cycle", f"{len(cycle)} operations: " + " before ".join(map(_describe, cycle[:6]))
                return
            elif not done[vertex]:
                path[vertex] = iter(before[vertex])
                stack.append(vertex)


def _check_progress(history: History) -> Iterator[Finding]:
    writes = collections.defaultdict(list)
    for operation in history.operations:
        if operation.outcome == OK and operation.writes:
            writes[operation.shard].append((operation.invoked_s, operation.completed_s))
    soonest_s: dict[int, list[float]] = {}
    for shard, times in writes.items():
        times.sort()
        soonest_s[shard] = [*itertools.accumulate((completed_s for _, completed_s in reversed(times)), min)][::-1]

    def has_write(shard: int, first_s: float, last_s: float) -> bool:
        at = bisect.bisect_left(writes[shard], (first_s, 0))
        return at < len(writes[shard]) and soonest_s[shard][at] <= last_s

    next_s: dict[int, float] = {}
    for fault in sorted(history.faults, key=lambda fault: -fault.began_s):
        if fault.survivable and not has_write(fault.shard, fault.began_s, fault.ended_s):
            yield "no-progress", f"during {fault}"
        if not has_write(fault.shard, fault.ended_s, next_s.get(fault.shard, math.inf)):
            yield "no-progress", f"after {fault}"
        next_s[fault.shard] = fault.began_s


def _count(history: History) -> dict[str, int]:
    answered = [operation for operation in history.operations if operation.outcome == OK]
    return {
        "faults": len(history.faults),
        "acknowledged writes": sum(len(operation.writes) for operation in answered),
        "reads": sum(len(operation.steps) - len(operation.writes) for operation in answered),
        "transactions": sum(len(operation.steps) > 1 for operation in answered),
        "refused requests": sum(operation.outcome == FAILED for operation in history.operations),
        "unknown outcomes": sum(operation.outcome not in (OK, FAILED) for operation in history.operations),
    }


def check(history: History) -> Verdict:
    """Raises ValueError if the values of the history are not unique."""
    lists = _Lists(history.operations)
    anomalies = collections.defaultdict(list)
    for kind, text in itertools.chain(_check_final_lists(lists), _check_writes(lists), _check_isolation(lists), _check_reads(lists),
                                      _check_order(lists), _check_progress(history)):
        anomalies[kind].append(text)
    return Verdict(_count(history), dict(anomalies))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    verdict = check(load(sys.argv[1]))
    print(verdict)
    sys.exit(1 if verdict.anomalies else 0)
