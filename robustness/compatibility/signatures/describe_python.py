"""Prints the signatures of the Python SDK, the commands and the settings that are on the module path."""

from __future__ import annotations

import argparse
import inspect
import json
import re
from importlib import import_module
from importlib.util import find_spec
from typing import Any, NoReturn, get_overloads
from unittest.mock import patch

Symbol = dict[str, Any]

_MODULES = ("themis", "themis.frames", "themis.otel", "themis.testing", "themis.transport")
_COMMANDS = {
    "themis": "themis_cli.main",
    "themis-admin": "themis_server.cli.admin",
    "themis-server": "themis_server.cli",
}
_MADE_BY_THE_SDK = re.compile(r"(Async)?(CollectionHandle|Transaction|TransactionCollection)")
"""Their constructors take internal objects, so no program can call them."""
_PROTOCOL_METHOD = re.compile(r"__(a?(enter|exit|iter|next)|await|bool|call|contains|getitem|len)__")


def _module(name: str) -> Symbol:
    module = import_module(name)
    own = [key for key, value in vars(module).items() if getattr(value, "__module__", "") == name and key[0] != "_"]
    return {"members": {key: describe(getattr(module, key)) for key in getattr(module, "__all__", own)}}


def describe(value: object) -> Symbol:
    """Describe a class or function. Of anything else only the name counts."""
    if not inspect.isclass(value):
        return _function(value) if inspect.isfunction(value) or inspect.ismethod(value) else {}
    names = [name for name in dir(value) if not name.startswith("_") or _PROTOCOL_METHOD.fullmatch(name)]
    members = {name: describe(getattr(value, name, None)) for name in names}
    members |= {f"is a {base.__name__}": {} for base in value.__mro__[1:] if _is_public(base)}
    if _MADE_BY_THE_SDK.fullmatch(value.__name__):
        return {"members": members}
    return {"members": members | {"()": {"members": _parameters(value)}}}


def _is_public(base: type) -> bool:
    return base.__module__ == "builtins" or base.__name__ in import_module("themis").__all__


def _function(function: Any) -> Symbol:
    results = [inspect.signature(form).return_annotation for form in get_overloads(function) or [function]]
    prefix = "awaits" if inspect.iscoroutinefunction(function) else "returns"
    # `DocumentT` defaults to a dict and `RowT` to Any, and one of our classes means the same without that argument.
    texts = [re.sub(r"\[DocumentT\]|\[dict\[str, Any\]\]", "", str(each)).replace("RowT", "Any") for each in results]
    returned: Symbol = {f"{prefix} {text.replace('DocumentT', 'dict[str, Any]')}": {} for text in texts}
    return {"members": _parameters(function) | returned}


def _parameters(function: Any) -> dict[str, Symbol]:
    try:
        parameters = inspect.signature(function).parameters.values()
    except ValueError:  # the constructor of a built-in class
        return {}
    found: dict[str, Symbol] = {}
    for position, each in enumerate(parameters):
        if each.kind in (each.VAR_POSITIONAL, each.VAR_KEYWORD):
            found[each.kind.description] = {}
            continue
        found[f"#{position}" if each.kind is each.POSITIONAL_ONLY else each.name] = {
            "required": each.default is each.empty,
            "position": None if each.kind is each.KEYWORD_ONLY else position,
            "default": None if each.default is each.empty else re.sub(r" at 0x\w+", "", repr(each.default)),
        }
    return found


class _ParserFound(BaseException):
    """Stops a command once it has built its parser."""


def _command(module: str) -> Symbol:
    def stop(parser: argparse.ArgumentParser, *_: object) -> NoReturn:
        raise _ParserFound(parser)

    try:
        with patch.object(argparse.ArgumentParser, "parse_args", stop):
            import_module(module).main([])
    except _ParserFound as found:
        return describe_parser(found.args[0])
    raise LookupError(f"{module} parses no arguments")


def describe_parser(parser: argparse.ArgumentParser) -> Symbol:
    """Describe the flags, arguments and subcommands. Defaults are left out, since many come from the environment."""
    members: dict[str, Symbol] = {}
    positional = [action for action in parser._actions if not action.option_strings]
    for action in parser._actions:
        symbol: Symbol = {"required": action.required and action.nargs != "*"}
        if isinstance(action, argparse._SubParsersAction):
            members |= {name: describe_parser(inner) for name, inner in action.choices.items()}
        else:
            counts = {None: "1", "?": "01", "*": "01n", "+": "1n"}.get(action.nargs, [action.nargs])  # type: ignore[arg-type]
            symbol["members"] = {f"with {count} values": {} for count in counts}
            symbol["accepts"] = sorted(map(str, action.choices or ())) or None
        members |= dict.fromkeys(action.option_strings or [f"#{positional.index(action)}"], symbol)
    return {"members": members}


def _setting(setting: Any) -> Symbol:
    kinds = ["integer", "number"] if setting.kind == "number" else [setting.kind]
    return {"accepts": list(map(json.dumps, setting.choices)) or kinds, "bounds": [setting.minimum, setting.maximum]}


def main() -> None:
    """Print the description."""
    settings = import_module("themis_server.config.settings").SETTINGS
    members = {name: _module(name) for name in _MODULES if find_spec(name)}
    members |= {f"$ {name}": _command(module) for name, module in _COMMANDS.items() if find_spec(module)}
    members["setting"] = {"members": {name: _setting(setting) for name, setting in settings.items()}}
    print(json.dumps({"members": members}))


if __name__ == "__main__":
    main()
