"""An index on an ordinary attribute serves a comparison with an edge's endpoint, in all spellings of both."""

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server._generated.names import uuid_of_name

_UUID = uuid_of_name("ada")
_URN = f"urn:themis:document:{ShardedStore().namespace}:users:{_UUID}"
_SPELLINGS = ["users/ada", f"users/{_UUID}", f"users/{_UUID.upper()}", f"users/{_UUID.title()}", _URN]
_VALUES = [*_SPELLINGS, None, 7, "ada", "users/", ["users/ada"], [_URN]]


@pytest.mark.parametrize("target", _VALUES)
def test_a_join_on_an_endpoint(target):
    store, authors = ShardedStore(), [*_VALUES, *[f"users/u{n}" for n in range(50)]]
    store.create("posts", [{"_key": f"p{n}", "author": one} for n, one in enumerate(authors)])
    store.index("posts", "author")
    text, params = (
        "FOR f IN @edges FOR p IN posts FILTER p.author == f._to RETURN p._key",
        {"edges": [{"_to": target}] * 2},
    )
    found = run_query(text, store.build(), params)
    stats = found.execution.stats

    assert found.rows == run_query(text, store, params, rules=["-all"]).rows
    assert len(found.rows) == 2 * len(_SPELLINGS) or target not in _SPELLINGS
    assert stats.documents_scanned + stats.documents_looked_up <= (10 if target == "users/ada" else len(authors))
