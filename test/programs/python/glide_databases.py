"""valkey-glide's cluster client in a database other than 0: python glide_databases.py PORT"""
import asyncio
import binascii
import itertools
import sys

from glide import (ClusterBatch, ClusterScanCursor, GlideClusterClient, GlideClusterClientConfiguration, NodeAddress,
                   Script)

# With shards, the map sends the last hash slot to a shard that has to redirect it.
LAST = next(key for n in itertools.count() if binascii.crc_hqx((key := f"last:{n}").encode(), 0) % 16384 == 16383)
KEYS = [LAST, *(f"key:{n}" for n in range(99))]


async def connect(database):
    # The default timeout is too short for a busy test machine.
    return await GlideClusterClient.create(GlideClusterClientConfiguration(
        [NodeAddress("127.0.0.1", int(sys.argv[1]))], database_id=database, request_timeout=30_000))


async def scan(client):
    cursor, found = ClusterScanCursor(), set()
    while not cursor.is_finished():
        cursor, keys = await client.scan(cursor, count=30)
        found.update(key.decode() for key in keys)
    return found


async def check(client, value):
    """All keys of the client's database must have this value."""
    assert await client.mget(KEYS) == [value] * len(KEYS)
    assert await client.dbsize() == len(KEYS)
    assert await scan(client) == set(KEYS)


async def main():
    zero, one = await connect(0), await connect(1)
    await zero.mset({key: "0" for key in KEYS})
    batch = ClusterBatch(is_atomic=False)
    for key in KEYS:
        batch.incr(key)
    assert await one.exec(batch, raise_on_error=True) == [1] * len(KEYS)
    increment = Script("return redis.call('INCR', KEYS[1])")
    for key in KEYS:
        assert await one.invoke_script(increment, keys=[key]) == 2
        assert await one.exec(ClusterBatch(is_atomic=True).incr(key).get(key), raise_on_error=True) == [3, b"3"]
    await check(one, b"3")
    await check(zero, b"0")

    # Each client now has the map of the other database.
    await zero.select(1)
    await one.select(0)
    await check(zero, b"3")
    await check(one, b"0")

    two = await connect(2)
    assert await zero.move(LAST, 2)
    assert await two.get(LAST) == b"3"
    await two.flushall()
    assert [await client.dbsize() for client in (zero, one, two)] == [0, 0, 0]
    for client in (zero, one, two):
        await client.close()


asyncio.run(main())
