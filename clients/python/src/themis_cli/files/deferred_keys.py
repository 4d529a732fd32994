"""Takes the foreign keys off a collection while it is imported, for rows that fit in no order."""

from __future__ import annotations

from collections.abc import Generator
from contextlib import contextmanager

import msgspec

from themis import ThemisClient
from themis._generated.models import Collection
from themis_cli.files.checkpoint import state_path, write_state
from themis_cli.files.definition import set_foreign_keys
from themis_cli.files.errors import FileError
from themis_cli.schema.definitions import SavedForeignKey, fetch_schema

__all__ = ["without_foreign_keys"]


@contextmanager
def without_foreign_keys(client: ThemisClient, collection: Collection) -> Generator[None]:
    """Remove them, and put them back afterwards. After a kill, the next use for the collection does that."""
    path, table = state_path([collection.id, str(collection.created_at)]), fetch_schema(client, collection.name)
    saved = msgspec.json.decode(path.read_bytes(), type=list[SavedForeignKey]) if path.exists() else []
    current = [] if table is None else table.foreign_keys or []
    keys = list({key.name: key for key in [*saved, *current]}.values())
    if not keys:
        yield
        return
    try:
        write_state(path, keys)
    except OSError as error:
        raise FileError(f"the foreign keys cannot be saved in {path}: {error.strerror}. Set XDG_STATE_HOME") from None
    try:
        set_foreign_keys(client, collection.name, [])
        yield
    finally:
        set_foreign_keys(client, collection.name, keys)
        path.unlink(missing_ok=True)
