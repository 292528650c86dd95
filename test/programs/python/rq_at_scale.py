"""RQ with many jobs and its default settings: python rq_at_scale.py enqueue_many JOBS."""

import sys

from redis import Redis
from rq import Queue, SimpleWorker

from driver import REDIS_URL

WORKED_JOBS = 10


def enqueue_many(count: int) -> None:
    """RQ enqueues all jobs in one transaction, and empties the queue with one script."""
    connection = Redis.from_url(REDIS_URL)
    queue = Queue(connection=connection)
    jobs = queue.enqueue_many([Queue.prepare_data("operator.neg", (number,)) for number in range(count)])
    assert queue.job_ids == [job.id for job in jobs], f"the queue has {queue.count} jobs"
    assert list(queue.fetch_job(jobs[-1].id).args) == [count - 1]

    SimpleWorker([queue], connection=connection).work(max_jobs=WORKED_JOBS, logging_level="WARNING")
    results = [job.return_value() for job in jobs[:WORKED_JOBS]]
    assert results == [-number for number in range(WORKED_JOBS)], results

    removed = queue.empty()
    assert removed == count - WORKED_JOBS, removed
    assert queue.count == 0 and not connection.exists(jobs[-1].key)


if __name__ == "__main__":
    {"enqueue_many": enqueue_many}[sys.argv[1]](int(sys.argv[2]))
