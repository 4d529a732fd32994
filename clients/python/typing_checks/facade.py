"""The static types of `connect`. mypy and pyright check this file; it is never run."""

from dataclasses import dataclass
from typing import Any, assert_type

from themis import (
    AsyncDatabase,
    AsyncDatabaseTransaction,
    ClusterStatus,
    Collection,
    Database,
    DocumentCollection,
    Page,
    ThemisClient,
)


@dataclass
class User:
    """A document type."""

    name: str


def check_blocking(db: Database) -> None:
    """Results have the type of the handle or the query."""
    users = db.collection("users", User)
    assert_type(db.collection("users").get("ida"), dict[str, Any] | None)
    assert_type(users.find(), Page[User])
    assert_type(users.find(fields="name"), Page[dict[str, Any]])
    assert_type(next(users.iterate()), User)
    assert_type(db.query("FOR u IN users RETURN u", type=User)[0], User)
    assert_type(db.transaction(lambda tx: tx.collection(users).get("ida")), User | None)
    assert_type(db.admin.list_collections(), list[Collection])
    assert_type(db.admin.status(), ClusterStatus)
    # mypy fails on an unused ignore, so this asserts the error.
    users.update("ida", increment={"logins": 1})  # type: ignore[call-arg]


def check_client(client: ThemisClient, bare: DocumentCollection) -> None:
    """The client returns the same handle and the same transaction. Without a type, documents are dicts."""
    assert_type(bare.get("ida"), dict[str, Any] | None)
    assert_type(client.collection("users", User, namespace="shop"), DocumentCollection[User])
    assert_type(client.transaction().collection("users", User).get_many(["ida"]), list[User | None])


async def check_async(db: AsyncDatabase) -> None:
    """So have those of the twin."""

    async def rename(tx: AsyncDatabaseTransaction) -> User:
        return await tx.collection("users", User).update("ida", set={"name": "Ida"})

    assert_type(await db.transaction(rename), User)
    assert_type(await db.admin.list_collections(), list[Collection])
