"""Loaded by nodes under libfaketime, whose version 0.9.10 fails `time.sleep` unless it fakes the monotonic clock."""

import select
import time


def _sleep(seconds: float) -> None:
    select.select((), (), (), seconds)


vars(time)["sleep"] = _sleep
