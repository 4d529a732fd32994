"""The exchanges of the two clients in Python."""

from __future__ import annotations

import gc
import json
import sys
import traceback
from collections.abc import Callable
from typing import Any, Final, TypeVar

T = TypeVar("T")
EncodedCall = dict[str, Any]

_END: Final = "-- end of the answer --"


def serve(database: Callable[[str], T], execute: Callable[[T, EncodedCall], Any], encode: Callable[[Any], str]) -> None:
    """Answer until the end of the input. `database` returns the handle of a namespace."""
    while line := sys.stdin.readline():
        request = json.loads(line)
        db = database(request["namespace"])
        gc.collect()
        gc.freeze()  # collections would otherwise charge the input to whichever call they interrupt
        print(_END, flush=True)
        sys.stdin.readline()
        try:
            report: dict[str, Any] = {"answers": [execute(db, call) for call in request["calls"]]}
        except Exception:  # the scenario reports it, and goes on with the next task
            report = {"error": traceback.format_exc(limit=0)}
        print(_END, flush=True)
        sys.stdin.readline()
        print(encode(report), _END, sep="\n", flush=True)
        del request, report
