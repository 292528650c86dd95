"""Does the maintenance that an RQ worker does within 20 minutes, and requeues the jobs that RQ reports as failed."""

import time

from rq import Worker

from rq_app import queue

AN_HOUR_S = 3600

queue.started_job_registry.cleanup(timestamp=time.time() + AN_HOUR_S)
fetched = queue.intermediate_queue
for job_id in fetched.get_job_ids():
    queue.connection.set(fetched.get_first_seen_key(job_id), time.time() - AN_HOUR_S)
fetched.cleanup(Worker([queue], connection=queue.connection), queue)

failed = queue.failed_job_registry.get_job_ids()
for job_id in failed:
    queue.failed_job_registry.requeue(job_id)
print(len(failed))
