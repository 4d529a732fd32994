"""Probes inside the server. Python loads this file at start-up in every process that has its folder in PYTHONPATH.

The JSON file that `ROBUSTNESS_PROBES` names lists functions as `module:qualified.name`:

    "probes"    the first time in a process that one returns something, its name is appended to the file "hits"
    "faults"    one is replaced by a function that returns the given value

Its "constants" are values by module and name. They apply as the module runs, so that derived constants follow them.

A hit is written at once, because nodes and query workers are killed without notice.
"""

from __future__ import annotations

import functools
import importlib.machinery
import json
import os
import sys
from collections import UserDict
from collections.abc import Callable, Sequence
from pathlib import Path
from types import ModuleType
from typing import Any

Function = Callable[..., Any]


class Instrumentation:
    """An import hook that replaces functions as soon as their module has been executed."""

    def __init__(self, settings: Path) -> None:
        given = json.loads(settings.read_text(encoding="utf-8"))
        self._hits = Path(given["hits"])
        self._replacements: dict[str, Callable[[Function], Function]] = {
            **{target: functools.partial(self._probed, target) for target in given["probes"]},
            **{target: functools.partial(_constant, value) for target, value in given["faults"].items()},
        }
        self._constants: dict[str, dict[str, Any]] = given["constants"]
        self._modules = {target.partition(":")[0] for target in self._replacements} | self._constants.keys()

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> importlib.machinery.ModuleSpec | None:
        """Find a module as Python would, and have it instrumented when it is loaded."""
        spec = importlib.machinery.PathFinder.find_spec(name, path, target) if name in self._modules else None
        if spec is not None and spec.origin is not None:
            spec.loader = _Loader(name, spec.origin, self._constants.get(name, {}), self._instrument)
        return spec

    def _instrument(self, module: ModuleType) -> None:
        for target, replacement in self._replacements.items():
            module_name, _, qualified = target.partition(":")
            if module_name == module.__name__:
                *classes, name = qualified.split(".")
                owner = functools.reduce(getattr, classes, module)
                setattr(owner, name, replacement(getattr(owner, name)))

    def _probed(self, target: str, function: Function) -> Function:
        is_reported = False

        @functools.wraps(function)
        def probed(*arguments: Any, **named: Any) -> Any:
            nonlocal is_reported
            result = function(*arguments, **named)
            if result is not None and not is_reported:
                is_reported = True
                with self._hits.open("a", encoding="utf-8") as hits:
                    hits.write(target + "\n")
            return result

        return probed


class _Namespace(UserDict[str, Any]):
    """The globals of a module, in which assignments to some names store other values."""

    def __init__(self, module_globals: dict[str, Any], constants: dict[str, Any]) -> None:
        self.data = module_globals
        self._constants = constants

    def __setitem__(self, name: str, value: Any) -> None:
        self.data[name] = self._constants.get(name, value)


class _Loader(importlib.machinery.SourceFileLoader):
    def __init__(
        self, name: str, path: str, constants: dict[str, Any], instrument: Callable[[ModuleType], None]
    ) -> None:
        super().__init__(name, path)
        self._constants = constants
        self._instrument = instrument

    def exec_module(self, module: ModuleType) -> None:
        code = self.get_code(module.__name__)
        assert code is not None
        exec(code, vars(module), _Namespace(vars(module), self._constants))
        self._instrument(module)


def _constant(value: Any, _: Function) -> Function:
    return lambda *_, **__: value


if settings_file := os.environ.get("ROBUSTNESS_PROBES"):
    sys.meta_path.insert(0, Instrumentation(Path(settings_file)))
