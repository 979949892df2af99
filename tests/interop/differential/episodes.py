"""Makes the episode of a seed, and reduces one that fails to a few commands."""

import random

from differential import guards, rules, values
from differential.grammar import Grammar, read_commands
from differential.pair import Difference

LENGTH = 200
RELAYED_SHARE = 0.05


def make_grammar(valkey):
    valkey.reset()
    payloads = {"keys": [valkey.inspector("DUMP", key).value for key in values.ALL_KEYS],
                "scripting": [valkey.inspector("FUNCTION", "DUMP").value]}
    return Grammar(read_commands(valkey.inspector), payloads)


def draw(grammar, seed):
    rng = random.Random(seed)
    episode = []
    for serial, words in enumerate(grammar.episode(rng, LENGTH)):
        words = guards.stretch_durations(words, serial)
        if rng.random() < RELAYED_SHARE and rules.may_be_relayed(words):
            words = ["EVAL", rng.choice(values.RELAYS), "0", *words]
        episode.append(words)
    return episode


def difference_of(pair, commands, **options):
    try:
        pair.run(commands, **options)
    except Difference as difference:
        difference.transcript = pair.transcript
        return difference
    return None


def shrink(pair, commands, difference, most_runs=300):
    """Removes commands for as long as the same thing differs."""
    def keep(fewer):
        nonlocal commands, difference, most_runs
        most_runs -= 1
        found = difference_of(pair, fewer) if most_runs >= 0 else None
        if not found or found.subject != difference.subject:
            return False
        commands, difference = fewer, found
        return True

    harmless = 0
    while harmless + 1 < len(commands):
        middle = (harmless + len(commands)) // 2
        if not keep(commands[:middle]):
            harmless = middle
    # Most differences need only the last command, and perhaps RESP3.
    size = 1 if keep(commands[-1:]) or keep(commands[:1] + commands[-1:]) else len(commands)
    while size > 1:
        size = (size + 1) // 2
        for end in range(len(commands) - 1, 0, -size):
            keep(commands[:max(0, end - size)] + commands[end:])
    return difference


def _quoted(word):
    """As valkey-cli reads it."""
    if word and all("!" <= c <= "~" and c not in "\"'\\" for c in word):
        return word
    return '"' + "".join(c if " " <= c <= "~" and c not in '"\\' else f"\\x{ord(c):02x}" for c in word) + '"'


def describe(seed, difference):
    lines = [f"seed {seed}: {difference.subject} differs. After FIXTURE of values.py:"]
    lines += ["    " + " ".join(map(_quoted, words)) for words in difference.transcript]
    if difference.words and difference.words not in difference.transcript[-1:]:
        lines.append("  in the reply to " + " ".join(map(_quoted, difference.words)))
    lines += [f"  Gossamer: {str(difference.ours)[:1500]}", f"  Valkey:   {str(difference.theirs)[:1500]}"]
    return "\n".join(lines)
