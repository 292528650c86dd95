"""Programs that work without search, and detect it. Request n adds record n, and reports what they find."""

import json
import os

from driver import REDIS_URL, serve

# Redis OM reads this when it is imported.
os.environ["REDIS_OM_URL"] = REDIS_URL

from langgraph_checkpoint_aws.store.valkey import ValkeyStore
from redis_om import Field, HashModel, Migrator
from search_support import DIMENSIONS, embed_all, expect

INDEX = {"collection_name": "memories", "dims": DIMENSIONS, "embed": embed_all, "fields": ["text"]}


class Customer(HashModel, index=True):
    number: int = Field(index=True)


def count_by_query() -> int | str:
    try:
        query = Customer.find(Customer.number >= 0)
    except Exception as error:
        return f"{type(error).__name__}: {error}"
    Migrator().run()
    return query.count()


def request(number: int) -> str:
    if number == 0:
        store.put(("u1",), "embedded", {"text": "green tea"})
        store.put(("u1",), "plain", {"text": "black tea"}, index=False)
        store.put(("u10",), "foreign", {"text": "mint tea"})
    store.put(("records",), str(number), {"text": "rain", "number": number})
    Customer(pk=str(number), number=number).save()
    for each in range(number + 1):
        expect(store.get(("records",), str(each)).value["number"], each)
        expect(Customer.get(str(each)).number, each)
    scores = {item.key: item.score for item in store.search(("u1",), query="tea")}
    return json.dumps({"scores": scores, "customers": count_by_query()})


with ValkeyStore.from_conn_string(REDIS_URL, index=INDEX) as store:
    store.setup()
    serve(request)
