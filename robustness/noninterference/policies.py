"""Random roles, and a model of what they let their holder see and write."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from random import Random
from typing import Any, Final, NamedTuple

Document = dict[str, Any]

USER: Final = "ann"
ATTRIBUTES: Final = {"tenant": "acme", "tenants": ["acme", "brio"], "level": 2, "grade": "1"}
OTHER_ATTRIBUTES: Final = {"tenant": "cask", "tenants": ["cask"], "level": 9, "grade": 9}
"""Of another holder of the same roles."""
PRIVILEGES: Final = ("read", "insert", "update", "delete")
HIDEABLE: Final = {
    "notes": ("email", "salary", "body", "level", "embedding", "place"),
    "customers": ("email", "salary"),
    "orders": ("email", "salary", "level"),
    "links": ("email", "weight"),
}

_WHERE: Final[dict[str, Callable[[Document], bool]]] = {
    "doc.tenant == @auth.tenant": lambda doc: doc.get("tenant") == "acme",
    "doc.tenant IN @auth.tenants": lambda doc: doc.get("tenant") in ("acme", "brio"),
    "doc.tenant == @auth.tenant AND doc.level <= @auth.level": (
        lambda doc: doc.get("tenant") == "acme" and doc.get("level") in (0, 1, 2)
    ),
    "doc.owner == @auth.user OR doc.is_public == true": (
        lambda doc: doc.get("owner") == USER or doc.get("is_public") is True
    ),
    'LOWER(doc.tenant) == "brio"': lambda doc: doc.get("tenant") == "brio",
    "doc.level <= @auth.grade OR doc.level != @auth.grade OR doc.is_public == true": (
        lambda doc: doc.get("level") is None or doc.get("is_public") is True
    ),
    "doc.absent == @auth.absent": lambda _: False,
    "": lambda _: True,
}
_WEIGHTS: Final = (8, 4, 3, 3, 1, 1, 1, 3)
_CHECK: Final[dict[str, Callable[[Document | None, Document | None], bool]]] = {
    "": lambda _old, _new: True,
    "NEW.rank != 13": lambda _, new: (new or {}).get("rank") != 13,
    'OLD.kind != "draft"': lambda old, _: (old or {}).get("kind") != "draft",
}


class Policy(NamedTuple):
    """One role's rule for one collection."""

    allow: tuple[str, ...]
    where: str
    check: str
    hide: tuple[str, ...]


class Roles:
    """The roles of one caller. Each collection is readable through the first."""

    def __init__(self, random: Random) -> None:
        self.policies: dict[str, dict[str, Policy]] = {"first": dict(_random_policies(random, 1))}
        if random.random() < 0.5:
            self.policies["second"] = dict(_random_policies(random, 0.7))

    def definitions(self) -> dict[str, Document]:
        """Return the roles as the API takes them."""
        series = {"cpu": {"allow": ["read", "insert"]}}
        return {
            role: {
                "allow": ["save_queries"],
                "collections": series
                | {name: {key: value for key, value in one._asdict().items() if value} for name, one in rules.items()},
            }
            for role, rules in self.policies.items()
        }

    def admitting(self, collection: str, document: Document) -> list[Policy]:
        """Return the policies whose condition a document meets."""
        rules = [rules[collection] for rules in self.policies.values() if collection in rules]
        return [policy for policy in rules if _WHERE[policy.where](document)]

    def hidden_fields(self, collection: str, document: Document) -> set[str] | None:
        """Return the fields that the caller cannot see; None if that is the whole document."""
        hidden = [set(policy.hide) for policy in self.admitting(collection, document)]
        return set.intersection(*hidden) if hidden else None

    def ever_hidden(self, collection: str) -> set[str]:
        """Return the fields that any of the policies hides."""
        return {field for rules in self.policies.values() if collection in rules for field in rules[collection].hide}

    def visible(self, collection: str, document: Document) -> Document | None:
        """Return a document as the caller sees it."""
        hidden = self.hidden_fields(collection, document)
        return None if hidden is None else {key: value for key, value in document.items() if key not in hidden}

    def permits(self, collection: str, old: Document | None, new: Document | None) -> bool:
        """Whether one policy allows a write."""
        privilege = "insert" if old is None else "delete" if new is None else "update"
        sides = [set(self.admitting(collection, side)) for side in (old, new) if side is not None]
        return any(privilege in one.allow and _CHECK[one.check](old, new) for one in set.intersection(*sides))


def _random_policies(random: Random, share: float) -> Iterator[tuple[str, Policy]]:
    for collection, fields in HIDEABLE.items():
        if random.random() < share or collection == "notes":
            writes = tuple([one for one in PRIVILEGES[1:] if random.random() < 0.85])
            (where,) = random.choices(list(_WHERE), _WEIGHTS)
            check = random.choice(["", *_CHECK]) if writes else ""
            hide = tuple(random.sample(fields, random.choice([0, 1, 2, 2] if where else [1, 2])))
            yield collection, Policy(("read", *writes), where, check, hide)
