"""When two replies agree although they are not identical.

Replies must have the same RESP types, values and error texts. Each rule here names one thing that
is unspecified, random, read from a clock, or listed in tools/manual/server/differences.md, and
compares everything else.
"""

import re
from collections import Counter
from fractions import Fraction
from typing import NamedTuple

from differential import guards, known, values
from differential.wire import Frame


class Outcome(NamedTuple):
    pair: object
    name: str
    words: list
    ours: Frame
    theirs: Frame
    before: object  # what look_before() returned

    def has(self, option):
        return option in (word.lower() for word in self.words[2:])

    def equal(self, normalize):
        return normalize(self.ours) == normalize(self.theirs)

    def ask(self, *words):
        """What Valkey says now."""
        return self.pair.inspect(self.pair.theirs, *words).plain()


ADDED_COMMANDS = ("cluster|canremove", "cluster|explain", "cluster|sync")
_RULES = {}
_NEED_DATA = set()
_IN_SCRIPTS = set()


def rule(names, needs_data=False, in_scripts=False):
    """`needs_data`: it looks at the data. `in_scripts`: the command may be run by a script, too."""
    def register(function):
        _RULES.update(dict.fromkeys(names.split(), function))
        _NEED_DATA.update(names.split() if needs_data else [])
        _IN_SCRIPTS.update(names.split() if in_scripts else [])
        return function
    return register


def needs_data(words):
    name = guards.name_of(words)
    return (name in _NEED_DATA or name.endswith("subscribe") or (name == "xadd" and "*" in words) or
            _lexical_key(words) is not None or _key_with_negative_offset(words) is not None)


def may_be_relayed(words):
    """Whether the reply can also be compared when a script passes it on."""
    name = guards.name_of(words)
    return (name not in _RULES or name in _IN_SCRIPTS) and not needs_data(words)


def agree(outcome):
    if outcome.name.startswith(("eval", "fcall")):
        return _script_reply(outcome)
    if _has_blank_weight(outcome):
        return not outcome.ours.is_error or outcome.ours == outcome.theirs
    if outcome.ours.is_error or outcome.theirs.is_error:
        return _same_error(outcome)
    if outcome.ours.kind != outcome.theirs.kind:
        return False
    if outcome.ours.value is None or outcome.theirs.value is None or outcome.name not in _RULES:
        return outcome.ours == outcome.theirs
    return _RULES[outcome.name](outcome)


# ---- Order ----


def unordered(frame, size=1):
    """Sorts the elements, which belong together in groups of `size`."""
    if not frame.is_aggregate:
        return frame
    items = frame.value
    return frame.holding(sorted((items[at:at + size] for at in range(0, len(items), size)), key=repr))


def with_fields(frame, changes):
    """Applies changes[name] to the value behind that name in every map or flat list of pairs."""
    if not frame.is_aggregate:
        return frame
    items = [with_fields(item, changes) for item in frame.value]
    for at in range(0, len(items) - 1, 2):
        if items[at].kind in "$+" and items[at].value in changes:
            items[at + 1] = changes[items[at].value](items[at + 1])
    return frame.holding(items)


def type_only(frame):
    return frame.kind, frame.value is None


def normalize_frames(name, frames):
    """The patterns that match a message, and the channels that an UNSUBSCRIBE without arguments
    ends, come in the order of a hash table."""
    def is_a(kind, frame):
        return frame.is_aggregate and frame.value[:1] == [Frame("$", kind)]

    named = [frame for frame in frames if is_a("pmessage", frame) or
             (name.endswith("unsubscribe") and is_a(name, frame))]
    return (sorted((frame.value[1].value or "", repr(frame.value[2:]) if is_a("pmessage", frame) else "")
                   for frame in named),
            [frame.holding([frame.value[0], type_only(frame.value[1]), *frame.value[2:]])
             if frame in named else frame for frame in frames])


@rule("keys smembers sinter sunion sdiff hkeys hvals pubsub|channels pubsub|shardchannels")
def _hash_table_order(outcome):
    return outcome.equal(unordered)


@rule("acl|cat command|list")
def _command_names(outcome):
    added = outcome.pair.added | ({"pathhash"} if outcome.pair.version < (9, 2) else set())
    return outcome.equal(lambda frame: unordered(frame.holding([name for name in frame.value if name.value not in added])))


@rule("command|count")
def _command_count(outcome):
    return outcome.ours.value == outcome.theirs.value + sum("|" not in name for name in outcome.pair.added)


@rule("hgetall phgetall")
def _field_order(outcome):
    return outcome.equal(lambda frame: unordered(frame, 2))


@rule("function|list")
def _library_order(outcome):
    return outcome.equal(lambda frame: unordered(with_fields(frame, {"functions": unordered})))


def _unsigned_zeros(outcome, frame):
    """Before 9.2, large sorted sets kept the sign of a score of -0."""
    if frame.is_aggregate:
        return frame.holding([_unsigned_zeros(outcome, item) for item in frame.value])
    return frame.holding("0") if frame.value == "-0" and outcome.pair.version < (9, 2) else frame


@rule("scan sscan hscan zscan", needs_data=True)
def _scan(outcome):
    """Cursors and batches are the implementation's. A full iteration gives the same elements."""
    at = 1 if outcome.name == "scan" else 2
    paired = outcome.name in ("hscan", "zscan") and not (outcome.has("novalues") or outcome.has("noscores"))

    def iterate(side, first):
        frame, words = first, list(outcome.words)
        if words[at] != "0":
            words[at] = "0"
            frame = outcome.pair.inspect(side, *words)
        found = set()
        while True:
            found.update(map(repr, unordered(_unsigned_zeros(outcome, frame.value[1]), 2 if paired else 1).value))
            words[at] = frame.value[0].value
            if words[at] == "0":
                return [item.kind for item in first.value], found
            frame = outcome.pair.inspect(side, *words)
    return iterate(outcome.pair.ours, outcome.ours) == iterate(outcome.pair.theirs, outcome.theirs)


def _lexical_key(words):
    name = words[0].lower()
    by_option = name in ("zrange", "zrangestore") and "bylex" in map(str.lower, words)
    at = 2 if name == "zrangestore" else 1
    by_name = name in ("zlexcount", "zrangebylex", "zrevrangebylex", "zremrangebylex")
    return words[at] if (by_option or by_name) and at < len(words) else None


def _key_with_negative_offset(words):
    name = words[0].lower()
    negative = any(word.lower() == "limit" and (guards.integer(offset) or 0) < 0
                   for word, offset in zip(words, words[1:]))
    is_range = name.startswith(("zrange", "zrevrange")) and len(words) > 3
    return words[2 if name == "zrangestore" else 1] if negative and is_range else None


def _values_of(option, words):
    return [value for word, value in zip(words[2:], words[3:]) if word.lower() == option]


def look_before(pair, words):
    """What a rule has to know of the data before the command changes it."""
    def ask(*question):
        reply = pair.inspect(pair.theirs, *question)
        return [] if reply.is_error else reply.plain()

    if (key := _key_with_negative_offset(words)) is not None and ask("OBJECT", "ENCODING", key) == "skiplist":
        return "unspecified"
    if (key := _lexical_key(words)) is not None and pair.version < (9, 2):
        scores = set(map(float, ask("ZRANGE", key, "0", "-1", "WITHSCORES")[1::2]))
        return "unspecified" if len(scores) > 1 else None
    if words[0].lower() in ("sort", "sort_ro") and len(words) > 1:
        weights = ask("SORT_RO", words[1], "BY", "nosort", "GET", ["#", *_values_of("by", words)][-1])
        return ask("TYPE", words[1]), any(weight is not None and weight[:1] <= " " for weight in weights)
    return None


@rule("""zlexcount zrangebylex zrevrangebylex zremrangebylex zrange zrangestore zrangebyscore
      zrevrangebyscore""")
def _range(outcome):
    """Before 9.2, ranges by name were specified only for members with equal scores, and a negative
    offset gave an element in Valkey's skiplists."""
    if outcome.before != "unspecified":
        return _same_scores(outcome)
    if outcome.name in ("zremrangebylex", "zrangestore"):
        outcome.pair.discard(outcome.words[1])
    return True


@rule("""zadd zincrby zscore zmscore zrank zrevrank zrevrange zpopmin zpopmax zmpop bzpopmin bzpopmax
      bzmpop zunion zinter zdiff""", in_scripts=True)
def _same_scores(outcome):
    """Gossamer prints the fewest digits that give the same double. Valkey rarely needs more."""
    def same(ours, theirs):
        if ours in (theirs, _unsigned_zeros(outcome, theirs)):
            return True
        texts = [leaf.value for leaf in (ours, theirs) if leaf.kind in "$," and leaf.value]
        if len(texts) != 2 or not all(re.fullmatch(r"-?\d+(\.\d+)?(e[-+]\d+)?", text) for text in texts):
            return False
        digits = len(re.sub(r"e.*|\D", "", texts[1]).strip("0"))
        return 16 <= digits <= 17 and not 2**53 < abs(float(texts[1])) <= 2**62 and float(texts[0]) == float(texts[1])
    return outcome.equal(_shape) and all(map(same, _leaves(outcome.ours), _leaves(outcome.theirs)))


@rule("sort sort_ro", needs_data=True)
def _sort(outcome):
    """Unspecified: the order of an unsorted set, and that of equal weights with BY and ALPHA."""
    patterns = _values_of("by", outcome.words)
    unsorted = any("*" not in pattern for pattern in patterns)
    stores = outcome.theirs.kind == ":"
    if unsorted:
        specified = outcome.before[0] != "set" or stores
    else:
        specified = not (patterns and outcome.has("alpha"))
    if specified:
        return outcome.ours == outcome.theirs
    if stores:
        outcome.pair.discard(_values_of("store", outcome.words)[-1])
        return outcome.ours == outcome.theirs
    return outcome.equal((lambda frame: len(frame.value)) if outcome.has("limit") else unordered)


def _has_blank_weight(outcome):
    """Gossamer's SORT takes an empty string for 0 and skips leading spaces, as Redis 7 does."""
    rejected = outcome.theirs == Frame("-", "ERR One or more scores can't be converted into double")
    if not (rejected and outcome.name in ("sort", "sort_ro") and outcome.before[1]):
        return False
    if outcome.ours.kind == ":":
        outcome.pair.discard(_values_of("store", outcome.words)[-1])
    return True


# ---- Random choices ----


def _leaves(frame):
    return [leaf for item in frame.value for leaf in _leaves(item)] if frame.is_aggregate else [frame]


def _shape(frame):
    return (frame.kind, [_shape(item) for item in frame.value]) if frame.is_aggregate else frame.kind


@rule("srandmember hrandfield zrandmember randomkey", needs_data=True)
def _random_elements(outcome):
    """As many elements, all of which exist, and no repetition unless the count is negative."""
    words = outcome.words
    read = {"srandmember": ["SMEMBERS", *words[1:2]], "hrandfield": ["HGETALL", *words[1:2]],
            "zrandmember": ["ZRANGE", *words[1:2], "0", "-1", "WITHSCORES"], "randomkey": ["KEYS", "*"]}
    present = outcome.pair.inspect(outcome.pair.ours, *read[outcome.name]).plain()
    drawn = [leaf.value for leaf in _leaves(outcome.ours)]
    if len(words) == 4:
        present, drawn = (list(zip(flat[::2], flat[1::2])) for flat in (present, drawn))
    elif outcome.name in ("hrandfield", "zrandmember"):
        present = present[::2]
    may_repeat = len(words) > 2 and words[2].startswith("-")
    return (outcome.equal(_shape) and set(drawn) <= set(present) and
            (may_repeat or max(Counter(drawn).values(), default=1) == 1))


@rule("spop", needs_data=True)
def _spop(outcome):
    """Each server gets its members back, so the next comparison of the data checks them."""
    key, pair = outcome.words[1], outcome.pair
    if not _leaves(outcome.theirs) or not outcome.ask("EXISTS", key):
        return outcome.equal(unordered)
    popped = [[leaf.value for leaf in _leaves(frame)] for frame in (outcome.ours, outcome.theirs)]
    added = [pair.inspect(side, "SADD", key, *members).value for side, members in zip(pair.sides, popped)]
    return outcome.equal(_shape) and added == [len(popped[1])] * 2


@rule("acl|genpass")
def _password(outcome):
    return outcome.equal(lambda frame: re.sub("[0-9a-f]", "x", frame.value))


# ---- Clocks ----

_EXACT_TIMES = {time for ms in values.FUTURE_MS + [1000 * s for s in values.FUTURE_SECONDS]
                for time in (ms, ms // 1000, ms // 1000 + 1)}


class _About(NamedTuple):
    """Equals a frame of the same type whose number is at most `slack` away."""

    frame: Frame
    slack: int

    def __eq__(self, other):
        mine, other = self.frame, other.frame
        if mine.kind != ":" or other.kind != ":" or min(mine.value, other.value) < 0:
            return mine == other
        return abs(mine.value - other.value) <= self.slack

    def __ne__(self, other):
        return not self == other


@rule("ttl pttl expiretime pexpiretime httl hpttl hexpiretime hpexpiretime")
def _expiry(outcome):
    """The servers read their clocks at different moments. A time given as such comes back exactly."""
    slack = outcome.pair.slack_ms // (1 if re.match("h?p", outcome.name) else 1000) + 1
    exact = _EXACT_TIMES if outcome.name.endswith("expiretime") else ()
    return outcome.equal(lambda frame: [_About(leaf, 0 if leaf.value in exact else slack)
                                        for leaf in _leaves(frame)])


def _with_column(frame, column, change):
    rows = [row.holding([change(cell) if at == column else cell for at, cell in enumerate(row.value)])
            for row in frame.value]
    return frame.holding(rows)


def _lag_rule(outcome):
    """Before 9.2, a group's lag counted the entries that were trimmed ahead of it. Now it is the length."""
    def length():
        return outcome.theirs.value[1].value if outcome.name == "xinfo|stream" else outcome.ask("XLEN", outcome.words[2])

    class Lag(NamedTuple):
        frame: Frame

        def __eq__(self, other):
            return self.frame == other.frame or (other.frame.kind == ":" and self.frame.value == length())

        def __ne__(self, other):
            return not self == other
    return {"lag": Lag} if outcome.pair.version < (9, 2) else {}


@rule("xinfo|groups", needs_data=True)
@rule("xpending xinfo|consumers xinfo|stream")
def _stream_times(outcome):
    """Idle and delivery times are clock readings. The radix tree is Valkey's own structure."""
    def about(frame):
        return _About(frame, outcome.pair.slack_ms)

    def pending(frame):
        # A group's rows name the consumer before the time, a consumer's rows do not.
        has_rows = frame.is_aggregate and frame.value
        return _with_column(frame, len(frame.value[0].value) - 2, about) if has_rows else frame

    if outcome.name == "xpending":
        return outcome.equal(pending) if len(outcome.words) > 3 else outcome.ours == outcome.theirs
    changes = {**dict.fromkeys(("idle", "inactive", "seen-time", "active-time"), about),
               "pending": pending, "radix-tree-keys": type_only, "radix-tree-nodes": type_only, **_lag_rule(outcome)}
    return outcome.equal(lambda frame: with_fields(frame, changes))


@rule("xadd")
def _generated_id(outcome):
    """An ID from the clock; the streams differ from then on."""
    times = [int(frame.value.partition("-")[0]) for frame in (outcome.ours, outcome.theirs)]
    if "*" not in outcome.words or not 10**12 < times[1] < 10**13:
        return outcome.ours == outcome.theirs
    outcome.pair.discard(outcome.words[1])
    return abs(times[0] - times[1]) <= outcome.pair.slack_ms and outcome.ours.value.endswith("-0")


@rule("msetex", needs_data=True)
def _expired_at_once(outcome):
    """Keys that get a time in the past are deleted whenever each server comes across them."""
    for key in outcome.words[2:2 + 2 * int(outcome.words[1]):2]:
        if outcome.theirs.value == 1 and not outcome.ask("EXISTS", key):
            outcome.pair.discard(key)
    return outcome.ours == outcome.theirs


@rule("time")
def _time(outcome):
    seconds = [int(frame.value[0].value) for frame in (outcome.ours, outcome.theirs)]
    return outcome.equal(_shape) and abs(seconds[0] - seconds[1]) <= outcome.pair.slack_ms // 1000 + 1


@rule("lastsave object|idletime memory|usage client|id")
def _number_of_this_process(outcome):
    """The process's start, its coarse LRU clock, its allocations and its count of connections."""
    return outcome.ours.kind == ":" and outcome.ours.value >= 0


# ---- The server's identity, and the documented differences ----


def _same_error(outcome):
    """An error may quote the connection's ID, and Valkey ends a quoted argument at a NUL byte."""
    ours = outcome.ours
    if ours.is_error and "<id>" in outcome.words:
        ours = ours.holding(ours.value.replace(str(outcome.pair.ours.id), str(outcome.pair.theirs.id)))
    return outcome.theirs in (outcome.ours, _comparable_errors(ours))


def _comparable_errors(frame):
    """Gossamer's errors also name the script that failed, which Valkey 9.1 leaves out."""
    if frame.is_aggregate:
        return frame.holding([_comparable_errors(item) for item in frame.value])
    if frame.kind not in ("-", "+"):
        return frame
    return frame.holding(re.sub(r"(?<= script: )\w+, (?=on @)|\0", "", frame.value))


_REPLY_WITH_MAPS = "xread xreadgroup lcs function|stats command|getkeysandflags".split()


def _script_reply(outcome):
    """A map or a set that passes through a Lua table comes out in the order of that table."""
    words = outcome.words
    if words[1:2] == values.RELAYS[2:] and words[3:] and guards.name_of(words[3:]) in _REPLY_WITH_MAPS:
        return outcome.equal(lambda frame: (frame.kind, sorted(map(repr, _leaves(_comparable_errors(frame))))))
    if len(words) > 3 and words[1] in values.RELAYS and words[3].lower() in _IN_SCRIPTS:
        return _same_scores(outcome._replace(ours=_comparable_errors(outcome.ours)))
    return outcome.equal(_comparable_errors)


@rule("swapdb", needs_data=True)
def _swap(outcome):
    """Gossamer tells tracking clients to drop their caches. A flush makes Valkey do so too."""
    outcome.pair.flush_spare_database()
    return outcome.ours == outcome.theirs


@rule("xgroup|destroy pfdebug", needs_data=True)
def _quiet_change(outcome):
    """These can modify the key for WATCH and tracking only in Gossamer; two renames do in both."""
    if outcome.theirs.value == 1 or outcome.words[1].lower() == "getreg":
        outcome.pair.repair("RENAME", outcome.words[2], "aside")
        outcome.pair.repair("RENAME", "aside", outcome.words[2])
    return outcome.ours == outcome.theirs


@rule("object|encoding")
def _encoding(outcome):
    """Valkey's encoding depends on the history of a value, and Gossamer may name a smaller one."""
    smaller = {"hashtable": ("listpack", "intset"), "listpack": ("intset",), "btree": ("listpack",),
               "raw": ("embstr", "int"), "embstr": ("int",)}
    unchanged = not any(outcome.words[2] in words[1:] and words[0].upper() != "OBJECT"
                        for words in outcome.pair.transcript)
    theirs = outcome.theirs.value.replace("skiplist", "btree")
    return outcome.ours.value in (theirs, *(() if unchanged else smaller.get(theirs, ())))


@rule("client|kill", needs_data=True)
def _kill(outcome):
    """Needs its own transaction: Valkey cuts the reply to EXEC short when a client kills itself."""
    return outcome.ours == outcome.theirs


def same_invalidations(pair):
    """Despite NOLOOP, Valkey also tells a client of the keys that its scripts have changed."""
    sent = {word.lower() for words in pair.transcript for word in words}
    if "noloop" in sent and sent & {"eval", "evalsha", "fcall"}:
        return pair.ours.invalidated <= pair.theirs.invalidated
    return pair.ours.invalidated == pair.theirs.invalidated


@rule("role")
def _role(outcome):
    """The replication offset counts the bytes that each server has chosen to log."""
    return outcome.equal(lambda frame: [frame.value[0], frame.value[1].kind, *frame.value[2:]])


@rule("hello")
def _hello(outcome):
    """Gossamer introduces itself as Redis 7.2.4, and its Lua engine is not a module."""
    own = dict.fromkeys(("id", "server", "version", "modules"), type_only)
    return outcome.equal(lambda frame: with_fields(frame, own))


@rule("module|list")
def _modules(outcome):
    return outcome.ours.value == []


@rule("client|getredir client|trackinginfo")
def _redirection(outcome):
    """Each server has its own ID for the connection."""
    def own(frame):
        return frame.holding("<id>") if frame.value > 0 else frame
    return outcome.equal(own if outcome.name == "client|getredir" else
                         lambda frame: with_fields(frame, {"redirect": own, "prefixes": unordered}))


@rule("client|info client|list")
def _client_lines(outcome):
    """All fields in their order, and the values that are not addresses, times or buffer sizes."""
    compared = "name flags capa db sub psub ssub multi watch cmd user resp lib-name lib-ver".split()

    def fields(frame):
        text = frame.value
        if not re.search(r" flags=\w*x", text):
            # Valkey keeps showing 0 once a connection has used a transaction.
            text = text.replace(" multi=0 ", " multi=-1 ")
        return [field if field.partition("=")[0] in compared else field.partition("=")[0]
                for field in text.split(" ")]
    return outcome.equal(fields)


@rule("acl|getuser")
def _user(outcome):
    """Roles came with 9.2."""
    fields = outcome.ours.value
    if outcome.pair.version < (9, 2) and outcome.ours.plain()[-2:] == ["roles", []]:
        fields = fields[:-2]
    return fields == outcome.theirs.value


@rule("acl|log")
def _acl_log(outcome):
    """Entries are numbered since the start of the process."""
    varying = "age-seconds client-info entry-id timestamp-created timestamp-last-updated".split()
    return outcome.equal(lambda frame: with_fields(frame, dict.fromkeys(varying, type_only)))


@rule("""acl|help client|help command|help commandlog|help config|help function|help hotkeys|help
      latency|help memory|help module|help object|help pubsub|help script|help slowlog|help xgroup|help xinfo|help""")
def _help(outcome):
    """The wording is Gossamer's own."""
    return outcome.equal(lambda frame: {line.kind for line in frame.value})


@rule("dump function|dump")
def _payload(outcome):
    """A value has several valid encodings. dump_test.py has each server restore the other's."""
    return len(outcome.ours.value) >= 10


@rule("incrbyfloat hincrbyfloat", needs_data=True)
def _decimal_sum(outcome):
    """Valkey adds long doubles and shows their rounding error; Gossamer adds decimals."""
    if outcome.ours == outcome.theirs:
        return True
    ours, theirs = Fraction(outcome.ours.value), Fraction(outcome.theirs.value)
    increment = outcome.words[-1]
    largest = max(abs(theirs), abs(Fraction(float.fromhex(increment) if "x" in increment else increment)))
    if outcome.name == "incrbyfloat":
        outcome.pair.repair("SET", outcome.words[1], outcome.theirs.value, "KEEPTTL")
    else:
        outcome.pair.repair("HSETEX", outcome.words[1], "KEEPTTL", "FIELDS", "1", outcome.words[2],
                            outcome.theirs.value)
    return abs(ours - theirs) <= largest / 2**61 + Fraction(1, 10**17)


@rule("increx", needs_data=True)
def _bounded_sum(outcome):
    """The same for BYFLOAT, where the error of the sum is also that of the increment."""
    if outcome.ours == outcome.theirs or not outcome.has("byfloat"):
        return outcome.ours == outcome.theirs
    ours, theirs = ([Fraction(number) for number in frame.plain()] for frame in (outcome.ours, outcome.theirs))
    outcome.pair.discard(outcome.words[1])
    error = sum(map(abs, theirs)) / 2**61 + Fraction(1, 10**17)
    return outcome.equal(_shape) and all(abs(a - b) <= error for a, b in zip(ours, theirs))


def _by_name(frame, left_out):
    """Rows of COMMAND INFO, and their subcommands, come in the order of a hash table."""
    rows = [row.holding([*row.value[:9], _by_name(row.value[9], left_out)]) if row.is_aggregate else row
            for row in frame.value if not row.is_aggregate or row.value[0].value not in left_out]
    return frame.holding(sorted(rows, key=lambda row: repr(row.plain() and row.plain()[0])))


@rule("command command|info")
def _command_rows(outcome):
    """The notes of key specifications are prose."""
    def without_notes(frame):
        if not frame.is_aggregate:
            return frame
        items = frame.value[2:] if frame.value[:1] == [Frame("$", "notes")] else frame.value
        return frame.holding([without_notes(item) for item in items])
    left_out = outcome.pair.added | (known.ROWS_CHANGED_IN_9_2 if outcome.pair.version < (9, 2) else set())
    return outcome.equal(lambda frame: _by_name(without_notes(frame), left_out))


@rule("command|docs")
def _command_docs(outcome):
    """Gossamer documents a command by its own summary, its group and its first release."""
    def facts(frame):
        found = {}
        for name, docs in zip(frame.value[::2], frame.value[1::2]):
            fields = dict(zip(docs.plain()[::2], docs.value[1::2]))
            found[name] = (docs.kind, fields["summary"].kind, fields["group"], fields["since"],
                           "subcommands" in fields and facts(fields["subcommands"]))
        for added in outcome.pair.added:
            found.pop(Frame("$", added), None)
        return found
    return outcome.equal(facts)
