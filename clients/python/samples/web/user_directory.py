"""A user directory on FastAPI.

    pip install themis-python fastapi uvicorn
    THEMIS_URL=http://127.0.0.1:8080 uvicorn user_directory:app

The API is then described at http://127.0.0.1:8000/docs.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import UTC, datetime
from typing import Annotated

from fastapi import Depends, FastAPI, HTTPException, Query, Request
from fastapi.responses import JSONResponse
from pydantic import BaseModel, Field

from themis import (
    AsyncDatabase,
    AsyncDatabaseTransaction,
    AsyncDocumentCollection,
    BadRequest,
    EntityNotFound,
    InvalidUrn,
    UniqueViolation,
    connect_async,
)

Age = Annotated[int, Field(ge=0, le=150)]


class NewUser(BaseModel):
    """The body of a registration."""

    name: str
    email: str
    age: Age
    phone: str | None = None


class User(NewUser):
    """A stored user, whose number is also the key."""

    number: int
    created: datetime
    logins: int = 0
    credits: int = 100


class UserChanges(BaseModel, extra="forbid"):
    """The body of a PATCH. Only the fields that it contains are written, never these defaults."""

    name: str = ""
    email: str = ""
    age: Age = 0
    phone: str | None = None


class UserPage(BaseModel):
    """One page of the directory. `next` is the `after` of the following one."""

    items: list[User]
    next: str | None


class Transfer(BaseModel):
    """Credits to move between two users."""

    sender: int
    recipient: int
    amount: int = Field(gt=0, le=1_000_000)


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    """Connect once for the whole process, and create what is missing."""
    async with connect_async(namespace="directory") as db:
        users = db.collection("users", User)
        await users.create_index("email", unique=True)
        await users.create_index("number")
        app.state.db = db
        yield


async def get_database(request: Request) -> AsyncDatabase:
    """Provide the database."""
    db: AsyncDatabase = request.app.state.db
    return db


Database = Annotated[AsyncDatabase, Depends(get_database)]


async def get_users(db: Database) -> AsyncDocumentCollection[User]:
    """Provide the typed handle."""
    return db.collection("users", User)


Users = Annotated[AsyncDocumentCollection[User], Depends(get_users)]
app = FastAPI(title="User directory", lifespan=lifespan)


@app.exception_handler(EntityNotFound)
@app.exception_handler(InvalidUrn)
async def not_found(_request: Request, _error: Exception) -> JSONResponse:
    """Report a missing user."""
    return JSONResponse({"detail": "No such user"}, 404)


@app.exception_handler(UniqueViolation)
async def email_taken(_request: Request, _error: UniqueViolation) -> JSONResponse:
    """Report a duplicate in the unique index."""
    return JSONResponse({"detail": "This e-mail address is already registered"}, 409)


@app.exception_handler(BadRequest)
async def bad_request(_request: Request, error: BadRequest) -> JSONResponse:
    """Report input that the database rejects, such as a damaged cursor."""
    return JSONResponse({"detail": error.detail}, 400)


@app.post("/users", status_code=201)
async def create_user(body: NewUser, db: Database, users: Users) -> User:
    """Register a user under the next number."""
    number = await db.next_value("user_number")
    user = User(**body.model_dump(), number=number, created=datetime.now(UTC))
    await users.put(number, user)
    return user


@app.get("/users")
async def list_users(
    users: Users, min_age: Age = 0, limit: Annotated[int, Query(ge=1, le=100)] = 20, after: str | None = None
) -> UserPage:
    """List users, newest first."""
    page = await users.find({"age": {"$gte": min_age}}, sort="-number", limit=limit, after=after)
    return UserPage(items=page, next=page.next_cursor)


@app.get("/users/{number}")
async def get_user(number: int, users: Users) -> User:
    """Return one user."""
    user = await users.get(number)
    if user is None:
        raise HTTPException(404, "No such user")
    return user


@app.patch("/users/{number}")
async def change_user(number: int, body: UserChanges, users: Users) -> User:
    """Change the given fields; null clears the phone number."""
    return await users.update(number, set=body) if body.model_fields_set else await get_user(number, users)


@app.post("/users/{number}/logins")
async def count_login(number: int, users: Users) -> User:
    """Count a login atomically."""
    return await users.update(number, inc={"logins": 1})


@app.delete("/users/{number}", status_code=204)
async def delete_user(number: int, users: Users) -> None:
    """Delete a user."""
    if not await users.delete(number):
        raise HTTPException(404, "No such user")


@app.post("/transfers", status_code=204)
async def transfer_credits(body: Transfer, db: Database) -> None:
    """Move credits. Any exception discards both updates."""

    async def transfer(tx: AsyncDatabaseTransaction) -> None:
        users = tx.collection("users", User)
        sender = await users.update(body.sender, inc={"credits": -body.amount})
        if sender.credits < 0:
            raise HTTPException(409, "Not enough credits")
        await users.update(body.recipient, inc={"credits": body.amount})

    await db.transaction(transfer)
