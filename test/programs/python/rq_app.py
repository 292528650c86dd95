from redis import Redis
from rq import Queue

from driver import REDIS_URL, done, serve

queue = Queue(connection=Redis.from_url(REDIS_URL))


def enqueue(number: int) -> int | None:
    job = queue.enqueue(done, number)
    return job.latest_result(timeout=4).return_value if number % 30 == 1 else None


if __name__ == "__main__":
    serve(enqueue)
