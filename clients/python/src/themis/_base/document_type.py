"""The type variables of typed handles and their results."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

__all__ = ["DocumentT", "RowT"]

if TYPE_CHECKING:
    # The default keeps a bare `DocumentCollection` valid. Type checkers bundle this module, so it is no dependency.
    from typing_extensions import TypeVar

    DocumentT = TypeVar("DocumentT", default=dict[str, Any])
    RowT = TypeVar("RowT", default=Any)
else:
    from typing import TypeVar

    DocumentT = TypeVar("DocumentT")
    RowT = TypeVar("RowT")
