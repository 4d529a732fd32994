"""The three-way merge of objects, by path."""

import pytest

from themis_server.undo.merge import Merged, without_change

LONG, LONGER = b"0.10000000000000000001", b"0.10000000000000000002"


@pytest.mark.parametrize(
    ("before", "after", "current", "merged"),
    [
        (b'{"a":1.10}', b'{"a":2}', b'{"a":2}', Merged(b'{"a":1.10}')),
        (b'{"a":1.10,"b":1}', b'{"a":2,"b":1}', b'{"b":1e3,"a":2}', Merged(b'{"b":1e3,"a":1.10}')),
        (b'{"a":1}', b'{"b":null}', b'{"b":null,"c":3}', Merged(b'{"c":3,"a":1}')),
        (b'{"a":1,"b":1}', b'{"a":2,"b":2}', b'{"a":3,"b":2}', Merged(b'{"a":3,"b":1}', "changed", (("a",),))),
        (b'{"a":1}', b'{"a":2}', b'{"a":1,"b":1}', Merged(b'{"a":1,"b":1}')),
        # Objects merge by path, and everything else whole.
        (b'{"a":{"x":1.0,"y":1}}', b'{"a":{"x":2,"y":1}}', b' {"a": {"x":2,"y":2}}', Merged(b'{"a":{"x":1.0,"y":2}}')),
        (b'{"a":{"x":1}}', b'{"a":{"x":2}}', b'{"a":{"x":3}}', "a.x"),
        (b'{"a":{"x":1}}', b'{"a":{}}', b"{}", "a.x"),
        (b'{"a":{}}', b'{"a":{"x":1}}', b'{"a":7}', Merged(b'{"a":7}')),
        (b"{}", b'{"a":{"x":1}}', b'{"a":{"x":1,"y":1}}', "a"),
        (b'{"a":[{"x":1,"y":1}]}', b'{"a":[{"x":2,"y":1}]}', b'{"a":[{"x":2,"y":2}]}', "a"),
        (None, b'{"a":{}}', b'{"a":{"b":{"c":1}}}', "a.b"),
        # Another spelling is no edit, and another value is one, however close.
        (b'{"a":0}', b'{"a":{"x":1.0,"y":"\\u00e9"}}', '{"a":{"y":"é","x":1}}'.encode(), Merged(b'{"a":0}')),
        (b'{"a":1.0,"b":1}', b'{"a":1,"b":2}', b'{"a":5,"b":2}', Merged(b'{"a":5,"b":1}')),
        (b'{"a":0}', b'{"a":%b}' % LONG, b'{"a":%b}' % LONGER, "a"),
        (b'{"a":0}', b'{"a":9007199254740993}', b'{"a":9007199254740992}', "a"),
        (b'{"a":0}', b'{"a":[1]}', b'{"a":[true]}', "a"),
        (b'{"a":0}', b'{"a":null}', b"{}", "a"),
        (b'{"a":0}', b'{"a":{"x":null}}', b'{"a":{}}', "a"),
        # Inserts and deletes.
        (None, b'{"a":1,"b":2}', b'{"b":2,"a":1}', Merged(None)),
        (None, b'{"a":1}', None, Merged(None)),
        (None, b'{"a":1}', b'{"a":1,"b":2}', "b"),
        (b'{"a":1}', None, None, Merged(b'{"a":1}')),
        (b'{"a":1}', None, b'{"a":1.0}', Merged(b'{"a":1.0}')),
        (b'{"a":1}', None, b'{"a":2}', Merged(b'{"a":2}', "recreated")),
        (b'{"a":1}', b'{"a":2}', None, Merged(None, "deleted")),
        (b'{"a":1}', b'{"a":1}', None, Merged(None)),
        (None, None, b'{"a":1}', Merged(b'{"a":1}')),
    ],
)
def test_later_edits_stay_and_values_keep_their_text(before, after, current, merged):
    expected = Merged(current, "changed", (tuple(merged.split(".")),)) if isinstance(merged, str) else merged
    assert without_change(before, after, current) == expected
