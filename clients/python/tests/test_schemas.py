"""A schema may be given as a dict, or as a class that has one."""

from __future__ import annotations

from typing import Any

import pytest

from themis import ConfigurationError
from themis._codec.schemas import to_json_schema


class Guest:
    """What a pydantic model looks like from outside."""

    @classmethod
    def model_json_schema(cls, by_alias: bool = True) -> dict[str, Any]:
        return {"title": cls.__name__, "by_alias": by_alias}


def test_a_class_provides_its_schema() -> None:
    assert to_json_schema(Guest) == {"title": "Guest", "by_alias": True}
    assert to_json_schema({"type": "object"}) == {"type": "object"}


def test_what_has_no_schema_is_rejected() -> None:
    with pytest.raises(ConfigurationError, match="pydantic"):
        to_json_schema(int)  # type: ignore[arg-type]
