"""Tells whether restoring a document would show a role data that it could not read when the document was replaced.

An undo does not revert roles. For example, a field is removed from all documents, and a role then stops hiding it.
Bringing the old documents back would show the field to that role.
"""

from __future__ import annotations

from themis_server.query.policies.compiled import compile_restriction
from themis_server.query.policies.conditions import parse_condition
from themis_server.security.restrictions import Policy, Restriction
from themis_server.storage import values
from themis_server.undo.merge import Differences, differences


def describe_exposure(
    then: Policy | None, now: Policy, uuid: bytes, name: str, current: bytes | None, wanted: bytes
) -> str:
    """Say what a role would get to see, and the remedy; empty if nothing. `then` is None if it had no known policy."""
    stored = values.pack(0, wanted, name)
    if then == now or (shows_now := _shows(now, uuid, stored)) is False:
        return ""
    changes = differences(current, wanted)
    if exposed := _renamed(now, changes) if then is None else _unhidden(then, now, changes):
        return f"could not read the value of {exposed[0]}, and would now; first let it hide {exposed[0]}"
    if then is None or then.where == now.where or (shows_then := _shows(then, uuid, stored)):
        return ""
    if shows_then is None and shows_now is None and current is not None:
        # Its readers cannot be compared, but they stay those that it has now unless the conditions see a change.
        fields = {field for one in (then, now) for field in parse_condition(one.where, "where").fields}
        if fields.isdisjoint([path[0] for path in changes]):
            return ""
    return f"may show it to callers who could not read it then; first give it its condition of then: {then.where}"


def _shows(policy: Policy, uuid: bytes, stored: bytes) -> bool | None:
    """Whether a policy admits a row; None if that depends on the caller."""
    if policy.where and parse_condition(policy.where, "where").attributes:
        return None
    return compile_restriction(Restriction((policy,))).hidden_fields(uuid, stored) is not None


def _unhidden(then: Policy, now: Policy, changes: Differences) -> list[str]:
    """Return the attributes that get a value back which only the earlier policy hides."""
    restored = {path[0] for path, (_, text) in changes.items() if path and text is not None}
    return sorted(restored.intersection(then.hide).difference(now.hide))


def _renamed(now: Policy, changes: Differences) -> list[str]:
    """Return the visible attributes that come back in place of a hidden one, which may have been renamed from them."""
    outermost = {path[0]: texts for path, texts in changes.items() if len(path) == 1}
    gone = {name for name, (_, text) in outermost.items() if text is None}
    back = {name for name, (text, _) in outermost.items() if text is None}
    return sorted(back) if not gone.isdisjoint(now.hide) and back.isdisjoint(now.hide) else []
