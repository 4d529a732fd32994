"""Emits the async twins of the client, `Database`, its `Admin`, its collection and its transaction."""

from __future__ import annotations

import re
from typing import Final

from tools.codegen.python_text import format_python

__all__ = ["FACADE", "emit_facade_twin"]

FACADE: Final = ("admin", "client", "database", "database_transaction", "document_collection")

_TWINS: Final = re.compile(
    r"\b(Admin|[A-Z]\w+Methods|CallScheduler|ChangeFeed|Database|DatabaseTransaction|DocumentCollection|EntityIterator"
    r"|HttpxTransport|RowStream|Runner|ThemisClient|TransactionDocumentCollection|TransactionStarter|(?:Base)?Transport)\b"
)
_IO_CALL: Final = re.compile(
    r"\bput_all\(|self\.(?:_run\w*|_end|close|_driver\.\w+|_scheduler\.(?:run|check_all_awaited)"
    r"|_client\.(?!with_options|acting_as|merge_session|_span)\w+)\("
)
_METHOD: Final = re.compile(r"^    def (\w+)\(.*?(?=^    def |^class |\Z)", re.MULTILINE | re.DOTALL)
_REWRITES: Final = (
    (rf"from themis\._api\.({'|'.join(FACADE)}) ", r"from themis._api._generated.async_\1 "),
    (r"from themis\._api\.(\w+_methods) ", r"from themis._api._generated.async_\1 "),
    (r"sync_driver import SyncDriver", "async_driver import SyncDriver"),
    (r"\bSyncDriver\b", "AsyncDriver"),
    (r"CoalescingSocket", "CoalescingStream"),
    (r"handle_request", "handle_async_request"),
    (r"pool_size: int = 32", "pool_size: int = 64"),
    (r"all threads of a process", "all tasks of an event loop"),
    (r"from themis\._api\._generated\.methods ", "from themis._api._generated.async_methods "),
    (r"`connect`", "`connect_async`"),
    (r"\b(items_of|put_all)\b", r"async_\1"),
    (r"for item in async_", "async for item in async_"),
    (r"documents: Documents\b", "documents: Documents | AsyncIterable[Any]"),
    (r"Transaction\], _T\]", "Transaction], Awaitable[_T]]"),
    (r"(_client|_driver)\.close\(", r"\1.aclose("),
    (r"self\._detach\(\)", "await asyncio.to_thread(self._detach)"),
    (r"(?:async )?def __(enter|exit)__", r"async def __a\1__"),
)
_IMPORTS: Final = {
    "asyncio.": "import asyncio",
    "AsyncIterable[": "from collections.abc import AsyncIterable",
    "Awaitable[": "from collections.abc import Awaitable",
}


def emit_facade_twin(text: str, name: str) -> str:
    """Return the async twin of a module. Only the methods that do I/O become coroutines."""
    text = _IO_CALL.sub(r"await \g<0>", _TWINS.sub(r"Async\1", text))
    coroutines = {method[1] for method in _METHOD.finditer(text) if "await " in method[0]}
    text = re.sub(rf"^    def (?=(?:{'|'.join(coroutines)})\()", "    async def ", text, flags=re.MULTILINE)
    for pattern, replacement in _REWRITES:
        text = re.sub(pattern, replacement, text)
    if "class AsyncThemisClient" in text:  # its `close` is named as in httpx
        text = re.sub(r"(def |self\.|`)close\b", r"\1aclose", text)
    imports = "".join(f"{line}\n" for use, line in _IMPORTS.items() if use in text)
    about, rest = text.replace("from collections.abc", f"{imports}from collections.abc", 1).split('"""', 2)[1:]
    mark = "Generated from its sync twin by `python -m tools.codegen`: do not edit."
    return format_python(f'"""{about}\n\n{mark}\n"""\n# ruff: noqa: E501, I001{rest}', name)
