"""redis-py finds its master through Sentinel: sentinel_client.py KEY PROTOCOL HOST:PORT..."""

import sys

from driver import serve
from redis.sentinel import Sentinel

key, protocol, *addresses = sys.argv[1:]
sentinels = [(host, int(port)) for host, port in (each.split(":") for each in addresses)]
options = {"protocol": int(protocol)}
master = Sentinel(sentinels, min_other_sentinels=2, sentinel_kwargs=options).master_for("mymaster", **options)

serve(lambda number: master.sadd(key, number))
