"""Which finished queries are retained."""

from unittest.mock import Mock

from themis_server.coordinator.monitoring.finished import FinishedQueries


def _query(token, size):
    return Mock(token=token, last=Mock(body=bytes(size)), request=Mock(params=b"", idle_ttl_s=60))


async def test_a_query_larger_than_the_cache_is_not_retained_and_evicts_no_other():
    finished, small = FinishedQueries(), _query("small", 10)

    finished.add(small)
    finished.add(_query("large", 33 << 20))

    assert (finished.get("small"), finished.get("large")) == (small, None)
