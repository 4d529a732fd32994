"""The quotas of requests per second and of concurrent queries. Each node counts for itself."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator
from contextlib import contextmanager

from themis_server.clock import Clock
from themis_server.gateway.request.access import AccessControl
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.quotas import quota_error
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.security.rights import ALL, Principal


class _Bucket:
    """A token bucket that holds one second's requests, and the counts of this second and the last."""

    __slots__ = ("count", "last_count", "spent", "time_s")

    def __init__(self, now_s: float) -> None:
        self.time_s = now_s
        self.spent = 0.0
        self.count = self.last_count = 0

    def advance(self, now_s: float, rate: int | None) -> None:
        self.spent = 0.0 if rate is None else max(min(self.spent, rate) - (now_s - self.time_s) * rate, 0.0)
        if seconds := int(now_s) - int(self.time_s):
            self.count, self.last_count = 0, self.count if seconds == 1 else 0
        self.time_s = now_s


class RequestQuotas:
    """Counts the requests and queries of namespaces, and refuses those over a quota. Event loop only."""

    def __init__(self, catalog: Catalog, access: AccessControl, clock: Clock) -> None:
        self._catalog = catalog
        self._access = access
        self._now_s = clock.monotonic_s
        self.limits = catalog.quotas
        """The quotas by namespace; always the same object."""
        self._buckets: dict[NamespaceId, _Bucket] = {}
        self._queries: dict[Hashable, list[NamespaceId]] = {}
        self._query_counts = Counter[NamespaceId]()

    def charge(self, principal: Principal, namespaces: Iterable[str], *, may_refuse: bool = True) -> None:
        """Count a request in those of some distinct namespaces that its caller may read, or raise rate_limited."""
        buckets = []
        for name in namespaces:
            quota = self.limits.get(name)
            if quota is None or not self._access.allows(principal, "use", name):
                continue
            bucket, rate = self._bucket(name), quota.requests_per_s
            if may_refuse and rate is not None and bucket.spent + 1 > rate:
                raise quota_error(name, "requests_per_s", rate, rate)
            buckets.append(bucket)
        for bucket in buckets:
            bucket.spent += 1
            bucket.count += 1

    def _bucket(self, name: str) -> _Bucket:
        now_s, namespace = self._now_s(), self._access.namespace_id(name)
        bucket = self._buckets.get(namespace)
        if bucket is None:
            if len(self._buckets) > 2 * len(self.limits):
                limited = set(map(self._access.namespace_id, self.limits))
                self._buckets = {known: one for known, one in self._buckets.items() if known in limited}
            bucket = self._buckets[namespace] = _Bucket(now_s)
        bucket.advance(now_s, self.limits[name].requests_per_s)
        return bucket

    def namespaces_of_query(self, principal: Principal, namespace: str) -> list[str]:
        """Return where a query counts. One that runs elsewhere still reaches its caller's namespaces through URNs."""
        readable = self._access.readable(principal)
        if ALL in readable or (namespace in readable and namespace in self._catalog.namespaces):
            return [namespace]
        return sorted(readable)

    def begin_query(self, key: Hashable, principal: Principal, namespace: str, *, may_refuse: bool = True) -> None:
        """Count a query until `end_query`, or raise rate_limited."""
        namespaces = list(map(self._access.namespace_id, self.namespaces_of_query(principal, namespace)))
        for one in namespaces:
            name, count = one.name, self._query_counts[one]
            limit = self.limits[name].concurrent_queries if name in self.limits else None
            if may_refuse and limit is not None and count >= limit:
                raise quota_error(name, "concurrent_queries", count, limit)
        self._queries[key] = namespaces
        self._query_counts.update(namespaces)

    def end_query(self, key: Hashable) -> None:
        """Stop counting a query, if it was counted."""
        for namespace in self._queries.pop(key, ()):
            self._query_counts[namespace] -= 1
            if not self._query_counts[namespace]:
                del self._query_counts[namespace]

    @contextmanager
    def query(self, principal: Principal, namespace: str, *, may_refuse: bool = True) -> Iterator[bool]:
        """Count a query inside the context, or raise rate_limited. Yields whether that count has a limit."""
        key = object()
        self.begin_query(key, principal, namespace, may_refuse=may_refuse)
        try:
            quotas = [self.limits.get(one.name) for one in self._queries[key]]
            yield any([quota is not None and quota.concurrent_queries is not None for quota in quotas])
        finally:
            self.end_query(key)

    def usage(self, namespace: str) -> tuple[int, int]:
        """Return the requests of a namespace with a quota in the last second, and the queries of any."""
        bucket = self._bucket(namespace) if namespace in self.limits else None
        requests = 0 if bucket is None else max(bucket.count, bucket.last_count)
        return requests, self._query_counts[self._access.namespace_id(namespace)]
