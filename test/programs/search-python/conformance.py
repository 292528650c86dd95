"""LangGraph's conformance suite for checkpointers."""

import asyncio
from collections.abc import AsyncIterator

from driver import REDIS_URL
from langgraph.checkpoint.conformance import checkpointer_test, validate
from langgraph.checkpoint.redis import AsyncRedisSaver
from search_support import expect

# The saver fails these with Redis too.
KNOWN_FAILURES = [
    "test_list_before",
    "test_list_by_namespace",
    "test_list_limit_plus_before",
    "test_list_metadata_custom_keys",
    "test_list_multiple_namespaces",
    "test_prune_empty_list_noop",
    "test_prune_keep_latest_across_namespaces",
]


@checkpointer_test(name="AsyncRedisSaver")
async def checkpointer() -> AsyncIterator[AsyncRedisSaver]:
    async with AsyncRedisSaver.from_conn_string(REDIS_URL) as saver:
        yield saver


results = asyncio.run(validate(checkpointer)).results.values()
failures = [failure for result in results for failure in result.failures]
expect([failure for failure in failures if failure.split(":")[0] not in KNOWN_FAILURES], [])
expect(sum(result.tests_passed + result.tests_failed for result in results), 66)
print(f"{len(failures)} of 66 tests fail")
