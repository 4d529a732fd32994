"""Lock checker: once the clients have stopped, no replica keeps a write intent."""

from __future__ import annotations

from collections.abc import Mapping

from robustness.checkers import Verdict, verdict

NAME = "locks"
GAUGE = "themis_write_intents"


def check(intents: Mapping[str, int | None]) -> Verdict:
    """Check each node's number of write intents, which is None if unreported. `checked` counts nodes."""
    problems = [
        f"{node_id} does not report its write intents" if count is None else f"{node_id} keeps {count} write intents"
        for node_id, count in intents.items()
        if count != 0
    ]
    return verdict(NAME, problems, len(intents))
