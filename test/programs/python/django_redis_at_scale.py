"""django-redis with its default settings: python django_redis_at_scale.py delete_pattern KEYS."""

import sys
from itertools import batched

from django.conf import settings
from django.core.cache import cache

from driver import REDIS_URL

settings.configure(CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": REDIS_URL}})


def delete_pattern(count: int) -> None:
    """The library sends one transaction with a DEL for each key."""
    cache.set("other", "stays", timeout=None)
    for numbers in batched(range(count), 1000, strict=False):
        cache.set_many({f"page:{number}": f"<p>{number:0200}</p>" for number in numbers}, timeout=3600)
    assert cache.delete_pattern("page:*") == count
    assert cache.keys("*") == ["other"]


if __name__ == "__main__":
    {"delete_pattern": delete_pattern}[sys.argv[1]](int(sys.argv[2]))
