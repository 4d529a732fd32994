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
from themis_server.gateway.transactions.reservations import lease_terms
from themis_server.gateway.transactions.tokens import ReservationToken, decode_reads
from themis_server.query.commit.pending import OpenTransaction
from themis_server.security.rights import NOBODY, Principal
from themis_server.statemachine.commands.command import WriteOp


class Tx:
    """One attempt in the namespace `app`."""

    def __init__(self, node: QueryNode, principal: Principal = NOBODY) -> None:
        self.node, self.gateway = node, node.node.gateway
        self.context = self.gateway.context(principal=principal)
        self.steps: list[TransactionItem] = []
        self.reads: list[Any] = []
        self.read_count = 0
        self.write_set, self.cached = "", 0
        self.sent = 0
        """How many operations its statements have carried."""

    def write(self, entity: str, document: Any, op: WriteOp = WriteOp.PUT) -> Tx:
        """Buffer a write; without a document, a delete."""
        collection, key = entity.split("/")
        urn = prefix(collection, model="graph" if collection == "links" else "document").text + uuid_of_name(key)
        step = TransactionItem(op, urn, orjson.dumps(document), None, key)
        self.steps.append(TransactionItem(WriteOp.DELETE, urn) if document is None else step)
        return self

    async def query(self, text: str, **params: Any) -> list[Any]:
        def statement(transaction: OpenTransaction) -> Any:
            return self.node.run(
                text, params, validates_reads=True, transaction=transaction, principal=self.context.principal
            )

        steps = self.steps[self.cached if self.write_set else 0 :]
        self.sent += len(steps)
        try:
            result = await self.gateway.write_sets.run(self.context, self.write_set, steps, self.read_count, statement)
        except ThemisServerError as error:
            self._add_reads(error.fields)
            raise
        self._add_reads(effects := result["transaction"])
        self.read_count = effects["read_count"]
        self.write_set, self.cached = effects.get("write_set", ""), len(self.steps)
        for one in effects["writes"]:
            op, document = WriteOp[one["op"].upper()], orjson.dumps(one["doc"]) if "doc" in one else b""
            self.steps.append(TransactionItem(op, one["urn"], document, None, one.get("name", ""), "is_update" in one))
        return result["results"]

    def _add_reads(self, members: dict[str, Any]) -> None:
        if "reads" in members:
            self.reads.append(decode_reads(members["reads"], ""))

    async def reserve(self, conflicts: int = 2, duration_ms: int = 1000) -> ReservationToken | None:
        written = {split_urn(step.urn): True for step in self.steps}
        return await self.gateway.reservations.for_client(
            self.context, self.reads, written, conflicts, lease_terms(conflicts, duration_ms, 0)
        )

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
