"""What is said beside the rows of a query that has only looked documents up, which most brief ones do."""

from __future__ import annotations


def said_of_lookups(count: int, worked_s: float) -> bytes:
    """Return a `QueryExtra` as JSON; to put it together from its parts would take as long as to find a document."""
    return (
        b'{"warnings":[],"stats":{"writes_executed":0,"writes_ignored":0,"documents_scanned":0,'
        b'"documents_looked_up":%d,"execution_time_s":%.6f,"memory_bytes_max":0}}' % (count, worked_s)
    )
