"""Draws commands from the argument trees of Valkey's COMMAND DOCS, and damages some of them."""

from typing import NamedTuple

from differential import values

# Of these only a wrong number of arguments is sent. Other tests cover what they do.
ARITY_ONLY = {
    "they change the server's role or end it":
        "failover psync replconf replicaof shutdown slaveof sync",
    "they write files or open connections":
        "acl|load acl|save bgrewriteaof bgsave config|rewrite migrate save",
    "they report on the implementation or the machine":
        """acl|digest config|get config|info config|set debug hotkeys|get hotkeys|reset info latency|doctor
        latency|histogram lolwut memory|doctor memory|malloc-stats memory|stats""",
    "they would stall the test": "client|pause monitor pfselftest",
    "they are not supported": "module|load module|loadex module|unload script|debug",
}
_ARITY_ONLY = {name for names in ARITY_ONLY.values() for name in names.split()}
# These have to agree with the number of items that follow, or the command only ever fails.
_COUNTERS = {"numkeys", "numfields", "numids", "num-vertices"}
# They empty the data set, change the connection for the rest of an episode, or have huge replies.
_RARE = {"flushall", "flushdb", "swapdb", "select", "quit", "reset", "subscribe", "psubscribe",
         "ssubscribe", "function|flush", "script|flush", "auth", "command|docs", "command|info",
         "pfdebug"}
EDGE_SHARE = 0.12
DAMAGED_SHARE = 0.15


class Command(NamedTuple):
    name: str  # "get", "client|id"
    group: str
    arity: int
    arguments: list


def _pairs(flat):
    return dict(zip(flat[::2], flat[1::2]))


def _argument(flat):
    argument = _pairs(flat)
    argument["arguments"] = [_argument(one) for one in argument.get("arguments", [])]
    argument.setdefault("flags", [])
    return argument


def _tokens(arguments):
    for argument in arguments:
        if "token" in argument:
            yield argument["token"]
        yield from _tokens(argument["arguments"])


def read_commands(valkey):
    """Every command and subcommand outside the cluster group, by name."""
    commands = {}
    for name, flat in _pairs(valkey("COMMAND", "DOCS").plain()).items():
        for full_name, docs in {name: flat, **_pairs(_pairs(flat).get("subcommands", []))}.items():
            docs = _pairs(docs)
            if docs["group"] != "cluster":
                arity = valkey("COMMAND", "INFO", full_name).plain()[0][1]
                arguments = [_argument(one) for one in docs.get("arguments", [])]
                commands[full_name] = Command(full_name, docs["group"], arity, arguments)
    return dict(sorted(commands.items()))


class Grammar:
    def __init__(self, commands, payloads):
        """`payloads`: valid values of `serialized-value`, by group."""
        self.commands = commands
        self._payloads = payloads
        self._containers = {name.partition("|")[0] for name in commands if "|" in name}
        self._groups = {}
        for command in commands.values():
            self._groups.setdefault(command.group, []).append(command)
        self._everything = list(commands.values())
        self._rng = None
        self._command = None
        self._count = None  # of the repeated argument that a counter announced

    def episode(self, rng, length):
        """Commands of mostly one group, so that they work on each other's results."""
        self._rng = rng
        focus = self._groups[rng.choice(self._everything).group]
        episode = [["HELLO", "3"]] if rng.random() < 0.5 else []
        until_exec = 0
        while len(episode) < length:
            if until_exec == 0 and rng.random() < 0.05:
                if rng.random() < 0.3:
                    episode += [["WATCH", self._key(focus[0].group)], self._draw(rng.choice(focus))]
                episode.append(["MULTI"])
                until_exec = rng.randint(1, 6)
            command = rng.choice(focus if rng.random() < 0.75 else self._everything)
            if command.name in _RARE and rng.random() < 0.7:
                continue
            episode += filter(None, [self._draw(command)])
            if until_exec == 1:
                episode.append(self._end_of_transaction())
            until_exec = max(0, until_exec - 1)
        return [words for words in episode if words]

    def _end_of_transaction(self):
        command = self.commands["exec"]
        return self._draw(command) if command.arguments and self._rng.random() < 0.3 else ["EXEC"]

    def wrong_arities(self, command):
        """The nearest numbers of arguments that the command's arity forbids."""
        name = command.name.upper().split("|")
        sizes = [abs(command.arity) - 1] + ([command.arity + 1] if command.arity > 0 else [])
        return [name + ["1"] * (size - len(name)) for size in sizes if size >= len(name)]

    def _draw(self, command):
        if command.name in _ARITY_ONLY:
            return self._rng.choice(self.wrong_arities(command) or [None])
        name = command.name.upper().split("|")
        if command.name in self._containers:
            return name + ["nosuch"] * self._rng.randint(command.arity == -1, 2)
        self._command, self._count = command, None
        parts = [self._expand(argument) for argument in command.arguments]
        damaged = self._rng.random() < DAMAGED_SHARE
        if damaged and command.arguments and self._rng.random() < 0.5:
            self._rearrange(command, parts)
            damaged = False
        arguments = self._adapt(command, [word for part in parts for word in part])
        if damaged:
            self._damage(command, arguments)
        return name + arguments

    def _rearrange(self, command, parts):
        """Repeats an option, perhaps with another choice or value, or swaps two."""
        rng = self._rng
        at = rng.randrange(len(parts) // 2, len(parts))
        if rng.random() < 0.6:
            parts.insert(rng.randint(at, len(parts)), self._once(command.arguments[at]))
        else:
            parts[at - 1], parts[at] = parts[at], parts[at - 1]

    def _damage(self, command, arguments):
        rng = self._rng
        extra = rng.choice([*_tokens(command.arguments), "nosuch", "1", ""])
        at = rng.randint(0, len(arguments))
        way = rng.randrange(5)
        if way == 0:
            del arguments[at:]
        elif way == 1:
            del arguments[at:at + 1]
        elif way == 2:
            arguments.insert(at, extra)
        elif way == 3:
            arguments[at:at + 1] = [extra]
        else:
            arguments.append(extra)

    def _expand(self, argument):
        rng, flags = self._rng, argument["flags"]
        count = self._count
        if "multiple" not in flags:
            # A command with dozens of options would otherwise always have a bad one.
            share = min(0.45, 3 / len(self._command.arguments))
            return [] if "optional" in flags and rng.random() > share else self._once(argument)
        if "optional" in flags and rng.random() < 0.4 and (count is None or "token" in argument):
            return []
        if count is None or rng.random() < 0.05:
            count = rng.choice((1, 1, 2, 3))
        if self._command.name in ("xread", "xreadgroup"):
            self._count = count
        if "multiple_token" in flags or "token" not in argument:
            return [word for _ in range(count) for word in self._once(argument)]
        return [argument["token"]] + [word for _ in range(count) for word in self._body(argument)]

    def _once(self, argument):
        if "token" not in argument:
            return self._body(argument)
        token = argument["token"]
        return [token.lower() if self._rng.random() < 0.1 else token] + self._body(argument)

    def _body(self, argument):
        kind = argument["type"]
        if kind == "pure-token":
            return []
        if kind == "oneof":
            chosen = self._rng.choice(argument["arguments"])
            return self._expand({**chosen, "flags": set(chosen["flags"]) - {"optional"}})
        if kind == "block":
            return [word for inner in argument["arguments"] for word in self._expand(inner)]
        return [self._value(argument["name"], kind)]

    def _key(self, group):
        chance = self._rng.random()
        if chance < 0.12:
            return self._rng.choice(values.MISSING_KEYS)
        return self._rng.choice(values.KEYS.get(group, values.ALL_KEYS) if chance < 0.92
                                else values.ALL_KEYS)

    def _value(self, name, kind):
        rng, command = self._rng, self._command
        edge = rng.random() < EDGE_SHARE
        if kind == "key":
            return self._key(command.group)
        if name in _COUNTERS and not edge:
            self._count = rng.randint(3, 5) if name == "num-vertices" else rng.choice((1, 1, 2, 3))
            return str(self._count)
        if name == "serialized-value":
            payload = rng.choice(self._payloads["scripting" if command.group == "scripting" else "keys"])
            return rng.choice(["", payload[:-1], "x" + payload[1:]]) if edge else payload
        if name in ("command", "command-name"):
            return "nosuch" if edge else rng.choice(self._everything).name
        for scoped in (f"{command.name}:{name}", f"{command.group}:{name}", name):
            if scoped in values.BY_NAME:
                return rng.choice(values.BY_NAME[scoped][edge])
        return rng.choice(values.BY_TYPE[kind][edge])

    def _adapt(self, command, arguments):
        """Applies the dependencies between arguments that COMMAND DOCS cannot express."""
        rng = self._rng
        if command.name in ("zrange", "zrangestore"):
            options = {word.upper() for word in arguments}
            pools = (values.LEX_BOUNDS if "BYLEX" in options else
                     values.SCORE_BOUNDS if "BYSCORE" in options else values.BY_TYPE["integer"])
            at = 1 if command.name == "zrange" else 2
            arguments[at:at + 2] = [rng.choice(pools[rng.random() < EDGE_SHARE]) for _ in range(2)]
        elif command.name in ("command|getkeys", "command|getkeysandflags", "acl|dryrun"):
            inner = self._draw(rng.choice([one for one in self._everything if one.group != "server"]))
            arguments[command.name == "acl|dryrun":] = inner or []
        return arguments
