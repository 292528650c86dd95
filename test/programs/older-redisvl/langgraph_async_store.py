"""LangGraph's asynchronous store, which cannot be created with RedisVL 0.30."""

import asyncio

from driver import REDIS_URL
from langgraph.store.redis import AsyncRedisStore
from search_support import DIMENSIONS, embed_all, expect

INDEX = {"dims": DIMENSIONS, "embed": embed_all, "fields": ["text"]}
ANN, BOB = ("notes", "ann"), ("notes", "bob")


async def main() -> None:
    async with AsyncRedisStore.from_conn_string(REDIS_URL, index=INDEX) as store:
        await store.setup()
        await store.aput(BOB, "trip", {"text": "my boat"})
        for key, text in [("pet", "a cat"), ("trip", "a train"), ("trip", "a boat")]:
            await store.aput(ANN, key, {"text": text})
        expect([item.value["text"] for item in await store.asearch(ANN, query="boat")], ["a boat", "a cat"])
        await store.adelete(ANN, "trip")
        expect(await store.aget(ANN, "trip"), None)
        expect((await store.aget(BOB, "trip")).value, {"text": "my boat"})


asyncio.run(main())
