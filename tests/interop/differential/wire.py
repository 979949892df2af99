"""A connection that keeps the RESP type of every reply."""

import socket
from typing import NamedTuple

from servers import PATIENCE

AGGREGATES = "*~>%|"


class Frame(NamedTuple):
    """`kind` is the type byte. Strings are Latin-1 text, and a map is a flat list."""

    kind: str
    value: object

    @property
    def is_error(self):
        return self.kind == "-"

    @property
    def is_aggregate(self):
        return isinstance(self.value, list)

    def holding(self, value):
        return Frame(self.kind, value)

    def plain(self):
        """The value without types."""
        return [item.plain() for item in self.value] if self.is_aggregate else self.value

    def __repr__(self):
        return f"{self.kind}{self.value!r}"


CLOSED = Frame("", "connection closed")


def encode(words):
    parts = [f"${len(word)}\r\n{word}\r\n" for word in words]
    return f"*{len(words)}\r\n{''.join(parts)}".encode("latin-1")


class Connection:
    def __init__(self, port):
        self._socket = socket.create_connection(("127.0.0.1", port), timeout=PATIENCE)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._file = self._socket.makefile("rb")

    def close(self):
        self._file.close()
        self._socket.close()

    def send(self, commands):
        self._socket.sendall(b"".join(map(encode, commands)))

    def read(self):
        try:
            line = self._file.readline().decode("latin-1")
        except ConnectionError:
            return CLOSED
        if not line:
            return CLOSED
        kind, text = line[0], line[1:-2]
        if kind == ":":
            return Frame(kind, int(text))
        if kind == "_" or (kind in "$*" and text == "-1"):
            return Frame(kind, None)
        if kind in "$=":
            return Frame(kind, self._file.read(int(text) + 2)[:-2].decode("latin-1"))
        if kind in AGGREGATES:
            return Frame(kind, [self.read() for _ in range(int(text) * (2 if kind in "%|" else 1))])
        return Frame(kind, text)

    def pipeline(self, commands):
        self.send(commands)
        return [self.read() for _ in commands]

    def __call__(self, *words):
        return self.pipeline([words])[0]
