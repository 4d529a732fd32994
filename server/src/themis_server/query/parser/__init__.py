"""The AQL parser: query text to syntax tree, by recursive descent.

Invariants: every text either parses or raises QueryError with an offset, in linear time; only whitespace and comments
are skipped. Must not know: which names and functions exist, or values at run time.

    keywords, precedence          the language as data
    tokens, literals              the lexer
    shapes, normalized_text       a text without its literals: for the plan cache, and for statistics
    token_stream                  the parser's position in the tokens
    names, clauses                grammar shared by several rules
    operands, accessors, expressions
    destructuring, graph, operations, scripts
    depth                         the tree depth limit that later stages rely on
    syntax_errors, lexer_errors   error messages, with hints for common mistakes
"""

from __future__ import annotations

from themis_server.query.parser.depth import DEPTH_MAX, check_depth
from themis_server.query.parser.expressions import expression
from themis_server.query.parser.keywords import CONTEXT_WORDS, RESERVED_WORDS
from themis_server.query.parser.operations import query, subquery
from themis_server.query.parser.scripts import script
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.parser.tokens import tokenize
from themis_server.query.tree import Query, Script

__all__ = ["CONTEXT_WORDS", "RESERVED_WORDS", "parse", "parse_script"]


def parse(text: str) -> Query:
    """Parse a query.

    Raises:
        QueryError: it is not valid AQL, or is nested too deeply. `at` gives the offset.
    """
    tokens = tokenize(text)
    tree = query(TokenStream(tokens, expression, subquery))
    # Every node takes at least one token, so a short query cannot be too deep.
    if len(tokens.kinds) > DEPTH_MAX:
        check_depth(tree)
    return tree


def parse_script(text: str) -> Script:
    """Like `parse`, for a script. Every query is also a script."""
    tokens = tokenize(text, is_script=True)
    tree = script(tokens)
    if len(tokens.kinds) > DEPTH_MAX:
        check_depth(tree)
    return tree
