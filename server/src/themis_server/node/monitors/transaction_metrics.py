"""Copies the gateway's transaction statistics into the metrics."""

from __future__ import annotations

from themis_server.gateway.facade import Gateway
from themis_server.gateway.transactions.service import ATTEMPT_RESULTS
from themis_server.observability.instruments import Instruments
from themis_server.observability.metrics import set_total


def watch_transactions(gateway: Gateway, instruments: Instruments) -> None:
    """Update the transaction metrics before every scrape."""

    def update() -> None:
        for result in ATTEMPT_RESULTS:
            set_total(instruments.transactions.labels(result), gateway.transaction_service.attempts[result])
        set_total(instruments.intents_recovered, gateway.transaction_recovery.recovered)
        instruments.cascades_running.set(len(gateway.cascades.running))
        set_total(instruments.cascade_writes, gateway.cascades.context.written)
        instruments.write_intents.set(sum(len(one.view.intents) for one in gateway.routing.replicas.by_shard.values()))

    instruments.registry.before_scrape(update)
