#!/usr/bin/env python3
"""The history checker, on good and bad histories, and against an exhaustive search on small random ones."""

import itertools
import os
import random
import tempfile
import unittest

from durable import checker, history
from durable.history import APPEND, FAILED, OK, READ, UNKNOWN, Fault, History, Operation, Step


def append(key, value, length=None):
    return Step(APPEND, key, value, length)


def read(key, *values):
    return Step(READ, key, None, list(values))


def operation(invoked_s, completed_s, *steps, outcome=OK, shard=0):
    return Operation("client", shard, invoked_s, completed_s, outcome, list(steps))


def ending(operations, faults=(), **lists):
    """A history whose final reads return `lists`."""
    finals = [Operation("final", 0, 1e9, 1e9, OK, [read(key, *values)], final=True) for key, values in lists.items()]
    return History([*operations, *finals], list(faults))


def kinds(*operations, faults=(), **lists):
    return set(checker.check(ending(operations, faults, **lists)).anomalies)


class GoodHistories(unittest.TestCase):
    def test_a_read_during_a_write_may_see_it_or_not(self):
        self.assertFalse(kinds(operation(0, 9, append("a", 1, 1)), operation(1, 2, read("a")), operation(3, 4, read("a", 1)), a=[1]))

    def test_a_write_without_a_reply_may_run_late_or_never(self):
        operations = operation(0, 1, append("a", 1), outcome=UNKNOWN), operation(2, 3, append("a", 2, 1)), operation(4, 5, read("a", 2))
        self.assertFalse(kinds(*operations, a=[2]))
        self.assertFalse(kinds(*operations, a=[2, 1]))

    def test_a_transaction_reads_its_own_writes(self):
        self.assertFalse(kinds(operation(0, 1, read("a"), append("a", 1, 1), append("b", 2, 1), read("a", 1)), a=[1], b=[2]))

    def test_equal_times_are_concurrent(self):
        self.assertFalse(kinds(operation(0, 1, append("a", 1, 1)), operation(1, 2, read("a")), a=[1]))

    def test_a_long_history_is_saved_loaded_and_counted(self):
        operations = [operation(i, i + 2.5, append("a", i, i + 1), append("b", i, i + 1)) for i in reversed(range(5000))]
        saved = ending(operations, [Fault("kill", 0, 10, 20, True)], a=range(5000), b=range(5000))
        with tempfile.TemporaryDirectory() as directory:
            saved.save(os.path.join(directory, "history"))
            self.assertEqual(history.load(os.path.join(directory, "history")), saved)
        self.assertEqual(str(checker.check(saved)), "1 faults, 10000 acknowledged writes, 2 reads, 5000 transactions, "
                                                    "0 refused requests, 0 unknown outcomes\nno anomalies")


class BadHistories(unittest.TestCase):
    def test_lost_write(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1, 1)), operation(2, 3, append("a", 2, 1)), a=[2]), {"lost-write"})

    def test_read_misses_an_acknowledged_write(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1, 1)), operation(2, 3, read("a")), a=[1]), {"stale-read", "cycle"})

    def test_read_misses_what_another_has_seen(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1), outcome=UNKNOWN), operation(2, 3, read("a", 1)), operation(4, 5, read("a")),
                               a=[1]), {"stale-read", "cycle"})

    def test_read_of_a_write_that_is_undone(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1), outcome=UNKNOWN), operation(2, 3, read("a", 1)), a=[]), {"dirty-read"})

    def test_read_of_a_future_write(self):
        self.assertEqual(kinds(operation(0, 1, read("a", 1)), operation(2, 3, append("a", 1, 1)), a=[1]), {"cycle"})

    def test_writes_against_real_time(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1, 2)), operation(2, 3, append("a", 2, 1)), a=[2, 1]), {"cycle"})

    def test_half_a_transaction_survives(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1), append("b", 2), outcome=UNKNOWN), a=[1], b=[]), {"not-atomic"})

    def test_half_a_transaction_is_read(self):
        self.assertEqual(kinds(operation(0, 9, append("a", 1, 1), append("b", 2, 1)), operation(1, 2, read("a", 1), read("b")),
                               a=[1], b=[2]), {"cycle"})

    def test_write_inside_a_transaction(self):
        self.assertIn("not-atomic", kinds(operation(0, 9, read("a"), append("a", 1, 2)), operation(1, 2, append("a", 2, 1)), a=[2, 1]))

    def test_write_skew(self):
        self.assertEqual(kinds(operation(0, 9, read("a"), append("b", 1, 1)), operation(0, 9, read("b"), append("a", 2, 1)),
                               a=[2], b=[1]), {"cycle"})

    def test_refused_write_has_run(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1), outcome=FAILED), a=[1]), {"failed-write"})

    def test_phantom_values(self):
        self.assertEqual(kinds(a=[7]), {"phantom-value"})
        self.assertIn("phantom-value", kinds(operation(0, 1, append("a", 1), outcome=UNKNOWN), a=[1, 1]))

    def test_wrong_length(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1, 2)), a=[1]), {"wrong-length"})

    def test_key_without_a_final_read(self):
        self.assertEqual(kinds(operation(0, 1, append("a", 1, 1))), {"no-final-read"})

    def test_values_must_be_unique(self):
        self.assertRaises(ValueError, kinds, operation(0, 1, append("a", 1, 1)), operation(2, 3, append("a", 1, 2)), a=[1, 1])


class Progress(unittest.TestCase):
    def judge(self, faults, *times, **options):
        operations = [operation(*span, append("a", i, i + 1), **options) for i, span in enumerate(times)]
        return kinds(*operations, faults=faults, a=range(len(times)))

    def test_a_write_must_begin_after_the_fault_on_its_shard(self):
        faults = [Fault("kill", 0, 10, 20)]
        self.assertFalse(self.judge(faults, (21, 22)))
        self.assertEqual(self.judge(faults, (19, 22)), {"no-progress"})
        self.assertEqual(self.judge(faults, (21, 22), shard=1), {"no-progress"})
        self.assertEqual(self.judge(faults, (21, 22), outcome=UNKNOWN), {"no-progress"})

    def test_a_write_must_end_before_the_next_fault(self):
        faults = [Fault("kill", 0, 10, 20), Fault("pause", 0, 30, 40)]
        self.assertFalse(self.judge(faults, (21, 35), (22, 23), (41, 42)))
        self.assertEqual(self.judge(faults, (21, 35), (41, 42)), {"no-progress"})

    def test_a_survivable_fault_needs_a_write_while_it_lasts(self):
        faults = [Fault("kill", 0, 10, 20, survivable=True)]
        self.assertFalse(self.judge(faults, (11, 12), (21, 22)))
        self.assertEqual(self.judge(faults, (9, 12), (21, 22)), {"no-progress"})


def run(steps, lists):
    """Returns the steps with the results that they have on `lists`, which they change."""
    done = []
    for step in steps:
        if step.action == APPEND:
            lists[step.key].append(step.value)
        done.append(step._replace(result=len(lists[step.key]) if step.action == APPEND else list(lists[step.key])))
    return done


def has_serial_order(operations, final):
    certain = [one for one in operations if one.outcome == OK]
    unknown = [one for one in operations if one.outcome == UNKNOWN]
    for chosen in itertools.product((False, True), repeat=len(unknown)):
        for order in itertools.permutations([*certain, *itertools.compress(unknown, chosen)]):
            lists = {key: [] for key in final}
            if (not any(later.outcome == OK and later.completed_s < one.invoked_s for one, later in itertools.combinations(order, 2))
                    and all(run(one.steps, lists) == one.steps or one.outcome == UNKNOWN for one in order) and lists == final):
                return True
    return False


def random_history(rng):
    """Four operations on a store that sometimes interleaves their commands or drops one."""
    values = itertools.count()
    operations = []
    for i in range(4):
        steps = [append(key, next(values)) if rng.random() < 0.5 else read(key) for key in rng.choices("ab", k=rng.randint(1, 3))]
        operations.append(operation(i + rng.uniform(-3, 1), i + rng.uniform(1, 2), *steps, outcome=rng.choice([OK] * 4 + [UNKNOWN])))
    jitter = rng.choice((0, 1, 2))
    schedule = sorted((i + rng.uniform(-jitter, jitter), i, at) for i, one in enumerate(operations) for at in range(len(one.steps)))
    lists = {"a": [], "b": []}
    for _, i, at in schedule:
        target = lists if rng.random() < 0.97 else {key: list(values) for key, values in lists.items()}
        operations[i].steps[at] = run([operations[i].steps[at]], target)[0]
    return operations, lists


class ExhaustiveSearch(unittest.TestCase):
    def test_the_checker_agrees_with_a_search_for_a_serial_order(self):
        rng = random.Random(1)
        verdicts = []
        for _ in range(2000):
            operations, lists = random_history(rng)
            verdicts.append(has_serial_order(operations, lists))
            self.assertEqual(not kinds(*operations, **lists), verdicts[-1], (operations, lists))
        self.assertGreater(min(verdicts.count(True), verdicts.count(False)), 500)


if __name__ == "__main__":
    unittest.main()
