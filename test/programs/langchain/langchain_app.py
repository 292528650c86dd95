"""LangChain's vector store, caches and chat history."""

from driver import REDIS_URL
from langchain_core.embeddings import Embeddings
from langchain_core.outputs import Generation
from langchain_redis import RedisCache, RedisChatMessageHistory, RedisSemanticCache, RedisVectorStore
from redisvl.query.filter import Num, Tag
from search_support import embed, embed_all, expect


class Topics(Embeddings):
    embed_query = staticmethod(embed)
    embed_documents = staticmethod(embed_all)


def texts(documents: list) -> list[str]:
    return [document.page_content for document in documents]


for storage in ["hash", "json"]:
    store = RedisVectorStore(
        Topics(),
        redis_url=REDIS_URL,
        index_name=storage,
        storage_type=storage,
        metadata_schema=[{"name": "owner", "type": "tag"}, {"name": "year", "type": "numeric"}],
    )
    metadata = [{"owner": owner, "year": 2020 + age} for age, owner in enumerate(["ann", "bob-1", "bob-1"])]
    store.add_texts(["a cat", "a cat and a dog", "a train"], metadata, keys=["a", "b", "c"])
    expect(texts(store.similarity_search("cat", k=2)), ["a cat", "a cat and a dog"])
    condition = (Tag("owner") == "bob-1") & (Num("year") > 2021)
    expect(texts(store.similarity_search("cat", filter=condition)), ["a train"])
    expect(round(store.similarity_search_with_score("cat", k=2)[1][1], 2), 0.29)
    expect(texts(store.max_marginal_relevance_search("cat", k=2, lambda_mult=0.1)), ["a cat", "a train"])
    expect(texts(store.get_by_ids(["c"])), ["a train"])
    store.delete(["a"])
    expect(texts(store.similarity_search("cat", k=1)), ["a cat and a dog"])

for cache, prompt in [(RedisCache(REDIS_URL), "Tea?"), (RedisSemanticCache(Topics(), REDIS_URL), "Any tea?")]:
    cache.update("Tea?", "model", [Generation(text="Yes.")])
    expect([generation.text for generation in cache.lookup(prompt, "model")], ["Yes."])
    expect(cache.lookup("Coffee?", "model"), None)
    cache.clear()
    expect(cache.lookup(prompt, "model"), None)

# The history cannot read the RESP3 form of FT.INFO, from Redis either.
history, other = (RedisChatMessageHistory(name, f"{REDIS_URL}?protocol=2") for name in ["chat-1", "chat-10"])
lines = [f"message {number}" for number in range(12)] + ["The trains are running."]
for line in lines:
    history.add_user_message(line)
other.add_ai_message("a train")
expect([message.content for message in history.messages], lines)
expect([message["content"] for message in history.search_messages("train")], lines[-1:])
history.clear()
expect([len(history), len(other)], [0, 1])
