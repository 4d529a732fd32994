"""Copies the gateway's transaction statistics into the metrics."""

from __future__ import annotations

from themis_server.gateway.facade import Gateway
from themis_server.gateway.transactions.service import ATTEMPT_RESULTS
from themis_server.observability.instruments import Instruments


def watch_transactions(gateway: Gateway, instruments: Instruments) -> None:
    """Update the transaction metrics before every scrape."""

    def update() -> None:
        for result in ATTEMPT_RESULTS:
            instruments.transactions.labels(result).value = gateway.transaction_service.attempts[result]
        instruments.intents_recovered.value = gateway.transaction_recovery.recovered
        instruments.cascades_running.set(len(gateway.cascades.running))
        instruments.cascade_writes.value = gateway.cascades.context.written
        instruments.write_intents.set(sum(len(one.view.intents) for one in gateway.routing.replicas.by_shard.values()))

    instruments.registry.before_scrape(update)
