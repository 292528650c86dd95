"""django-cacheops with its default settings: python cacheops_at_scale.py save QUERIES."""

import sys

import django
from django.conf import settings
from django.db import connection, models
from django.test.utils import CaptureQueriesContext
from redis import Redis

from driver import REDIS_URL

settings.configure(
    INSTALLED_APPS=["cacheops", __name__],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    CACHEOPS_REDIS=REDIS_URL,
    CACHEOPS={"*.*": {"ops": "all", "timeout": 3600}},
)
django.setup()


class Product(models.Model):
    name = models.CharField(max_length=20)
    price = models.IntegerField()


def names_above(price: int) -> list[str]:
    # cacheops cannot tell which rows an inequality selects, so any change of a product invalidates the query.
    return [product.name for product in Product.objects.filter(price__gt=price)]


def save(count: int) -> None:
    """One save() invalidates all cached queries, in one script."""
    redis = Redis.from_url(REDIS_URL)
    with connection.schema_editor() as editor:
        editor.create_model(Product)
    product = Product.objects.create(name="old", price=count)
    for price in range(count):
        assert names_above(price) == ["old"]
    assert len(redis.keys("q:*")) == count

    samples = range(0, count, count // 100)
    with CaptureQueriesContext(connection) as queries:
        assert all(names_above(price) == ["old"] for price in samples)
    assert len(queries) == 0, "cached queries went to the database"

    product.name = "new"
    product.save()
    assert redis.keys("q:*") == [], "save() left cached queries behind"
    assert all(names_above(price) == ["new"] for price in samples), "the cache serves the old row"


if __name__ == "__main__":
    {"save": save}[sys.argv[1]](int(sys.argv[2]))
