"""Uses of an uncommitted `_rev`. The model is the same query on the committed documents."""

from __future__ import annotations

import pytest

from server.tests.unit.query.executors.test_write_executor import counters
from server.tests.unit.query.helpers import rows, run_query
from themis_server.query.errors import UnsupportedError

pytestmark = pytest.mark.medium

ROW = "RETURN {etag: d._rev, key: d._key, n: d.n}"
WRITTEN = f"LET page = (FOR o IN c SORT o._key UPDATE o WITH {{n: 1}} IN c LET d = NEW {ROW})"
COMMITTED = f"LET page = (FOR d IN c SORT d._key {ROW})"


@pytest.mark.parametrize(
    "carried",
    [
        "page",
        "REVERSE(SLICE(page, 1))",
        "UNION(POP(page), SHIFT(page))",
        "UNSHIFT(PUSH(APPEND([], page), FIRST(page)), NTH(page, 1))",
        "FLATTEN([page, [page[-1]]])",
        "FLATTEN([[page]], 3)",
        "[page, page][**]",
        "[[...page, 0][1], {...page[0]}, page['1'], {'0': page[0]}[0]]",
        "UNIQUE(page)",
        "VALUES(ZIP(page[*].key, page))",
        "VALUES(MERGE(page[* RETURN {[CURRENT.key]: CURRENT}]))",
        "page[* FILTER CURRENT.n > 0 LIMIT 2 RETURN {row: CURRENT}].row",
        "page[* RETURN KEEP(UNSET(CURRENT, 'n'), ['etag', 'key'])]",
        "page[* RETURN MERGE(DOCUMENT(CONCAT('log/', CURRENT.key)) || {}, CURRENT)]",
        "page[* RETURN FIRST(FOR i IN 1..1 RETURN CURRENT)]",
        "(page[0].etag ? NOT_NULL(null, page) : [])",
        "(page || [])",
        "(FOR p IN page LET [etag, key] = [p.etag, p.key] RETURN {etag, key})",
        "FIRST(FOR p IN page COLLECT n = p.n INTO group RETURN group[*].p)",
        "FIRST(FOR p IN page COLLECT n = p.n INTO group = p RETURN group)",
        "FIRST(FOR p IN page COLLECT AGGREGATE group = PUSH(p), n = COUNT(p.etag) RETURN SLICE(group, n - 2))",
        "(FOR p IN page INSERT p INTO log OPTIONS {overwrite: true} RETURN KEEP(NEW, 'etag', 'key'))",
    ],
)
def test_only_a_use_of_the_revision_itself_is_refused(carried: str) -> None:
    store, loop = counters("a", "b", "c", atomic=True), f"LET rows = {carried} FOR row IN rows"
    harmless = (
        f"{loop} SORT UPPER(row.key) DESC "
        "RETURN [row, LENGTH(rows) + 1, LENGTH(row), COUNT(rows[*].etag), MAX(rows[*].key), IS_OBJECT(row)]"
    )
    assert run_query(f"{WRITTEN} {harmless}", store).rows == rows(f"{COMMITTED} {harmless}", store)
    for use in ("SORT row.etag RETURN 1", "RETURN SORTED(rows)", "RETURN LENGTH(row[NOOPT('etag')])"):
        with pytest.raises(UnsupportedError, match="_rev"):
            run_query(f"{WRITTEN} {loop} {use}", store)


@pytest.mark.parametrize(
    "use",
    [
        "HASH(page)",
        "LENGTH(TO_STRING(page))",
        "REVERSE(page[0].etag)",
        "SLICE(page, page[0].etag)",
        "page[* LIMIT page[0].etag]",
        "page[? FILTER CURRENT.etag > '5']",
        "MAX(VALUES(page[0]))",
        "MAX(ATTRIBUTES(ZIP(page[*].etag, page)))",
        "KEEP(page[0], NOOPT('etag')).etag + 1",
    ],
)
def test_a_result_that_depends_on_the_revision_is_refused(use: str) -> None:
    with pytest.raises(UnsupportedError, match="_rev"):
        run_query(f"{WRITTEN} RETURN {use}", counters("a", atomic=True))


def test_a_revision_is_tracked_through_more_parts_than_are_told_apart() -> None:
    doubled = " ".join([f"LET v{level + 1} = {{a: v{level}, b: v{level}}}" for level in range(10)])
    text = f"{WRITTEN} LET v0 = page[0] {doubled} RETURN v10{'.b' * 10}.etag + 1"
    with pytest.raises(UnsupportedError, match="_rev"):
        run_query(text, counters("a", atomic=True))


BUMP = "UPDATE 'a' WITH {n: 9} IN c"


@pytest.mark.parametrize(
    "use",
    [
        "MD5(d)",
        "SHA1(JSON_STRINGIFY(d))",
        "d._rev + 1",
        "{[d._rev]: 1}",
        "(FOR x IN [d] COLLECT AGGREGATE m = MAX(x._rev) RETURN m)",
    ],
)
def test_a_query_stays_atomic_unless_it_computes_with_a_revision_that_it_wrote(use: str) -> None:
    store, read = counters("a", "b", atomic=True), f"LET d = DOCUMENT(@id) RETURN {use}"
    other, written = {"id": "c/b"}, {"id": "c/a"}

    assert run_query(f"{BUMP} {read}", store, other).rows == run_query(read, store, other).rows
    with pytest.raises(UnsupportedError, match="_rev"):
        run_query(f"{BUMP} {read}", store, written)
    assert run_query(f"{BUMP} {read}", store, written, in_batches=True).rows == run_query(read, store, written).rows
