"""What the namespace of a copy has already: collections that it may or may not replace, and sequences."""

from __future__ import annotations

from typing import Final

from themis import NamespaceNotFound, ThemisClient
from themis._generated.models import Collection
from themis_cli.databases.source import SEQUENCES, SourceDatabase
from themis_cli.files.errors import FileError

__all__ = ["ExistingCollections", "list_collections", "raise_sequences"]

_LABEL_CHARS_MAX: Final = 900
_RAISE_SEQUENCES: Final = f"""FOR one IN @sequences
    UPSERT {{_key: ROW_KEY(one[0])}} INSERT {{_key: ROW_KEY(one[0]), value: one[1]}}
    UPDATE {{value: MAX([OLD.value, one[1]])}} IN `{SEQUENCES}`"""


class ExistingCollections:
    """The collections that are in the way of a copy.

    Attributes:
        label: That of its schema changes, which names the source.
        marker: The description of the collections that an import in place has not finished.
    """

    def __init__(self, client: ThemisClient, database: SourceDatabase, *, replaces: bool) -> None:
        self._client, self._database, self._replaces = client, database, replaces
        source = ascii(database.label)[-_LABEL_CHARS_MAX:]
        self.label = f"themis import of {source}"
        self.marker = f"INCOMPLETE: themis import has not finished copying {source}"

    def replaced(self) -> list[str]:
        """Return those that the copy would replace. Raises FileError if it may not."""
        existing = list_collections(self._client)
        names = [table.name for table in self._database.tables if table.name in existing]
        if names and not self._replaces:
            is_partial = any(existing[name].options.description == self.marker for name in names)
            raise FileError(
                f"The namespace {self._client.namespace} already has {', '.join(names)}"
                f"{', from a copy that was interrupted' if is_partial else ''}. "
                "Use another --namespace, or pass --replace to replace those collections."
            )
        doomed = set(names)
        for name in names:
            for referrer in self._client.get_collection(name).referenced_by or ():
                if referrer.collection not in doomed:
                    raise FileError(
                        f"{name} cannot be replaced, because {referrer.collection} refers to it. "
                        f"Remove the constraint {referrer.constraint} first."
                    )
        for graph in self._client.list_graphs() if names else ():
            edges = {one.collection for one in graph.edge_definitions}
            if graph.integrity and graph.name not in self._database.graphs and not edges.isdisjoint(names):
                raise FileError(f"The collections of the graph {graph.name} cannot be replaced. Drop the graph first.")
        return names


def list_collections(client: ThemisClient) -> dict[str, Collection]:
    """Return the collections of the client's namespace, which may be missing, by name."""
    try:
        return {collection.name: collection for collection in client.list_collections()}
    except NamespaceNotFound:
        return {}


def raise_sequences(client: ThemisClient, database: SourceDatabase) -> None:
    """Continue the sequences of a source. None is set back, since other collections may have its numbers."""
    if database.sequences:
        client.create_collection(SEQUENCES, "document", exist_ok=True)
        client.query(_RAISE_SEQUENCES, {"sequences": list(map(list, database.sequences.items()))})
