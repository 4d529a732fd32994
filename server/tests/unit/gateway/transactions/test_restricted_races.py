"""A restricted write commits only on the versions that its policies were tested on."""

import pytest

from server.tests.unit.gateway.references import Shop, address, foreign_key
from server.tests.unit.inprocess import InProcess, refused
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.writes.path import WritePath
from themis_server.security.restrictions import Policy
from themis_server.security.rights import ExternalRights, Grant, Principal
from themis_server.security.roles import CustomRole
from themis_server.statemachine.commands.command import WriteOp

PUT, PATCH, DELETE, _ = WriteOp
MEMBER = Policy(("read", "insert", "update", "delete"), "doc.tenant == 'a'", hide=("note",))
ANN = Principal("ann", "1", external=ExternalRights((Grant("app", "member"),), 1 << 60), is_untrusted=True)


@pytest.fixture(params=["plain", "constrained"])
async def shop(request: pytest.FixtureRequest):
    async with InProcess() as node:
        await (shop := Shop(node)).put("tickets/one", tenant="a", note="old")
        if request.param == "constrained":
            await shop.define("tickets", foreign_key("of", "others"))
        node.catalog.access.roles["app"] = {"member": CustomRole("1", (), {"tickets": MEMBER, "replies": MEMBER})}
        yield shop


@pytest.fixture
def meanwhile(shop: Shop, monkeypatch: pytest.MonkeyPatch):
    """Replace tickets/one just before the next commit or plain write."""
    waiting = []

    def overtaken(send):
        async def later(*arguments):
            if waiting:
                await shop.put("tickets/one", **waiting.pop())
            return await send(*arguments)

        return later

    monkeypatch.setattr(Transaction, "commit", overtaken(Transaction.commit))
    monkeypatch.setattr(WritePath, "propose_one", overtaken(WritePath.propose_one))
    return lambda **document: waiting.append(document)


async def write(shop: Shop, op: WriteOp, entity: str, document: bytes):
    prefix, uuid, name = address(entity)
    return await shop.node.entities.write(RequestContext(principal=ANN), op, prefix, uuid, document, None, "key", name)


@pytest.mark.parametrize(
    ("op", "code"),
    [(PUT, ErrorCode.PRECONDITION_FAILED), (PATCH, ErrorCode.ENTITY_NOT_FOUND), (DELETE, ErrorCode.ENTITY_NOT_FOUND)],
)
async def test_a_document_that_changes_its_tenant_before_the_commit_is_left_alone(shop, meanwhile, op, code) -> None:
    meanwhile(tenant="b")
    await refused(write(shop, op, "tickets/one", b"" if op == DELETE else b'{"tenant":"a"}'), code)
    assert await shop.rows("tickets") == {"one": {"tenant": "b"}}


async def test_a_put_keeps_the_hidden_field_that_was_written_meanwhile(shop, meanwhile) -> None:
    meanwhile(tenant="a", note="new")
    await write(shop, PUT, "tickets/one", b'{"tenant":"a","n":1}')
    assert (await write(shop, PUT, "tickets/one", b'{"tenant":"a","n":1}')).replayed
    assert await shop.rows("tickets") == {"one": {"tenant": "a", "n": 1, "note": "new"}}


async def test_a_parent_that_changes_its_tenant_before_the_commit_gets_no_child(shop, meanwhile) -> None:
    await shop.define("replies", foreign_key("ticket", "tickets"))
    meanwhile(tenant="b")
    await refused(write(shop, PUT, "replies/r", b'{"tenant":"a","ticket":"one"}'), ErrorCode.FOREIGN_KEY_VIOLATION)
    assert await shop.rows("replies") == {}
