"""Checks node logs: any error that the injected fault does not explain is a finding."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from itertools import takewhile

from robustness.checkers import Verdict, verdict

NAME = "logs"
_LINE_MAX = 400


def check(logs: Mapping[str, str], expected: Collection[str]) -> Verdict:
    """Check what each node logged during a round.

    Args:
        logs: By node id, the lines: JSON objects, and output that bypassed the logger.
        expected: Events of level error that the fault causes.

    Returns:
        fail if there is an error that is not expected, or a traceback that no logger wrote. `checked` counts nodes.
    """
    problems = []
    for node_id, text in logs.items():
        lines = text.splitlines()
        for at, line in enumerate(lines):
            event = _event(line)
            if event is None:
                if line.startswith("Traceback"):
                    problems.append(
                        f"{node_id} wrote a traceback outside its logger: {_end_of_traceback(lines[at + 1 :])}"
                    )
            elif event.get("level") in ("error", "critical") and event.get("event") not in expected:
                problems.append(f"{node_id}: {_shorten(line)}")
    return verdict(NAME, problems, len(logs))


def _shorten(line: str) -> str:
    """Keep both ends of a long line: the event comes first, and its exception last."""
    return line if len(line) <= 2 * _LINE_MAX else f"{line[:_LINE_MAX]} ... {line[-_LINE_MAX:]}"


def _end_of_traceback(lines: Sequence[str]) -> str:
    """Return the innermost frames and the exception, which is the first line that is not indented."""
    frames = list(takewhile(lambda line: line.startswith(" "), lines))
    return " ".join(line.strip() for line in lines[: len(frames) + 1])[-2 * _LINE_MAX :]


def _event(line: str) -> dict[str, object] | None:
    try:
        found = json.loads(line)
    except ValueError:
        return None
    return found if isinstance(found, dict) else None
