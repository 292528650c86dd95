"""A pytest plugin that writes the outcome of each test to the JSON file that OUTCOMES_FILE names."""

import json
import os

outcomes = {}


def pytest_runtest_logreport(report):
    # Setup, call and teardown each have a report. The first failure among them is the test's outcome.
    if outcomes.get(report.nodeid, {}).get("result") == "failed":
        return
    if report.when == "call" or not report.passed:
        detail = report.longreprtext if report.failed else ""
        outcomes[report.nodeid] = {"name": report.nodeid, "result": report.outcome, "detail": detail}


def pytest_sessionfinish():
    with open(os.environ["OUTCOMES_FILE"], "w") as file:
        json.dump(list(outcomes.values()), file)
