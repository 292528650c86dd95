"""Redis OM's hash and JSON models."""

import os
import struct

from driver import REDIS_URL

# Redis OM reads this when it is imported.
os.environ["REDIS_OM_URL"] = REDIS_URL

from redis_om import EmbeddedJsonModel, Field, FindQuery, HashModel, JsonModel, KNNExpression, Migrator
from redis_om import VectorFieldOptions as Vectors
from search_support import DIMENSIONS, embed, expect

VECTORS = Vectors.flat(Vectors.TYPE.FLOAT32, DIMENSIONS, Vectors.DISTANCE_METRIC.COSINE)


class Customer(HashModel, index=True):
    name: str = Field(index=True)
    age: int = Field(index=True, sortable=True)
    story: str = Field(index=True, full_text_search=True)


class Address(EmbeddedJsonModel, index=True):
    city: str = Field(index=True)


class Member(JsonModel, index=True):
    name: str = Field(index=True)
    age: int = Field(index=True, sortable=True)
    story: str = Field(index=True, full_text_search=True)
    active: bool = Field(index=True)
    words: list[str] = Field(index=True)
    address: Address
    vector: list[float] = Field(vector_options=VECTORS)
    distance: float | None = Field(None, index=False)


def names(query: FindQuery) -> list[str]:
    return [each.name for each in query.sort_by("age").all()]


Migrator().run()
for name, age, story, city in [
    ("Cy", 50, "runs a boat", "Oslo"),
    ("Ann-Marie", 30, "likes running", "New York"),
    ("Bob", 40, "has a cat", "York"),
]:
    fields = {"name": name, "age": age, "story": story}
    Customer(**fields).save()
    address = Address(city=city)
    Member(**fields, active=age > 30, words=story.split(), address=address, vector=embed(story)).save()

expect(names(Member.find(Member.address.city == "New York")), ["Ann-Marie"])
expect(names(Member.find(Member.active == True)), ["Bob", "Cy"])
expect(names(Member.find(Member.words << ["cat", "boat"])), ["Bob", "Cy"])
nearest = KNNExpression(1, Member.vector, Member.distance, struct.pack(f"{DIMENSIONS}f", *embed("cat")))
expect([each.name for each in Member.find(knn=nearest).all()], ["Bob"])
for model in [Customer, Member]:
    expect(names(model.find()), ["Ann-Marie", "Bob", "Cy"])
    expect(names(model.find((model.name == "Ann-Marie") | (model.age > 40))), ["Ann-Marie", "Cy"])
    expect(names(model.find(~(model.name == "Cy") & (model.age >= 40))), ["Bob"])
    expect(names(model.find((model.age < 50) & ((model.name == "Cy") | (model.name == "Bob")))), ["Bob"])
    expect(names(model.find(model.name.startswith("An"))), ["Ann-Marie"])
    expect(names(model.find(model.story % "run")), ["Ann-Marie", "Cy"])
    model.find(model.name == "Bob").first().update(age=60)
    expect([each.name for each in model.find().sort_by("-age").page(0, 2)], ["Bob", "Cy"])
    model.find(model.age < 60).delete()
    expect([model.find().count(), len(list(model.all_pks()))], [1, 1])
