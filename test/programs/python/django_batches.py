"""Each request reads, deletes and writes many entries of Django's cache at once."""

from django.conf import settings
from django.core.cache import cache
from redis.exceptions import ResponseError

from driver import REDIS_URL, serve

ENTRIES = 200

settings.configure(
    CACHES={"default": {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": REDIS_URL}}
)


def expect(after: str, keys: dict[str, str], expected: dict[str, str]) -> None:
    found = cache.get_many(keys)
    wrong = [key for key in keys if found.get(key) != expected.get(key)]
    if wrong:
        raise AssertionError(
            f"after {after}, get_many returned {len(wrong)} of {len(keys)} keys wrongly: "
            f"{wrong[0]} is {found.get(wrong[0])!r} instead of {expected.get(wrong[0])!r}"
        )


def delete(entries: dict[str, str]) -> None:
    cache.delete_many(entries)
    expect("delete_many", entries, {})


def use_batches(number: int) -> str:
    entries = {f"page:{index}": f"{number}:{index}" for index in range(ENTRIES)}
    for key, value in entries.items():
        cache.set(key, value)
    expect("set", entries, entries)
    delete(entries)

    # set_many is a transaction, so with shards its keys need one hash tag.
    tagged = {f"{{visit:{number}}}{key}": value for key, value in entries.items()}
    cache.set_many(tagged)
    expect("set_many with a hash tag", tagged, tagged)
    delete(tagged)
    try:
        cache.set_many(entries)
    except ResponseError as error:
        if "same slot" not in str(error):
            raise
        expect("a refused set_many", entries, {})
        return "set_many across hash slots is refused"
    expect("set_many", entries, entries)
    return "set_many across hash slots works"


serve(use_batches)
