"""The entity cache of a real node: warm after a restart, and with pinned collections."""

from __future__ import annotations

import pytest

from server.tests.process import Fleet, StartFailed
from server.tests.rawhttp import exchange, request
from tools.waiting import wait_for


def _path(number, collection="things"):
    return f"/entity/urn:themis:document:shop:{collection}:00000000-0000-4000-8000-{number:012x}"


def _metric(node, name):
    lines = exchange(node.port, request("GET", "/metrics")).body.decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"themis_entity_cache_{name} "))


def test_a_restarted_node_loads_what_was_read_twice(fleet: Fleet):
    node = fleet.start()
    for number in range(30):
        assert exchange(node.port, request("PUT", _path(number), b"{}")).status == 201
    for number in [*range(30), *range(10), *range(10)]:
        assert exchange(node.port, request("GET", _path(number))).status == 200

    for _ in range(2):  # a run without reads keeps the saved keys
        assert node.stop() == 0
        node.start()
        wait_for(lambda: _metric(node, "warmed_total") >= 10, "the hot set to be loaded")

    assert _metric(node, "warmed_total") < 30


def test_a_collection_is_pinned_once_it_exists(fleet: Fleet):
    node = fleet.start(settings={"storage.pinned_collections": "shop/prices"})
    wait_for(lambda: "cache.pin.unknown" in node.output(), "a warning about the unknown collection")
    assert exchange(node.port, request("PUT", _path(1, "prices"), b"{}")).status == 201

    def is_pinned():
        assert exchange(node.port, request("GET", _path(1, "prices"))).status == 200
        return _metric(node, "pinned_bytes") > 0

    wait_for(is_pinned, "the document to be pinned")


def test_a_pinned_collection_needs_its_namespace(fleet: Fleet):
    with pytest.raises(StartFailed, match="pinned_collections"):
        fleet.start(settings={"storage.pinned_collections": "prices"})
