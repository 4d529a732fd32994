"""Makes small collections take the path of large ones."""

import pytest

from themis_server.gateway.loading import run_loader
from themis_server.shard.ingestion.service import IngestionService


@pytest.fixture
def ingested(monkeypatch):
    """The number of rows of each run that is ingested, with batches of about 20 entities."""
    rows, ingest = [], IngestionService.ingest

    async def counted(service, group, name, request, *rest):
        if is_applied := await ingest(service, group, name, request, *rest):
            rows.append(request.run.rows)
        return is_applied

    monkeypatch.setattr(IngestionService, "ingest", counted)
    monkeypatch.setattr(run_loader, "COLLECTION_ENTITIES_MIN", 1)
    monkeypatch.setattr(run_loader, "RUN_BYTES_MIN", 0)
    monkeypatch.setattr(run_loader, "BATCH_BYTES", 5000)
    return rows


INDEX_LOADS = {
    "gateway.loading.run_loader.BATCH_BYTES": 2000,
    "maintenance.routed_indexes.builder.STEP_DOCUMENTS": 3,
    "maintenance.routed_indexes.builder.SCANNED_ROWS": 15,
    "maintenance.routed_indexes.loader.DOCUMENTS_MIN": 1,
    "maintenance.routed_indexes.loader.SHARD_DOCUMENTS_MIN": 0,
    "maintenance.routed_indexes.loader.TASK_BYTES": 200,
    "maintenance.routed_indexes.range_scan.PAGE_ROWS": 3,
}


@pytest.fixture
def index_loads(ingested, monkeypatch):
    """Like `ingested`; claims and copies are loaded too, in batches of about 10."""
    for name, value in INDEX_LOADS.items():
        monkeypatch.setattr(f"themis_server.{name}", value)
    return ingested
