"""arq with its default settings. It takes a nil from EXEC for a duplicate job, and does not retry."""

import asyncio
import os
import sys

from arq import create_pool
from arq.connections import RedisSettings

SETTINGS = RedisSettings(host="127.0.0.1", port=int(os.environ["REDIS_PORT"]))
PRODUCERS = 50


def report(line: str) -> None:
    os.write(1, f"@{line}\n".encode())


async def job(_context: dict, number: int) -> None:
    report(f"done {number}")


class Worker:
    functions = [job]
    redis_settings = SETTINGS


async def serve() -> None:
    """Enqueues one job for each line of the standard input."""
    pool = await create_pool(SETTINGS)
    while line := await asyncio.to_thread(sys.stdin.readline):
        try:
            await pool.enqueue_job("job", int(line))
            report("ok ")
        except Exception as error:
            report(f"failed {type(error).__name__}: {error}")


async def enqueue_many(count: int) -> None:
    """Enqueues jobs as fast as it can, and prints how many of them arq has dropped as duplicates."""
    pool = await create_pool(SETTINGS)

    async def produce(first: int) -> int:
        jobs = [await pool.enqueue_job("job", number) for number in range(first, count, PRODUCERS)]
        return jobs.count(None)

    print(sum(await asyncio.gather(*(produce(first) for first in range(PRODUCERS)))))
    await pool.aclose()


if __name__ == "__main__":
    asyncio.run(enqueue_many(int(sys.argv[1])) if len(sys.argv) > 1 else serve())
