"""A web service that starts quickly: service.py [FLAW]. Each request increments a key in shard 0.

Flaws: no-refresh keeps the first owner of the key, caches-errors answers 503 for 3 s after an error, stays-open 429
for good, and raises lets an error end it.
"""

import os
import socket
import sys
import time

FLAW = sys.argv[1] if len(sys.argv) > 1 else ""
NODES = os.environ["NODES"].split(",")
BEGAN = time.monotonic()
state = {"owner": NODES[0], "tries": 0, "failed_at": -99.0}


def call(address):
    host, port = address.split(":")
    with socket.create_connection((host, int(port)), 0.02) as connection:
        connection.sendall(b"INCR b\r\n")
        return connection.makefile().readline()


def increment():
    try:
        reply = call(state["owner"])
        if reply.startswith("-MOVED"):
            state["owner"] = reply.split()[2]
            reply = call(state["owner"])
        return reply.startswith(":")
    except OSError:
        if FLAW == "raises" and state["tries"] > 0:
            raise
        if FLAW != "no-refresh":
            state["owner"] = NODES[1]
        return False


def respond(request):
    if not increment():
        state["failed_at"] = time.monotonic()
        return b"503 Unavailable"
    state["tries"] += 1
    if FLAW == "caches-errors" and time.monotonic() < state["failed_at"] + 3:
        return b"503 Unavailable"
    if FLAW == "stays-open" and state["failed_at"] > BEGAN + 1:
        return b"429 Too Many Requests"
    return b"200 OK" if b" /orders" in request else b"404 Not Found"


listener = socket.create_server(("127.0.0.1", 8080))
while True:
    client = listener.accept()[0]
    while received := client.recv(1000):
        print(received)
        client.sendall(b"HTTP/1.1 %s\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n" % respond(received))
