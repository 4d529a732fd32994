"""Emits the generated parts of `Themis.connect`: `Admin`, a collection's requests, and the async classes."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import Final

from tools.codegen.ir import Api
from tools.codegen.java_methods import JavaMethod, client_source
from tools.codegen.java_text import PACKAGE, component_name
from tools.codegen.java_twins import METHOD, future_of, parse_method, with_header
from tools.codegen.methods import read_methods

__all__ = ["emit_java_facade"]

_HAS_TWIN: Final = re.compile(
    r"\b(?=(?:Admin|ChangeFeed|Database|DatabaseTransaction|DocumentCollection|DocumentFeed|FlowRunner|RowIterator"
    r"|ThemisClient)\b)"
)
_COMMENT: Final = re.compile(r"(/\*\*.*?\*/)", re.DOTALL)
# These send no request, so they return no future.
_LOCAL: Final = frozenset({"name", "namespace", "sessionToken", "mergeSession", "close"})
_BY_HAND: Final = ("Database", "DatabaseTransaction", "DocumentCollection")
_REQUESTS: Final = frozenset(
    {"create_collection", "create_index", "search", "vector_search", "graph_traverse", "graph_paths", "query_points"}
)
_NOT_ADMINISTRATIVE: Final = re.compile(
    r"next_value|count_collection|graph_(traverse|paths)|(vector_)?search|query_(points|language)|log_(in|out)\w*"
)
# Admin calls the client, which the package of the models must not depend on.
_ADMIN_PACKAGE: Final = f"{PACKAGE}.admin"
_PACKAGE_INFO: Final = f"""// Generated from spec/ by `python -m tools.codegen`: do not edit.

/** The administrative methods of a database. */
@NullMarked
package {_ADMIN_PACKAGE};

import org.jspecify.annotations.NullMarked;
"""
_ADMIN: Final = """/** The administration of collections, indexes, schemas, users, jobs and the cluster. */
public final class Admin {

  private final ThemisClient client;

  /**
   * Wraps a client. A database's {@code admin()} does this.
   *
   * @param client supplies the connections, the namespace and the timeout
   */
  public Admin(ThemisClient client) {
    this.client = client;
  }

  /**
   * Checks whether a node accepts requests.
   *
   * @return its health
   */
  public NodeHealth health() {
    return client.health();
  }"""
_COLLECTION_REQUESTS: Final = """/** Builds the requests of a DocumentCollection, whose flows may replace members. */
final class CollectionRequests {

  private CollectionRequests() {}"""


def emit_java_facade(api: Api, folder: Path) -> dict[str, str]:
    """Return the sources by their paths in `folder`, the client's package."""
    methods = read_methods(api)
    classes = {"ThemisClient", "CallOptions", "NodeHealth"}
    admin, requests = [_ADMIN], [_COLLECTION_REQUESTS]
    for method in methods:
        java = JavaMethod(api, method)
        classes.add(java.options_name)
        if not _NOT_ADMINISTRATIVE.fullmatch(method.name):
            admin += java.delegations(component_name(method.name.removeprefix("admin_"), method.name))
        if method.name in _REQUESTS:
            requests.append(replace(java, of_handle=True).request_factory())

    def source(members: list[str], package: str) -> str:
        return client_source(api, "\n\n".join(members) + "\n}", package, classes)

    return {
        "generated/admin/package-info.java": _PACKAGE_INFO,
        "generated/admin/Admin.java": source(admin, _ADMIN_PACKAGE),
        "generated/admin/AsyncAdmin.java": _twin("Admin", source(admin, _ADMIN_PACKAGE)),
        "core/CollectionRequests.java": source(requests, "dev.themisdb.client.core"),
        **{f"Async{name}.java": _twin(name, (folder / f"{name}.java").read_text("utf-8")) for name in _BY_HAND},
    }


def _twin(name: str, text: str) -> str:
    """Return the class whose requests return futures. Comments stay, so that their line breaks remain right."""

    def asynchronous(found: re.Match[str]) -> str:
        method = parse_method(found)
        is_local = method.name in _LOCAL or method.result.startswith("Async")
        return (method if is_local else replace(method, result=future_of(method.result))).head()

    code = "".join(part if part.startswith("/**") else _HAS_TWIN.sub("Async", part) for part in _COMMENT.split(text))
    code = code.replace("Transaction, T>", "Transaction, ? extends CompletionStage<T>>")
    futures = ["java.util.concurrent.CompletableFuture", "java.util.concurrent.CompletionStage"]
    return with_header(name, METHOD.sub(asynchronous, code), futures)
