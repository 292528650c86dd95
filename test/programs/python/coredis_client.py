"""Sets the TTL of a hash field with coredis, which refuses commands that are newer than the version in HELLO."""

import asyncio

from coredis import Redis

from driver import REDIS_URL, serve


async def expire_field(seconds: int) -> int:
    async with Redis.from_url(REDIS_URL) as client:
        await client.hset("session", {"token": "secret"})
        await client.hexpire("session", seconds, ["token"])
        return (await client.httl("session", ["token"]))[0]


serve(lambda seconds: asyncio.run(expire_field(seconds)))
