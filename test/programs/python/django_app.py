from django.conf import settings
from django.core.cache import cache

from driver import REDIS_URL, serve

settings.configure(
    CACHES={"default": {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": REDIS_URL}}
)


def visit(number: int) -> int:
    cache.add("views", 0, timeout=None)
    cache.set_many({"page": {"views": cache.incr("views")}, "visitor": number}, timeout=3600)
    return cache.get_many(["page", "visitor"])["page"]["views"]


if __name__ == "__main__":
    serve(visit)
