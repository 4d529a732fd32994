"""The rule for `->` and `->>` on lists and structs. DuckDB would go by way of JSON, and read decimals as doubles."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Final

from themis_server.schema.sql_names import literal
from themis_server.sql.engine.exact.trees import STRING, Node, Operand, Site, Trees, arguments_of, function_of
from themis_server.sql.engine.json_rows import iso_expression

_AS_TEXT: Final = ("->>", "json_extract_string")
_STEP: Final = re.compile(r"\.(\w+)|\[(\d{1,9})\]")
_PATH: Final = re.compile(rf"\$(?:{_STEP.pattern})+")
_WITHOUT_ZEROS: Final = r"regexp_replace(CAST({} AS VARCHAR), '(\.\d*[1-9])0+$|\.0+$', '\1')"


def sites_of(node: Node) -> Iterator[Site]:
    """Yield the operands of an extraction by a constant."""
    operands = arguments_of(node) if function_of(node) in (*_AS_TEXT, "json_extract") else []
    if node["type"] == "LAMBDA" and node["syntax_type"] == "SINGLE_ARROW":
        operands = [node["lhs"], node["expr"]]
    if len(operands) == 2 and operands[1]["class"] in ("CONSTANT", "PARAMETER"):
        yield Site(_extract, operands)


def _extract(trees: Trees, node: Node, operands: Sequence[Operand]) -> Node | None:
    source, path = operands
    base, kind, sql = source.node, source.type, "x0"
    if "of" in kind:  # an extraction itself
        base, kind = arguments_of(base)[0], kind["of"]
    for step in (steps := _steps(path)):
        details = kind.get("type_info", {})
        members = {one["first"]: one["second"] for one in details.get("child_types", ()) if "first" in one}
        if isinstance(step, int) and kind.get("id") == "LIST":
            kind, sql = details["child_type"], f"list_extract({sql}, {step + 1})"
        elif kind.get("id") == "STRUCT" and step in members:
            kind, sql = members[step], f"struct_extract({sql}, {literal(str(step))})"
        else:
            return None
    if not steps:
        return None
    if function_of(node) not in _AS_TEXT:
        trees.replace(node, f"to_json({sql})", base)
        return {"id": "JSON", "of": kind}
    if kind["id"] == "DECIMAL":
        trees.replace(node, _WITHOUT_ZEROS.format(sql), base)
    elif kind["id"].startswith("TIMESTAMP"):
        trees.replace(node, iso_expression(sql, kind["id"]), base)
    else:
        trees.replace(node, f"to_json({sql}) ->> '$'" if "type_info" in kind else f"CAST({sql} AS VARCHAR)", base)
    return None


def _steps(path: Operand) -> list[str | int]:
    """Return the names and positions of a plain path; none for any other."""
    text = path.constant or ""
    if path.kind != STRING:
        return [int(text)] if text.isdigit() else []
    if _PATH.fullmatch(text):
        return [name or int(position) for name, position in _STEP.findall(text)]
    return [] if text.startswith(("$", "/")) else [text]
