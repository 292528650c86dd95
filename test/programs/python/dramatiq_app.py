import dramatiq
from dramatiq.brokers.redis import RedisBroker

from driver import REDIS_URL, done, serve

dramatiq.set_broker(RedisBroker(url=REDIS_URL, heartbeat_timeout=10_000, maintenance_chance=100_000))


@dramatiq.actor
def job(number: int) -> None:
    done(number)


def enqueue(number: int) -> None:
    job.send(number)


if __name__ == "__main__":
    serve(enqueue)
