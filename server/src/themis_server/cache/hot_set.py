"""The entity cache's second level: the keys of its hot set, stored so that a restarted node can load them again.

Values are not copied. They lie on the same disk already, and a copy would have to be kept coherent while the node is
down. The keys are local state of the node, in pages.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import count
from typing import Final

from themis_server.storage import keys as layout
from themis_server.storage.engine import Engine, Overlay

KEYS_MAX: Final = 1_000_000
_PAGE_KEYS: Final = 4096


def save(engine: Engine, hot: Sequence[bytes]) -> Iterator[None]:
    """Replace the stored keys with the last `KEYS_MAX` of `hot`, yielding after each page; raises `EngineError`.

    An interrupted save leaves old and new pages, which is harmless: any keys are safe to load.
    """
    hot = hot[-KEYS_MAX:]
    for page in count():
        key, overlay = layout.hot_set_page(page), Overlay(engine)
        if wanted := hot[page * _PAGE_KEYS : (page + 1) * _PAGE_KEYS]:
            overlay.put(key, b"".join(sorted(wanted)))  # sorted, so that loading reads each block once
        elif engine.get(key) is not None:
            overlay.delete(key)
        else:
            return
        engine.write(overlay)
        yield


def load(engine: Engine, batch_keys: int) -> Iterator[list[bytes]]:
    """Yield the stored keys in batches; raises `EngineError`."""
    size = layout.ENTITY_KEY_BYTES
    for page in count():
        stored = engine.get(layout.hot_set_page(page))
        if stored is None:
            return
        found = [stored[at : at + size] for at in range(0, len(stored), size)]
        for at in range(0, len(found), batch_keys):
            yield found[at : at + batch_keys]
