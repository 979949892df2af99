"""Injects faults into the shards of a cluster in network namespaces, and records them in the workload's history.

A fault begins only when all copies of its shard are in sync, so it never destroys the last complete one. Most faults last until the
rest of the shard acknowledges a write. The others end at a random moment, often in the middle of a failover. The seed decides the
faults, their targets and durations; how the processes are scheduled is up to the machine.
"""

import concurrent.futures
import contextlib
import random
import time

from servers import Reply, until

from . import cluster
from .history import Fault

# A fault ends at a random moment, or hits a replica, with these probabilities.
BRIEF_SHARE = 0.35
REPLICA_SHARE = 0.25


class _Attack:
    """One fault on one shard. Each public method is a kind: it injects the fault, yields, and undoes it."""

    def __init__(self, nemesis, shard, rng):
        self._nemesis = nemesis
        self._network = nemesis.network
        self._shard = shard
        self._rng = rng
        self._side = shard.number + 1
        self._primary = shard.primary
        self._replica = rng.choice(shard.replicas)
        self.victim = self._replica if rng.random() < REPLICA_SHARE else self._primary
        self.survivable = rng.random() >= BRIEF_SHARE

    def survivors(self):
        return [member for member in self._shard.members if member is not self.victim]

    def kill(self):
        self.victim.kill()
        yield
        self.victim.start()

    def kill_and_erase_data(self):
        self.victim.kill()
        cluster.erase_data(self.victim)
        yield
        self.victim.start()

    def kill_and_erase_data_and_state(self):
        self.victim.kill()
        cluster.erase_data(self.victim, "sync.conf")
        yield
        self.victim.start()

    def lose_primary(self):
        """It never returns, and no operator removes it from the cluster."""
        self.victim, self.survivable = self._primary, True
        self.victim.kill()
        self._shard.members.remove(self.victim)
        self._shard.lost.append(self.victim)
        yield

    def kill_shard(self):
        self.survivable = False
        for member in self._shard.members:
            member.kill()
        yield
        for member in self._rng.sample(self._shard.members, len(self._shard.members)):
            member.start()

    def shutdown(self):
        self.victim.stop()
        yield
        self.victim.start()

    def pause(self):
        self.victim.pause()
        yield
        self.victim.resume()

    def _isolate(self, *hosts):
        self._network.move(hosts, self._side)
        yield
        self._network.move(hosts, 0)

    def partition(self):
        yield from self._isolate(self.victim.host)

    def partition_with_clients(self):
        self.victim = self._primary
        yield from self._isolate(self.victim.host, self._nemesis.client_hosts[self._shard.number])

    def kill_isolated_primary(self):
        """It crashes when its replicas are overdue, so its files may hold a change of the record that no other node has seen."""
        with contextlib.contextmanager(self.partition_with_clients)():
            time.sleep(self._rng.uniform(1, 2) * self._nemesis.timeout_s)
            self.victim.kill()
        yield
        self.victim.start()

    def cut_replication(self):
        """Packets between the primary and a replica are lost in one direction. Both still reach all other nodes."""
        self.victim = self._replica
        with self._network.dropping([self._rng.sample([self._primary.host, self._replica.host], 2)]):
            yield

    def kill_primary_of_stale_replica(self):
        """A replica that has missed acknowledged writes is back in time for the election."""
        self.victim, self.survivable = self._primary, False
        self._network.move([self._replica.host], self._side)
        self._nemesis.workload.until_write(self._shard, [member for member in self._shard.members if member is not self._replica])
        self._primary.kill()
        self._network.move([self._replica.host], 0)
        time.sleep(2 * self._nemesis.timeout_s)
        yield
        self._primary.start()

    def _fail_over(self, *option):
        self.victim, self.survivable = self._primary, True
        asked_s = -float("inf")

        def promoted():
            nonlocal asked_s
            # A manual failover gives up after 5 s, for example if its election coincides with another shard's.
            if time.monotonic() > asked_s + 5:
                asked_s = time.monotonic()
                with contextlib.suppress(Reply):
                    self._replica("CLUSTER", "FAILOVER", *option)
            return self._replica.role == "master"
        until(promoted, f"the manual failover in shard {self._shard.number}")
        yield

    def failover(self):
        yield from self._fail_over()

    def failover_force(self):
        yield from self._fail_over("FORCE")

    def failover_takeover(self):
        yield from self._fail_over("TAKEOVER")

    def takeover_from_isolated_primary(self):
        """The old primary has had no time to suspect anything, so this is where stale reads are most likely."""
        with contextlib.contextmanager(self.partition_with_clients)(), contextlib.contextmanager(self.failover_takeover)():
            self._nemesis.workload.write_then_read(self._shard, self._replica, self._primary, self._rng)
            yield


KINDS = [name.replace("_", "-") for name in vars(_Attack) if not name.startswith("_") and name not in ("survivors", "lose_primary")]
# These can kill all in-sync copies of a shard.
NEED_PERSISTENCE = ("kill-shard", "kill-primary-of-stale-replica")


class Nemesis:
    """`client_hosts` has a host for each shard, whose clients a partition may leave on the primary's side."""

    def __init__(self, network, shards, workload, client_hosts, timeout_s, spares=()):
        self.network = network
        self.shards = shards
        self.workload = workload
        self.client_hosts = client_hosts
        self.timeout_s = timeout_s
        self.spares = spares

    def _inject(self, kind, shard, rng, lasting):
        self.workload.until_write(shard)
        time.sleep(rng.uniform(0, self.timeout_s / 2))
        shard.until_whole()
        attack = _Attack(self, shard, rng)
        attack.survivable |= lasting
        with contextlib.contextmanager(getattr(attack, kind.replace("-", "_")))():
            began_s = self.workload.now_s()
            fault = Fault(kind, shard.number, began_s, float("inf"), attack.survivable, attack.victim.address)
            self.workload.history.faults.append(fault)
            if attack.survivable:
                self.workload.until_write(shard, attack.survivors())
                # Time for clients that stayed with the victim to ask it for what they have missed.
                time.sleep(rng.uniform(0, self.timeout_s / 2))
            else:
                time.sleep(rng.uniform(0, 2 * self.timeout_s))
        fault.ended_s = self.workload.now_s()
        self.workload.until_write(shard)
        print(f"{began_s:7.1f} s  shard {shard.number}: {kind} {fault.node} for {fault.ended_s - began_s:.1f} s"
              f"{', with writes meanwhile' if fault.survivable else ''}\n", end="", flush=True)

    def lose_primary(self, shard, seed):
        """The shard needs three members, so that it can survive further faults."""
        self._inject("lose-primary", shard, random.Random(seed), lasting=True)
        # Until its seat is replaced, the next fault would be the second one of a committee of three.
        until(lambda: not shard.missing() and shard.lost[-1].id not in cluster.sync_info(shard.primary).get("committee_nodes", ""),
              "the seat of the lost node to be replaced")
        cluster.until_settled(self.shards, self.spares)

    def run(self, count, seed, kinds=KINDS, lasting=False):
        """Goes through `kinds` in random order, again and again. With `lasting`, no fault that the shard can survive ends early."""
        rng = random.Random(seed)
        plan = [kind for _ in range(0, count, len(kinds)) for kind in rng.sample(kinds, len(kinds))][:count]
        # Elections need a majority of the primaries.
        at_once = max(1, (len(self.shards) - 1) // 2)
        with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
            for first in range(0, count, at_once):
                attacks = [pool.submit(self._inject, kind, shard, random.Random(rng.random()), lasting)
                           for kind, shard in zip(plan[first:first + at_once], rng.sample(self.shards, at_once))]
                for attack in attacks:
                    attack.result()
                cluster.until_settled(self.shards, self.spares)
