from celery import Celery

from driver import REDIS_URL, done, serve

app = Celery("jobs", broker=REDIS_URL, backend=REDIS_URL)
app.conf.task_acks_late = True
app.conf.broker_transport_options = {"visibility_timeout": 10, "unacked_restore_throttle": 1}
job = app.task(done)


def enqueue(number: int) -> int | None:
    result = job.delay(number)
    return result.get(timeout=4) if number % 30 == 1 else None


if __name__ == "__main__":
    serve(enqueue)
