"""A client's transaction on an in-process node: what an SDK and the handlers do, without HTTP."""

from __future__ import annotations

from typing import Any

import orjson

from server.tests.unit.coordinator.query_cluster import QueryNode
from server.tests.unit.inprocess import prefix
from themis_server._generated.names import uuid_of_name
from themis_server._generated.urn import split_urn
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.gateway.transactions.tokens import ReservationToken, decode_reads
from themis_server.query.execution.write_buffer import PREFIXES
from themis_server.query.transactions.pending import OpenTransaction
from themis_server.security.rights import NOBODY, Principal
from themis_server.statemachine.command import WriteOp


class Tx:
    """One attempt in the namespace `app`."""

    def __init__(self, node: QueryNode, principal: Principal = NOBODY) -> None:
        self.node, self.gateway = node, node.node.gateway
        self.context = self.gateway.context(principal=principal)
        self.steps: list[TransactionItem] = []
        self.reads: list[Any] = []
        self.read_count = 0

    def write(self, entity: str, document: Any, op: WriteOp = WriteOp.PUT) -> Tx:
        """Buffer a write; without a document, a delete."""
        collection, key = entity.split("/")
        urn = prefix(collection, model="graph" if collection == "links" else "document").text + uuid_of_name(key)
        step = TransactionItem(op, urn, orjson.dumps(document), None, key)
        self.steps.append(TransactionItem(WriteOp.DELETE, urn) if document is None else step)
        return self

    async def query(self, text: str, **params: Any) -> list[Any]:
        written, has_cascades = await self.gateway.pending_writes.replay(self.context, self.steps)
        transaction = OpenTransaction(PREFIXES[7], written, self.read_count, has_cascades)
        options = {"validates_reads": True, "transaction": transaction, "principal": self.context.principal}
        try:
            result = await self.node.run(text, params, **options)
        except ThemisServerError as error:
            self._add_reads(error.fields)
            raise
        self._add_reads(effects := result["transaction"])
        self.read_count = effects["read_count"]
        for one in effects["writes"]:
            op, document = WriteOp[one["op"].upper()], orjson.dumps(one["doc"]) if "doc" in one else b""
            self.steps.append(TransactionItem(op, one["urn"], document, None, one.get("name", ""), "is_update" in one))
        return result["results"]

    def _add_reads(self, members: dict[str, Any]) -> None:
        if "reads" in members:
            self.reads.append(decode_reads(members["reads"], ""))

    async def reserve(self, conflicts: int = 2, duration_ms: int = 1000) -> ReservationToken | None:
        written = {split_urn(step.urn): True for step in self.steps}
        return await self.gateway.reservations.for_client(self.context, self.reads, written, conflicts, duration_ms)

    async def commit(self, token: ReservationToken | None = None, key: str | None = None) -> bool:
        """Return False after a conflict."""
        try:
            reservation = b"" if token is None else token.id
            await self.gateway.transactions.execute(
                self.context, self.steps, key, "sequential", self.reads, reservation
            )
        except ThemisServerError as error:
            if error.code != ErrorCode.TRANSACTION_CONFLICT:
                raise
            return False
        finally:
            if token is not None:
                await self.gateway.reservations.release(token)
        return True
