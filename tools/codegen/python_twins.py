"""Derives the async variant of a module of sync methods by inserting `async` and `await`.

It works because such a module holds nothing but classes of `Methods` whose public methods each run flows by
`self._run(...)`, as a statement's whole value, or return `iterate_pages`.
What they do is in the flows, which both clients share.
"""

from __future__ import annotations

import re
from typing import Final

from tools.codegen.python_text import format_python
from tools.codegen.source import SpecError

__all__ = ["emit_twin"]

_MARK: Final = "Generated from its sync twin by `python -m tools.codegen`: do not edit."
_CLASS: Final = re.compile(r"^class (\w+)\(\w*Methods\):$", re.MULTILINE)
_CALL: Final = r"self\._run\("
_RUN: Final = re.compile(rf"^( +(?:return |\w+ = )?)({_CALL})", re.MULTILINE)


def emit_twin(text: str, name: str) -> str:
    """Return the async twin of a module's text; raises `SpecError` where it cannot be made so simply."""
    classes = _CLASS.findall(text)
    if not classes:
        raise SpecError(f"{name}: a class of Methods is expected")
    text = _RUN.sub(r"\1await \2", text)
    if re.search(rf"(?<!await ){_CALL}", text):
        raise SpecError(f"{name}: what self._run gives must be returned or assigned as it is")
    text = re.sub(r"^    def (?!iterate_)", "    async def ", text, flags=re.MULTILINE)
    if "iterate_pages" in text:
        text = re.sub(r"\bIterator\b", "AsyncIterator", text).replace("iterate_pages", "async_iterate_pages")
    text = re.sub(rf"\b(Methods|{'|'.join(classes)})\b", r"Async\1", text)
    about, rest = text.split('"""', 2)[1:]
    about = re.sub(r"\bThemisClient\b", "AsyncThemisClient", about.partition("\n")[0])
    return format_python(f'"""{about}\n\n{_MARK}\n"""{rest}', name)
