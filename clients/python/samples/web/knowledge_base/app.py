"""A knowledge base for many tenants, on FastAPI. No handler filters by tenant: the roles in roles/ do.

    pip install themis-python pyyaml fastapi uvicorn
    python set_up.py > secrets.env
    env $(grep THEMIS_TOKEN secrets.env) uvicorn app:app

Then, in another shell:

    . ./secrets.env
    curl -H "Authorization: Bearer $ANN" 'http://127.0.0.1:8000/articles?q=printer'
    curl -H "Authorization: Bearer $SAM" http://127.0.0.1:8000/people

Both programs find the cluster by THEMIS_URL. The token confines the service once the cluster enforces access.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from hashlib import sha256
from typing import Annotated, Any

from fastapi import Depends, FastAPI, HTTPException, Request
from fastapi.responses import JSONResponse
from fastapi.security import HTTPAuthorizationCredentials, HTTPBearer
from pydantic import BaseModel

from themis import AsyncDatabase, BadRequest, Forbidden, InvalidUrn, NotFound, connect_async

Document = dict[str, Any]


class Caller(BaseModel):
    """The holder of an API key. Support staff have no tenant."""

    user: str
    role: str
    tenant: str | None = None


class Draft(BaseModel, extra="forbid"):
    """What an author writes."""

    title: str
    body: str


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    """Connect once for the whole process, with the service's token."""
    async with connect_async(namespace="kb") as app.state.db:
        yield


async def authenticate(request: Request, key: Annotated[HTTPAuthorizationCredentials, Depends(HTTPBearer())]) -> Caller:
    """Find out who is calling. The database believes what this returns, so nothing in it may come from the request."""
    db: AsyncDatabase = request.app.state.db
    caller = await db.collection("api_keys", Caller).get(sha256(key.credentials.encode()).hexdigest())
    if caller is None:
        raise HTTPException(401, "Unknown API key", {"WWW-Authenticate": "Bearer"})
    return caller


Authenticated = Annotated[Caller, Depends(authenticate)]


async def act_for(request: Request, caller: Authenticated) -> AsyncDatabase:
    """Provide the database as the caller sees it. This sends no request."""
    db: AsyncDatabase = request.app.state.db
    return db.acting_as(caller.role, user=caller.user, tenant=caller.tenant)


Database = Annotated[AsyncDatabase, Depends(act_for)]
app = FastAPI(title="Knowledge base", lifespan=lifespan)


@app.exception_handler(NotFound)
@app.exception_handler(InvalidUrn)
async def not_found(_request: Request, _error: Exception) -> JSONResponse:
    """Report what is missing or hidden, which look the same."""
    return JSONResponse({"detail": "Not found"}, 404)


@app.exception_handler(Forbidden)
async def forbidden(_request: Request, _error: Forbidden) -> JSONResponse:
    """Report a write that the role does not allow."""
    return JSONResponse({"detail": "You may not do this"}, 403)


@app.exception_handler(BadRequest)
async def bad_request(_request: Request, error: BadRequest) -> JSONResponse:
    """Report input that the database rejects."""
    return JSONResponse({"detail": error.detail}, 400)


@app.get("/articles")
async def search_articles(db: Database, q: str = "") -> Document:
    """Search. Totals, scores and facets count only what the caller may read."""
    found = await db.collection("articles").search(q, fields={"title": 3, "body": 1}, facets=["author"])
    authors = {one.value: one.count for one in found.facets["author"]}
    return {"total": found.total, "authors": authors, "items": [hit.document for hit in found.hits]}


@app.post("/articles", status_code=201)
async def create_article(draft: Draft, caller: Authenticated, db: Database) -> Document:
    """Publish an article. The policy would refuse another tenant or author."""
    article = {**draft.model_dump(), "tenant": caller.tenant, "author": caller.user}
    written = await db.collection("articles").insert(article)
    return {"_key": written.key}


@app.get("/articles/{key}")
async def get_article(key: str, db: Database) -> Document:
    """Return an article with its author. The join is restricted too."""
    rows = await db.query(
        "FOR a IN articles FILTER a._key == @key RETURN MERGE(a, {author: DOCUMENT('people', a.author)})", {"key": key}
    )
    if not rows:
        raise HTTPException(404, "Not found")
    return dict(rows[0])


@app.put("/articles/{key}", status_code=204)
async def edit_article(key: str, draft: Draft, db: Database) -> None:
    """Change an article."""
    await db.collection("articles").update(key, set=draft.model_dump())


@app.delete("/articles/{key}", status_code=204)
async def delete_article(key: str, db: Database) -> None:
    """Delete an article."""
    if not await db.collection("articles").delete(key):
        raise HTTPException(404, "Not found")


@app.get("/people")
async def list_people(db: Database) -> list[Document]:
    """List people. Support gets them without their e-mail addresses."""
    return list(await db.collection("people").find(sort="name", limit=100))


@app.get("/invoices")
async def list_invoices(db: Database) -> list[Document]:
    """List invoices. For support there is no such collection, so it reads as empty."""
    return list(await db.collection("invoices").find(limit=100))
