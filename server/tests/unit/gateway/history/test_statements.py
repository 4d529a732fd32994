"""The history describes a statement without anything that could be personal data."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.gateway.history import statements
from themis_server.gateway.history.statements import DESCRIPTION_MAX, describe


@pytest.mark.parametrize(
    ("text", "described"),
    [
        ("update 'ann'\n  with {age: -41, ill: true} in people", "UPDATE ? WITH {age: ?, ill: ?} IN people"),
        ("// for ann\nREMOVE /* ann */ @ann IN @@people", "REMOVE ? IN @@people"),
        ("INSERT {'ann': 1, \"bob\": {`cy`: 2, ´di´: 3}} INTO `a-b`", "INSERT {?: ?, ?: {?: ?, ?: ?}} INTO `a-b`"),
        ("FILTER d.likes['ann'] || d.likes.`bob` || d.a[41]", "FILTER d.likes[?] || d.likes.? || d.a[?]"),
        ("FOR k IN ['ann', 0x41, .5] REMOVE k IN c", "FOR k IN ? REMOVE k IN c"),
        ("FILTER x IN `\x1b[2J`", "FILTER x IN ?"),
        ("LET a = 'ann';\nINSERT {a} INTO c;", "LET a = ?; INSERT {a} INTO c"),
        ("INSERT @migration_record INTO `_migrations`;\nREMOVE 'ann' IN c", "migration: REMOVE ? IN c"),
    ],
)
def test_values_comments_and_quoted_attributes_are_removed(text, described):
    assert describe(text) == described


def test_a_long_statement_is_cut_and_says_so():
    assert describe(f"FOR k IN {list(range(3000))} REMOVE k IN c") == "FOR k IN ? REMOVE k IN c"
    assert describe(f"INSERT {{a: '{'ann ' * 10_000}'}} INTO c") == "INSERT {a: ?..."
    assert describe(f"LET a = 1 /* {'ann ' * 2000} */ INSERT {{a}} INTO c") == "LET a = ?..."
    described = describe("FOR d IN c " + "FILTER d.a " * 30)
    assert (len(described), described[-3:]) == (DESCRIPTION_MAX, "...")


def test_statements_that_differ_in_their_literals_are_lexed_once(monkeypatch):
    described = describe("REMOVE 'ann' IN lexed_once")
    monkeypatch.delattr(statements, "normalize")
    assert describe("REMOVE 'bob' IN lexed_once") == described


_HOSTILE = st.lists(st.sampled_from(["Z", "'", '"', "`", "´", "\\", "/", "*", "//", "/*", "\x1b", " ", "]"])).map(
    "".join
)


def _quoted(text, quote):
    return quote + text.replace("\\", "\\\\").replace(quote, "\\" + quote) + quote


_SECRETS = st.one_of(
    st.builds(_quoted, _HOSTILE, st.sampled_from("'\"")),
    st.builds(lambda text, quote: "d." + _quoted(text, quote), _HOSTILE, st.sampled_from("`´")),
    _HOSTILE.map(lambda text: f"//{text}\n"),
    _HOSTILE.map(lambda text: f"/*{text.replace('*/', '* /')} */"),
    st.sampled_from(["7", "-7.7", ".7", "7e7", "0x7", "7..7"]),
)
_CODE = st.sampled_from(["a", "IN [", "[", "]", "{", "}", ":", ",", "(", "/", "*", "-", ";", "FILTER"])


@pytest.mark.medium
@given(st.lists(st.one_of(_SECRETS, _CODE)))
def test_no_character_of_a_value_or_a_comment_is_left(pieces):
    described = describe(" ".join(pieces))
    assert not {"Z", "7", "\x1b"} & set(described)
