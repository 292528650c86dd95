"""RedisVL's indexes, queries, semantic cache and message histories."""

from driver import REDIS_URL
from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.message_history import MessageHistory, SemanticMessageHistory
from redisvl.index import SearchIndex
from redisvl.query import CountQuery, FilterQuery, TextQuery, VectorQuery, VectorRangeQuery
from redisvl.query.filter import Num, Tag, Text
from redisvl.redis.utils import array_to_buffer
from redisvl.utils.vectorize import CustomVectorizer
from search_support import DIMENSIONS, embed, expect

NOTES = [(1, "ann", "a cat"), (2, "bob", "a cat and a dog"), (3, "bob", "the night train")]


def numbers(rows: list[dict]) -> list[int]:
    return [int(row["id"].split(":")[-1]) for row in rows]


for storage, algorithm, dtype in [("hash", "flat", "float32"), ("json", "hnsw", "float64")]:
    attributes = {"dims": DIMENSIONS, "algorithm": algorithm, "datatype": dtype, "distance_metric": "cosine"}
    fields = [
        {"name": "number", "type": "numeric", "attrs": {"sortable": True}},
        {"name": "owner", "type": "tag"},
        {"name": "text", "type": "text"},
        {"name": "vector", "type": "vector", "attrs": attributes},
    ]
    schema = {"index": {"name": storage, "prefix": storage, "storage_type": storage}, "fields": fields}
    SearchIndex.from_dict(schema, redis_url=REDIS_URL).create()
    index = SearchIndex.from_existing(storage, redis_url=REDIS_URL)
    expect(index.schema.fields["vector"].attrs.dims, DIMENSIONS)
    for number, owner, text in NOTES:
        vector = embed(text) if storage == "json" else array_to_buffer(embed(text), dtype)
        index.load([{"number": number, "owner": owner, "text": text, "vector": vector}], id_field="number")
    of_bob = Tag("owner") == "bob"
    for query, expected in [
        (VectorQuery(embed("cat"), "vector", dtype=dtype), [1, 2, 3]),
        (VectorQuery(embed("train"), "vector", dtype=dtype, filter_expression=of_bob), [3, 2]),
        (VectorRangeQuery(embed("cat"), "vector", dtype=dtype, distance_threshold=0.5), [1, 2]),
        (FilterQuery((Num("number") != 2) & of_bob), [3]),
        (FilterQuery((Text("text") == "night train") | (Text("text") % "do*"), sort_by="number"), [2, 3]),
        (TextQuery("cat dog", "text", text_scorer="BM25"), [2, 1]),
        (TextQuery("cat", "text", filter_expression=of_bob), [2]),
    ]:
        expect((str(query), numbers(index.query(query))), (str(query), expected))
    expect(index.query(CountQuery(of_bob)), 2)
    expect([numbers(page) for page in index.paginate(FilterQuery(sort_by="number"), 2)], [[1, 2], [3]])
    expect(int(index.info()["num_docs"]), 3)
    index.delete()
    expect([index.exists(), index.client.dbsize()], [False, 0])

vectorizer = CustomVectorizer(embed)
SemanticCache(redis_url=REDIS_URL, vectorizer=vectorizer, ttl=600).store("Tea?", "Yes.")
# A second instance compares its schema with that in FT.INFO.
cache = SemanticCache(redis_url=REDIS_URL, vectorizer=vectorizer, ttl=600)
expect([hit["response"] for hit in cache.check("Any tea?")], ["Yes."])
expect(cache.check("Coffee?"), [])

semantic = SemanticMessageHistory("semantic", redis_url=REDIS_URL, vectorizer=vectorizer)
for history in [MessageHistory("plain", redis_url=REDIS_URL), semantic]:
    for _, _, text in NOTES:
        history.add_message({"role": "user", "content": text})
    expect(history.get_recent(top_k=2, as_text=True), ["a cat and a dog", "the night train"])
expect(semantic.get_relevant("train", as_text=True), ["the night train"])
