"""A cluster client that starts quickly: client.py [FLAW]. It sends 20 commands per second, to each of three shards in turn.

Flaws: no-timeout waits forever for a reply, no-refresh keeps its first slot map, and raises lets an error end the program.
"""

import os
import socket
import sys
import time

FLAW = sys.argv[1] if len(sys.argv) > 1 else ""
NODES = os.environ["NODES"].split(",")
owners: dict[str, str] = {}
connections: dict[str, socket.socket] = {}


def call(address, command):
    if address not in connections:
        host, port = address.split(":")
        connections[address] = socket.create_connection((host, int(port)), None if FLAW == "no-timeout" else 0.2)
    connections[address].sendall(command.encode() + b"\r\n")
    reply = b""
    while not reply.endswith(b"\n"):
        more = connections[address].recv(1000)
        if not more:
            raise ConnectionError("closed")
        reply += more
    return reply.decode().strip()


def increment(key, seed):
    try:
        reply = call(owners.setdefault(key, seed), f"INCR {key}")
        if reply.startswith("-MOVED"):
            owners[key] = reply.split()[2]
            reply = call(owners[key], f"INCR {key}")
        return reply
    except OSError as error:
        if FLAW == "raises":
            raise
        if owners[key] in connections:
            connections.pop(owners[key]).close()
        if FLAW != "no-refresh":
            del owners[key]
        return f"-{error!r}"


for number in range(10**9):
    key = "bca"[number % 3]
    answer = increment(key, NODES[number // 3 % len(NODES)])
    print("order lost" if answer.startswith("-") else "ok", key, answer)
    time.sleep(0.05)
