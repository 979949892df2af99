"""An RQ worker and a producer, which ask the Sentinels for the primary."""

import os
import time

import redis.sentinel
import rq

sentinels = redis.sentinel.Sentinel([address.split(":") for address in os.environ["SENTINELS"].split(",")])
queue = rq.Queue(connection=sentinels.master_for(os.environ["PRIMARY_NAME"]))

if os.fork() != 0:
    rq.SimpleWorker([queue], connection=queue.connection).work(logging_level="WARNING")
else:
    while True:
        try:
            queue.enqueue(len, "order")
        except redis.RedisError as error:
            print(repr(error))
        time.sleep(0.2)
