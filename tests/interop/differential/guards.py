"""Changes the few arguments with which a reply would depend on timing, or would never come.

Only valid values are changed, and only to other valid values, so every error can still occur.
"""

import re

DAY_MS = 86_400_000
# The position of a duration, and its unit in milliseconds.
_DURATION_AT = {"expire": (2, 1000), "pexpire": (2, 1), "setex": (2, 1000), "psetex": (2, 1),
                "hexpire": (2, 1000), "hpexpire": (2, 1), "restore": (2, 1),
                "restore-asking": (2, 1), "xclaim": (4, 1), "xautoclaim": (4, 1)}
_EXPIRY_OPTIONS = {"ex": 1000, "px": 1}
_DURATION_AFTER = {**dict.fromkeys(("set", "getex", "increx", "msetex", "hsetex", "hgetex"), _EXPIRY_OPTIONS),
                   "xclaim": {"idle": 1}, "xpending": {"idle": 1},
                   **dict.fromkeys(("client|list", "client|kill"), {"idle": 1000, "maxage": 1000})}
_TIMEOUT_AT = {"blpop": -1, "brpop": -1, "blmove": -1, "brpoplpush": -1, "bzpopmin": -1,
               "bzpopmax": -1, "blmpop": 1, "bzmpop": 1}
_CONTAINERS = set("""acl client command commandlog config function hotkeys latency memory module object
                     pubsub script slowlog xgroup xinfo""".split())


def name_of(words):
    name = words[0].lower()
    return f"{name}|{words[1].lower()}" if name in _CONTAINERS and len(words) > 1 else name


def integer(word):
    """The value of a word that Valkey accepts as an integer, or None."""
    valid = re.fullmatch(r"0|-?[1-9][0-9]*", word) and -2**63 <= int(word) < 2**63
    return int(word) if valid else None


def _after(words, options):
    return [(at + 1, options[word.lower()]) for at, word in enumerate(words[:-1])
            if word.lower() in options]


def stretch_durations(words, serial):
    """Adds a different number of days to every duration: none runs out, and no two are close."""
    name = name_of(words)
    places = _after(words, _DURATION_AFTER.get(name, {}))
    if name in _DURATION_AT:
        places.append(_DURATION_AT[name])
    words = list(words)
    for at, unit in places:
        number = integer(words[at]) if at < len(words) else None
        if number is not None and 0 < number * unit < 2**62 + 1:
            words[at] = str(number + (serial * 7919 % 10007 + 1) * 30 * DAY_MS // unit)
    return words


def _seconds(word):
    try:
        return float.fromhex(word) if word.startswith("0x") else float(word.rstrip("\0") or "0")
    except ValueError:
        return None


def shorten_timeouts(words):
    """For commands outside a transaction, which really block."""
    name, words = name_of(words), list(words)
    if name in _TIMEOUT_AT and len(words) > 2:
        at = _TIMEOUT_AT[name]
        seconds = _seconds(words[at])
        # Valkey rounds up to milliseconds, and 0 means no timeout.
        if seconds is not None and -0.001 < seconds < 9.22337e15 and words[at].strip() == words[at] != "":
            words[at] = "0.001"
    places = {"wait": [2], "waitaof": [3]}.get(name, [])
    if name in ("xread", "xreadgroup"):
        places = [at for at, _ in _after(words, {"block": 1})]
    for at in places:
        if at < len(words) and integer(words[at]) is not None and 0 <= int(words[at]) <= 2**62:
            words[at] = "1"
    return words


def limit_effects(words):
    """No reply of billions of elements, and no other connection is listed or killed."""
    name, words = name_of(words), list(words)
    if name in ("srandmember", "hrandfield", "zrandmember") and len(words) > 2:
        least = -2**63 + 1 if len(words) == 3 else -2**62 + 1
        if least <= (integer(words[2]) or 0) < -1000:
            words[2] = "-1000"
    if name == "client|list" or (name == "client|kill" and len(words) > 3):
        words[2:2] = ["ID", "<id>"]
    return words
