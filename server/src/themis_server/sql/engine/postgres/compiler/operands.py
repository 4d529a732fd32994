"""Operands whose type or value is not in the text: parameters, and columns of nulls."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, TypeAlias

from themis_server.sql.engine.postgres.values import (
    DIGITS,
    INT4,
    NULL,
    TEXT,
    UNKNOWN,
    Expr,
    NotConstant,
    Refused,
    Type,
    coerce,
    constant,
    literal,
    numeric,
    typed,
)

TRANSACTION_START: Final = 0
"""The number under which now() is a parameter."""

Operation: TypeAlias = Callable[[list[Expr]], Expr]

VOID: Final = Type("void")
"""The type of a parameter whose value cannot matter. For it, drivers take a value of any type."""
NULL_NUMBER: Final = numeric(20, 0)
"""The type of a column of nulls that is taken for a number."""

_ONLY_NULLS: Final = object()
_ONLY_NULL_NUMBERS: Final = object()
_VALUE_USE: Final = re.compile(r"\$(\d++)(?! IS (?:NOT )?NULL)")
_STAND_INS: Final = (
    NULL_NUMBER,
    *map(Type, ["text", "timestamptz", "jsonb", "int4", "json", "interval", "bytea", "bool", "text[]"]),
)
"""The types that a column of nulls is tried as."""
_SAMPLES: Final = ("day", "UTC", "YYYY", "i", "9", "hex")
"""Between them they are a pattern, a unit, a zone, a format, flags and an encoding."""


def null_column(sql: str = "NULL", *, is_number: bool = False) -> Expr:
    """Return an expression that is always NULL, and that has any type which its place asks for.

    A sum or the like is a numeric wherever one fits. It has no type yet, since it could also be an interval.
    """
    return Expr(sql, UNKNOWN, _ONLY_NULL_NUMBERS if is_number else _ONLY_NULLS)


def is_null_column(expr: Expr) -> bool:
    """Whether an expression is from `null_column`."""
    return expr.value is _ONLY_NULLS or is_null_number(expr)


def is_null_number(expr: Expr) -> bool:
    """Whether an expression is a column of nulls that is best taken for a number."""
    return expr.value is _ONLY_NULL_NUMBERS


def settled(expr: Expr) -> Expr:
    """Return such a column as a numeric, and any other expression as it is."""
    return coerce(expr, NULL_NUMBER) if is_null_number(expr) else expr


def is_untyped_parameter(expr: Expr) -> bool:
    """Whether an expression is a parameter that no use has given a type yet."""
    return expr.type == UNKNOWN and isinstance(expr.value, Slot)


def are_null_columns(exprs: Sequence[Expr]) -> bool:
    """Whether the branches of a CASE, a UNION or the like leave it a column of nulls."""
    return any(map(is_null_column, exprs)) and all([is_null_column(one) or one is NULL for one in exprs])


@dataclass(frozen=True, slots=True, eq=False)
class Slot:
    """The value of the expression of a parameter. A coercion calls it with the type that it gives."""

    types: dict[int, Type]
    number: int

    def __call__(self, kind: Type) -> None:
        """The first use decides, as in PostgreSQL."""
        self.types.setdefault(self.number, kind)


class Parameters:
    """The parameters of one compilation."""

    def __init__(self, types: Mapping[int, Type], values: Mapping[int, Expr] | None) -> None:
        """Without `values`, the statement is only described."""
        self.types = {number: kind for number, kind in types.items() if kind != VOID}
        self.constants: dict[int, str] = {}
        """The SQL of the values on which the compiled statement depends."""
        self._values = values
        self._beside_nulls: set[int] = set()

    def meet_nulls(self, *operands: Expr) -> bool:
        """Tell whether an operator has a column of nulls and a parameter without a type, and note that parameter."""
        if not any(map(is_null_column, operands)):
            return False
        numbers = {one.value.number for one in operands if is_untyped_parameter(one)}
        self._beside_nulls |= numbers
        return bool(numbers)

    def final_types(self, sql: str) -> dict[int, Type]:
        """Return the types for a compiled statement. A parameter that has met only columns of nulls is void."""
        used = set(map(int, _VALUE_USE.findall(sql))) if self._beside_nulls else set()
        return dict.fromkeys(self._beside_nulls - used, VOID) | self.types

    def reference(self, number: int) -> Expr:
        """Return the expression for $1 or the like."""
        if number == TRANSACTION_START or (self._values is not None and number not in self._values):
            raise Refused(f"there is no parameter ${number}", "42P02")
        return Expr(f"${number}", self.types.get(number, UNKNOWN), Slot(self.types, number))

    def known(self, expr: Expr) -> Expr:
        """Return a parameter that is a text as a constant, where one gives far faster SQL."""
        if self._values is None or not isinstance(expr.value, Slot) or expr.type != TEXT:
            return expr
        given = self._values[expr.value.number]
        self.constants[expr.value.number] = given.sql
        return expr if given.value is None else literal(given.value, TEXT)

    def apply(self, operation: Operation, operands: list[Expr]) -> Expr:
        """Compile an operator or a function. A parameter becomes a constant, if it needs one. Raises `Refused`."""
        if not any(map(is_null_column, operands)):
            return self._with_constants(operation, operands)
        attempts = [[coerce(one, kind) if is_null_column(one) else one for one in operands] for kind in _STAND_INS]
        return self._first_fitting(operation, [*attempts, operands])

    def _first_fitting(self, operation: Operation, attempts: Sequence[list[Expr]]) -> Expr:
        before = self.types.copy()
        for operands in attempts[:-1]:
            try:
                return self._with_constants(operation, operands)
            except Refused:
                self.types.clear()
                self.types.update(before)
        return self._with_constants(operation, attempts[-1])

    def _with_constants(self, operation: Operation, operands: list[Expr]) -> Expr:
        try:
            return operation(operands)
        except NotConstant as error:
            numbers = [one.value.number for one in operands if isinstance(one.value, Slot)]
            number = next((one for one in sorted(numbers, reverse=True) if f"${one}" in error.sql), None)
            if number is None:
                raise
        is_it = [isinstance(one.value, Slot) and one.value.number == number for one in operands]
        kind = self.types.get(number, TEXT)
        given = None if self._values is None else self._values[number]
        if given is not None:
            self.constants[number] = given.sql
        is_null = given is not None and given == typed(NULL.sql, given.type)
        if given is not None and not is_null:
            texts: Sequence[str] = [constant(given)]
        else:
            texts = ["1"] if operands[is_it.index(True)].type.name in DIGITS or kind == INT4 else _SAMPLES
        attempts = [
            [_constant(text, one, kind) if is_same else one for one, is_same in zip(operands, is_it, strict=True)]
            for text in texts
        ]
        result = self._first_fitting(operation, attempts)
        return _of_null(result) if is_null else result


def _constant(text: str, operand: Expr, kind: Type) -> Expr:
    return literal(text, kind if operand.type == UNKNOWN else operand.type)


def _of_null(result: Expr) -> Expr:
    """Return the result of a call in which a sample stands for a pattern or a unit that is NULL."""
    if result.value is not None or result.sql.startswith("unnest("):
        raise Refused("a parameter that is a pattern cannot be NULL here; leave out the condition instead")
    return Expr(f"(CASE WHEN false THEN {result.sql} END)", result.type)
