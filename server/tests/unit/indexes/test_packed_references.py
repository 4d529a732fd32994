"""Packed references agree with `canonical_reference` on every packing path."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from themis_server._generated.urn import NIL_UUID, uuid_from_bytes
from themis_server.indexes.columnar.packed_references import ReferencePacker
from themis_server.storage.references import canonical_prefix, canonical_reference

pytestmark = pytest.mark.medium

_UUID = "5198d141-0000-4000-8000-00000000ab00"
_NAMES = st.text("aZ09_-.@", min_size=1, max_size=35)
_UUIDS = st.sampled_from([_UUID, _UUID.upper(), NIL_UUID]) | st.uuids().map(str)
_PREFIXES = st.sampled_from(["people/", "a.b/", "/", "", "urn:themis:graph:here:people:", "urn:themis:graph:far:x:"])
_KEYS = _NAMES | _UUIDS | st.text('ab/"\\\nö ', max_size=5)
_PAGES = st.one_of(
    st.lists(_NAMES.map("people/{}".format), min_size=1, max_size=4),
    st.lists(_UUIDS.map("people/{}".format), min_size=1, max_size=4),
    st.lists(st.builds(str.__add__, _PREFIXES, _KEYS) | st.sampled_from([None, 7, ["a/b"]]), min_size=1, max_size=4),
)


@settings(max_examples=200, deadline=None)
@given(st.lists(_PAGES, max_size=3))
@example([["a/b\na/c", "no slash"], ["a/b\n"], ["a/.."]])
def test_references_are_the_same_when_packed(pages: list[list[Any]]) -> None:
    packer = ReferencePacker()
    for page in pages:
        packer = ReferencePacker(packer.finish())  # as a file of columns is made of the one before
        packer.add(page)
    members, prefixes = packer.finish()
    found = [
        canonical_prefix(prefixes[at], "here") + uuid_from_bytes(uuid) if at else None for uuid, at in members.tolist()
    ]
    assert found == [
        canonical_reference(end, "here") if isinstance(end, str) else None for page in pages for end in page
    ]
