"""What a seed stands for: the nodes, their hosts and settings, and the kinds of damage."""

import dataclasses

from judge import damage, latent

# In the order of injection. A node without its directory would not survive the news of other damage.
KINDS = sorted(latent.KINDS + damage.KINDS, key=lambda kind: (kind is not damage.ghost_node, kind is latent.deleted_directory))
# What the audit gets: the default user, the restricted ACL user, or a file with CLUSTER NODES.
ACCESS = ["full", "restricted", "saved"]
PERSISTENCE = [{"appendonly": "yes", "save": '""'}, {"appendonly": "no", "save": "3600 1"},
               {"appendonly": "no", "save": '""'}]


def values(name, *choices):
    return [{name: choice} for choice in choices]


# One of each row is chosen. A low validity factor would let a repeated election decide the result.
SETTINGS = [
    PERSISTENCE,
    values("cluster-node-timeout", 2000, 3000, 4000),
    values("cluster-replica-validity-factor", 0, 10, 10, 20),
    values("cluster-require-full-coverage", "yes", "no"),
]
MIN_REPLICAS = {"min-replicas-to-write": 1}
NO_FAILOVER = {"cluster-replica-no-failover": "yes"}


@dataclasses.dataclass(eq=False)
class Member:
    rank: int
    ip: str
    settings: dict


@dataclasses.dataclass
class Plan:
    shards: list  # of lists of members, the primary first
    idle: list
    damage: list
    access: str = "full"

    @property
    def members(self):
        return sum(self.shards, []) + self.idle

    @property
    def start_order(self):
        """Random, so that the audited node can have any role."""
        return sorted(self.members, key=lambda member: member.rank)

    @property
    def uniform(self):
        """Whether all nodes have the same settings, and these allow failovers."""
        first = self.members[0].settings
        return (all(member.settings == first for member in self.members)
                and not NO_FAILOVER.keys() & first.keys())


def common_settings(rng):
    settings = {name: value for row in SETTINGS for name, value in rng.choice(row).items()}
    return settings | (MIN_REPLICAS if rng.random() < 0.15 else {})


def vary_settings(members, rng):
    for row in rng.sample([*SETTINGS, [MIN_REPLICAS], [NO_FAILOVER]], rng.randint(1, 3)):
        for member in rng.sample(members, rng.randint(1, 3)):
            member.settings.update(rng.choice(row))


def choose(seed, rng):
    """Odd seeds take the kinds of latent damage in turn. They and every third seed have a layout that advice can fix."""
    fixable = seed % 2 == 1 or seed % 3 == 0
    hosts = rng.randint(3 if fixable else 2, 5)
    settings = common_settings(rng)

    def members(count):
        return [Member(rng.getrandbits(160), f"127.0.72.{rng.randint(1, hosts)}", dict(settings))
                for _ in range(count)]

    sizes = [rng.choice([1, 2, 2, 2, 2, 3, 3]) for _ in range(rng.choice([3, 3, 3, 4]))]
    idle = rng.choice([0, 0, 1, 2])
    if fixable:
        idle = max(idle, sizes.count(1))
    if seed % 2 == 1:
        kinds = [latent.KINDS[seed // 2 % len(latent.KINDS)], *rng.sample([damage.ghost_node, damage.dead_replica], rng.random() < 0.2)]
        idle = max(idle, latent.keys_on_idle_node in kinds)
    elif fixable:
        kinds = rng.sample(damage.LIGHT, rng.choice([0, 0, 1]))
    else:
        kinds = rng.sample(damage.KINDS, rng.randint(1, 2))
    plan = Plan([members(size) for size in sizes], members(idle), kinds, rng.choices(ACCESS, [3, 1, 1])[0])
    if rng.random() < 0.4:
        vary_settings(plan.members, rng)
    return plan
