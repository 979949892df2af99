"""Load by redis-py: rounds.py PORT. See applications_test.py for what it prints."""

import itertools
import logging
import sys
import time

import redis

logging.disable()
cluster = redis.RedisCluster(host="127.0.0.1", port=int(sys.argv[1]))
for number in itertools.count(1):
    outcome = "ok"
    for key in (f"redis-py:{i}" for i in range(100)):
        try:
            found = int(cluster.hget(key, "round") or 0)
            cluster.hset(key, "round", number)
            if found != number - 1:
                outcome = f"{key} has {found} in round {number}"
        except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
            outcome = repr(error)
    print(outcome, flush=True)
    time.sleep(0.02)
