"""Locks of redis-py, which are scripts: redis_py_lock.py PORT"""

import sys

import redis

client = redis.Redis(port=int(sys.argv[1]))
with client.lock("lock", timeout=3600) as held:
    assert held.owned()
    assert not client.lock("lock").acquire(blocking=False)
    assert held.extend(3600)
assert client.lock("lock", timeout=3600).acquire(blocking=False)
print("held, extended, released")
