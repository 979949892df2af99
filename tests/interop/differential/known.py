"""The few commands that are not sent, because Gossamer is known to answer them differently."""

import re

from differential.guards import integer, name_of

_NAMES_COMMAND = {"command|getkeys": 2, "command|getkeysandflags": 2, "acl|dryrun": 3}
_COUNTS_KEYS = {**dict.fromkeys("zunion zinter zdiff zintercard sintercard lmpop zmpop msetex".split(), 1),
                **dict.fromkeys("""zunionstore zinterstore zdiffstore blmpop bzmpop eval evalsha eval_ro
                                evalsha_ro fcall fcall_ro""".split(), 2)}


def _is_sloppy_count(words):
    """A number of keys that atoi reads as positive although the command itself rejects it."""
    at = _COUNTS_KEYS.get(words[0].lower(), len(words))
    found = re.match(r"\s*[-+]?\d+", words[at]) if at < len(words) else None
    return bool(found) and not -2**31 <= (2**31 if integer(words[at]) is None else int(words[at])) < 2**31


def _differs(name, words):
    """Each of these is listed in tools/manual/server/differences.md."""
    if name in ("bitfield", "bitfield_ro"):
        # Valkey lets the multiplication of the offset wrap around.
        return any(word[:1] == "#" and (integer(word[1:]) or 0) >= 2**57 for word in words)
    if name in ("client|setname", "client|setinfo", "hello"):
        # Valkey checks a name only up to its first NUL byte.
        return any("\0" in word for word in words)
    if name in ("publish", "subscribe", "ssubscribe"):
        # In Valkey, the pattern * matches the empty key but not the empty channel.
        return "" in (words[1:2] if name == "publish" else words)
    if name == "xautoclaim":
        # Valkey allocates room for the whole count first, which may fail.
        return any(word.lower() == "count" and 2**30 < (integer(count) or 0) < 2**59
                   for word, count in zip(words, words[1:]))
    if name == "acl|setuser":
        # The ACL file of a user without a name could not be loaded.
        return words[2:3] == [""]
    if name in _NAMES_COMMAND and len(words) > _NAMES_COMMAND[name]:
        # Valkey finds keys in some commands that it would reject.
        return _is_sloppy_count(words[_NAMES_COMMAND[name]:])
    return False


# Their replies have changed between 9.1.0, the release that conda-forge has, and 9.1.2.
CHANGED_IN_9_1_2 = {"acl|getuser", "acl|list", "command", "command|info"}


def _is_fixed_in_9_1_2(name, words):
    lower = [word.lower() for word in words]
    if name in ("hgetdel", "hpersist", "httl", "hpttl", "hexpiretime", "hpexpiretime"):
        # The keyword was not checked.
        return len(words) > 4 and lower[2] != "fields"
    if name == "acl|setuser":
        # COPY and MOVE did not check every database, and HGETEX needed no write permission.
        return any(word.startswith(("db=", "resetdbs", "%r")) for word in lower)
    return name in CHANGED_IN_9_1_2 or (name == "command|getkeysandflags" and "hgetex" in lower)


# Their rows in COMMAND have changed in 9.2.
ROWS_CHANGED_IN_9_2 = set("cluster|replicate exec move psync script|load sismember sync".split())
_GROUP_CHANGES = set("""xack xautoclaim xclaim xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|setid xreadgroup
                        xsetid""".split())


def _is_changed_in_9_2(name, words, observed):
    if name in _NAMES_COMMAND and len(words) > _NAMES_COMMAND[name]:
        # No key was found in PFMERGE without sources.
        inner = words[_NAMES_COMMAND[name]:]
        return (name_of(inner) == "pfmerge" and len(inner) == 2) or name_of(inner) in ("exec", "move", "sismember")
    if name in ("exec", "move", "sismember"):
        # They had no options.
        return len(words) > (1 if name == "exec" else 3)
    if name in ("lset", "lindex"):
        # The index was truncated to 32 bits.
        return len(words) > 2 and abs(integer(words[2]) or 0) >= 2**31
    if name in ("restore", "restore-asking") and len(words) > 2:
        # The sum of the TTL and the time could wrap around.
        return (integer(words[2]) or 0) > 2**63 - 2**42 and "absttl" not in map(str.lower, words)
    if name in ("hgetex", "hsetex") and len(words) > 1:
        # A key of this name was taken for the keyword.
        return words[1].lower() == "fields"
    if name in ("wait", "waitaof") and len(words) > 2:
        # The number of replicas had no limits.
        replicas = integer(words[1 if name == "wait" else 2])
        return replicas is None or not 0 <= replicas < 2**31
    if name in _GROUP_CHANGES:
        # WATCH and tracking did not notice them.
        return any(map(observed, words[1:]))
    if name == "bitfield":
        # A string that only grew had no event.
        return "fail" in map(str.lower, words)
    if name.startswith("zinter") and "weights" in map(str.lower, words):
        # The product of 0 and an infinity depended on the order of the sets.
        return any(re.fullmatch(r"-?0(\.0)?|[-+]?inf(inity)?", word, re.I) for word in words[3:])
    if name.startswith(("z", "geo")):
        # Scores could not be hexadecimal or begin with a space, and a bound without a number was 0.
        by_score = name == "zcount" or any(word.lower().endswith("byscore") for word in words)
        return any(word.startswith(("0x", " ")) or (by_score and word in ("", "(")) for word in words[2:])
    return False


def is_known(version, words, observed):
    """`observed` says whether the connection may be watching or tracking a key."""
    if words[0] == "EVAL" and len(words) > 3 and "unpack(ARGV)" in words[1]:
        words = words[3:]
    name = name_of(words)
    return (_differs(name, words) or (version < (9, 1, 2) and _is_fixed_in_9_1_2(name, words)) or
            (version < (9, 2) and _is_changed_in_9_2(name, words, observed)))
