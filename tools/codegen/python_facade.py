"""Emits the derived parts of Python's `connect` facade: `Admin`, and the async twins of its hand-written classes."""

from __future__ import annotations

import re
from typing import Final

from tools.codegen.ir import Api
from tools.codegen.methods import read_methods
from tools.codegen.python_text import docstring, format_python

__all__ = ["FACADE", "emit_admin", "emit_facade_twin"]

FACADE: Final = ("database", "database_transaction", "document_collection")

_NOT_ADMINISTRATIVE: Final = re.compile(
    r"next_value|count_collection|graph_(traverse|paths)|(vector_)?search|query_(points|language)|log_(in|out)\w*"
)
_TWINS: Final = re.compile(
    r"\b(Admin|ChangeFeed|Database|DatabaseTransaction|DocumentCollection|RowStream|ThemisClient|Transaction"
    r"|TransactionCollection|TransactionDocumentCollection)\b"
)
_IO_CALL: Final = re.compile(
    r"self\.(?:_run\w*|close|_handle\.[a-z]\w*|_client\.(?:close|next_value|run_transaction))\("
)
_METHOD: Final = re.compile(r"^    def (\w+)\(.*?(?=^    def |^class |\Z)", re.MULTILINE | re.DOTALL)
_REWRITES: Final = (
    (rf"from themis\.({'|'.join(FACADE)}) ", r"from themis._generated.async_\1 "),
    (r"from themis\.client ", "from themis.async_client "),
    (r"`connect`", "`connect_async`"),
    (r"\bitems_of\b", "async_items_of"),
    (r"for item in async_", "async for item in async_"),
    (r"documents: Documents\b", "documents: Documents | AsyncIterable[Any]"),
    (r"Transaction\], _T\]", "Transaction], Awaitable[_T]]"),
    (r"_client\.close\(", "_client.aclose("),
    (r"self\._detach\(\)", "await asyncio.to_thread(self._detach)"),
    (r"(?:async )?def __(enter|exit)__", r"async def __a\1__"),
)
_IMPORTS: Final = {
    "asyncio.": "import asyncio",
    "AsyncIterable[": "from collections.abc import AsyncIterable",
    "Awaitable[": "from collections.abc import Awaitable",
}


def emit_admin(api: Api) -> str:
    """Return the text of `admin.py`. It binds the client's methods, which keep their signatures and docstrings."""
    summaries = {method.name: method.operation.summary for method in read_methods(api)}
    summaries["health"] = "Check whether a node accepts requests."
    members = "\n".join(
        f'        self.{name.removeprefix("admin_")} = client.{name}\n        """{summary}"""'
        for name, summary in summaries.items()
        if not _NOT_ADMINISTRATIVE.fullmatch(name)
    )
    classes = [
        f'class {prefix}Admin:\n    """The administrative methods of `{prefix}ThemisClient`, without `admin_`."""\n\n'
        f"    def __init__(self, client: {prefix}ThemisClient) -> None:\n{members}"
        for prefix in ("", "Async")
    ]
    parts = [
        docstring("What `db.admin` is.", "Generated from spec/ by `python -m tools.codegen`: do not edit."),
        "from themis.async_client import AsyncThemisClient\nfrom themis.client import ThemisClient",
        '__all__ = ["Admin", "AsyncAdmin"]',
        *classes,
    ]
    return format_python("\n\n".join(parts), "admin.py")


def emit_facade_twin(text: str, name: str) -> str:
    """Return the async twin of a module. Only the methods that do I/O become coroutines."""
    text = _IO_CALL.sub(r"await \g<0>", _TWINS.sub(r"Async\1", text))
    coroutines = {method[1] for method in _METHOD.finditer(text) if "await " in method[0]}
    text = re.sub(rf"^    def (?=(?:{'|'.join(coroutines)})\()", "    async def ", text, flags=re.MULTILINE)
    for pattern, replacement in _REWRITES:
        text = re.sub(pattern, replacement, text)
    imports = "".join(f"{line}\n" for use, line in _IMPORTS.items() if use in text)
    about, rest = text.replace("from collections.abc", f"{imports}from collections.abc", 1).split('"""', 2)[1:]
    mark = "Generated from its sync twin by `python -m tools.codegen`: do not edit."
    return format_python(f'"""{about}\n\n{mark}\n"""\n# ruff: noqa: E501, I001{rest}', name)
