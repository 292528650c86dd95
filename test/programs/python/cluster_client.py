"""Each request increments a new key in a command, a transaction and a script."""

import os

from driver import serve
from redis.cluster import RedisCluster

client = RedisCluster(host="127.0.0.1", port=int(os.environ["REDIS_PORT"]))


def increment(number):
    key = f"redis-py:{number}"
    client.incr(key)
    client.pipeline(transaction=True).incr(key).execute()
    client.eval("return redis.call('INCR', KEYS[1])", 1, key)


serve(increment)
