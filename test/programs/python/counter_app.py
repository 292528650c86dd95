import os

from redis import Redis

from driver import serve

client = Redis(host="127.0.0.1", port=int(os.environ["REDIS_PORT"]))

serve(lambda _number: client.incr("counter:redis-py"))
