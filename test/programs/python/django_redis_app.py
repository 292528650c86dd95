"""django-redis's cache in database 1, as in its README, beside an RQ queue in database 0."""

from django.conf import settings
from django.core.cache import cache
from redis import Redis
from rq import Queue

from driver import REDIS_URL, done, serve

settings.configure(
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": f"{REDIS_URL}/1"}}
)
queue = Queue("django", connection=Redis.from_url(f"{REDIS_URL}/0"))


def enqueue_and_clear(number: int) -> None:
    cache.set("page", number)
    job = queue.enqueue(done, number)
    assert cache.get("page") == number
    # django-redis sends FLUSHDB, whatever the key prefix is.
    cache.clear()
    assert cache.get("page") is None
    # This raises NoSuchJobError if the job was deleted with the cache.
    job.refresh()


if __name__ == "__main__":
    serve(enqueue_and_clear)
