"""What a cluster client finds when it reads and writes every key."""

import binascii
import collections
import contextlib
import dataclasses

from servers import Reply, owners

# Two keys share each slot, so that an open slot can have one on each side.
KEYS = [f"{{tag{tag}}}{i}" for tag in range(16) for i in range(2)]
MAX_REDIRECTS = 5
# The suffix of keys that may be lost.
WORTHLESS = "-worthless"
USER, PASSWORD = "shop", "shop-secret"
LIBRARY = """#!lua name=shop
redis.register_function{function_name='release', callback=function() return 'current' end, flags={'no-writes'}}"""


def slot(key):
    return binascii.crc_hqx(key[1:key.index("}")].encode(), 0) % 16384


def value(key):
    return f"value of {key}"


def key_owners(cluster):
    """The node for each key; None if its slot is unassigned or the owner no longer exists."""
    slots, nodes = owners(cluster.entry), cluster.by_id()
    return {key: nodes.get(slots.get(slot(key))) for key in KEYS}


def send(cluster, node, *words, connection=lambda node: node):
    """Follows redirects. Returns the reply and the error code, of which one is None."""
    code = None
    for _ in range(MAX_REDIRECTS):
        if node is None or not node.up:
            return None, "no server"
        try:
            if code == "ASK":
                connection(node)("ASKING")
            return connection(node)(*words), None
        except Reply as error:
            code, *rest = str(error).split()
        if code not in ("MOVED", "ASK"):
            break
        node = next(iter(cluster.at(rest[1])), None)
    return None, code


@dataclasses.dataclass
class Service:
    read_errors: dict  # by key
    write_errors: dict
    intact: set  # keys that were read with the right value
    stored: set  # keys that any running node holds, even if it does not serve them
    denied: set  # (what, key) for all that fails with the application's login

    @property
    def down(self):
        return bool(self.read_errors or self.write_errors)

    @property
    def missing(self):
        """(what, key) for all that a sound cluster offers and this one does not."""
        harm = {"keys are on no node": set(KEYS) - self.stored, "keys cannot be read": set(KEYS) - self.intact,
                "keys get an error": self.read_errors, "keys cannot be written": self.write_errors}
        return self.denied | {(what, key) for what, keys in harm.items() for key in keys}

    def worse_than(self, before):
        return (self.missing - before.missing) | {("keys are on no node", key) for key in before.stored - self.stored}

    def __str__(self):
        parts = [f"{len(self.intact)} of {len(KEYS)} keys read"]
        for what, errors in (("reads", self.read_errors), ("writes", self.write_errors)):
            counts = collections.Counter(errors.values())
            parts += [f"{count} {what} get {code}" for code, count in counts.items()]
        return ", ".join(parts)


def describe(missing):
    counts = collections.Counter(what for what, _ in missing)
    return ", ".join(f"{count} {what}" for what, count in sorted(counts.items())) or "nothing is missing"


def denied_to_application(cluster, nodes):
    with contextlib.ExitStack() as stack:
        connections = {}

        def log_in(node):
            if node not in connections:
                connection = stack.enter_context(contextlib.closing(node.connect()))
                connection("AUTH", USER, PASSWORD)
                connections[node] = connection
            return connections[node]
        for key, owner in nodes.items():
            for words, expected in ((["GET", key], [value(key)]), (["SET", key, value(key), "XX"], ["OK", None]),
                                    (["FCALL", "release", 1, key], ["current"])):
                reply, error = send(cluster, owner, *words, connection=log_in)
                if error or reply not in expected:
                    yield f"keys fail the application's {words[0]}", key


def refill(cluster):
    for key, owner in key_owners(cluster).items():
        send(cluster, owner, "SET", key, value(key))


def probe(cluster):
    stored = {key for node in cluster.running for key in send(cluster, node, "KEYS", "*")[0] or [] if not key.endswith(WORTHLESS)}
    nodes = key_owners(cluster)
    found = Service({}, {}, set(), stored, set(denied_to_application(cluster, nodes)))
    for key, owner in nodes.items():
        reply, error = send(cluster, owner, "GET", key)
        if error:
            found.read_errors[key] = error
        if reply == value(key):
            found.intact.add(key)
        # With XX, the probe never brings back a lost key.
        _, error = send(cluster, owner, "SET", key, value(key), "XX")
        if error:
            found.write_errors[key] = error
    return found
