"""Emits the generated parts of `Themis.connect`: `Admin`, and the requests of a `DocumentCollection`."""

from __future__ import annotations

from typing import Final

from tools.codegen.ir import Api
from tools.codegen.java_methods import JavaMethod, client_source
from tools.codegen.java_text import component_name
from tools.codegen.methods import read_methods

__all__ = ["emit_admin", "emit_collection_requests"]

_REQUESTS: Final = frozenset(
    {"create_collection", "create_index", "search", "vector_search", "graph_traverse", "graph_paths", "query_points"}
)
_WRITES: Final = frozenset({"truncate_collection", "rename_collection", "undo_write"})
_ADMIN: Final = """/** The administration of collections, indexes, schemas, users, jobs and the cluster. */
public final class Admin implements AdminCalls {

  final ThemisClient client;

  Admin(ThemisClient client) {
    this.client = client;
  }

  /**
   * Checks whether a node accepts requests.
   *
   * @return its health
   */
  public NodeHealth health() {
    return client.health();
  }

  /**
   * Checks whether a node accepts requests, with options.
   *
   * @param options the call options
   * @return its health
   */
  public NodeHealth health(CallOptions options) {
    return client.health(options);
  }

  /**
   * Checks whether one given node accepts requests.
   *
   * @param endpoint its URL
   * @param options the call options
   * @return its health
   */
  public NodeHealth health(String endpoint, CallOptions options) {
    return client.health(endpoint, options);
  }"""
_COLLECTION_REQUESTS: Final = """/** Builds the requests of collections and undos. Flows may replace members. */
final class CollectionRequests {

  private CollectionRequests() {}"""


def emit_admin(api: Api) -> str:
    """Return Admin.java. It shares `AdminCalls` with the client, and adds the client's `adminX` methods as `x`."""
    members = [_ADMIN]
    for method in read_methods(api):
        if method.name.startswith("admin_"):
            members += JavaMethod(api, method).delegations(component_name(method.name.removeprefix("admin_"), "Admin"))
    return client_source(api, "\n\n".join(members) + "\n}")


def emit_collection_requests(api: Api) -> str:
    """Return CollectionRequests.java."""
    methods = [JavaMethod(api, one, of_handle=True) for one in read_methods(api) if one.name in _REQUESTS | _WRITES]
    factories = (each.request_factory(takes_options=each.method.name in _WRITES) for each in methods)
    text = "\n\n".join([_COLLECTION_REQUESTS, *factories]) + "\n}"
    return client_source(
        api, text, "dev.themisdb.client.core", ["CallOptions", *(each.options_name for each in methods)]
    )
