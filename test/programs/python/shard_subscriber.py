"""Subscribes to the shard channels in its arguments with redis-py, and prints their messages."""
import os
import sys

from redis.cluster import RedisCluster
from redis.exceptions import ConnectionError as RedisConnectionError

pubsub = RedisCluster(host="127.0.0.1", port=int(os.environ["REDIS_PORT"])).pubsub()
for channel in sys.argv[1:]:
    pubsub.ssubscribe(channel)
while True:
    try:
        message = pubsub.get_sharded_message(ignore_subscribe_messages=True, timeout=0.1)
    except RedisConnectionError as error:
        print(error, flush=True)
        continue
    if message is not None:
        print(message["channel"].decode(), message["data"].decode(), flush=True)
