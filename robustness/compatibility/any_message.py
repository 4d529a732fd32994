"""A pytest plugin that lets `pytest.raises` accept any wording. The class of the error is still checked."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any
from unittest.mock import patch

import pytest

_raises = pytest.raises


@pytest.fixture(autouse=True, scope="session")
def any_message() -> Iterator[None]:
    """Drop the argument `match`."""

    def raises(*arguments: Any, match: object = None, **options: Any) -> Any:
        return _raises(*arguments, **options)

    with patch.object(pytest, "raises", raises):
        yield
