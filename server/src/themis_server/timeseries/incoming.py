"""Incoming points, held in lists: cheaper than arrays when a request has one point per series."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from themis_server.timeseries.rows import RawPoints


class IncomingSeries(NamedTuple):
    """A series' tags and points in arrival order; for the same time and field the last value wins."""

    tags: Mapping[str, str]
    points: RawPoints
