"""Points as agents send them: lists, which cost less than arrays where a series has one point in a request."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from themis_server.timeseries.rows import Given


class Arrived(NamedTuple):
    """Points of a series, in the order in which they came; of the same time and field the later value counts."""

    tags: Mapping[str, str]
    points: Given
