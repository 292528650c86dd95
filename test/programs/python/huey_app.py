from huey import RedisHuey

from driver import REDIS_URL, done, serve

huey = RedisHuey("jobs", url=REDIS_URL)
job = huey.task()(done)


def enqueue(number: int) -> int | None:
    result = job(number)
    return result.get(blocking=True, timeout=4) if number % 30 == 1 else None


if __name__ == "__main__":
    serve(enqueue)
