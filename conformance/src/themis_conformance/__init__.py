"""Conformance suite runner: tests ThemisDB's SDKs and servers against one set of cases.

The package knows neither an SDK nor the server: an SDK is reached through a small program, its *adapter*
(PROTOCOL.md), a server through HTTP. All expectations are in the cases (CASES.md).

    format/      parses and validates the cases
    matching/    compares actual values with expectations
    scripted/    an in-memory fake of ThemisDB that injects faults and logs requests
    live/        access to a real server
    judge/       executes a case and reports its outcome
    reports/     JUnit XML, a matrix in Markdown, JSON
"""

from __future__ import annotations

from typing import Final

__all__ = ["PROTOCOL_VERSION", "__version__"]

__version__ = "0.9.0"

PROTOCOL_VERSION: Final = 1
"""The version of the adapter protocol (PROTOCOL.md)."""
