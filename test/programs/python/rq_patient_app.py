"""Like rq_app.py, but it keeps waiting for a result while the worker is behind."""

import time

from driver import done, serve
from rq_app import queue

WAIT_S = 4
WAITS_MAX = 10


def enqueue(number: int) -> int | None:
    job = queue.enqueue(done, number)
    if number % 30 != 1:
        return None
    for _ in range(WAITS_MAX):
        began = time.monotonic()
        if result := job.latest_result(timeout=WAIT_S):
            return result.return_value
        assert time.monotonic() - began > 0.9 * WAIT_S, "a blocking read ended before its timeout"
    raise TimeoutError("the job has no result")


serve(enqueue)
