"""The subcommands for custom roles, the attributes of users, and the explanation of a user's rights."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final
from urllib.parse import quote

from themis_server.cli.admin.client import AdminError, Client
from themis_server.cli.admin.confirmation import confirm
from themis_server.cli.admin.output import Column, render, table
from themis_server.cli.output import print_text

if TYPE_CHECKING:
    import yaml

_DEPTH_MAX: Final = 4
_ROLES: Final = (
    Column("ROLE", lambda role: role["name"]),
    Column("ALLOW", lambda role: role["allow"]),
    Column("COLLECTIONS", lambda role: list(role["collections"])),
)
_MEANINGS: Final = {
    "read_all": "read every collection",
    "write_all": "write and create every collection",
    "save_queries": "save queries",
    "use_sequences": "take numbers from sequences",
    "admin": "manage the namespace",
}


def set_role(client: Client, options: argparse.Namespace) -> int:
    """Create or replace a role from a file."""
    role = client.request("PUT", _role_path(options), _read_definition(options.file))
    _warn(role)
    return _show(role, options, f"role {options.role} is set in {options.namespace}")


def show_role(client: Client, options: argparse.Namespace) -> int:
    """Print a role as the file that `set` reads."""
    import yaml  # slow to import

    role = client.get(_role_path(options))
    _warn(role)
    definition = ({"allow": role["allow"]} if role["allow"] else {}) | {"collections": role["collections"]}
    text = yaml.safe_dump(definition, sort_keys=False, default_flow_style=None, allow_unicode=True, width=sys.maxsize)
    return _show(role, options, text.rstrip("\n"))


def list_roles(client: Client, options: argparse.Namespace) -> int:
    """List the roles of a namespace."""
    roles = client.get(f"{_namespace_path(options)}/roles")
    return _show(roles, options, table(roles["items"], _ROLES, wide=False))


def remove_role(client: Client, options: argparse.Namespace) -> int:
    """Remove a role."""
    confirm(options, f"Remove the role {options.role} of {options.namespace}, and take it from all its holders?")
    return _show(client.request("DELETE", _role_path(options)), options, f"role {options.role} is removed")


def set_attributes(client: Client, options: argparse.Namespace) -> int:
    """Change some attributes of a user, and show all."""
    changes = {name: json.loads(value) for name, value in map(parse_attribute, options.attributes)}
    user = next((one for one in client.get("/access/users")["items"] if one["name"] == options.user), None)
    if user is None:
        raise AdminError(f"there is no user {options.user!r}; see `themis-admin user list`")
    attributes, unset = user.get("attributes", {}), options.unset or []
    if unknown := [name for name in unset if name not in attributes]:
        raise AdminError(f"{options.user} has no attribute {unknown[0]!r}; it has: {', '.join(attributes) or 'none'}")
    if changes or unset:
        kept = {name: value for name, value in attributes.items() if name not in unset}
        path = f"/access/users/{quote(options.user, safe='')}/attributes"
        user = client.request("PUT", path, {"attributes": kept | changes})
    return _show(user, options, "\n".join(_attribute_lines(user)) or f"{options.user} has no attributes")


def explain(client: Client, options: argparse.Namespace) -> int:
    """Tell what a user may do in a namespace, and why."""
    found = client.get(f"{_namespace_path(options)}/access/{quote(options.user, safe='')}")
    grants = ", ".join([f"{one['role']} in {one['namespace']}" for one in found["grants"] if not one.get("act_as")])
    lines = [f"{found['user']} holds {grants or 'no role in ' + found['namespace']}", *_attribute_lines(found)]
    lines += [f"may act for end users, as {grant['role']}" for grant in found["grants"] if grant.get("act_as")]
    for held in found["privileges"]:
        meaning = _MEANINGS.get(held["privilege"], held["privilege"])
        lines.append(f"may {meaning}, as {' and '.join(held['roles'])}")
    for rule in found["rules"]:
        lines.append(f"may {', '.join(rule['allow'])} {rule['collection']}, as {rule['role']}")
        clauses = {"where": rule.get("where"), "check": rule.get("check"), "hide": ", ".join(rule["hide"])}
        lines += [f"    {name}: {text}" for name, text in clauses.items() if text]
        lines += [f"    but {problem}" for problem in rule["problems"]]
    if "predefined" in found and any([rule.get("where") or rule["hide"] for rule in found["rules"]]):
        lines.append(f"note: roles add up, so nothing is hidden from it while it is {found['predefined']}")
    if found["absent"]:
        lines.append(f"does not see {', '.join(found['absent'])}")
    if found["mode"] != "enforced":
        lines.append(f"note: the access mode is {found['mode']}; roles restrict everybody after `access enforce`")
    return _show(found, options, "\n".join(lines))


def parse_attribute(text: str) -> tuple[str, str]:
    """Return the name and the JSON of `NAME=TEXT` or `NAME:=JSON`. JSON stays as typed, with all its digits."""
    name, is_pair, value = text.partition("=")
    if not is_pair:
        raise AdminError(f"give an attribute as NAME=TEXT or NAME:=JSON, not {text!r}")
    if not name.endswith(":"):
        return name, json.dumps(value)
    try:
        json.loads(value)
    except ValueError as error:
        raise AdminError(f"the value of {name[:-1]} is not JSON ({error}); for a text write NAME=TEXT") from None
    return name[:-1], value


def _attribute_lines(holder: Mapping[str, Any]) -> list[str]:
    attributes = holder.get("attributes", {})
    return [f"@auth.{name} = {json.dumps(value, ensure_ascii=False)}" for name, value in attributes.items()]


def _read_definition(file: str) -> Any:
    """Read YAML in which every scalar is a string, so that an attribute may be named `no` or `2024`."""
    import yaml  # slow to import

    try:
        data = sys.stdin.buffer.read() if file == "-" else Path(file).read_bytes()
        for token in yaml.scan(data, yaml.BaseLoader):
            if isinstance(token, yaml.TagToken):  # a negation would be lost
                raise AdminError(f"{file}:{token.start_mark.line + 1}: put a condition that begins with ! in quotes")
        root = yaml.compose(data, yaml.BaseLoader)
    except OSError as error:
        raise AdminError(f"cannot read {file}: {error.strerror}") from None
    except (yaml.YAMLError, RecursionError) as error:
        remedy = "put a condition in quotes if it begins with @ or !, or contains a colon or brackets"
        raise AdminError(f"{file} is not valid YAML: {' '.join(str(error).split())}; {remedy}") from None
    if not isinstance(root, yaml.MappingNode):
        raise AdminError(f"{file} must be a mapping with the keys allow and collections")
    return _value_of(root, file, 0)


def _value_of(node: yaml.Node, file: str, depth: int) -> Any:
    import yaml

    place = f"{file}:{node.start_mark.line + 1}"
    if isinstance(node, yaml.ScalarNode):
        return node.value
    if depth >= _DEPTH_MAX:
        raise AdminError(f"{place}: this is nested too deeply for a role; check the indentation")
    if isinstance(node, yaml.SequenceNode):
        return [_value_of(item, file, depth + 1) for item in node.value]
    members: dict[str, Any] = {}
    for key, value in node.value:
        if not isinstance(key, yaml.ScalarNode) or key.value in members:
            raise AdminError(f"{file}:{key.start_mark.line + 1}: a key must be a name, and stand only once")
        members[key.value] = _value_of(value, file, depth + 1)
    return members


def _warn(role: Mapping[str, Any]) -> None:
    for warning in role["warnings"]:
        print(f"warning: {warning}", file=sys.stderr)


def _namespace_path(options: argparse.Namespace) -> str:
    return f"/namespaces/{quote(options.namespace, safe='')}"


def _role_path(options: argparse.Namespace) -> str:
    return f"{_namespace_path(options)}/roles/{quote(options.role, safe='')}"


def _show(response: Any, options: argparse.Namespace, text: str) -> int:
    return print_text(render(response, options.output, lambda wide: text))
