"""What clients asked and saw, and the faults that hit meanwhile. A history is saved as one JSON object per line.

Every key holds a list, and every value is appended only once. Times are seconds on one monotonic clock.
"""

import dataclasses
import json
from typing import Any, NamedTuple

# Outcomes: the reply arrived; an error said that the request had not run; no reply arrived, so it may run at any later time.
OK, FAILED, UNKNOWN = "ok", "failed", "unknown"
APPEND, READ = "append", "read"


class Step(NamedTuple):
    """One command. `result` is the new length after an append, the list for a read, and None without a reply."""

    action: str
    key: str
    value: int | None = None
    result: Any = None


@dataclasses.dataclass
class Operation:
    """A command, a transaction or a script. A `final` one reads what is left after all others have ended."""

    client: str
    shard: int
    invoked_s: float
    completed_s: float
    outcome: str
    steps: list[Step]
    node: str = ""
    error: str = ""
    final: bool = False

    @property
    def writes(self) -> list[Step]:
        return [step for step in self.steps if step.action == APPEND]


@dataclasses.dataclass
class Fault:
    """With `survivable`, the shard must acknowledge a write while the fault lasts, and not only afterwards."""

    kind: str
    shard: int
    began_s: float
    ended_s: float
    survivable: bool = False
    node: str = ""


@dataclasses.dataclass
class History:
    """Any thread may append to the lists."""

    operations: list[Operation] = dataclasses.field(default_factory=list)
    faults: list[Fault] = dataclasses.field(default_factory=list)

    def save(self, path: str) -> None:
        with open(path, "w", encoding="utf-8") as file:
            for entry in (*self.faults, *self.operations):
                print(json.dumps(vars(entry), separators=(",", ":")), file=file)


def load(path: str) -> History:
    history = History()
    with open(path, encoding="utf-8") as file:
        for fields in map(json.loads, file):
            if "kind" in fields:
                history.faults.append(Fault(**fields))
            else:
                fields["steps"] = [Step(*step) for step in fields["steps"]]
                history.operations.append(Operation(**fields))
    return history
