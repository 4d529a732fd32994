"""Scans shards through the node. The next page, and the first of the next shard, are requested ahead."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import msgspec

from themis_server.storage.pages import Pair
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import Page, ReadPage

_page = msgspec.msgpack.Decoder(Page)


class RemoteScan:
    """A scan of some shards, which must be read in the given order. The first page is requested on construction."""

    def __init__(self, channel: Channel, collection: int, shards: Sequence[int]) -> None:
        self._channel = channel
        self._collection = collection
        self._shards = iter(shards)
        self._in_flight: dict[int, int] = {}
        self._begin_next_shard(is_short=True)  # a LIMIT may need no more

    def _begin_next_shard(self, *, is_short: bool = False) -> None:
        if (shard := next(self._shards, None)) is not None:
            self._request(shard, None, is_short=is_short)

    def _request(self, shard: int, after: bytes | None, *, is_short: bool = False) -> None:
        request = ReadPage(self._channel.next_number(), self._collection, shard, after, is_short)
        self._in_flight[shard] = self._channel.request(request)

    def pages(self, shard: int) -> Iterator[Sequence[Pair]]:
        """Yield a shard's batches of (uuid, stored form)."""
        self._begin_next_shard()
        while shard in self._in_flight:
            page = _page.decode(self._channel.wait_reply(self._in_flight.pop(shard)))
            if page.more:
                self._request(shard, page.pairs[-1][0])
            if page.pairs:
                yield page.pairs

    def close(self) -> None:
        """Discard the outstanding replies."""
        for number in self._in_flight.values():
            self._channel.discard_reply(number)
