"""Files are sent to a node as a program would send them."""

from __future__ import annotations

from base64 import b64encode

from themis import ThemisClient
from themis._generated.models import FileImport
from tools.waiting import wait_for


def sent(db: ThemisClient, content: bytes, name: str = "file.csv", *, allow_empty: bool | None = None) -> str:
    """Return the id of an import that has all of its file, which was sent from its end."""
    made = db.create_import(name, len(content), allow_empty=allow_empty)
    for part in reversed(range(made.parts)):
        data = content[part * made.part_bytes : (part + 1) * made.part_bytes]
        db.send_import_part(made.import_id, part, b64encode(data).decode())
    return made.import_id


def ended(db: ThemisClient, begun: FileImport) -> FileImport:
    """Return an import when its work has ended."""
    busy = ("reading", "loading")
    wait_for(lambda: db.get_import(begun.import_id, max_wait_ms=5000).state not in busy, "the import's end", 120)
    return db.get_import(begun.import_id)
