"""One seed, from building the cluster to comparing it with a twin that got no advice."""

import contextlib
import random
import traceback

from judge import advice, client, damage, plan, promise, rest, treatment, verdict
from judge.cluster import new_cluster

# Some advice is given only once the repairs are done.
ROUNDS = 3
MOST_STEPS = 20


class Trial:
    def __init__(self, simulator, seed, kinds=None, access=None, by_steps=None):
        self.seed = seed
        self.summary = []
        self.details = []
        self.problems = []
        self._stalled = []
        self._simulator = simulator
        self._rng = random.Random(seed)
        self._plan = plan.choose(seed, self._rng)
        self._plan.damage = sorted(kinds or self._plan.damage, key=plan.KINDS.index)
        self._access = access or self._plan.access
        self._has_files = self._rng.random() < 0.5  # the silent nodes
        drawn = self._rng.random() < 0.5
        self._by_steps = drawn if by_steps is None else by_steps
        self._twins = {}
        self._stage = "setup"
        self._damages = []
        self._has_acted = False

    @property
    def result(self):
        if not self.problems:
            return "pass"
        return "inconclusive" if self._stalled else "FAIL"

    def run(self):
        with new_cluster() as cluster:
            try:
                self._judge(cluster)
            except Exception as error:  # The other seeds go on.
                expected = isinstance(error, AssertionError)
                self._blame(cluster, [str(error) if expected else traceback.format_exc()])
                for node in cluster.servers:
                    self._record(f"log of {node.name}", node.log().splitlines()[-4:])
        return self

    def _judge(self, cluster):
        self._set_up(cluster)
        first_access = self._access
        first, service = self._audit(cluster, "first audit")
        self._blame(cluster, verdict.check_damage(first, verdict.readable(self._damages, self._access)))
        if self._plan.uniform and not self._damages and not service.down:
            self._blame(cluster, verdict.check_healthy(first))
        self.summary += [f"{one.kind} has healed" for one in self._damages if not one.present()]
        last, advised = self._advise(cluster, first, service)

        self._stage = "restart and failovers"
        if silent := len(cluster.servers) - len(cluster.running):
            self.summary.append(f"{silent} silent, {'brought back' if self._has_files else 'lost'}")
        missing = treatment.apply(cluster, self._has_files)
        self._record(f"after the {self._stage}: {client.describe(missing)}", cluster.entry("CLUSTER", "NODES").splitlines())
        if not self._has_acted:
            # Nothing was done, so the cluster is its own twin.
            self._twins[True] = missing
        else:
            if missing and (worse := missing - self._twin(damaged=True)):
                self._blame(cluster, [f"only with the advice, {client.describe(worse)}"])
            self._blame(cluster, self._check_warned("last", last, self._access, lambda: missing - advised.missing))
        self._blame(cluster, self._check_warned("first", first, first_access, lambda: self._twin(damaged=True) - service.missing))
        if self._access != "saved" and not self.problems:
            self._test_promise(cluster, missing)

    def _build(self, cluster, kinds):
        cluster.build(self._plan)
        client.probe(cluster)  # Its writes give the replicas an offset.
        rest.settle(cluster)
        # A generator of its own gives a twin the same victims.
        return damage.inject(cluster, kinds, random.Random(f"damage {self.seed}"))

    def _set_up(self, cluster):
        self._damages = self._build(cluster, self._plan.damage)
        self._record("shards", (" ".join(node.name for node in one) for one in cluster.shards))
        self._record("settings", (f"{node.name} {node.settings}" for node in cluster.servers))
        self._record("damage", self._damages)
        kinds = " + ".join(one.kind for one in self._damages) or "no damage"
        self.summary.append(f"{len(cluster.servers)} nodes, {kinds}, {self._access} access")

    def _audit(self, cluster, stage):
        self._stage = stage
        report, service = verdict.audit(self._simulator, cluster, self._access)
        self._record(f"at the {stage}: {service}", cluster.entry("CLUSTER", "NODES").splitlines())
        self._record(stage, verdict.describe(report))
        self.summary.append(report["status"])
        self._blame(cluster, verdict.check_limits(report, self._access))
        if self._access != "saved":
            self._blame(cluster, verdict.check_service(report, service))
        return report, service

    def _advise(self, cluster, report, service):
        """Returns the last report, and what clients found then."""
        operator = advice.Operator(cluster, self._has_files, self._by_steps)
        for number in range(1, (MOST_STEPS if self._by_steps else ROUNDS) + 1):
            self._stage = f"advice {number}"
            healing = [one for one in self._damages if one.heals and one.present()]
            operator.follow(report["advice"], service)
            self._has_acted |= bool(operator.done)
            self.summary.append(" ".join(operator.done) or "no steps")
            needs_access = operator.objection and self._access != "full"
            if operator.objection:
                self._record("unverified", [operator.objection])
            if needs_access:
                # The advice asks for a live audit, or names what this user may not read.
                self._access = "full"
                self.summary.append("full access")
            elif operator.objection and self._plan.uniform and not self._damages and not service.down:
                self._blame(cluster, [f"a healthy, uniform cluster has an unverified precondition: {operator.objection}"])
            if not operator.done and not needs_access:
                return report, service
            earlier, (report, service) = report, self._audit(cluster, f"audit after advice {number}")
            # The prediction does not cover damage that ends without advice, and a saved list does not show new settings.
            if operator.predictable and self._access != "saved" and (all(one.present() for one in healing) or "meet" in operator.done):
                self._blame(cluster, verdict.check_prediction(earlier, report))
        if self._by_steps:
            self._blame(cluster, [f"the advice has not ended after {MOST_STEPS} steps"])
        return report, service

    def _twin(self, damaged):
        """What is missing when the same cluster gets the treatment without the advice."""
        if damaged not in self._twins:
            with new_cluster() as twin:
                self._build(twin, self._plan.damage if damaged else [])
                rest.settle(twin)
                client.probe(twin)  # The same writes reach its files.
                self._twins[damaged] = treatment.apply(twin, self._has_files)
                nodes = twin.entry("CLUSTER", "NODES").splitlines()
            self.summary.append("twin" if damaged else "undamaged twin")
            self._record(f"{self.summary[-1]}: {client.describe(self._twins[damaged])}", nodes)
        return self._twins[damaged]

    def _check_warned(self, which, report, access, harm):
        """`harm` is a function because it may need a twin."""
        if report["status"] == "OK" and harm():
            yield f"the {which} status is OK, but {client.describe(harm())}"
        elif not report["health"] and self._damages and verdict.readable(self._damages, access) == self._damages and harm():
            if caused := harm() - self._twin(damaged=False):
                yield f"the {which} audit has no health entry, but because of the damage {client.describe(caused)}"

    def _test_promise(self, cluster, missing):
        for node in cluster.running:
            node("CONFIG", "SET", "cluster-migration-barrier", 1)
        client.refill(cluster)  # A shard that the restart has emptied would have nothing to lose.
        report, service = self._audit(cluster, "audit after the failovers")
        if fault := promise.choose_fault(cluster, report, self._rng):
            self._stage = " of ".join(fault)
            self.summary.append(self._stage)
            promise.survive(cluster, *fault, service, {one for one in missing if "application" in one[0]})

    def _record(self, title, lines):
        self.details += [title, *(f"  {line}" for line in lines)]

    def _blame(self, cluster, problems):
        """A stall makes the trial inconclusive only if it came before the first problem."""
        found = [f"{self._stage}: {problem}" for problem in problems]
        if found and not self.problems:
            with contextlib.suppress(AssertionError):
                self._stalled = cluster.stalled()
            found += [f"{name} stalled and was marked FAIL" for name in self._stalled]
        self.problems += found
