"""A graph that drafts something, waits for an answer, and sends it."""

import operator
from typing import Annotated, TypedDict

from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.graph import START, StateGraph
from langgraph.graph.state import CompiledStateGraph
from langgraph.types import interrupt


class State(TypedDict):
    log: Annotated[list[str], operator.add]


def approval_graph(saver: BaseCheckpointSaver) -> CompiledStateGraph:
    steps = [
        ("draft", lambda state: {"log": ["drafted"]}),
        ("approve", lambda state: {"log": [interrupt("Send it?")]}),
        ("send", lambda state: {"log": ["sent"]}),
    ]
    return StateGraph(State).add_sequence(steps).add_edge(START, "draft").compile(checkpointer=saver)


def thread(name: str) -> dict:
    return {"configurable": {"thread_id": name}}
