"""A deterministic embedding and a check, for the applications that use JSON and search."""

import re

TOPICS = ["tea", "coffee", "cat", "dog", "train", "boat", "rain"]
DIMENSIONS = len(TOPICS) + 1


def embed(text: str) -> list[float]:
    """Counts the topics in a text. The last component keeps the vector from being zero."""
    words = re.findall(r"[a-z]+", text.lower())
    return [float(words.count(topic)) for topic in TOPICS] + [0.1]


def embed_all(texts: list[str]) -> list[list[float]]:
    return [embed(text) for text in texts]


def expect(actual: object, expected: object) -> None:
    assert actual == expected, f"got {actual!r}, but expected {expected!r}"
