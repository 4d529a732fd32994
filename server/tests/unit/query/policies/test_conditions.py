"""Policies are validated when they are set, and decide what a caller sees and writes."""

import json
import sqlite3
from contextlib import closing
from random import Random

import pytest

from themis_server.query.policies.compiled import compile_restriction
from themis_server.query.policies.conditions import InvalidPolicy, validate_policy
from themis_server.security.restrictions import Policy, Restriction
from themis_server.storage import values

UUID = bytes(range(16))
OWN = "doc.tenant == @auth.tenant"


def compiled(*policies, **attributes):
    return compile_restriction(Restriction(policies, json.dumps(attributes, sort_keys=True).encode()))


def stored(document, name=""):
    return None if document is None else values.pack(7, json.dumps(document).encode(), name)


def seen(restriction, document, name=""):
    shown = restriction.visible(UUID, stored(document, name))
    return shown and json.loads(values.document_of(shown))


@pytest.mark.parametrize(
    ("clause", "text", "message"),
    [
        ("where", "doc.a ==", "where, line 1, column 9: .* is not an AQL expression"),
        (
            "where",
            "doc.a == 1 &&\n tenant == 2",
            "line 2, column 2: where knows doc and @auth, not tenant; write doc.t",
        ),
        ("where", "NEW.a == 1", "column 1: where knows doc and @auth, not NEW"),
        ("check", "doc.a == 1", "check, line 1, column 1: check knows OLD, NEW and @auth, not doc"),
        ("where", "doc.a == @tenant", "column 10: @tenant is no attribute of the caller"),
        ("where", "doc.a == auth.tenant", "column 10: the caller's attributes begin with @"),
        ("where", 'doc.a == "@auth.tenant"', "column 10: in quotes, @auth.tenant is only a text"),
        ("check", "NEW.a IN ['x', '@auth.user']", "in quotes, @auth.user is only a text"),
        ("where", "doc.a == @auth", "column 10: @auth is no attribute"),
        ("where", "doc.a == @auth[doc.b]", "@auth is no attribute"),
        ("where", "LENGTH(doc) > 1", "column 8: a policy reads single attributes"),
        ("where", "doc.a < RAND()", "column 9: a policy cannot call RAND"),
        ("where", "doc.a =~ 'x'", "a policy cannot use =~"),
        ("where", "doc.a IN (FOR x IN 1..2 RETURN 1)", "a policy expression cannot contain a subquery"),
        ("where", "doc._from == 'a/b'", "column 1: a policy cannot use _from"),
        ("where", " || ".join(["doc.a == 1"] * 12), r"column \d+: .* has 35 operations, and the limit is 32"),
        ("where", f"doc.a == '{'x' * 5000}'", "where has 5011 bytes"),
        ("hide", ("_key",), "_key identifies a document"),
    ],
)
def test_an_invalid_policy_is_refused_with_its_position(clause, text, message):
    with pytest.raises(InvalidPolicy, match=message):
        validate_policy(Policy(("read",), **{clause: text}))


@pytest.mark.parametrize(
    ("where", "attributes", "document", "is_visible"),
    [
        (OWN, {"tenant": "a"}, {"tenant": "a"}, True),
        (OWN, {"tenant": "a"}, {"tenant": "b"}, False),
        (OWN, {"tenant": 1}, {"tenant": True}, False),
        (OWN, {}, {"x": 1}, False),
        (OWN, {"tenant": None}, {"tenant": None}, False),
        ("doc.public == true || " + OWN, {}, {"public": True}, True),
        ("doc.public == true || " + OWN, {}, {"public": False}, False),
        ("doc['a b'] == @auth.org['the id']", {"org": {"the id": 3}}, {"a b": 3}, True),
        ("doc.org == @auth.org.id", {"org": {}}, {"x": 1}, False),
        ("doc.public", {}, {"public": 1}, False),
        ("doc.public", {}, {"public": True}, True),
        ("@auth.user IN doc.readers", {"user": "ann"}, {"readers": ["bob", "ann"]}, True),
        ("@auth.level > 2", {"level": 3}, {"x": 1}, True),
    ],
)
def test_a_row_is_visible_only_if_the_condition_is_true_and_has_its_attributes(where, attributes, document, is_visible):
    restriction = compiled(Policy(("read",), where), **attributes)
    assert [seen(restriction, document) for _ in range(2)] == [document if is_visible else None] * 2


def test_a_policy_may_test_the_key_which_a_stored_attribute_cannot_fake():
    restriction = compiled(Policy(("read",), "doc._key == @auth.user"), user="ann")
    assert [bool(seen(restriction, {"_key": "ann"}, name)) for name in ("ann", "bob", "")] == [True, False, False]


def test_roles_add_up_per_row():
    restriction = compiled(
        Policy(("read",), hide=("email", "tenant")),
        Policy(("read",), OWN, hide=("email", "pay")),
        Policy(("update",)),
        tenant="a",
    )
    assert seen(restriction, {"tenant": "a", "email": 1, "pay": 2}) == {"tenant": "a", "pay": 2}
    assert seen(restriction, {"tenant": "b", "email": 1, "pay": 2}) == {"pay": 2}
    assert restriction.policies.hidden_fields == {"email", "tenant"}


def test_a_page_shows_the_callers_uncommitted_write_whatever_was_tested_before():
    restriction = compiled(Policy(("read",), OWN, hide=("tenant",)), tenant="a")
    committed, written = (UUID, values.pack(7, b"{}")), (UUID, values.pack(8 * 10**18, b"{}"))
    assert restriction.visible_pairs([committed, written, committed]) == [written]


def test_the_visible_bytes_do_not_tell_whether_a_hidden_field_exists():
    restriction = compiled(Policy(("read",), hide=("email",)))
    texts = [b'{ "n": 1.50 }', b'{ "n": 1.50, "email": 1 }', b'{"\\u0065mail": 1, "n": 1.50, "email": 2}']
    shown = {restriction.visible(UUID, values.pack(3, text, "ann")) for text in texts}
    assert shown == {values.pack(3, b'{"n":1.50}', "ann")}


@pytest.mark.parametrize(
    ("privilege", "old", "new", "is_allowed"),
    [
        ("insert", None, {"tenant": "a", "by": "ann"}, True),
        ("insert", None, {"tenant": "a", "by": "bob"}, False),
        ("update", {"tenant": "a", "by": "ann"}, {"tenant": "a", "by": "ann"}, True),
        ("update", {"tenant": "a", "by": "bob"}, {"tenant": "a", "by": "ann"}, False),
        ("update", {"tenant": "b", "by": "ann"}, {"tenant": "a", "by": "ann"}, False),
        ("update", {"tenant": "a", "by": "ann"}, {"tenant": "b", "by": "ann"}, False),
        ("delete", {"tenant": "a", "by": "ann"}, None, False),
        ("delete", {"tenant": "b"}, None, True),
    ],
)
def test_a_write_needs_one_policy_that_admits_both_sides(privilege, old, new, is_allowed):
    check = "NEW.by == @auth.user && (OLD == null || OLD.by == NEW.by)"
    policies = Policy(("insert", "update"), OWN, check), Policy(("update", "delete"), "doc.tenant == 'b'")
    assert compiled(*policies, tenant="a", user="ann").allows(privilege, UUID, stored(old), stored(new)) == is_allowed


def random_condition(random, depth):
    """Return a condition in AQL and in SQL."""
    if not depth or random.random() < 0.2:
        field, name = random.choice("ab"), random.choice("xy")
        return random.choice(
            [
                (f"doc.{field} == 1", f"{field} = 1"),
                (f"doc.{field} == @auth.{name}", f"{field} = :{name}"),
                (f"doc.{field} < @auth.{name} + 1", f"{field} < :{name} + 1"),
                (f"doc.{field} IN [@auth.{name}, 2]", f"{field} IN (:{name}, 2)"),
                (f"doc.{field} NOT IN [@auth.{name}, 2]", f"{field} NOT IN (:{name}, 2)"),
            ]
        )
    left, right = random_condition(random, depth - 1), random_condition(random, depth - 1)
    form = random.choice(["({}) AND ({})", "({}) OR ({})", "NOT (({}) AND ({}))", "NOT (({}) OR ({}))"])
    return form.format(left[0], right[0]), form.format(left[1], right[1])


def test_a_missing_attribute_is_unknown_as_null_is_in_sqlite():
    random, documents = Random(3), [{"a": a, "b": b} for a in (1, 2) for b in (1, 2, 3)]
    with closing(sqlite3.connect(":memory:")) as sql:
        for _ in range(300):
            where, in_sql = random_condition(random, 2)
            auth = {"x": random.choice([None, 1]), "y": random.choice([None, None, 3])}
            restriction, query = compiled(Policy(("read",), where), **auth), f"SELECT {in_sql} FROM (SELECT :a a, :b b)"
            for document in documents:
                is_true = sql.execute(query, auth | document).fetchone() == (1,)
                assert bool(seen(restriction, document)) == is_true, (where, auth, document)


def test_a_mismatched_type_is_unknown_as_null_is_in_sqlite():
    random = Random(4)
    with closing(sqlite3.connect(":memory:")) as sql:
        for _ in range(300):
            where, in_sql = random_condition(random, 2)
            restriction = compiled(Policy(("read",), where), x=1, y=3)
            for document in ({"a": "1", "b": 1}, {"a": 2, "b": "3"}, {"a": "2", "b": "1"}):
                numbers = {name: None if isinstance(one, str) else one for name, one in document.items()}
                row = sql.execute(f"SELECT {in_sql} FROM (SELECT :a a, :b b)", numbers | {"x": 1, "y": 3}).fetchone()
                assert bool(seen(restriction, document)) == (row == (1,)), (where, document)


@pytest.mark.parametrize(
    ("test", "stored_value", "given"),
    [
        *[("doc.v <= @auth.v", *pair) for pair in [(5, "1"), (5, "x"), ("5", 1), (None, 1), (True, 1), (5, [1])]],
        ("doc.v > doc.absent", None, 1),
        ("[doc.v] < [@auth.v]", 5, "1"),
        ("IN_RANGE(doc.v, 0, @auth.v, true, true)", 5, "1"),
        ("MIN([doc.v, @auth.v]) == doc.v", 5, "1"),
        ("(doc.v > @auth.v ? false : true)", 5, "1"),
        ("(doc.v > @auth.v) == false", 5, "1"),
        ("DATE_TIMESTAMP(doc.v) >= @auth.v", "2020-01-01", "1700000000000"),
        ("doc.v != @auth.v", 1, "1"),
        ("doc.v != @auth.v", True, "true"),
        ("doc.v NOT IN @auth.v", 1, ["1", 2]),
        ("doc.v NOT IN @auth.v", "a", "a"),
    ],
)
def test_neither_a_mismatched_comparison_nor_its_negation_admits_a_row(test, stored_value, given):
    document = {"v": stored_value}
    for where, is_visible in ((test, False), (f"NOT ({test})", False), (f"{test} || true", True)):
        restriction = compiled(Policy(("read", "insert"), where), v=given)
        assert bool(seen(restriction, document)) == is_visible, where
        assert restriction.allows("insert", UUID, None, stored(document)) == is_visible, where
