"""The reads and writes of a transaction in one collection."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Iterable
from typing import Any, Generic, Literal, TypeVar, Unpack, overload

from themis.arguments import keys_of
from themis.document_queries import Filter, UpdateOperators
from themis.document_type import DocumentT
from themis.entities import IfMatch
from themis.field_aliases import stored_patch
from themis.filters import ArrayMatching, Projection, SortOrder
from themis.flow import Flow
from themis.json_codec import Document
from themis.keys import EntityKey
from themis.methods import Methods
from themis.page import Page
from themis.transaction_attempt import Attempt, CollectionRef

__all__ = ["TransactionCollectionMethods"]

_T = TypeVar("_T")


class TransactionCollectionMethods(Methods, Generic[DocumentT]):
    """The methods of a transaction, without the model and the collection."""

    _attempt: Attempt
    _collection: CollectionRef
    _type: type[Any] | None

    @abstractmethod
    def _run_statement(self, flow: Flow[_T]) -> _T:
        """Drive a flow while no other call of the transaction runs."""

    @overload
    def get(self, key: EntityKey, *, type: None = None) -> DocumentT | None: ...

    @overload
    def get(self, key: EntityKey, *, type: type[_T]) -> _T | None: ...

    def get(self, key: EntityKey, *, type: type[_T] | None = None) -> Any:
        """Read a document, with this transaction's writes applied. Returns a new copy, or None if there is none."""
        return self._run(
            self._attempt.get(self._collection, key, type or self._type, by_typed_handle=self._type is not None)
        )

    def exists(self, key: EntityKey) -> bool:
        """Whether there is a document of this key. This counts as a read of it."""
        return self._run(self._attempt.exists(self._collection, key))

    def batch_get(self, keys: Iterable[EntityKey]) -> list[DocumentT | None]:
        """Read many documents at once. Returns them in input order, with None for missing ones."""
        return self._run(self._attempt.batch_get(self._collection, keys_of(keys), self._type))

    def put(
        self,
        key: EntityKey,
        data: Document,
        *,
        if_match: IfMatch | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> None:
        """Create or replace a document at the commit. A condition reads it, and raises PreconditionFailed at once."""
        self._run(self._attempt.put(self._collection, key, data, if_match, if_none_match))

    def insert(self, data: Document) -> str:
        """Create a document at the commit, and return its key. Raises DuplicateKey if the key exists."""
        return self._run(self._attempt.insert(self._collection, data))

    def patch(self, key: EntityKey, changes: Document, *, if_match: IfMatch | None = None) -> None:
        """Change members of a document at the commit (JSON Merge Patch, RFC 7396). It must exist."""
        self._run(self._attempt.patch(self._collection, key, stored_patch(self._type, changes), if_match))

    def delete(self, key: EntityKey, *, if_match: IfMatch | None = None) -> None:
        """Delete a document at the commit, if it exists."""
        self._run(self._attempt.delete(self._collection, key, if_match))

    @overload
    def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        fields: None = None,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> Page[DocumentT]: ...

    @overload
    def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        fields: Projection,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> Page[dict[str, Any]]: ...

    def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        fields: Projection | None = None,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> Page[Any]:
        """Return the documents that match a filter. See `CollectionHandle.find`."""
        return self._run_statement(
            self._attempt.by_filter(
                self._collection,
                self._type,
                lambda queries: queries.matching(array_matching).find(filter, sort, limit, fields, after, skip),
            )
        )

    @overload
    def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        fields: None = None,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> DocumentT | None: ...

    @overload
    def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        fields: Projection,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> dict[str, Any] | None: ...

    def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        fields: Projection | None = None,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> Any | None:
        """Return the first document that matches a filter, or None. See `CollectionHandle.find_one`."""
        return self._run_statement(
            self._attempt.by_filter(
                self._collection,
                self._type,
                lambda queries: queries.matching(array_matching).find_one(filter, sort, fields, skip),
            )
        )

    def count(self, filter: Filter | None = None, *, array_matching: ArrayMatching | None = None) -> int:
        """Return the number of matching documents."""
        return self._run_statement(
            self._attempt.by_filter(
                self._collection, self._type, lambda queries: queries.matching(array_matching).count(filter)
            )
        )

    def update(
        self,
        key: EntityKey,
        *,
        if_match: int | str | None = None,
        upsert: bool = False,
        array_matching: ArrayMatching | None = None,
        **operators: Unpack[UpdateOperators],
    ) -> DocumentT:
        """Change one document atomically, and return it as changed. See `CollectionHandle.update`."""
        updated: DocumentT
        updated = self._run_statement(
            self._attempt.update(self._collection, self._type, key, operators, if_match, upsert, array_matching)
        )
        return updated

    def update_where(
        self, filter: Filter, *, array_matching: ArrayMatching | None = None, **operators: Unpack[UpdateOperators]
    ) -> int:
        """Change the documents that match a filter, and return their number. See `CollectionHandle.update_where`."""
        return self._run_statement(
            self._attempt.by_filter(
                self._collection,
                self._type,
                lambda queries: queries.matching(array_matching).update_where(filter, operators),
                writes=True,
            )
        )

    def delete_where(self, filter: Filter, *, array_matching: ArrayMatching | None = None) -> int:
        """Delete the documents that match a filter, and return their number. See `CollectionHandle.delete_where`."""
        return self._run_statement(
            self._attempt.by_filter(
                self._collection,
                self._type,
                lambda queries: queries.matching(array_matching).delete_where(filter),
                writes=True,
            )
        )
