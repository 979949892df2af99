"""A service on redis-py with a cache, two queues, a consumer group and subscribers. FLAW in the environment breaks one part."""

import itertools
import os
import random
import socket
import threading
import time

from redis import RedisCluster, ResponseError
from redis.backoff import ConstantBackoff
from redis.cluster import ClusterNode
from redis.retry import Retry

FLAW = os.environ.get("FLAW", "")
SILENCE_S = 3


def connect():
    seeds = [ClusterNode(one[4][0], 6379) for one in socket.getaddrinfo("valkey", 6379, type=socket.SOCK_STREAM)]
    random.shuffle(seeds)
    return RedisCluster(startup_nodes=seeds, dynamic_startup_nodes=False, require_full_coverage=False,
                        socket_timeout=None if FLAW == "no-timeout" else 2, socket_connect_timeout=0.5,
                        retry=Retry(ConstantBackoff(0.1), 2))


def supervise(job, *arguments, restarts=True):
    """Runs the job in a thread, and after an error again with a new client."""
    def run():
        while True:
            try:
                with connect() as client:
                    job(client, *arguments)
            except Exception as error:  # pylint: disable=broad-exception-caught
                print(job.__name__, repr(error))
                if not restarts:
                    return
            time.sleep(0.2)

    threading.Thread(target=run).start()


def repeat(client, step, numbers):
    for number in numbers:
        step(client, number)
        time.sleep(0.1)


def cache(client, number):
    client.set(f"user:{number % 20}", number, ex=30)
    client.get(f"user:{number * 7 % 20}")


def produce(client, number):
    client.rpush(f"jobs:{'ab'[number % 2]}", number)
    client.xadd("events", {"number": number}, maxlen=100, approximate=False)


def publish(client, number):
    client.publish("news", number)
    client.spublish(f"room:{'abc'[number % 3]}", number)


def consume(client, queue):
    while True:
        client.blpop(queue, 1)


def create_group(client):
    try:
        client.xgroup_create("events", "billing", "0", mkstream=True)
    except ResponseError as error:
        if "BUSYGROUP" not in str(error):
            raise


def read_group(client):
    if FLAW != "group-created-once":
        create_group(client)
    while True:
        for _, entries in client.xreadgroup("billing", "worker", {"events": ">"}, block=1000):
            client.xack("events", "billing", *(entry for entry, _ in entries))


def listen(client, channel):
    is_sharded = channel.startswith("room")
    node = client.get_node_from_key(channel)
    with client.get_redis_connection(node).pubsub(ignore_subscribe_messages=True) as subscriber:
        (subscriber.ssubscribe if is_sharded else subscriber.subscribe)(channel)
        last = time.monotonic()
        while time.monotonic() - last < SILENCE_S or FLAW == "no-watchdog":
            if subscriber.get_message(timeout=1):
                last = time.monotonic()


with connect() as first:
    create_group(first)
for name in ("news", "room:a", "room:b", "room:c"):
    supervise(listen, name)
supervise(consume, "jobs:a", restarts=FLAW != "consumer-dies")
supervise(consume, "jobs:b")
supervise(read_group)
for one in (cache, produce, publish):
    supervise(repeat, one, itertools.count())
