"""Sends the same commands to Gossamer and to Valkey, and raises Difference at the first one."""

import time

from differential import guards, known, rules, values
from differential.wire import CLOSED, Connection, Frame

# An unknown command gets an error in every state of a connection, and so marks the end of whatever
# the command before it produced: no reply, several replies, or messages.
MARKER = ["end-of-replies"]
QUEUED = Frame("+", "QUEUED")
OK = Frame("+", "OK")
RESET = [["CLIENT", "KILL", "TYPE", "normal"], ["CLIENT", "KILL", "TYPE", "pubsub"], ["FLUSHALL"],
         ["SCRIPT", "FLUSH"], ["FUNCTION", "FLUSH"], ["ACL", "LOG", "RESET"], ["SELECT", "0"]]
READ_VALUE = {"string": ["GET"], "list": ["LRANGE", "0", "-1"], "set": ["SMEMBERS"],
              "zset": ["ZRANGE", "0", "-1", "WITHSCORES"], "hash": ["HGETALL"],
              "pathhash": ["PHPATHSCAN", "0", "COUNT", "1000"]}


class Difference(Exception):
    def __init__(self, subject, words, ours, theirs):
        super().__init__(subject)
        self.subject = subject  # what differs; failures with the same one are reported once
        self.words, self.ours, self.theirs = words, ours, theirs


def _is_marker(frame):
    return frame.is_error and MARKER[0] in frame.value


class Side:
    """One server, with the connection under test and two that look at its effects."""

    def __init__(self, port):
        self._port = port
        # Uses up the client IDs that are also among the integers drawn.
        while (connection := Connection(port))("CLIENT", "ID").value < 200:
            connection.close()
        self.inspector = connection
        self.client = self.listener = None
        self.id = None
        self.invalidated = set()

    def reset(self):
        users = [user for user in self.inspector("ACL", "USERS").plain() if user != "default"]
        self.inspector.pipeline(RESET + [["ACL", "DELUSER", user] for user in users])
        roles = self.inspector("ACL", "ROLES")
        if not roles.is_error and roles.value:
            self.inspector("ACL", "DELROLE", *roles.plain())
        errors = [reply for reply in self.inspector.pipeline(values.FIXTURE) if reply.is_error]
        assert not errors, errors
        if self.listener:
            self.listener.close()
        self.listener = Connection(self._port)
        self.listener("PSUBSCRIBE", "__keyevent@*")
        self.connect()

    def connect(self):
        if self.client:
            self.client.close()
        self.client = Connection(self._port)
        self.id = self.client("CLIENT", "ID").value
        self.invalidated = set()

    def close(self):
        for connection in filter(None, (self.inspector, self.client, self.listener)):
            connection.close()

    def send(self, commands):
        self.client.send([[str(self.id) if word == "<id>" else word for word in words]
                          for words in commands])

    def read(self):
        """Invalidations are set aside: when and in which groups they are sent is unspecified."""
        while True:
            frame = self.client.read()
            if frame.kind != ">" or frame.value[0].value != "invalidate":
                return frame
            self.invalidated.update(frame.value[1].plain() or [None])

    def read_to_marker(self, most=None):
        frames = []
        while len(frames) != most and CLOSED not in frames[-1:]:
            frame = self.read()
            if _is_marker(frame):
                break
            frames.append(frame)
        return frames

    def events(self):
        self.listener.send([MARKER])
        found = []
        while not _is_marker(frame := self.listener.read()):
            assert frame != CLOSED
            found.append(tuple(frame.plain()[2:]))
        return found


class Pair:
    def __init__(self, our_port, their_port, version):
        self.ours, self.theirs = self.sides = Side(our_port), Side(their_port)
        self.version = version  # Valkey's
        # The commands that only Gossamer has.
        self.added = set(rules.ADDED_COMMANDS)
        if version < (9, 2):
            ours, theirs = (set(side.inspector("COMMAND", "LIST").plain()) for side in self.sides)
            self.added |= ours - theirs
        self.transcript = []
        self.succeeded = set()  # names of the commands that ran without an error
        self.count = 0
        self.database = 0
        self._queued = None  # the commands of the open transaction
        self._began = 0
        self._discarded = set()

    def close(self):
        for side in self.sides:
            side.close()

    def run(self, commands, interval=50):
        """Runs an episode from the fixture, and compares the data sets after every `interval`."""
        self._began = time.monotonic()
        self.transcript, self.database, self._queued = [], 0, None
        for side in self.sides:
            side.reset()
        for number, words in enumerate(commands, 1):
            self._step(words)
            if number % interval == 0 and self._queued is None:
                self._compare_effects()
        if self._queued is not None:
            self._exchange(["EXEC"])
        self._compare_effects()

    @property
    def slack_ms(self):
        """How far two readings of the clock in this episode can be apart, with rounding."""
        return int((time.monotonic() - self._began) * 1000) + 1000

    def inspect(self, side, *words):
        """Runs a command in the database of the connection under test, without using that."""
        return side.inspector.pipeline([["SELECT", str(self.database)], words])[1]

    def repair(self, *words):
        """Makes the data equal again after a command that may leave it different."""
        self.transcript.append(list(words))
        for side in self.sides:
            self.inspect(side, *words)

    def discard(self, key):
        """Deletes a key whose value is unspecified, and drops the events about it."""
        self.repair("SET", key, "")
        self.repair("DEL", key)
        self._discarded.add(key)

    def flush_spare_database(self):
        for side in self.sides:
            side.inspector.pipeline([["SELECT", str(values.DATABASES - 1)], ["FLUSHDB"]])

    def _observes(self, key):
        return any(guards.name_of(words) == "client|tracking" or (words[0] == "WATCH" and key in words)
                   for words in self.transcript)

    def _step(self, words):
        if known.is_known(self.version, words, self._observes):
            return
        words = guards.limit_effects(words)
        if self._queued is None:
            self._exchange(guards.shorten_timeouts(words))
        elif rules.needs_data(words):
            # Its rule looks at the data just before and after it, so it gets its own transaction.
            for one in (["EXEC"], ["MULTI"], words, ["EXEC"]):
                self._exchange(one if self._queued is not None else guards.shorten_timeouts(one))
        else:
            self._exchange(words)

    def _exchange(self, words):
        name = guards.name_of(words)
        self.transcript.append(words)
        self.count += 1
        queued = self._queued
        runs = queued if name == "exec" and queued else [words]
        before = rules.look_before(self, runs[0])
        ours, theirs = self._replies(name, words)
        if runs is queued and ours and ours[0].is_aggregate and theirs[0].is_aggregate:
            if len(ours[0].value) != len(queued) or ours[0].kind != theirs[0].kind:
                raise Difference(name, words, ours, theirs)
            self.succeeded.add(name)
            # A subscription has a reply for each channel, so the last ones lie behind the array.
            ours, theirs = ([*frames[0].value, *frames[1:]] for frames in (ours, theirs))
        else:
            runs = [words]
        self._compare_replies(runs, ours, theirs, before)
        if CLOSED in theirs:
            self.database, self._queued = 0, None
            for side in self.sides:
                side.connect()

    def _replies(self, name, words):
        """Everything that each server sends in response. Keeps track of the transaction."""
        commands = [words, MARKER]
        ours, theirs = [], []
        if name == "client|reply" and self._queued is None:
            commands[1:1] = [["ECHO", "1"], ["ECHO", "2"], ["CLIENT", "REPLY", "ON"]]
        elif name in ("multi", "client|caching") or self._queued is not None:
            # The marker would abort the transaction, or be the command that CACHING is meant for.
            for side in self.sides:
                side.send([words])
            ours, theirs = [self.ours.read()], [self.theirs.read()]
            self._note_transaction(name, words, theirs[0])
            if (self._queued is not None or name == "client|caching" or
                    ours[0].is_error != theirs[0].is_error):
                return ours, theirs
            commands = [MARKER]
        for side in self.sides:
            side.send(commands)
        rest = self.theirs.read_to_marker()
        # The limit ends the wait if only Gossamer is still in a transaction.
        return ours + self.ours.read_to_marker(len(rest) + 1), theirs + rest

    def _note_transaction(self, name, words, reply):
        if reply == QUEUED:
            self._queued.append(words)
        elif name == "multi" and reply == OK:
            self._queued = []
        elif name == "exec" or (name in ("discard", "reset", "quit") and not reply.is_error):
            self._queued = None

    def _compare_replies(self, commands, ours, theirs, before):
        """The first frames answer the commands one by one, and any others are messages."""
        name = guards.name_of(commands[0])
        if len(ours) != len(theirs):
            raise Difference(name, commands[0], ours, theirs)
        replies = [[at for at, frame in enumerate(frames) if frame.kind != ">" and frame != CLOSED]
                   for frames in (ours, theirs)]
        if name.endswith("subscribe"):
            self.succeeded.update([] if theirs[0].is_error else [name])
        elif replies[0] == replies[1]:
            answered = replies[0][:len(commands)]
            for words, at in zip(commands, answered):
                self._compare(words, ours[at], theirs[at], before)
            ours, theirs = ([frame for at, frame in enumerate(frames) if at not in answered]
                            for frames in (ours, theirs))
        if rules.normalize_frames(name, ours) != rules.normalize_frames(name, theirs):
            raise Difference(name, commands[0], ours, theirs)

    def _compare(self, words, ours, theirs, before):
        name = guards.name_of(words)
        if QUEUED in (ours, theirs):
            agree = ours == theirs
        else:
            agree = rules.agree(rules.Outcome(self, name, words, ours, theirs, before))
        if not agree:
            raise Difference(name, words, ours, theirs)
        if not theirs.is_error and theirs != QUEUED:
            self.succeeded.add(name)
            if name in ("select", "reset"):
                self.database = int(words[1]) if name == "select" else 0

    def _compare_effects(self):
        ours, theirs = ([event for event in side.events() if event[1] not in self._discarded]
                        for side in self.sides)
        self._discarded.clear()
        if ours != theirs:
            at = next((i for i, (a, b) in enumerate(zip(ours, theirs)) if a != b), min(len(ours), len(theirs)))
            event = (theirs[at:] or ours[at:])[0][0].partition(":")[2]
            raise Difference(f"keyspace event {event}", [], ours[at:at + 4], theirs[at:at + 4])
        # Valkey sends invalidations for prefixes at the end of an iteration of its event loop.
        for side in self.sides * 2:
            side.send([MARKER])
            side.read_to_marker()
        if not rules.same_invalidations(self):
            raise Difference("invalidated keys", [], self.ours.invalidated, self.theirs.invalidated)
        for database in range(values.DATABASES):
            self._compare_database(database)

    def _compare_database(self, database):
        def both(commands):
            for side in self.sides:
                side.inspector.send(commands)
            replies = [[side.inspector.read() for _ in commands] for side in self.sides]
            for words, ours, theirs in zip(commands, *replies):
                name = guards.name_of(words)
                if ours != theirs and not rules.agree(rules.Outcome(self, name, words, ours, theirs, None)):
                    raise Difference(f"data set, by {name}", words, ours, theirs)
            return [reply.plain() for reply in replies[1]]

        keys = both([["SELECT", str(database)], ["KEYS", "*"]])[1]
        types = dict(zip(keys, both([["TYPE", key] for key in keys])))
        reads = [["XINFO", "STREAM", key, "FULL", "COUNT", "0"] if kind == "stream" else
                 [READ_VALUE[kind][0], key, *READ_VALUE[kind][1:]] for key, kind in types.items()]
        contents = dict(zip(keys, both(reads)))
        both([["PHGETALL", key, path] for key in keys if types[key] == "pathhash" for path in contents[key][1]])
        fields = {key: contents[key][::2] for key in keys if types[key] == "hash"}
        both([["PEXPIRETIME", key] for key in keys] +
             [["HPEXPIRETIME", key, "FIELDS", str(len(names)), *names] for key, names in fields.items()])
