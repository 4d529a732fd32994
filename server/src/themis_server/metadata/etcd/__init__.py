"""The metadata store backed by an external etcd cluster.

Implements `MetadataStore` over etcd's protocol and tolerates etcd failures. Invariants: a watch loses no change, and a
store that was rolled back (restored from a backup) accepts no change. Knows nothing about the topology or the catalog.
Only this package imports etcd3 and grpc, which the `etcd` extra installs.
"""

from themis_server.metadata.etcd.connection import EtcdSettings
from themis_server.metadata.etcd.rewriter import EtcdRewriter
from themis_server.metadata.etcd.store import EtcdStore

__all__ = ["EtcdRewriter", "EtcdSettings", "EtcdStore"]
