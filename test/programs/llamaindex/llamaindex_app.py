"""LlamaIndex's vector store."""

from driver import REDIS_URL
from llama_index.core import Document, StorageContext, VectorStoreIndex
from llama_index.core.embeddings import BaseEmbedding
from llama_index.core.vector_stores import MetadataFilter, MetadataFilters
from llama_index.vector_stores.redis import RedisVectorStore
from redis import Redis
from redisvl.schema import IndexSchema
from search_support import DIMENSIONS, embed, expect

FIELDS = [
    *({"name": name, "type": "tag"} for name in ["id", "doc_id", "owner"]),
    {"name": "text", "type": "text"},
    {"name": "year", "type": "numeric"},
    {"name": "vector", "type": "vector", "attrs": {"dims": DIMENSIONS, "algorithm": "hnsw"}},
]
SCHEMA = IndexSchema.from_dict({"index": {"name": "notes", "prefix": "notes/vector"}, "fields": FIELDS})


class Topics(BaseEmbedding):
    def _get_text_embedding(self, text: str) -> list[float]:
        return embed(text)

    def _get_query_embedding(self, query: str) -> list[float]:
        return embed(query)

    async def _aget_query_embedding(self, query: str) -> list[float]:
        return embed(query)


def retrieve(query: str, *conditions: MetadataFilter) -> list[str]:
    filters = MetadataFilters(filters=list(conditions))
    return [node.text for node in index.as_retriever(similarity_top_k=2, filters=filters).retrieve(query)]


documents = [
    Document(id_=f"note-{year}", text=text, metadata={"owner": owner, "year": year})
    for year, owner, text in [(2020, "ann", "a cat"), (2021, "bob", "a cat, a dog"), (2022, "bob", "a train")]
]
storage = StorageContext.from_defaults(vector_store=RedisVectorStore(SCHEMA, redis_url=REDIS_URL))
VectorStoreIndex.from_documents(documents, storage, embed_model=Topics())

store = RedisVectorStore(SCHEMA, redis_url=REDIS_URL)
index = VectorStoreIndex.from_vector_store(store, embed_model=Topics())
expect(retrieve("cat"), ["a cat", "a cat, a dog"])
expect(retrieve("train", MetadataFilter(key="owner", value="ann")), ["a cat"])
expect(retrieve("cat", MetadataFilter(key="year", value=2021, operator=">")), ["a train"])
index.delete_ref_doc("note-2020")
expect(retrieve("cat"), ["a cat, a dog", "a train"])
store.delete_index()
expect(Redis.from_url(REDIS_URL).dbsize(), 0)
