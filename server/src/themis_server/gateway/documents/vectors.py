"""Refuses the writes whose vectors a declared index would never find.

Like schemas, this is for gateways, so replicas apply the same log to the same bytes whatever their release. A merge
patch replaces an array whole, so it is judged without the stored document.
"""

from __future__ import annotations

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.validation import CollectionError
from themis_server.metadata.catalog.catalog import Collection
from themis_server.schema.subschemas import pointer_of
from themis_server.schema.validator import Violation
from themis_server.statemachine.commands.command import Write


def vector_error(collection: Collection, write: Write) -> ThemisServerError | None:
    """Return the schema_violation of a write that stores an unusable vector, if it does."""
    for attribute in collection.vectors if write.document else ():
        if (problem := attribute.problem(write.document)) is not None:
            message = f"it {problem}, but the vector index {attribute.index_name} needs {attribute.dimensions} numbers"
            violation = Violation(attribute.name, pointer_of([attribute.name]), "dimensions", message)
            return CollectionError(
                ErrorCode.SCHEMA_VIOLATION,
                f"{attribute.name} of {collection.name}/{write.name or uuid_from_bytes(write.uuid)}: {message}; "
                "use the embedding model of the index, or null for a document without a vector",
                violations=[msgspec.structs.asdict(violation)],
            ).of(collection)
    return None


def check_vectors(collection: Collection, write: Write) -> None:
    """Raise the `vector_error` of a write."""
    if (error := vector_error(collection, write)) is not None:
        raise error
