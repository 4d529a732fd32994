"""A signature holds for a position that a consumer has put together from suffixes, and for no other."""

from itertools import accumulate

from themis_server.gateway.feed.batch import Batch, Change
from themis_server.gateway.feed.signatures import Signatures, unsigned


def test_a_suffix_is_signed_with_all_that_precedes_it():
    signatures, parts = Signatures(b"key"), ["first", ".a", ".b", "second", ".a"]
    batch = Batch([Change("put", "k", "urn", 1, b"{}", part) for part in parts], "last", caught_up=True)
    signed = [one.position for one in signatures.signed(batch, with_changes=True).changes]
    whole = [*accumulate(signed[:3]), *accumulate(signed[3:])]
    assert list(map(unsigned, whole)) == ["first", "first.a", "first.a.b", "second", "second.a"]
    assert all(map(signatures.is_signed, whole))
    assert not any(map(signatures.is_signed, ["first", signed[3] + signed[1], signed[0] + ".a"]))
    assert not Signatures(b"other").is_signed(whole[0])
