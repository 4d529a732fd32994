"""The methods of a collection handle that take filters and update operators."""

from __future__ import annotations

from typing import Any, Generic, Unpack, overload

from themis.document_queries import Filter, UpdateOperators
from themis.document_type import DocumentT
from themis.errors import CollectionNotFound, NamespaceNotFound
from themis.filters import ArrayMatching, Projection, SortOrder
from themis.keys import EntityKey
from themis.methods import HandleMethods
from themis.options import Consistency, IdempotencyKey
from themis.page import Page

__all__ = ["FilterMethods"]


class FilterMethods(HandleMethods, Generic[DocumentT]):
    """Finding, updating and deleting documents without AQL."""

    @overload
    def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        fields: None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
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
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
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
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> Page[Any]:
        """Return the documents that match a filter.

        Args:
            filter: Conditions by dotted path, such as `{"age": {"$gte": 18}}`. None matches every document.
            sort: Paths, where a leading `-` means descending, or a mapping such as `{"at": -1}`. `_key` breaks ties.
            limit: The size of the page. Without it, all matches are returned.
            after: The `next_cursor` of the previous page.
            fields: Return only these paths and `_key`, as dicts. A mapping can also exclude paths and slice arrays.
            consistency: The read consistency; by default the client's.
            max_lag_ms: With bounded consistency, the maximum replica lag.
            timeout: Seconds for the whole call.
            skip: The number of matches to leave out first. Unlike `after`, it takes time for each.
            array_matching: How the filter matches arrays; by default the client's choice.
        """
        queries = self._queries(timeout, consistency, max_lag_ms)
        return self._run(lambda _: queries.matching(array_matching).find(filter, sort, limit, fields, after, skip))

    @overload
    def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        fields: None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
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
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> dict[str, Any] | None: ...

    def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        fields: Projection | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
        skip: int = 0,
        array_matching: ArrayMatching | None = None,
    ) -> Any | None:
        """Return the first document that matches a filter, or None.

        The arguments are those of `find`.
        """
        queries = self._queries(timeout, consistency, max_lag_ms)
        return self._run(lambda _: queries.matching(array_matching).find_one(filter, sort, fields, skip))

    def count(
        self,
        filter: Filter | None = None,
        *,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
        array_matching: ArrayMatching | None = None,
    ) -> int:
        """Return the number of matching documents; 0 if the collection does not exist."""
        if filter is not None:
            return self._run(
                lambda _: self._queries(timeout, consistency, max_lag_ms).matching(array_matching).count(filter)
            )
        try:
            found = self._client.count_collection(
                self.name, namespace=self.namespace, consistency=consistency, max_lag_ms=max_lag_ms, timeout=timeout
            )
        except (CollectionNotFound, NamespaceNotFound):
            return 0
        return found.count

    def update(
        self,
        key: EntityKey,
        *,
        if_match: int | str | None = None,
        upsert: bool = False,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        array_matching: ArrayMatching | None = None,
        **operators: Unpack[UpdateOperators],
    ) -> DocumentT:
        """Change one document atomically, and return it as changed.

            users.update("ida", set={"phone": None}, inc={"logins": 1}, push={"tags": "new"})

        Args:
            key: The document's key.
            if_match: The version or `_rev` that it must have.
            upsert: Whether to create it if it is missing.
            idempotency_key: Makes a repeat of the call harmless; by default generated, to cover retries.
            timeout: Seconds for the whole call.
            array_matching: With `elements`, an object in `pull` is a condition; by default the client's choice.
            operators: `set`, `unset`, `inc`, `min`, `max`, `push`, `add_to_set`, `pull` and `set_on_insert`.

        Raises:
            EntityNotFound: There is no such document.
            PreconditionFailed: It has another version than `if_match`.
        """
        updated: DocumentT
        queries = self._queries(timeout, idempotency_key=idempotency_key)
        updated = self._run(
            lambda keys: queries.matching(array_matching).update(keys.reference(key), operators, if_match, upsert), key
        )
        return updated

    def update_where(
        self,
        filter: Filter,
        *,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        array_matching: ArrayMatching | None = None,
        **operators: Unpack[UpdateOperators],
    ) -> int:
        """Change the documents that match a filter, and return their number.

        The operators are those of `update`. An empty filter is an error.
        """
        queries = self._queries(timeout, idempotency_key=idempotency_key)
        return self._run(lambda _: queries.matching(array_matching).update_where(filter, operators))

    def delete_where(
        self,
        filter: Filter,
        *,
        idempotency_key: IdempotencyKey = None,
        timeout: float | None = None,
        array_matching: ArrayMatching | None = None,
    ) -> int:
        """Delete the documents that match a filter, and return their number.

        An empty filter is an error; `truncate` deletes all documents.
        """
        queries = self._queries(timeout, idempotency_key=idempotency_key)
        return self._run(lambda _: queries.matching(array_matching).delete_where(filter))
