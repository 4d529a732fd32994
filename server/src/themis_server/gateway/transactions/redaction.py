"""Takes what a caller cannot see out of the violations of constraints, which hold for all data.

An error is kept only if all that it names is known to be visible. Any other is replaced by one that names nothing.
"""

from __future__ import annotations

import re
from collections.abc import Container
from typing import Any, Final, cast

from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.validation import CollectionError, schema_error
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.transactions.foreign_keys.children import Reader
from themis_server.gateway.transactions.foreign_keys.violations import ForeignKeyError
from themis_server.gateway.transactions.items import ItemFailure
from themis_server.metadata.catalog.schemas import CHECK_FAILED
from themis_server.query.commit.constraints import HIDDEN_OBSTACLE
from themis_server.query.errors import Number
from themis_server.schema.validator import Violation

_VIOLATIONS: Final = (ErrorCode.FOREIGN_KEY_VIOLATION, ErrorCode.UNIQUE_VIOLATION)
_UNEXPLAINED: Final = "it fails its rule, which may involve a field that is hidden from the caller"


class Redactor:
    """For the errors of one caller's writes."""

    def __init__(self, viewer: CallerRights, read: Reader, written: Container[bytes] = ()) -> None:
        """`read` returns committed documents; `written` has the entity keys of the caller's uncommitted ones."""
        self._viewer = viewer
        self._read = read
        self._written = written

    async def redact(self, failures: dict[int, ItemFailure]) -> None:
        """Replace the errors among some failures."""
        for origin, failure in failures.items():
            if isinstance(failure, ThemisServerError):
                failures[origin] = await self.redacted(failure)

    async def redacted(self, error: ThemisServerError) -> ThemisServerError:
        """Return an error as the caller may have it."""
        if isinstance(error, ForeignKeyError):
            return await self._foreign_key(error)
        if isinstance(error, CollectionError):
            if error.code == ErrorCode.UNIQUE_VIOLATION:
                return await self._unique(error)
            if not await self._sees_all(error):  # a cascade has changed it
                return _obstacle(ErrorCode.FOREIGN_KEY_VIOLATION)
            hidden = self._viewer.hidden_fields(error.collection.namespace, error.collection.name)
            return redacted_violations(error, hidden)
        return _obstacle(error.code) if error.code in _VIOLATIONS else error

    async def _sees(self, namespace: str, name: str, number: int, key: str) -> bool:
        if self._viewer.restriction(namespace, name) is None:
            return True
        entity_key = number.to_bytes(4) + uuid_to_bytes(key_of(key).uuid)
        (stored,) = await self._read([entity_key])
        if stored is None:
            return entity_key in self._written
        return self._viewer.visible(namespace, name, entity_key[4:], stored) is not None

    async def _sees_all(self, error: CollectionError) -> bool:
        collection = error.collection
        return all([await self._sees(collection.namespace, collection.name, collection.id, key) for key in error.keys])

    async def _foreign_key(self, error: ForeignKeyError) -> ThemisServerError:
        viewer, key = self._viewer, error.key
        child, parent = str(error.fields["child"]), str(error.fields.get("parent", ""))
        is_known = viewer.knows_key(key) and not viewer.hides_any(key.namespace, key.child_name, key.fields)
        if not error.is_of_delete:  # the caller has written the child, and a hidden parent counts as missing
            detail = f"{child} refers to a document that does not exist, or that the caller cannot see"
            return error if is_known else ThemisServerError(error.code, detail, child=child)
        if not is_known or (error.quotes_child and viewer.hidden_fields(key.namespace, key.child_name)):
            return _obstacle(error.code)
        name, _, parent_key = parent.partition("/")
        sees_child = await self._sees(key.namespace, key.child_name, key.child, child.partition("/")[2])
        if sees_child and name in key.parents and await self._sees(key.namespace, name, key.parents[name], parent_key):
            return error
        return _obstacle(error.code)

    async def _unique(self, error: CollectionError) -> ThemisServerError:
        viewer, collection = self._viewer, error.collection
        namespace, name = collection.namespace, collection.name
        if not viewer.knows(namespace, name):
            return _obstacle(error.code)
        index = next(one.index for one in collection.unique if one.name == error.fields["index"])
        if not viewer.hides_any(namespace, name, index.attributes) and await self._sees_all(error):
            return error
        detail = (
            f"another document of {name} has the same {', '.join(index.labels)}, and the index {index.name} is unique; "
            "use another value"
        )
        number = int(Number.UNIQUE_CONSTRAINT_VIOLATED)
        return ThemisServerError(error.code, detail, index=index.name, fields=index.labels, error_num=number)


def redacted_violations(error: CollectionError, hidden: frozenset[str]) -> ThemisServerError:
    """Return a schema_violation without the messages that may quote a hidden field, and without the paths into one."""
    if not hidden:
        return error
    violations = [Violation(**one) for one in cast("list[dict[str, Any]]", error.fields["violations"])]
    withheld = {one.message for one in violations if _may_involve(one, hidden)}
    kept = [one for one in violations if one.message not in withheld]
    if len(kept) == len(violations):
        return error
    return schema_error(error.collection, "", [*kept, Violation("", "", "hidden", _UNEXPLAINED)])


def _may_involve(violation: Violation, hidden: frozenset[str]) -> bool:
    if not violation.column or violation.column in hidden:
        return True
    text = violation.message
    return text.startswith(CHECK_FAILED) and any([re.search(rf"(?<!\w){re.escape(one)}(?!\w)", text) for one in hidden])


def _obstacle(code: ErrorCode) -> ThemisServerError:
    return ThemisServerError(code, HIDDEN_OBSTACLE)
