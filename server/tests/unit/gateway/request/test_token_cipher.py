"""Encrypted texts: any node decrypts them, and nothing else does."""

import asyncio

from server.tests.unit.inprocess_cluster import InProcessCluster


async def test_every_node_decrypts_what_any_has_encrypted_first(cluster: InProcessCluster) -> None:
    ciphers = [node.gateway.token_cipher for node in cluster.nodes.values()]
    assert await ciphers[0].decrypt(bytes(300), b"ann") is None

    texts = await asyncio.gather(*[cipher.encrypt(b"secret", b"ann") for cipher in ciphers])

    assert {await cipher.decrypt(text, b"ann") for cipher in ciphers for text in texts} == {b"secret"}
    assert len(set(texts)) == len(texts)
    assert not any(b"secret" in text for text in texts)


async def test_a_text_opens_only_unchanged_and_for_its_purpose(cluster: InProcessCluster) -> None:
    cipher = cluster.leader(0).gateway.token_cipher
    text = await cipher.encrypt(b"secret", b"ann")
    changed = [text[:at] + bytes([text[at] ^ 1]) + text[at + 1 :] for at in range(len(text))]

    assert await cipher.decrypt(text, b"bob") is None
    assert {await cipher.decrypt(one, b"ann") for one in [*changed, text[:-1], text[:16], b""]} == {None}
    assert len(await cipher.encrypt(b"", b"ann")) == len(await cipher.encrypt(bytes(256), b"ann")) == len(text)
    assert await cipher.decrypt(await cipher.encrypt(bytes(257), b"ann"), b"ann") == bytes(257)
