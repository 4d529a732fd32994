"""Operator precedence, shared by the parser and the printer (which omits needless parentheses)."""

from __future__ import annotations

from typing import Final

PRECEDENCE: Final = {
    "||": 1,
    "&&": 2,
    "==": 4, "!=": 4, "LIKE": 4, "NOT LIKE": 4, "=~": 4, "!~": 4,
    "IN": 5, "NOT IN": 5,
    "<": 6, "<=": 6, ">": 6, ">=": 6,
    "..": 7,
    "+": 8, "-": 8,
    "*": 9, "/": 9, "%": 9,
}  # fmt: skip
"""Binary operators, all left-associative; a higher number binds more tightly."""

QUANTIFIED: Final = 3
"""The left binding power of ALL, ANY, NONE and AT LEAST; on the right they bind like their comparison."""

PREFIX: Final = 10
"""`!`, `-` and `+` before an operand."""

ACCESS: Final = 11
"""`.name` and `[key]`."""
