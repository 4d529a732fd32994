"""Keep a copy of a collection from its change feed, stop, and resume from a saved position."""

import os
from typing import Any
from uuid import uuid4

from themis import Change, connect


def apply(change: Change, copy: dict[str, Any]) -> None:
    print(change.type, change.key, change.document)
    if change.document is None:
        copy.pop(change.key, None)
    else:
        copy[change.key] = change.document


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        accounts = db.collection(f"accounts_{uuid4().hex[:8]}")
        accounts.put("alice", {"balance": 100})
        accounts.put("bob", {"balance": 50})

        copy: dict[str, Any] = {}
        feed = accounts.changes(since="start", follow=False)
        for change in feed:
            apply(change, copy)
        saved = feed.position

        accounts.patch("alice", {"balance": 150})
        accounts.delete("bob")

        # Without follow=False the feed waits for further changes.
        with accounts.changes(since=saved) as feed:
            for _ in range(2):
                apply(next(feed), copy)
        assert copy == {"alice": accounts.get("alice")}
        db.admin.drop_collection(accounts.name)


if __name__ == "__main__":
    main()
