"""Random trees, as the parser makes them."""

from __future__ import annotations

from typing import Any

from hypothesis import strategies as st

from themis_server.query.parser.precedence import PRECEDENCE
from themis_server.query.tree import (
    Array,
    Assign,
    Attribute,
    Binary,
    Bind,
    BindCollection,
    Call,
    Collect,
    Current,
    Edges,
    Element,
    Expansion,
    Filter,
    For,
    Index,
    Insert,
    Let,
    Limit,
    Literal,
    Match,
    Member,
    Name,
    Object,
    Paths,
    Quantified,
    Query,
    Remove,
    Return,
    Sort,
    SortKey,
    Spread,
    Subquery,
    Ternary,
    Traverse,
    Unary,
    Update,
    Upsert,
    Window,
)

Trees = st.SearchStrategy[Any]

COMPARISONS = ("==", "!=", "<", "<=", ">", ">=", "IN", "NOT IN", "LIKE", "NOT LIKE", "=~", "!~")
DIRECTIONS = st.sampled_from(["OUTBOUND", "INBOUND", "ANY"])

names = st.sampled_from(["a", "b", "_key", "$x", "CURRENT", "filter", "options", "a b", "ü`´\\\n"]) | st.text(
    min_size=1, max_size=3
).filter(lambda name: name[0] != "#")
texts = st.text(max_size=3)
parameters = st.builds(Bind, name=st.sampled_from(["a", "0", "x_1"]))
collections = st.builds(Name, name=names) | st.builds(BindCollection, name=st.just("c"))
literals = st.builds(
    Literal,
    value=st.none() | st.booleans() | st.integers(0, 2**63 - 1) | st.floats(0, allow_nan=False).map(abs) | texts,
)


def optional(tree: Trees) -> Trees:
    return st.none() | tree


def several(tree: Trees, least: int = 0) -> Trees:
    return st.lists(tree, min_size=least, max_size=2).map(tuple)


def _chains(part: Trees) -> Trees:
    """What follows an expansion, up to an expansion that ends it."""
    accessors = st.recursive(
        st.builds(Element),
        lambda of: (
            st.builds(Attribute, of=of, name=names)
            | st.builds(Index, of=of, key=part)
            | st.builds(Index, of=of, key=parameters, is_path=st.just(True))
        ),
        max_leaves=3,
    )
    reaching = accessors.filter(lambda chain: not isinstance(chain, Element))
    return optional(reaching | st.builds(Expansion, of=accessors, where=optional(part), each=optional(reaching)))


def _larger(part: Trees) -> Trees:
    """Expressions of smaller ones."""
    inner = part | st.builds(Current) | st.builds(Attribute, of=st.builds(Current), name=names)
    spread = st.builds(Spread, value=part)
    members = st.builds(Member, key=st.builds(Literal, value=texts) | parameters | part, value=part)
    expansion = {"of": part, "where": optional(inner), "returns": optional(inner), "each": _chains(part)}
    limits = st.tuples(optional(part), part) | st.just((None, None))
    return st.one_of(
        st.builds(Array, items=several(part | spread)),
        st.builds(Object, members=several(members | spread)),
        st.builds(Attribute, of=part, name=names),
        st.builds(Index, of=part, key=part),
        st.builds(Index, of=part, key=parameters, is_path=st.just(True)),
        st.builds(Call, name=st.sampled_from(["F", "LENGTH", "MY::OWN"]), arguments=several(part)),
        st.builds(Unary, operator=st.sampled_from("!-+"), operand=part),
        st.builds(Binary, operator=st.sampled_from(list(PRECEDENCE)), left=part, right=part),
        st.builds(
            Quantified,
            quantifier=st.sampled_from(["ALL", "ANY", "NONE"]),
            count=st.none(),
            operator=st.sampled_from(COMPARISONS),
            left=part,
            right=part,
        ),
        st.builds(
            Quantified,
            quantifier=st.just("AT LEAST"),
            count=part,
            operator=st.sampled_from(COMPARISONS),
            left=part,
            right=part,
        ),
        st.builds(Ternary, condition=part, then=optional(part), otherwise=part),
        st.builds(
            lambda limits, **fields: Expansion(offset=limits[0], count=limits[1], **fields),
            limits,
            levels=st.integers(1, 3),
            **expansion,
        ),
        st.builds(Match, of=part, quantifier=st.sampled_from(["ANY", "ALL", "NONE"]), where=optional(inner)),
        st.builds(Match, of=part, quantifier=st.just("AT LEAST"), low=part, where=optional(inner)),
        st.builds(Match, of=part, quantifier=st.just("RANGE"), low=part, high=part, where=optional(inner)),
        st.builds(
            lambda operations, value: Subquery(query=Query(operations=(*operations, Return(value=value)))),
            several(_operations(part)),
            part,
        ),
    )


def _operations(part: Trees) -> Trees:
    """Operations over expressions."""
    assigns = several(st.builds(Assign, variable=names, value=part), 1)
    options = optional(st.builds(Object, members=several(st.builds(Member, key=literals, value=part))) | parameters)
    edges = several(st.builds(Edges, collection=collections, direction=optional(DIRECTIONS)), 1)
    depths = st.tuples(literals, literals) | st.just((None, None))
    change = {"collection": collections, "options": options}
    return st.one_of(
        st.builds(For, variable=names, source=part, search=optional(part), options=options),
        st.builds(
            lambda depths, **fields: Traverse(low=depths[0], high=depths[1], **fields),
            depths,
            variables=several(names, 1),
            direction=DIRECTIONS,
            start=part,
            edges=edges,
            prune=part,
            prune_variable=optional(names),
            options=options,
        ),
        st.builds(
            Paths,
            kind=st.sampled_from(["ALL_SHORTEST_PATHS", "K_SHORTEST_PATHS", "K_PATHS"]),
            variables=st.tuples(names),
            direction=DIRECTIONS,
            start=part,
            end=part,
            graph=st.builds(Literal, value=texts) | parameters,
            options=options,
        ),
        st.builds(Filter, condition=part),
        st.builds(Let, variable=names, value=part),
        st.builds(Sort, keys=several(st.builds(SortKey, value=part, descending=st.booleans() | parameters), 1)),
        st.builds(Limit, offset=optional(part), count=part),
        st.builds(
            Collect, groups=assigns, aggregates=assigns | st.just(()), into=names, projection=part, options=options
        ),
        st.builds(Collect, groups=assigns, into=names, keep=several(st.builds(Name, name=names), 1), options=options),
        st.builds(Collect, groups=assigns | st.just(()), counted=names, options=options),
        st.builds(Window, of=optional(part), bounds=part, aggregates=assigns),
        st.builds(Insert, document=part, **change),
        st.builds(Update, key=optional(part), document=part, replaces=st.booleans(), **change),
        st.builds(Remove, key=part, **change),
        st.builds(Upsert, example=part, where=st.none(), insert=part, update=part, replaces=st.booleans(), **change),
        st.builds(Upsert, example=st.none(), where=part, insert=part, update=part, **change),
    )


def _operators(part: Trees) -> Trees:
    return st.one_of(
        st.builds(Binary, operator=st.sampled_from(list(PRECEDENCE)), left=part, right=part),
        st.builds(Binary, operator=st.sampled_from(["IN", "&&", "-"]), left=part, right=part),
        st.builds(
            Quantified,
            quantifier=st.sampled_from(["ALL", "ANY", "NONE"]),
            count=st.none(),
            operator=st.sampled_from(COMPARISONS),
            left=part,
            right=part,
        ),
        st.builds(Ternary, condition=part, then=optional(part), otherwise=part),
        st.builds(Unary, operator=st.sampled_from("!-+"), operand=part),
        st.builds(Attribute, of=part, name=names),
        st.builds(Expansion, of=part, levels=st.integers(1, 2)),
    )


operators: Trees = st.recursive(st.builds(Name, name=st.sampled_from("abc")), _operators, max_leaves=6)
"""Little else than operators within operators: where parentheses matter."""

expressions: Trees = st.recursive(literals | st.builds(Name, name=names) | parameters, _larger, max_leaves=8)
queries: Trees = st.builds(
    lambda collections, operations, value: Query(
        collections=collections, operations=(*operations, Return(value=value))
    ),
    several(collections),
    several(_operations(expressions)),
    expressions,
)
