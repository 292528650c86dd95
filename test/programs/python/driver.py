"""How the applications in this folder talk to the test: see ../README.md."""

import os
import sys
from collections.abc import Callable

REDIS_URL = f"redis://127.0.0.1:{os.environ['REDIS_PORT']}"


def report(line: str) -> None:
    # Workers redirect sys.stdout to their logs.
    os.write(1, f"@{line}\n".encode())


def done(number: int) -> int:
    report(f"done {number}")
    return number


def serve(request: Callable[[int], int | str | None]) -> None:
    for line in sys.stdin:
        try:
            report(f"ok {request(int(line)) or ''}")
        except Exception as error:
            report(f"failed {type(error).__name__}: {error}")
