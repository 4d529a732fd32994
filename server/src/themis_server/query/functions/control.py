"""Control flow and assertions."""

from __future__ import annotations

import re
import time
from typing import Any, Final

from themis_server import __version__
from themis_server.query.commit.retries import needs_revisions
from themis_server.query.comparisons.numeric_strings import check_ordering, compare_operands
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.arguments import to_integer, warn_invalid, warn_not_array
from themis_server.query.functions.registry import FUNCTIONS, function
from themis_server.query.run import Run
from themis_server.query.values.casts import to_bool, to_string
from themis_server.storage import exact_json

_SLEEP_SECONDS_MAX: Final = 60


@function("NOT_NULL", examples={"NOT_NULL(null, 0, 1)": "0", "NOT_NULL(null)": "null"})
def not_null(run: Run, value: Any, *values: Any) -> Any:
    """Return the first value that is not null, and null if there is none."""
    if value is not None:
        return value
    return next((each for each in values if each is not None), None)


@function("FIRST_LIST", examples={'FIRST_LIST("a", [1], [2])': "[1]", "FIRST_LIST(1)": "null"})
def first_list(run: Run, value: Any, *values: Any) -> Any:
    """Return the first value that is an array, and null if there is none."""
    return next((each for each in (value, *values) if each.__class__ is list), None)


@function("FIRST_DOCUMENT", examples={'FIRST_DOCUMENT("a", {b: 1}, {})': "{b: 1}", "FIRST_DOCUMENT(1)": "null"})
def first_document(run: Run, value: Any, *values: Any) -> Any:
    """Return the first value that is an object, and null if there is none."""
    return next((each for each in (value, *values) if each.__class__ is dict), None)


@function("IN_RANGE", examples={"IN_RANGE(3, 3, 5, true, true)": "true", "IN_RANGE(3, 3, 5, false, true)": "false"})
def in_range(run: Run, value: Any, low: Any, high: Any, includes_low: Any, includes_high: Any) -> Any:
    """Return whether a value of any type lies between `low` and `high`; each bound can be inclusive."""
    if value.__class__ is str or low.__class__ is str or high.__class__ is str:
        check_ordering(run, value, low)
        check_ordering(run, value, high)
    above, below = compare_operands(run, value, low), compare_operands(run, value, high)
    return (above > 0 or (above == 0 and to_bool(includes_low))) and (
        below < 0 or (below == 0 and to_bool(includes_high))
    )


@function(
    "MIN_MATCH", examples={"MIN_MATCH(1 == 1, 1 == 2, 2 == 2, 2)": "true", "MIN_MATCH(1 == 1, 1 == 2, 2)": "false"}
)
def min_match(run: Run, condition: Any, *conditions_and_count: Any) -> Any:
    """Return whether at least n conditions are true, where n is the last argument."""
    if not conditions_and_count:
        return warn_invalid(run, "MIN_MATCH", "the last argument must be the minimum number of true conditions")
    *conditions, count = conditions_and_count
    return sum(map(to_bool, (condition, *conditions))) >= to_integer(count)


@function("ASSERT", pure=False, examples={'ASSERT(1 < 2, "numbers are broken")': "true"})
def assert_(run: Run, condition: Any, message: Any) -> Any:
    """Return true if a condition holds; otherwise abort the query with an error."""
    if to_bool(condition):
        return True
    raise QueryError(Number.ASSERTION_FAILED, to_string(message))


@function("WARN", pure=False, examples={'WARN(1 < 2, "numbers are broken")': "true"})
def warn(run: Run, condition: Any, message: Any) -> Any:
    """Return whether a condition holds; if not, add a warning to the result."""
    if to_bool(condition):
        return True
    run.advise(Number.WARNING_RAISED, to_string(message))
    return False


@function("FAIL", pure=False, examples={'1 < 2 ? "fine" : FAIL("numbers are broken")': '"fine"'})
def fail(run: Run, message: Any = None) -> Any:
    """Abort the query with an error."""
    raise QueryError(Number.FAIL_CALLED, to_string(message) or "FAIL was called")


@function("APPLY", pure=False, examples={'APPLY("SUBSTRING", ["this is a test", 0, 4])': '"this"'})
def apply(run: Run, name: Any, arguments: Any = None) -> Any:
    """Call a function by its name, with the elements of an array as its arguments."""
    if arguments is not None and arguments.__class__ is not list:
        return warn_not_array(run, "APPLY", arguments)
    return _call_by_name(run, "APPLY", name, arguments or [])


@function("CALL", pure=False, examples={'CALL("SUBSTRING", "this is a test", 0, 4)': '"this"'})
def call(run: Run, name: Any, *arguments: Any) -> Any:
    """Call a function by name with the remaining arguments."""
    return _call_by_name(run, "CALL", name, arguments)


def _call_by_name(run: Run, function: str, name: Any, arguments: Any) -> Any:
    if name.__class__ is not str:
        return warn_invalid(run, function, "the function name must be a string")
    found = FUNCTIONS.get(name.upper())
    if found is None:
        return warn_invalid(run, function, f"unknown function {name[:100]}", Number.FUNCTION_NAME_UNKNOWN)
    if len(arguments) < found.arguments_min or (
        found.arguments_max is not None and len(arguments) > found.arguments_max
    ):
        return warn_invalid(
            run,
            function,
            f"{found.name} does not take {len(arguments)} arguments",
            Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH,
        )
    return found.call(run, *arguments)


@function("REQUIRE_COMMITTED", pure=False, examples={'REQUIRE_COMMITTED("17")': '"17"'})
def require_committed(run: Run, value: Any) -> Any:
    """Return a value that must hold no `_rev` of an uncommitted write. Computations with a `_rev` imply it."""
    if (prefix := run.placeholder_prefix) and prefix in exact_json.encode(value):
        raise needs_revisions()
    return value


@function("NULL_IF_UNCOMMITTED", examples={'NULL_IF_UNCOMMITTED("17")': '"17"'})
def null_if_uncommitted(run: Run, value: Any) -> Any:
    """Return a value with null for each `_rev` that its open transaction has yet to commit. Comparisons imply it."""
    if not (pattern := run.uncommitted_revision):
        return value
    if isinstance(value, str) and value:
        return re.sub(pattern, "", value) or None
    if isinstance(value, list):
        return [null_if_uncommitted(run, item) for item in value]
    if isinstance(value, dict):
        return {name: null_if_uncommitted(run, member) for name, member in value.items()}
    return value


@function("NOOPT", pure=False, examples={"NOOPT(1 + 1)": "2"})
def noopt(run: Run, value: Any) -> Any:
    """Return a value unchanged and hide it from the optimizer; for tests."""
    return value


@function("NOEVAL", "PASSTHRU", examples={"NOEVAL(1 + 1)": "2"})
def noeval(run: Run, value: Any) -> Any:
    """Return a value unchanged; for tests."""
    return value


@function("SLEEP", pure=False, examples={"SLEEP(0.01)": "null"})
def sleep(run: Run, seconds: Any) -> Any:
    """Wait some seconds, at most 60, and return null."""
    if (seconds.__class__ is not int and seconds.__class__ is not float) or seconds < 0:
        return warn_invalid(run, "SLEEP", "the duration must be a non-negative number of seconds")
    if seconds > _SLEEP_SECONDS_MAX:
        raise QueryError(Number.RESOURCE_LIMIT, f"SLEEP: the duration exceeds the limit of {_SLEEP_SECONDS_MAX} s")
    time.sleep(seconds)
    return None


@function("VERSION", examples={"IS_STRING(VERSION())": "true"})
def version(run: Run) -> Any:
    """Return the version of ThemisDB that runs the query."""
    return __version__
