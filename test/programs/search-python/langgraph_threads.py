"""Each request takes twenty concurrent threads to their next interrupt, or resumes them."""

from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

from approval_graph import approval_graph, thread
from driver import REDIS_URL, serve
from langgraph.checkpoint.redis import RedisSaver
from langgraph.types import Command
from search_support import expect

THREADS = 20
# New threads then replace the old ones, so that reading the histories does not take ever longer.
REQUESTS_PER_THREAD = 4

acknowledged: dict[str, list[str]] = defaultdict(list)


class RecordingSaver(RedisSaver):
    def put(self, *args: object, **options: object) -> dict:
        saved = super().put(*args, **options)
        acknowledged[saved["configurable"]["thread_id"]].append(saved["configurable"]["checkpoint_id"])
        return saved


def check_history(name: str) -> None:
    history = graph.get_state_history(thread(name))
    expect([state.config["configurable"]["checkpoint_id"] for state in history], acknowledged[name][::-1])


def advance(name: str, step: int) -> None:
    state = graph.invoke(Command(resume="yes") if step % 2 else {"log": [name]}, thread(name))
    expect(state["log"], ([name, "drafted", "yes", "sent"] * REQUESTS_PER_THREAD)[: 2 * step + 2])
    check_history(name)


def request(number: int) -> str:
    """A negative number checks the history of every thread so far."""
    generation, step = divmod(number, REQUESTS_PER_THREAD)
    if number < 0:
        list(pool.map(check_history, acknowledged))
    else:
        list(pool.map(lambda index: advance(f"thread-{generation}-{index}", step), range(THREADS)))
    return f"{sum(map(len, acknowledged.values()))} checkpoints"


with RecordingSaver.from_conn_string(REDIS_URL) as saver, ThreadPoolExecutor(THREADS) as pool:
    saver.setup()
    graph = approval_graph(saver)
    serve(request)
