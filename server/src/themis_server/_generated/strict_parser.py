# Copied from clients/python/src/themis/_base/strict_parser.py by `python -m tools.codegen`: do not edit.
"""Argument parsing for the commands, which ignores no repeated flag."""

from __future__ import annotations

import argparse
from typing import Any

__all__ = ["AppendByName", "StrictParser"]


class _StoreOnce(argparse.Action):
    """Refuses a second value, where argparse would silently keep the last."""

    _earlier: tuple[argparse.Namespace, object] | None = None

    def __call__(
        self, parser: argparse.ArgumentParser, namespace: argparse.Namespace, values: object, flag: str | None = None
    ) -> None:
        if self._earlier is not None and self._earlier[0] is namespace and self._earlier[1] != values:
            raise argparse.ArgumentError(self, "it is given twice, with different values; remove one")
        self._earlier = namespace, values
        setattr(namespace, self.dest, values)


class AppendByName(argparse.Action):
    """Collects the pairs of a flag such as `--param NAME=VALUE`, and refuses two values for one name."""

    def __call__(
        self, parser: argparse.ArgumentParser, namespace: argparse.Namespace, values: Any, flag: str | None = None
    ) -> None:
        pairs: list[tuple[str, object]] = getattr(namespace, self.dest)
        if any(name == values[0] and value != values[1] for name, value in pairs):
            raise argparse.ArgumentError(self, f"{values[0]} is given twice, with different values; remove one")
        setattr(namespace, self.dest, [*pairs, values])


class StrictParser(argparse.ArgumentParser):
    """A parser, also of subcommands, in which a flag that takes one value cannot have two."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self.register("action", None, _StoreOnce)
