"""The commit index of a Raft message is read without decoding its entries."""

import pytest

from themis_server.replication.envelope import commit_of

APPEND = b"\x08\x03\x10\x01\x18\x02\x20\x07\x30\x40\x3a\x02\x40\x09"  # its index and its entry contain the commit's tag


@pytest.mark.parametrize(("rest", "commit"), [(b"", 0), (b"\x40\x05", 5), (b"\x40\xa1\x01", 161), (b"\x40\xa1", 0)])
def test_the_commit_index_is_read_after_the_entries(rest, commit):
    assert commit_of(APPEND + rest) == commit
