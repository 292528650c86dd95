"""LangGraph's savers and store."""

import asyncio

from approval_graph import approval_graph, thread
from driver import REDIS_URL
from langgraph.checkpoint.redis import AsyncRedisSaver, RedisSaver, ShallowRedisSaver
from langgraph.store.redis import RedisStore
from langgraph.types import Command
from search_support import DIMENSIONS, embed_all, expect

INDEX = {"dims": DIMENSIONS, "embed": embed_all, "fields": ["text"]}
FINISHED = {"log": ["héllo", "drafted", "yes", "sent"]}

for kind, steps in [(RedisSaver, [3, 2, 1, 0, -1]), (ShallowRedisSaver, [3])]:
    with kind.from_conn_string(REDIS_URL, ttl={"default_ttl": 60, "refresh_on_read": True}) as saver:
        saver.setup()
        graph = approval_graph(saver)
        names = [f"{kind.__name__}-ann@example.com:{number}" for number in (1, 10)]
        for config in map(thread, names):
            expect(graph.invoke({"log": ["héllo"]}, config)["__interrupt__"][0].value, "Send it?")
            expect(graph.get_state(config).next, ("approve",))
            expect(graph.invoke(Command(resume="yes"), config), FINISHED)
            expect([state.metadata["step"] for state in graph.get_state_history(config)], steps)
        saver.delete_thread(names[0])
        expect([graph.get_state(thread(name)).values for name in names], [{}, FINISHED])

with RedisStore.from_conn_string(REDIS_URL, index=INDEX) as store:
    store.setup()
    # The store finds the item to replace with a text query, which must tell these namespaces apart.
    users = ["u1", "u10", "u-1", "u_1", "ann@example"]
    for text in ["coffee", "tea"]:
        for user in users:
            store.put(("users", user), "drink", {"text": text, "user": user})
    for user in users:
        expect(store.get(("users", user), "drink").value, {"text": "tea", "user": user})
    expect(sorted(store.list_namespaces(prefix=("users",))), sorted(("users", user) for user in users))
    for key, text in [("pet", "a cat"), ("pets", "a cat and a dog"), ("trip", "a train")]:
        store.put(("notes", "ann"), key, {"text": text}, ttl=60)
    expect([item.key for item in store.search(("notes", "ann"), query="cat", limit=2)], ["pet", "pets"])
    expect([item.key for item in store.search(("notes",), filter={"text": "a train"})], ["trip"])
    store.delete(("users", "u1"), "drink")
    expect([user for user in users if store.get(("users", user), "drink")], users[1:])


async def asynchronously() -> None:
    async with AsyncRedisSaver.from_conn_string(REDIS_URL) as saver:
        graph = approval_graph(saver)
        await graph.ainvoke({"log": ["héllo"]}, thread("async"))
        expect(await graph.ainvoke(Command(resume="yes"), thread("async")), FINISHED)


asyncio.run(asynchronously())
