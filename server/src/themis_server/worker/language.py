"""Describes AQL for editors: keywords from the parser, operations from the reference, and the registered functions."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.query.functions.registry import FUNCTIONS, Example, Function
from themis_server.query.parser.keywords import RESERVED_WORDS
from themis_server.query.reference import OPERATIONS, Operation

_encode: Final = msgspec.json.Encoder().encode


def describe_language() -> bytes:
    """Return a `QueryLanguage` as JSON."""
    functions = {function.name: function for function in FUNCTIONS.values()}
    return _encode(
        models.QueryLanguage(
            keywords=sorted(RESERVED_WORDS),
            operations=[_operation(operation) for operation in OPERATIONS],
            functions=[_function(functions[name]) for name in sorted(functions)],
        )
    )


def _operation(operation: Operation) -> models.QueryOperation:
    return models.QueryOperation(
        word=operation.word,
        syntax=list(operation.syntax),
        summary=operation.text,
        examples=[_example(operation.example)],
    )


def _function(function: Function) -> models.QueryFunction:
    return models.QueryFunction(
        name=function.name,
        aliases=list(function.aliases),
        family=function.family,
        parameters=list(function.parameters),
        summary=function.summary,
        examples=[_example(example) for example in function.examples],
    )


def _example(example: Example) -> models.QueryExample:
    return models.QueryExample(call=example.call, value=example.value)
