"""The subcommands for users, grants, tokens and the access mode. No secret is ever an argument."""

from __future__ import annotations

import argparse
import getpass
import re
import sys
from collections.abc import Mapping, Sequence
from typing import Any, Final
from urllib.parse import quote, urlencode

from themis_server.cli.admin import roles
from themis_server.cli.admin.arguments import Actions, Verb, add_api_command
from themis_server.cli.admin.client import AdminError, Client, ResponseError
from themis_server.cli.admin.confirmation import add_yes_flag, confirm
from themis_server.cli.admin.output import Column, render, table
from themis_server.cli.output import print_text

_UNITS_S: Final = {"": 1, "s": 1, "m": 60, "h": 3600, "d": 86_400}


def _field(header: str, name: str, *, wide: bool = False) -> Column:
    return Column(header, lambda row: row.get(name), wide)


def _role(grant: Mapping[str, Any]) -> str:
    return f"act as {grant['role']}" if grant.get("act_as") else str(grant["role"])


def _roles(holder: Mapping[str, Any]) -> list[str]:
    return [f"{_role(grant)} in {grant['namespace']}" for grant in holder["grants"]]


_USERS: Final = (
    _field("USER", "name"),
    _field("PASSWORD", "has_password"),
    Column("GRANTS", _roles),
    Column("ATTRIBUTES", lambda user: list(user.get("attributes", {})), wide=True),
    _field("CREATED", "created_at", wide=True),
)
_GRANTS: Final = (_field("USER", "user"), Column("ROLE", _role), _field("NAMESPACE", "namespace"))
_TOKENS: Final = (
    _field("ID", "token_id"),
    _field("USER", "user"),
    _field("KIND", "kind"),
    _field("NAMESPACES", "namespaces"),
    _field("READ-ONLY", "read_only"),
    _field("QUERY", "saved_query", wide=True),
    _field("CREATED", "created_at", wide=True),
    _field("EXPIRES", "expires_at"),
    _field("DESCRIPTION", "description"),
)
_REFUSALS: Final = (
    _field("USER", "user"),
    Column("LACKS", lambda refusal: refusal.get("role", "credentials")),
    _field("NAMESPACE", "namespace"),
    _field("OPERATION", "operation"),
    _field("ADDRESS", "address"),
    _field("COUNT", "count"),
    _field("LAST", "last_at"),
)


def add_commands(commands: Actions) -> None:
    """Declare the subcommands."""

    def group(name: str, summary: str) -> Actions:
        parser = commands.add_parser(name, help=summary, allow_abbrev=False)
        return parser.add_subparsers(title="commands", metavar="COMMAND", required=True)

    def for_user(actions: Actions, name: str, summary: str, verb: Verb) -> argparse.ArgumentParser:
        command = add_api_command(actions, name, summary, verb)
        command.add_argument("user", metavar="USER", help="user name")
        return command

    _password_flag(for_user(commands, "login", "log in with a password and print a session token", log_in))
    add_api_command(commands, "logout", "end the session in THEMIS_TOKEN", log_out)
    add_api_command(commands, "whoami", "show the caller and its grants", who_am_i)

    users = group("user", "add, list and remove users, and set passwords")
    command = for_user(users, "add", "add a user; in a terminal it asks for the password", add_user)
    command.add_argument("--no-password", action="store_true", help="for a user with tokens or a certificate only")
    _password_flag(command)
    add_api_command(users, "list", "list the users", list_users)
    add_yes_flag(for_user(users, "remove", "remove a user with its grants and tokens", remove_user))
    command = _password_flag(for_user(users, "passwd", "set a password, which ends the user's sessions", set_password))
    command.add_argument(
        "--current", action="store_true", help="read the current password first, as users who change their own must"
    )

    command = for_user(users, "attributes", "show or change what policies read as @auth", roles.set_attributes)
    command.add_argument("attributes", metavar="NAME=TEXT", nargs="*", help="set one; NAME:=JSON sets another type")
    command.add_argument("--unset", metavar="NAME", action="append", help="remove one; repeatable")

    _add_role_commands(group("role", "set, show, list and remove the custom roles of a namespace"))
    _grant_arguments(for_user(commands, "grant", "give a user a role", grant))
    add_yes_flag(_grant_arguments(for_user(commands, "revoke", "take a role from a user", revoke)))
    add_api_command(commands, "grants", "list the grants that the caller manages", list_grants)

    tokens = group("token", "create, list and revoke API tokens")
    command = add_api_command(tokens, "create", "create an API token and print it once", create_token)
    command.add_argument("--user", metavar="USER", help="its user (default: the caller)")
    command.add_argument(
        "--ttl", metavar="TIME", type=_seconds, help="lifetime, such as 3600, 12h or 7d (default: 90d)"
    )
    command.add_argument("--namespace", metavar="NAME", action="append", help="limit it to a namespace; repeatable")
    command.add_argument("--read-only", action="store_true", help="limit it to reading")
    command.add_argument("--saved-query", metavar="NAME", help="limit it to the rows of a saved query in the namespace")
    command.add_argument(
        "--query-parameter", metavar="NAME", action="append", help="let it set this parameter of the query; repeatable"
    )
    command.add_argument("--description", metavar="TEXT", help="note on the token's purpose")
    command = add_api_command(tokens, "list", "list the valid sessions and API tokens", list_tokens)
    command.add_argument("--user", metavar="USER", help="only those of this user")
    command = add_yes_flag(add_api_command(tokens, "revoke", "revoke a session or an API token", revoke_token))
    command.add_argument("token_id", metavar="ID", help="token id, as shown by `list`")

    modes = group("access", "show and set whether access control is enforced, and explain a user's rights")
    add_api_command(modes, "status", "show the mode and who was refused", show_refusals)
    command = for_user(modes, "explain", "tell what a user may do in a namespace, and why", roles.explain)
    command.add_argument("--namespace", metavar="NAME", required=True, help="namespace")
    add_yes_flag(add_api_command(modes, "observe", "allow everything, and show who would be refused", observe))
    add_yes_flag(add_api_command(modes, "enforce", "refuse what no grant allows", enforce))
    add_yes_flag(add_api_command(modes, "open", "allow everything to everybody", open_access))


def _add_role_commands(actions: Actions) -> None:
    def in_namespace(name: str, summary: str, verb: Verb) -> argparse.ArgumentParser:
        command = add_api_command(actions, name, summary, verb)
        command.add_argument("namespace", metavar="NAMESPACE", help="namespace")
        if name != "list":
            command.add_argument("role", metavar="ROLE", help="role name")
        return command

    command = in_namespace("set", "create or replace a role; its grants stay", roles.set_role)
    command.add_argument("file", metavar="FILE", help="its definition in YAML, or - for standard input")
    in_namespace("show", "print a role as the file that `set` reads", roles.show_role)
    in_namespace("list", "list the roles", roles.list_roles)
    add_yes_flag(in_namespace("remove", "remove a role with its grants", roles.remove_role))


def _password_flag(command: argparse.ArgumentParser) -> argparse.ArgumentParser:
    command.add_argument("--password-stdin", action="store_true", help="read the password from standard input")
    return command


def _grant_arguments(command: argparse.ArgumentParser) -> argparse.ArgumentParser:
    command.add_argument("role", metavar="ROLE", help="reader, writer, admin, operator, or a custom role")
    command.add_argument("--namespace", metavar="NAME", help="namespace, or '*' for all; not needed for operator")
    command.add_argument("--act-as", action="store_true", help="only to act in this custom role for end users")
    return command


def _seconds(text: str) -> int:
    found = re.fullmatch(r"([0-9]{1,10})([smhd]?)", text)
    if found is None:
        raise argparse.ArgumentTypeError(f"must be seconds, or a time such as 30m, 12h or 7d, not {text!r}")
    return int(found[1]) * _UNITS_S[found[2]]


def log_in(client: Client, options: argparse.Namespace) -> int:
    """Exchange a password for a session."""
    body = {"user": options.user, "password": _password(options, "Password")}
    try:
        response = client.request("POST", "/access/login", body)
    except ResponseError as error:
        if error.code != "password_change_required":
            raise
        response = client.request("POST", "/access/login", body | {"new_password": _replacement(options)})
    return _show(response, options, response["token"])


def _replacement(options: argparse.Namespace) -> str:
    """Read the password that replaces a one-time password."""
    if not options.password_stdin:
        print("This is a one-time password. Choose your own, with 8 characters or more.", file=sys.stderr)
    password = _new_password(options)
    if options.password_stdin and not password:
        raise AdminError("this is a one-time password; give a new one on the second line of standard input")
    return password


def log_out(client: Client, options: argparse.Namespace) -> int:
    """End the session."""
    return _show(client.request("POST", "/access/logout"), options, "the session has ended")


def who_am_i(client: Client, options: argparse.Namespace) -> int:
    """Show the caller."""
    caller = client.get("/access/caller")
    lines = [f"user:   {caller.get('user', '-')}", f"grants: {', '.join(_roles(caller)) or '-'}"]
    return _show(caller, options, "\n".join([*lines, f"mode:   {caller['mode']}"]))


def add_user(client: Client, options: argparse.Namespace) -> int:
    """Create a user."""
    if options.no_password and options.password_stdin:
        raise AdminError("--no-password and --password-stdin exclude each other")
    body = {"name": options.user} | ({} if options.no_password else {"password": _new_password(options)})
    return _show(client.request("POST", "/access/users", body), options, f"user {options.user} is added")


def list_users(client: Client, options: argparse.Namespace) -> int:
    """List the users."""
    return _list(client.get("/access/users"), options, _USERS)


def remove_user(client: Client, options: argparse.Namespace) -> int:
    """Remove a user."""
    confirm(options, f"Remove user {options.user} with all its grants and tokens?")
    return _show(client.request("DELETE", _user_path(options)), options, f"user {options.user} is removed")


def set_password(client: Client, options: argparse.Namespace) -> int:
    """Set a password."""
    body = {"current_password": _password(options, "Current password")} if options.current else {}
    response = client.request("PUT", f"{_user_path(options)}/password", body | {"password": _new_password(options)})
    return _show(response, options, f"the password of {options.user} is set, and its sessions have ended")


def grant(client: Client, options: argparse.Namespace) -> int:
    """Give a role, and show the user's grants."""
    status = _list(client.request("PUT", _grant_path(options)), options, _GRANTS)
    if options.namespace not in (None, "*"):
        _note_if_absent(client, options.namespace)
    return status


def _note_if_absent(client: Client, namespace: str) -> None:
    """Point out a typo, or a namespace that its new users cannot create themselves."""
    try:
        client.get(f"/namespaces/{quote(namespace, safe='')}")
    except AdminError as error:  # the command has succeeded, whatever else this is
        if isinstance(error, ResponseError) and error.code == "namespace_not_found":
            print(
                f"note: there is no namespace {namespace!r} yet; an admin of all namespaces creates it, "
                "with a first write or in the console",
                file=sys.stderr,
            )


def revoke(client: Client, options: argparse.Namespace) -> int:
    """Take a role, and show the grants that remain."""
    path = _grant_path(options)
    confirm(options, f"Take the role {options.role} in {options.namespace or '*'} from {options.user}?")
    return _list(client.request("DELETE", path), options, _GRANTS)


def list_grants(client: Client, options: argparse.Namespace) -> int:
    """List the grants."""
    return _list(client.get("/access/grants"), options, _GRANTS)


def create_token(client: Client, options: argparse.Namespace) -> int:
    """Create an API token."""
    body = {
        "user": options.user,
        "ttl_s": options.ttl,
        "namespaces": options.namespace,
        "read_only": options.read_only,
        "saved_query": options.saved_query,
        "query_parameters": options.query_parameter,
        "description": options.description,
    }
    given = {name: value for name, value in body.items() if value is not None}
    response = client.request("POST", "/access/tokens", given)
    status = _show(response, options, response["token"])
    for namespace in options.namespace or ():
        if namespace != "*":
            _note_if_absent(client, namespace)
    return status


def list_tokens(client: Client, options: argparse.Namespace) -> int:
    """List the tokens."""
    query = "" if options.user is None else "?" + urlencode({"user": options.user})
    return _list(client.get(f"/access/tokens{query}"), options, _TOKENS)


def revoke_token(client: Client, options: argparse.Namespace) -> int:
    """Revoke a token."""
    if not re.fullmatch(r"[0-9a-f]{16}", options.token_id):  # it may be the secret, which belongs in no URL or message
        raise AdminError("give the id of the token, as `token list` shows it: 16 hexadecimal digits")
    confirm(options, f"Revoke token {options.token_id}?")
    response = client.request("DELETE", f"/access/tokens/{options.token_id}")
    return _show(response, options, f"token {options.token_id} is revoked")


def show_refusals(client: Client, options: argparse.Namespace) -> int:
    """Show the mode and the refusals."""
    mode, refusals = client.get("/access/caller")["mode"], client.get("/access/refusals")
    lines = [f"mode: {mode}"]
    if refusals["items"]:
        lines.append(table(refusals["items"], _REFUSALS, wide=False))
    elif mode != "open":
        lines.append(f"no request {'was' if mode == 'enforced' else 'would have been'} refused so far")
    if refusals["missing"]:
        lines.append(f"without the nodes that did not respond: {', '.join(refusals['missing'])}")
    return _show({"mode": mode, **refusals}, options, "\n".join(lines))


def observe(client: Client, options: argparse.Namespace) -> int:
    """Switch to the mode observe, and show who would be refused."""
    _stop_enforcing(client, options, "observe")
    return show_refusals(client, options)


def open_access(client: Client, options: argparse.Namespace) -> int:
    """Switch to the mode open."""
    _stop_enforcing(client, options, "open")
    return _show(
        {"mode": "open"},
        options,
        "access is open: a node on loopback admits its user and root, any other node everybody",
    )


def _stop_enforcing(client: Client, options: argparse.Namespace, mode: str) -> None:
    current = client.get("/access/caller")["mode"]
    if current == "enforced":
        confirm(options, "Let everybody who reaches a node read and drop everything?")
    if current != mode:
        client.request("PUT", "/access/mode", {"mode": mode})


def enforce(client: Client, options: argparse.Namespace) -> int:
    """Switch to the mode enforced."""
    users = client.get("/access/users")["items"]
    admins = ", ".join([user["name"] for user in users if "admin in *" in _roles(user)])
    if admins:  # otherwise the server refuses, and says what to do
        confirm(options, f"Refuse every client without a grant? The admins will be: {admins}.")
    response = client.request("PUT", "/access/mode", {"mode": "enforced"})
    return _show(response, options, f"access is enforced; the admins are: {admins}")


def _user_path(options: argparse.Namespace) -> str:
    return f"/access/users/{quote(options.user, safe='')}"


def _grant_path(options: argparse.Namespace) -> str:
    if options.namespace is None and options.role != "operator":
        raise AdminError(f"the role {options.role} needs --namespace NAME, or --namespace '*' for all")
    namespace = "*" if options.namespace is None else options.namespace
    query = {"namespace": namespace} | ({"act_as": "true"} if options.act_as else {})
    return f"{_user_path(options)}/grants/{quote(options.role, safe='')}?{urlencode(query)}"


def _password(options: argparse.Namespace, prompt: str) -> str:
    if options.password_stdin:
        return sys.stdin.readline().rstrip("\r\n")
    if not sys.stdin.isatty():
        raise AdminError("there is no terminal to ask for the password; pass it with --password-stdin")
    return getpass.getpass(f"{prompt}: ")


def _new_password(options: argparse.Namespace) -> str:
    password = _password(options, "New password")
    if not options.password_stdin and password != _password(options, "Again"):
        raise AdminError("the passwords differ; nothing was changed")
    return password


def _show(response: Any, options: argparse.Namespace, text: str) -> int:
    return print_text(render(response, options.output, lambda wide: text))


def _list(response: Any, options: argparse.Namespace, columns: Sequence[Column]) -> int:
    return print_text(render(response, options.output, lambda wide: table(response["items"], columns, wide=wide)))
