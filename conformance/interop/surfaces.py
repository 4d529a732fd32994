"""Reads the public methods and options of each SDK from its sources, and finds where they differ."""

from __future__ import annotations

import ast
import functools
import inspect
import json
import re
import subprocess
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import themis
from tools import tree

CLASSES = {
    "db": ("Database", "Database", "Database"),
    "collection": ("DocumentCollection", "DocumentCollection", "DocumentCollection"),
    "tx": ("DatabaseTransaction", "DatabaseTransaction", "DatabaseTransaction"),
    "tx_collection": ("TransactionDocumentCollection", "TransactionDocuments", "DocumentCollection"),
    "feed": ("ChangeFeed", "ChangeFeed", "DocumentFeed"),
    "admin": ("Admin", "Admin", "Admin"),
    "client": ("ThemisClient", "ThemisClient", "ThemisClient"),
}
"""The class of each object in Python, JavaScript and Java."""
_JAVA = tree.ROOT / "clients/java/src/main/java/dev/themisdb/client"
_SHARED_IN_JAVA = frozenset({"CallOptions", "ReadOptions", "WriteOptions", "QueryOptions", "FindOptions"})
"""Many methods take these, and each uses only some of their options."""
_JAVA_METHOD = re.compile(r"^ +(?:public|default) ([^=;(){}]+) (\w+)\(([^)]*)\)", re.MULTILINE)


@dataclass
class Method:
    """The arguments of a method, in all its overloads.

    Attributes:
        options: Those that are passed by name, which the other SDKs must accept too.
        accepted: These and all others.
    """

    options: set[str] = field(default_factory=set)
    accepted: set[str] = field(default_factory=set)

    def add(self, name: str, *, is_option: bool) -> None:
        """Record an argument."""
        # Durations have a unit only where they are numbers.
        name = re.sub(r"_(ms|s)$", "", _snake_case(name))
        self.accepted.add(name)
        if is_option:
            self.options.add(name)


Surface = dict[str, dict[str, Method]]
"""The methods of each object, by their names in snake case."""


def differences(surfaces: Mapping[str, Surface]) -> set[tuple[str, str]]:
    """Return what an SDK lacks of another: pairs such as `("db.query", "Java")` and `("db.query(timeout)", "Java")`."""
    found: set[tuple[str, str]] = set()
    for owner in CLASSES:
        for name in {name for surface in surfaces.values() for name in surface[owner]}:
            methods = {sdk: surface[owner][name] for sdk, surface in surfaces.items() if name in surface[owner]}
            options = {option for method in methods.values() for option in method.options}
            found |= {(f"{owner}.{name}", sdk) for sdk in surfaces.keys() - methods.keys()}
            for sdk, method in methods.items():
                found |= {(f"{owner}.{name}({option})", sdk) for option in options - method.accepted}
    return found


def read_all() -> dict[str, Surface]:
    """Return the surface of each SDK."""
    surfaces = {"Python": _python(), "JavaScript": _javascript(), "Java": _java()}
    # Java has one class for handles inside and outside a transaction, which refuses at run time what cannot be done.
    inside = surfaces["Python"]["tx_collection"].keys() | surfaces["JavaScript"]["tx_collection"].keys()
    surfaces["Java"]["tx_collection"] = {
        name: Method(set(), method.accepted)
        for name, method in surfaces["Java"]["collection"].items()
        if name in inside
    }
    return surfaces


def _snake_case(name: str) -> str:
    return re.sub(r"(?<=[a-z0-9])([A-Z])|(?<=[A-Z])([A-Z])(?=[a-z])", r"_\1\2", name).lower()


def _python() -> Surface:
    with themis.connect("http://127.0.0.1:1") as db:  # sends nothing; `admin` gets some methods only as an instance
        owners = {
            owner: db.admin if owner == "admin" else getattr(themis, names[0]) for owner, names in CLASSES.items()
        }
        return {
            owner: {name: _python_method(getattr(value, name)) for name in dir(value) if not name.startswith("_")}
            for owner, value in owners.items()
        }


def _python_method(function: Any) -> Method:
    method = Method()
    for name, parameter in inspect.signature(function).parameters.items() if callable(function) else ():
        if parameter.kind is not parameter.VAR_KEYWORD:
            method.add(name, is_option=parameter.kind is parameter.KEYWORD_ONLY)
        elif isinstance(unpacked := ast.parse(parameter.annotation, mode="eval").body, ast.Subscript):
            settings = vars(sys.modules[function.__module__])[ast.unparse(unpacked.slice)]
            for option in settings.__annotations__:
                method.add(option, is_option=True)
    return method


def _javascript() -> Surface:
    command = ["node", str(Path(__file__).with_name("surface.mjs")), *[names[1] for names in CLASSES.values()]]
    classes = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)
    surface: Surface = {owner: {} for owner in CLASSES}
    for owner, names in CLASSES.items():
        for name, member in classes[names[1]].items():
            method = surface[owner][_snake_case(name)] = Method()
            for argument in member["parameters"] + member["options"]:
                method.add(argument, is_option=argument in member["options"])
    return surface


def _java() -> Surface:
    surface: Surface = {owner: {} for owner in CLASSES}
    for owner, names in CLASSES.items():
        for _, name, parameters in _java_methods(names[2]):
            method = surface[owner].setdefault(_snake_case(name), Method())
            _add_java_parameters(method, parameters, is_option=False, is_shared=False)
        surface[owner].pop("to_string", None)
    return surface


@functools.cache
def _java_source(name: str) -> str:
    path = _JAVA / f"{name}.java"
    return re.sub(r"/\*.*?\*/", "", path.read_text(encoding="utf-8"), flags=re.DOTALL) if path.exists() else ""


def _java_methods(name: str) -> Iterator[tuple[str, str, str]]:
    """Yield the result, name and parameters of a type's own and inherited public methods."""
    source = _java_source(name)
    for found in _JAVA_METHOD.finditer(source):
        if not found[0].startswith("   ") and not found[1].startswith("static"):
            yield found[1], found[2], found[3]
    if header := re.search(
        rf"(?:class|interface) {name}\b.*?(?:implements|extends)(.*?)(?:permits|{{)", source, re.DOTALL
    ):
        for parent in re.findall(r"\w+", re.sub(r"<.*?>", "", header[1])):
            yield from _java_methods(parent)


def _add_java_parameters(method: Method, parameters: str, *, is_option: bool, is_shared: bool) -> None:
    for kind, name in re.findall(r"([\w.\[\]]+)(?:<[^()]*?>+)? (\w+)\s*(?:,|$)", parameters):
        if kind.endswith(("Options", "Settings")) or kind == "Update":
            _add_java_options(method, kind, is_shared=is_shared or kind in _SHARED_IN_JAVA)
        else:
            method.add(name, is_option=is_option and not is_shared)


def _add_java_options(method: Method, kind: str, *, is_shared: bool) -> None:
    """Add the components of a record, or else the methods that return the type or its builder."""
    source = _java_source(kind)
    if record := re.search(rf"record {kind}\((.*?)\)\s*{{", source, re.DOTALL):
        _add_java_parameters(method, record[1], is_option=True, is_shared=is_shared)
        return
    for result, name, parameters in _JAVA_METHOD.findall(source):
        if not re.search(rf"\b({kind}|Builder)(<\w+>)?$", result) or name in ("builder", "build", "to_builder"):
            continue
        if re.search(r"(Options|Settings) \w+$", parameters):
            _add_java_parameters(method, parameters, is_option=True, is_shared=is_shared)
        else:
            method.add("type" if name == "of" else re.sub(r"^with(?=[A-Z])", "", name), is_option=not is_shared)
