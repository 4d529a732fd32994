"""Sealed texts: any node opens them, and nothing else does."""

import asyncio

from server.tests.unit.inprocess_cluster import InProcessCluster


async def test_every_node_opens_what_any_has_sealed_first(cluster: InProcessCluster) -> None:
    sealers = [node.gateway.sealer for node in cluster.nodes.values()]
    assert await sealers[0].open(bytes(300), b"ann") is None

    texts = await asyncio.gather(*[sealer.seal(b"secret", b"ann") for sealer in sealers])

    assert {await sealer.open(text, b"ann") for sealer in sealers for text in texts} == {b"secret"}
    assert len(set(texts)) == len(texts)
    assert not any(b"secret" in text for text in texts)


async def test_a_text_opens_only_unchanged_and_for_its_purpose(cluster: InProcessCluster) -> None:
    sealer = cluster.leader(0).gateway.sealer
    text = await sealer.seal(b"secret", b"ann")
    changed = [text[:at] + bytes([text[at] ^ 1]) + text[at + 1 :] for at in range(len(text))]

    assert await sealer.open(text, b"bob") is None
    assert {await sealer.open(one, b"ann") for one in [*changed, text[:-1], text[:16], b""]} == {None}
    assert len(await sealer.seal(b"", b"ann")) == len(await sealer.seal(bytes(256), b"ann")) == len(text)
    assert await sealer.open(await sealer.seal(bytes(257), b"ann"), b"ann") == bytes(257)
