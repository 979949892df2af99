#!/usr/bin/env python3
"""Sends the writes of redis_8_12_writes.txt to a real Redis, and writes what it propagates and replies into the file.

usage: capture_redis_writes.py PORT

The server loses its data.
"""

import os
import re
import shlex
import socket
import sys
from typing import Any, BinaryIO

from capture_scripts import quoted

FILE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "redis_8_12_writes.txt")


def read_value(stream: BinaryIO) -> Any:
    """Returns a list for an array, bytes for a bulk string, and text for anything else."""
    line = stream.readline()
    kind, text = line[:1], line[1:-2].decode()
    if kind in b"$*" and text == "-1":
        return "nil"
    if kind == b"*":
        return [read_value(stream) for _ in range(int(text))]
    return stream.read(int(text) + 2)[:-2] if kind == b"$" else text


def shown(value: Any) -> str:
    """As ShowReply of command_rig.h."""
    if isinstance(value, list):
        return f"[{', '.join(map(shown, value))}]"
    return quoted(value) if isinstance(value, bytes) else value


def follow(stream: BinaryIO) -> list[str]:
    """Returns the commands of the replication stream up to the next PUBLISH."""
    commands = []
    while (words := read_value(stream))[0] != b"PUBLISH":
        if words[0].upper() != b"PING":
            commands.append(" ".join(word.decode() if re.fullmatch(rb"[!#-&(-~]+", word) else quoted(word) for word in words))
    return commands


def main() -> None:
    with open(FILE, encoding="ascii") as file:
        lines = [line for line in file.read().splitlines() if not line.startswith(("+", "="))]
    address = ("127.0.0.1", int(sys.argv[1]))
    client, link = (socket.create_connection(address).makefile("rwb") for _ in range(2))

    def send(stream: Any, line: str) -> None:
        words = shlex.split(line)
        stream.write((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
        stream.flush()

    def ask(line: str) -> str:
        send(client, line)
        return shown(read_value(client))

    ask("FLUSHALL")
    ask("CONFIG SET repl-diskless-sync no")
    send(link, "SYNC")
    while (header := link.readline()) == b"\n":
        pass
    link.read(int(header[1:]))
    captured = []
    for line in lines:
        captured.append(line)
        if line.startswith("?"):
            captured.append("= " + ask(line[2:]))
        elif line.startswith(">"):
            reply = ask(line[2:])
            assert not re.match("ERR|WRONGTYPE|NOGROUP", reply), (line, reply)
            ask("PUBLISH end of-write")
            captured += ["+ " + command for command in follow(link)]
    with open(FILE, "w", encoding="ascii") as file:
        print(*captured, sep="\n", file=file)


if __name__ == "__main__":
    main()
