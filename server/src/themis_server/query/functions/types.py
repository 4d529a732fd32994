"""Types and casts."""

from __future__ import annotations

from types import NoneType
from typing import Any, Final

from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values import casts
from themis_server.schema.sql_types import ALL_FORMS, cast_members, is_shape

_NAMES: Final[dict[type, str]] = {
    NoneType: "null",
    bool: "bool",
    int: "number",
    float: "number",
    str: "string",
    list: "array",
    dict: "object",
}


@function("TO_BOOL", examples={'TO_BOOL("false")': "true", "TO_BOOL(0)": "false", "TO_BOOL([])": "true"})
def to_bool(run: Run, value: Any) -> Any:
    """Cast to a bool: null, false, 0 and the empty string are false, everything else is true."""
    return casts.to_bool(value)


@function("TO_NUMBER", examples={'TO_NUMBER(" 12.5 ")': "12.5", 'TO_NUMBER("12 km")': "0", "TO_NUMBER([7])": "7"})
def to_number(run: Run, value: Any) -> Any:
    """Cast to a number; a value that is not numeric is 0."""
    return casts.to_number(value)


@function(
    "TO_STRING", examples={"TO_STRING(1.50)": '"1.5"', 'TO_STRING([1, "a"])': "'[1,\"a\"]'", "TO_STRING(null)": '""'}
)
def to_string(run: Run, value: Any) -> Any:
    """Cast to a string: null is empty, and arrays and objects are compact JSON."""
    return casts.to_string(value)


@function(
    "TO_ARRAY", "TO_LIST", examples={"TO_ARRAY(1)": "[1]", "TO_ARRAY({a: 1, b: 2})": "[1, 2]", "TO_ARRAY(null)": "[]"}
)
def to_array(run: Run, value: Any) -> Any:
    """Cast to an array: an object gives its values, null an empty array, and a scalar one element."""
    return casts.to_array(value)


@function(
    "TO_SQL_TYPE",
    examples={
        'TO_SQL_TYPE("2024-02-01 13:00+01:00", "timestamp")': '"2024-02-01T12:00:00.000"',
        'TO_SQL_TYPE(DATE_ISO8601(2024, 2, 1), "date")': '"2024-02-01"',
        'TO_SQL_TYPE(2.675, "numeric(5,2)")': "2.68",
    },
)
def to_sql_type(run: Run, value: Any, type: Any) -> Any:
    """Spell a value, or each one in an array, as an attribute with this `x-themis-type` stores it.

    A value that is not of that type stays as it is. An array or object of types applies to the members of the value.
    """
    if not is_shape(type):
        return warn_invalid(run, "TO_SQL_TYPE", f"the type must be one of {ALL_FORMS}")
    return cast_members(value, type)


@function("IS_NULL", examples={"IS_NULL({}.name)": "true", "IS_NULL(0)": "false"})
def is_null(run: Run, value: Any) -> Any:
    """Return whether a value is null; a missing attribute is null."""
    return value is None


@function("IS_BOOL", examples={"IS_BOOL(false)": "true", "IS_BOOL(0)": "false"})
def is_bool(run: Run, value: Any) -> Any:
    """Return whether a value is true or false."""
    return value.__class__ is bool


@function("IS_NUMBER", examples={"IS_NUMBER(1.5)": "true", 'IS_NUMBER("1.5")': "false"})
def is_number(run: Run, value: Any) -> Any:
    """Return whether a value is a number."""
    return value.__class__ is int or value.__class__ is float


@function("IS_STRING", examples={'IS_STRING("")': "true", "IS_STRING(null)": "false"})
def is_string(run: Run, value: Any) -> Any:
    """Return whether a value is a string."""
    return value.__class__ is str


@function("IS_ARRAY", "IS_LIST", examples={"IS_ARRAY([])": "true", "IS_ARRAY({})": "false"})
def is_array(run: Run, value: Any) -> Any:
    """Return whether a value is an array."""
    return value.__class__ is list


@function("IS_OBJECT", "IS_DOCUMENT", examples={"IS_OBJECT({})": "true", "IS_OBJECT([])": "false"})
def is_object(run: Run, value: Any) -> Any:
    """Return whether a value is an object, such as a document."""
    return value.__class__ is dict


@function("TYPENAME", examples={"TYPENAME(1.5)": '"number"', "TYPENAME({})": '"object"', "TYPENAME(null)": '"null"'})
def typename(run: Run, value: Any) -> Any:
    """Return the name of a value's type: null, bool, number, string, array or object."""
    return _NAMES[value.__class__]
