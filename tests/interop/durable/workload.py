"""Cluster clients that append to lists and read them, and record every request in a history. No request is sent twice."""

import contextlib
import dataclasses
import itertools
import random
import threading
import time

from servers import Client, Reply, request, until

from .history import APPEND, FAILED, OK, READ, UNKNOWN, History, Operation, Step

KEYS = 3
# A shard's clients then move on to fresh keys, so that reads stay short.
WRITES_PER_GENERATION = 90
SCRIPT = """local results = {}
for i, key in ipairs(KEYS) do
  results[i] = ARGV[i] == '' and redis.call('LRANGE', key, 0, -1) or redis.call('RPUSH', key, ARGV[i])
end
return results"""


@dataclasses.dataclass(frozen=True)
class Behavior:
    """A `sticky` client leaves a node only if it is redirected or refused a connection, so it stays with a replaced primary."""

    write_share: float = 0.6
    transaction_share: float = 0.4
    pause_s: float = 0.04
    timeout_s: float = 0.4
    sticky: bool = False


def _command(step):
    return ("RPUSH", step.key, step.value) if step.action == APPEND else ("LRANGE", step.key, 0, -1)


def _send(connection, steps, as_script):
    """Returns the result of each step."""
    if as_script:
        return connection("EVAL", SCRIPT, len(steps), *(step.key for step in steps), *(step.value or "" for step in steps))
    if len(steps) == 1:
        return [connection(*_command(steps[0]))]
    connection.send_bytes(b"".join(request(*command) for command in [("MULTI",), *map(_command, steps), ("EXEC",)]))
    errors = []
    for _ in range(1 + len(steps)):
        try:
            connection.read()
        except Reply as error:
            errors.append(error)
    try:
        return connection.read()
    except Reply as error:
        raise (errors[0] if errors else error) from None


class _Session:
    """One client of one shard."""

    def __init__(self, name, shard, behavior, workload):
        self._name = name
        self._shard = shard
        self._behavior = behavior
        self._workload = workload
        self._members = [(member.address, member.port) for member in shard.members]
        self._target = self._members[0]
        self._connection = None

    def close(self):
        if self._connection:
            self._connection.close()
        self._connection = None

    def turn_to(self, node):
        self.close()
        self._target = node.address, node.port

    def _leave(self, error):
        self.close()
        if isinstance(error, Reply) and str(error).startswith("MOVED"):
            address, _, port = str(error).split()[2].rpartition(":")
            self._target = address, int(port)
        elif not self._behavior.sticky or isinstance(error, ConnectionRefusedError):
            self._members.append(self._members.pop(0))
            self._target = next((member for member in self._members if member != self._target), self._target)

    def perform(self, steps, as_script=False, final=False):
        """Returns whether the request was answered."""
        try:
            self._connection = self._connection or self._workload.connect(self._target[1], self._target[0],
                                                                          timeout_s=self._behavior.timeout_s)
        except OSError as error:
            self._leave(error)
            return False
        operation = Operation(self._name, self._shard.number, self._workload.now_s(), 0, OK, steps, "{}:{}".format(*self._target),
                              final=final)
        try:
            results = _send(self._connection, steps, as_script)
            operation.steps = [step._replace(result=result if step.action == APPEND else list(map(int, result)))
                               for step, result in zip(steps, results, strict=True)]
        except (Reply, OSError) as error:
            operation.outcome, operation.error = FAILED if isinstance(error, Reply) else UNKNOWN, str(error)
            self._leave(error)
        operation.completed_s = self._workload.now_s()
        self._workload.record(operation)
        return operation.outcome == OK

    def run(self, rng, stop):
        behavior = self._behavior
        while not stop.wait(rng.uniform(0, 2 * behavior.pause_s)):
            size = rng.randint(2, 4) if rng.random() < behavior.transaction_share else 1
            steps = [self._workload.draw(self._shard, rng, rng.random() < behavior.write_share) for _ in range(size)]
            self.perform(steps, as_script=size > 1 and rng.random() < 0.3)


class Workload:
    """Each client has a thread. `connect` takes the arguments of servers.Client."""

    def __init__(self, seed=1, connect=Client):
        self.history = History()
        self.connect = connect
        self._rng = random.Random(seed)
        self._began_s = time.monotonic()
        self._values = itertools.count(1)
        self._stop = threading.Event()
        self._lock = threading.Lock()
        self._threads = []
        self._crashes = []
        # By shard number: acknowledged writes, and when the latest of them was sent.
        self._writes = {}
        self._latest_write_s = {}

    def now_s(self):
        return time.monotonic() - self._began_s

    def add_client(self, shard, behavior=Behavior(), host=None):
        session = _Session(f"client {len(self._threads)}", shard, behavior, self)
        rng = random.Random(self._rng.random())

        def run():
            try:
                with host.inside() if host else contextlib.nullcontext(), contextlib.closing(session):
                    session.run(rng, self._stop)
            except Exception as error:
                self._crashes.append(error)
        self._threads.append(threading.Thread(target=run, daemon=True))
        self._threads[-1].start()

    def draw(self, shard, rng, writes):
        key = f"{{{shard.tag}}}{self._writes.get(shard.number, 0) // WRITES_PER_GENERATION}:{rng.randrange(KEYS)}"
        return Step(APPEND, key, next(self._values)) if writes else Step(READ, key)

    def record(self, operation):
        with self._lock:
            self.history.operations.append(operation)
            if operation.outcome == OK and operation.writes:
                self._writes[operation.shard] = self._writes.get(operation.shard, 0) + len(operation.writes)
                self._latest_write_s[operation.shard, operation.node] = max(
                    operation.invoked_s, self._latest_write_s.get((operation.shard, operation.node), 0))

    def until_write(self, shard, nodes=None):
        """Waits until one of `nodes`, by default any member, acknowledges a write that is sent after this call."""
        since_s = self.now_s()
        names = [f"{node.address}:{node.port}" for node in nodes or shard.members]
        until(lambda: self._crashes or any(self._latest_write_s.get((shard.number, name), 0) > since_s for name in names),
              f"a write to shard {shard.number} at {' or '.join(names)}")
        if self._crashes:
            raise self._crashes[0]

    def write_then_read(self, shard, successor, predecessor, rng):
        """As soon as `successor` acknowledges a write, reads that key from `predecessor`. Both are asked from their own hosts."""
        with contextlib.closing(_Session("prober", shard, Behavior(), self)) as session:
            key = self.draw(shard, rng, writes=False).key

            def ask(node, step):
                session.turn_to(node)
                with node.host.inside():
                    return session.perform([step])
            until(lambda: ask(successor, Step(APPEND, key, next(self._values))), f"a write at {successor.address}")
            ask(predecessor, Step(READ, key))

    def stop(self):
        self._stop.set()
        for thread in self._threads:
            thread.join()
        if self._crashes:
            raise self._crashes[0]

    def finish(self, shards, host=None):
        """Stops the clients, reads every key a last time, and returns the history."""
        self.stop()
        for shard in shards:
            keys = {step.key for operation in self.history.operations if operation.shard == shard.number for step in operation.steps}
            session = _Session("final reader", shard, Behavior(timeout_s=5), self)
            with host.inside() if host else contextlib.nullcontext(), contextlib.closing(session):
                for key in sorted(keys):
                    until(lambda: session.perform([Step(READ, key)], final=True), f"the final read of {key}")
        return self.history
