"""Typed puts through nodes whose replicas lag behind their leaders."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor

from server.tests.cluster.harness import Cluster, keyed, urn

WRITER = {"properties": {"title": {}}}


def test_typed_puts_through_all_nodes_lose_no_concurrent_patch(cluster: Cluster) -> None:
    names = [urn(number, "typed") for number in range(3)]
    cluster.put_all(cluster.nodes[0], {name: {} for name in names})

    def write(at: int) -> None:
        node, name = cluster.nodes[at // 3 % 3], names[at // 9 % 3]
        if at % 3 == 0:
            answer = cluster.ask(node, "PATCH", f"/entity/{name}", json={f"p{at}": at}, headers=keyed())
        elif at % 3 == 1:
            answer = cluster.put(node, name, {"title": at}, **{"Themis-Writer-Schema": json.dumps(WRITER)})
        else:
            body = {"items": [{"urn": one, "doc": {"title": at}} for one in names], "writer_schema": WRITER}
            answer = cluster.ask(node, "POST", "/batch/put", json=body, headers=keyed())
        assert (answer.status_code, "error" in answer.text) == (200, False), answer.text

    with ThreadPoolExecutor(9) as pool:
        list(pool.map(write, range(81)))
    for number, name in enumerate(names):
        patched = {f"p{at}" for at in range(0, 81, 3) if at // 9 % 3 == number}
        assert cluster.get(cluster.nodes[0], name).json().keys() == {"title", *patched}
