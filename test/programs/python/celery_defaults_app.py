from celery import Celery

from driver import REDIS_URL, done, serve

app = Celery("jobs", broker=REDIS_URL)
job = app.task(done)


def enqueue(number: int) -> None:
    job.delay(number)


if __name__ == "__main__":
    serve(enqueue)
