"""Reads and writes JSON values as YAML, and remembers where each value stands.

Plain scalars have the types of JSON, so `NO`, `on`, `12:30` and `2024-01-01` are strings. What YAML would accept with
a surprising meaning, such as a repeated key or `007`, is an error.
"""

from __future__ import annotations

import codecs
import math
import re
from pathlib import Path
from typing import Any, Final, cast

import msgspec
import yaml

from themis._codec.exact_float import parse_float
from themis_cli.schema.errors import Location, SchemaError

__all__ = ["YamlDocument", "format_yaml", "read_text"]

_CONSTANTS: Final = {"true": True, "false": False, "null": None, "~": None}
_NUMBER: Final = re.compile(r"[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?", re.ASCII)
_LEADING_ZERO: Final = re.compile(r"[-+]?0\d")
_OTHER_SPACE: Final = re.compile(r"[^\S \t\n]|[\u200b\ufeff]")
_PLAIN: Final = re.compile(r"(?!(?i:true|false|null|yes|no|on|off)\Z)(?:[^\W\d]|\$)[\w$./()<>=!&|*+ -]*(?<! )")
"""Strings that every YAML parser reads without quotes."""
_JSON: Final = re.compile(r"(?:\s|#.*\n)*\{")
_LINE_WIDTH: Final = 100
_VALUES_MAX: Final = 1_000_000
_DEPTH_MAX: Final = 100


def read_text(path: Path) -> str:
    """Read a file as editors and shells save it, with its line ends normalized. Raises SchemaError."""
    try:
        data = path.read_bytes()
    except OSError as error:
        raise SchemaError(f"cannot read {path}: {error.strerror}") from None
    try:
        text = data.decode("utf-16" if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8-sig")
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise SchemaError(f"{path}:{line}: the text is not UTF-8; save the file in that encoding") from None
    return re.sub(r"\r\n?", "\n", text)


class YamlDocument:
    """A parsed YAML or JSON text. Raises SchemaError with the line and column."""

    def __init__(self, name: str, text: str) -> None:
        self._name = name
        self._marks: dict[Location, yaml.Mark] = {}
        if _JSON.match(text):
            text = text.replace("\t", " ")  # JSON may be indented with tabs, but YAML may not
        root = self._compose(text)
        self.value = None if root is None else self._convert(root, ())

    def place_of(self, location: Location) -> str:
        """Return `file:line:column` of a value, or of the nearest one that encloses it."""
        while location and location not in self._marks:
            location = location[:-1]
        return self._place(self._marks.get(location))

    def _place(self, mark: yaml.Mark | None) -> str:
        return self._name if mark is None else f"{self._name}:{mark.line + 1}:{mark.column + 1}"

    def _error(self, mark: yaml.Mark | None, problem: str) -> SchemaError:
        return SchemaError(f"{self._place(mark)}: {problem}")

    def _compose(self, text: str) -> yaml.Node | None:
        untyped: Any = yaml
        try:
            for token in untyped.scan(text, yaml.BaseLoader):
                if token.id == "<tag>":
                    raise self._error(token.start_mark, "put a value that begins with ! in quotes")
            return cast("yaml.Node | None", untyped.compose(text, yaml.BaseLoader))
        except yaml.MarkedYAMLError as error:
            context = f" ({error.context} from line {error.context_mark.line + 1})" if error.context_mark else ""
            remedy = "indent with spaces, and put a value that contains : [ ] { } or a comma in quotes"
            if space := _OTHER_SPACE.search(text):
                line = text.count("\n", 0, space.start()) + 1
                remedy = f"line {line} has the invisible character {space[0]!a}, which is not a space"
            raise self._error(error.problem_mark, f"invalid YAML: {error.problem}{context}; {remedy}") from None
        except yaml.reader.ReaderError as error:
            line = text.count("\n", 0, error.position) + 1
            raise SchemaError(f"{self._name}:{line}: remove the control character {text[error.position]!r}") from None
        except RecursionError:
            raise self._error(None, f"values are nested more than {_DEPTH_MAX} levels deep") from None

    def _convert(self, node: yaml.Node, location: Location) -> Any:
        self._marks.setdefault(location, node.start_mark)
        if len(location) > _DEPTH_MAX or len(self._marks) > _VALUES_MAX:
            problem = f"the file has more than {_DEPTH_MAX} levels or {_VALUES_MAX:,} values; check its aliases"
            raise self._error(node.start_mark, problem)
        if isinstance(node, yaml.ScalarNode):
            return self._scalar(node)
        if isinstance(node, yaml.SequenceNode):
            return [self._convert(item, (*location, str(at))) for at, item in enumerate(node.value)]
        members: dict[str, Any] = {}
        for key, value in node.value:
            if not isinstance(key, yaml.ScalarNode) or (key.value == "<<" and not key.style):
                raise self._error(key.start_mark, "a key must be a name; merge keys (<<) are not supported")
            if (name := self._string(key)) in members:
                first = self._marks[*location, name].line + 1
                raise self._error(key.start_mark, f"{name} already stands in line {first}; merge or rename them")
            self._marks[*location, name] = key.start_mark
            members[name] = self._convert(value, (*location, name))
        return members

    def _string(self, node: yaml.ScalarNode) -> str:
        text: str = node.value
        if not node.style and (space := _OTHER_SPACE.search(text)):
            raise self._error(node.start_mark, f"replace the invisible character {space[0]!a} by a space, or quote it")
        if not node.style and text.startswith(("\u201c", "\u201e", "\u2018")):
            raise self._error(node.start_mark, "replace the typographic quotes by straight ones")
        try:
            return text.encode("utf-16", "surrogatepass").decode("utf-16")  # JSON escapes an emoji as two halves
        except UnicodeDecodeError:
            raise self._error(node.start_mark, "the string has half of a surrogate pair") from None

    def _scalar(self, node: yaml.ScalarNode) -> object:
        text = self._string(node)
        if node.style:
            return text
        if not text:
            raise self._error(node.start_mark, "the value is missing; check the indentation, or write {}, [] or null")
        if text.lower() in _CONSTANTS:
            return _CONSTANTS[text.lower()]
        if not _NUMBER.fullmatch(text):
            return text
        if _LEADING_ZERO.match(text) or math.isinf(float(text)):
            raise self._error(node.start_mark, f"{text} is not a JSON number; correct it, or put it in quotes")
        return int(text) if text.lstrip("+-").isdigit() else parse_float(text.lstrip("+"))


def format_yaml(value: dict[str, Any], block_depth: int) -> str:
    """Format an object. Below `block_depth` levels, a short object of plain values takes one line."""
    return "".join(f"{line}\n" for line in _block(value, 0, block_depth))


def _block(container: Any, depth: int, block_depth: int) -> list[str]:
    lines: list[str] = []
    for label, value in _entries(container):
        line, entries = f"{'  ' * depth}{label} {_flow(value)}", _entries(value)
        is_flat = not any(isinstance(inner, dict) for _, inner in entries)
        if not entries or (is_flat and len(line) <= _LINE_WIDTH and (depth >= block_depth or isinstance(value, list))):
            lines.append(line)
        else:
            lines += ["  " * depth + label, *_block(value, depth + 1, block_depth)]
    return lines


def _entries(value: Any) -> list[tuple[str, Any]]:
    if isinstance(value, dict):
        return [(f"{_flow(name)}:", member) for name, member in cast("dict[str, Any]", value).items()]
    return [("-", item) for item in cast("list[object]", value)] if isinstance(value, list) else []


def _flow(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(f"{label} {_flow(member)}" for label, member in _entries(value)) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(_flow(item) for _, item in _entries(value)) + "]"
    if not isinstance(value, str):
        return repr(value) if isinstance(value, float) else msgspec.json.encode(value).decode()
    if _PLAIN.fullmatch(value):
        return value
    if value.isprintable():
        return "'" + value.replace("'", "''") + "'"
    quoted = msgspec.json.encode(value).decode()
    return "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in quoted)
