"""A cluster client for test programs. It starts quickly, and raises OSError for an error reply too."""

import os
import socket
import time

NODES = os.environ["NODES"].split(",")
BEGAN = time.monotonic()


def elapsed_s():
    return time.monotonic() - BEGAN


class Connection:
    def __init__(self, address, timeout_s):
        host, port = address.split(":")
        self.socket = socket.create_connection((host, int(port)), 0.2)
        self.socket.settimeout(timeout_s)
        self.file = self.socket.makefile("rb")

    def send(self, *words):
        self.socket.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(str(one)), str(one).encode()) for one in words))

    def read(self):
        line = self.file.readline().decode().strip()
        if not line:
            raise ConnectionError("closed")
        if line in ("$-1", "*-1"):
            return None
        if line[0] == "*":
            return [self.read() for _ in range(int(line[1:]))]
        if line[0] == "$":
            return self.file.read(int(line[1:]) + 2)[:-2].decode()
        return int(line[1:]) if line[0] == ":" else line


class Client:
    """All its keys are in one slot."""

    def __init__(self, timeout_s=0.3):
        self.timeout_s = timeout_s
        self.connection = None
        self.attempts = 0

    def run(self, *commands):
        """Sends a pipeline, and returns the last reply."""
        try:
            if self.connection is None:
                self.attempts += 1
                self.connection = Connection(NODES[(self.attempts - 1) % len(NODES)], self.timeout_s)
            return self.follow(self.connection, commands)
        except OSError:
            self.connection = None
            raise

    def follow(self, connection, commands):
        for command in commands:
            connection.send(*command)
        replies = [connection.read() for _ in commands]
        error = next((one for one in replies if str(one).startswith("-")), "")
        if error.startswith("-MOVED"):
            self.connection = Connection(error.split()[2], self.timeout_s)
            return self.follow(self.connection, commands)
        if error.startswith("-ASK"):
            return self.follow(Connection(error.split()[2], self.timeout_s), [("ASKING",), *commands])
        if error:
            raise OSError(error)
        return replies[-1]

    def call(self, *words):
        return self.run(words)

    def attempt(self, *words):
        try:
            return self.call(*words)
        except OSError:
            return None
