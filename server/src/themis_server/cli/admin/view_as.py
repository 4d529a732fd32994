"""`themis-admin view-as`: shows a collection as a user of the cluster, or an end user, gets it."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Iterator, Mapping
from itertools import starmap
from typing import Final
from urllib.parse import quote

from themis_server.cli.admin.arguments import Actions, add_api_command
from themis_server.cli.admin.client import AdminError, Client, NotFoundError, ResponseError
from themis_server.cli.admin.output import Column, render, table
from themis_server.cli.admin.roles import parse_attribute
from themis_server.cli.output import print_text

LIMIT_MAX: Final = 1000


def add_commands(commands: Actions) -> None:
    """Declare the subcommand."""
    command = add_api_command(
        commands, "view-as", "show the documents of a collection that a user gets; this is audited", view_as
    )
    command.add_argument("user", metavar="USER", help="a user of the cluster, or with --role an end user")
    command.add_argument("collection", metavar="COLLECTION", help="collection name")
    command.add_argument("--namespace", metavar="NAME", required=True, help="its namespace")
    command.add_argument("--role", metavar="ROLE", action="append", help="a role of the end user; repeatable")
    command.add_argument(
        "--attribute",
        metavar="NAME=TEXT",
        action="append",
        help="an attribute of the end user; NAME:=JSON gives another type; repeatable",
    )
    command.add_argument("--limit", metavar="N", type=int, default=20, help="documents to show (default: 20)")


def _member(name: str, value: str) -> str:
    """Return a member of a JSON object in ASCII, for a header."""
    ascii_only = [c if " " <= c <= "~" else " " if c in "\t\r\n" else json.dumps(c)[1:-1] for c in value]
    return f"{json.dumps(name)}: {''.join(ascii_only)}"


def view_as(client: Client, options: argparse.Namespace) -> int:
    """Print the first documents, in the order of their keys."""
    if options.attribute and not options.role:
        raise AdminError("--attribute describes an end user, who needs --role; a user of the cluster has its own")
    if not 1 <= options.limit <= LIMIT_MAX:
        raise AdminError(f"--limit is {options.limit}, and must be 1 to {LIMIT_MAX:,}")
    named = json.dumps({"namespace": options.namespace, "view_as": options.user, "roles": options.role})
    attributes = dict(map(parse_attribute, options.attribute or ()))
    header = f'{named[:-1]}, "attributes": {{{", ".join(starmap(_member, attributes.items()))}}}}}'
    query = {
        "namespace": options.namespace,
        "query": "FOR d IN @@collection SORT d._key LIMIT @limit RETURN d",
        "params": {"@collection": options.collection, "limit": options.limit},
        "batch_size": options.limit,
    }
    viewer = client.with_header("Themis-Act-As", header)
    path = f"/namespaces/{quote(options.namespace, safe='')}/collections/{quote(options.collection, safe='')}"
    client.get(path)  # tells a misspelled collection from a hidden one
    try:
        viewer.get(f"/acting{path}")
    except NotFoundError as error:
        if error.code not in ("collection_not_found", "unknown_collection"):
            raise
        raise AdminError(f"{options.collection} appears absent to this user, because no role of it names it") from None
    page = viewer.request("POST", "/acting/query/aql", query)
    documents = page["results"]
    while page.get("cursor"):  # large documents fill a response early
        page = viewer.request("POST", f"/acting/query/cursor/{page['cursor']}", {"after": len(documents)})
        documents += page["results"]
    try:
        for problem in (
            _problems_of_end_user(client, options, attributes) if options.role else _problems(client, options)
        ):
            print(f"warning: {problem}", file=sys.stderr)
    except ResponseError as error:  # a read-only token can view, but not read roles
        print(f"warning: the user's attributes were not checked: {error}", file=sys.stderr)
    columns = (
        Column("KEY", lambda document: document["_key"]),
        Column("DOCUMENT", lambda document: json.dumps(_content(document), ensure_ascii=False)),
    )
    return print_text(render(documents, options.output, lambda wide: table(documents, columns, wide=wide)))


def _problems(client: Client, options: argparse.Namespace) -> Iterator[str]:
    """Yield what keeps the roles of a user of the cluster from admitting documents."""
    path = f"/namespaces/{quote(options.namespace, safe='')}/access/{quote(options.user, safe='')}"
    for rule in client.get(path)["rules"]:
        if rule["collection"] == options.collection:
            yield from [f"role {rule['role']}: {problem}" for problem in rule["problems"]]


def _problems_of_end_user(client: Client, options: argparse.Namespace, attributes: Mapping[str, str]) -> Iterator[str]:
    """Yield the attributes that the `where` of a role reads, and that were not given."""
    from themis_server.query.policies.conditions import missing_attributes, parse_condition  # slow to import

    auth = {name: json.loads(value) for name, value in attributes.items()} | {"user": options.user}
    for role in client.get(f"/namespaces/{quote(options.namespace, safe='')}/roles")["items"]:
        if role["name"] in options.role and (where := role["collections"].get(options.collection, {}).get("where")):
            for problem in missing_attributes(parse_condition(where, "where"), "where", auth):
                given = ", ".join(attributes) or "none"
                yield f"role {role['name']}: {problem} (given: {given})"


def _content(document: Mapping[str, object]) -> dict[str, object]:
    return {name: value for name, value in document.items() if name not in ("_key", "_id", "_rev")}
