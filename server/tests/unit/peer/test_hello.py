from __future__ import annotations

import msgspec
import pytest

from themis_server import ids
from themis_server.peer.frames import MalformedFrame
from themis_server.peer.hello import (
    Admit,
    AdmittedPeer,
    FailedHandshake,
    HandshakeValidator,
    Hello,
    Rejection,
    decode_handshake,
    encode_hello,
    encode_rejection,
)
from themis_server.peer.identity import Identity
from themis_server.security.names import CertificateName


def identity(
    node_id: str = "b",
    *,
    cluster: str = "prod",
    instance: str = "2" * 32,
    epoch: int = 7,
    release: str = "0.1.0",
    cluster_id: str = "",
    raft_id: int | None = None,
) -> Identity:
    chosen = ids.raft_id(node_id) if raft_id is None else raft_id
    return Identity(cluster, node_id, chosen, instance, epoch, release, cluster_id)


OWN = identity("a", instance="1" * 32)
CERTIFICATE = CertificateName("prod", "node", "b")


def judge(
    payload: bytes,
    *,
    own: Identity = OWN,
    certificate: CertificateName | None = CERTIFICATE,
    expected: str | None = None,
    admit: Admit | None = lambda _: None,
    strangers: bool = False,
) -> AdmittedPeer | FailedHandshake:
    greeting = HandshakeValidator(
        own, certificate=certificate, secured=True, expected=expected, admit=admit, allow_joining=strangers
    )
    return greeting.validate(payload)


def code_of(verdict: AdmittedPeer | FailedHandshake) -> str:
    assert isinstance(verdict, FailedHandshake)
    assert not verdict.by_peer
    return verdict.rejection.code


def test_a_node_of_the_cluster_is_admitted() -> None:
    assert judge(encode_hello(identity())) == AdmittedPeer(identity(), 1, None)
    assert isinstance(judge(encode_hello(identity()), expected="b"), AdmittedPeer)


@pytest.mark.parametrize(
    ("other", "certificate", "code"),
    [
        (identity(cluster="test"), CERTIFICATE, "wrong_cluster"),
        (identity(), None, "certificate_mismatch"),
        (identity(), CertificateName("prod", "node", "c"), "certificate_mismatch"),
        (identity(), CertificateName("test", "node", "b"), "certificate_mismatch"),
        (identity(), CertificateName("prod", "client", "b"), "certificate_mismatch"),
        (identity("a"), CertificateName("prod", "node", "a"), "duplicate_node"),
        (OWN, CertificateName("prod", "node", "a"), "duplicate_node"),
    ],
)
def test_others_are_refused_by_name(other: Identity, certificate: CertificateName | None, code: str) -> None:
    assert code_of(judge(encode_hello(other), certificate=certificate)) == code


def test_clusters_with_the_same_name_are_kept_apart_by_their_ids() -> None:
    own = identity("a", cluster_id="x")

    assert code_of(judge(encode_hello(identity(cluster_id="y")), own=own)) == "wrong_cluster_id"
    for known in ("", "x"):
        assert isinstance(judge(encode_hello(identity(cluster_id=known)), own=own), AdmittedPeer)


def test_the_node_that_was_dialled_must_answer() -> None:
    assert code_of(judge(encode_hello(identity()), expected="c")) == "unknown_node"


@pytest.mark.parametrize(("low", "high", "fine"), [(1, 1, True), (1, 9, True), (2, 9, False)])
def test_versions_must_overlap(low: int, high: int, fine: bool) -> None:
    payload = b"H" + msgspec.msgpack.encode(Hello(low, high, identity()))
    verdict = judge(payload)

    if fine:
        assert isinstance(verdict, AdmittedPeer)
        assert verdict.version == 1
    else:
        assert code_of(verdict) == "version_unsupported"


def test_extra_fields_of_a_later_release_are_ignored() -> None:
    fields = [*msgspec.to_builtins(identity()), "later", 7]
    verdict = judge(b"H" + msgspec.msgpack.encode([1, 9, fields, {"later": True}]))

    assert verdict == AdmittedPeer(identity(), 1, None)


@pytest.mark.parametrize("code", ["unknown_node", "stale_epoch", "removed_node"])
def test_the_topology_has_the_last_word(code: str) -> None:
    refusal = msgspec.convert([code, "because"], Rejection)

    assert code_of(judge(encode_hello(identity()), admit=lambda _: refusal)) == code
    assert isinstance(judge(encode_hello(identity()), admit=None), AdmittedPeer)


def test_a_joining_node_is_admitted_as_a_non_member() -> None:
    unknown, removed = Rejection("unknown_node", "who?"), Rejection("removed_node", "gone")

    verdict = judge(encode_hello(identity()), admit=lambda _: unknown, strangers=True)
    assert isinstance(verdict, AdmittedPeer)
    assert verdict.non_member == unknown
    assert code_of(judge(encode_hello(identity()), admit=lambda _: removed, strangers=True)) == "removed_node"


def test_a_rejection_round_trips() -> None:
    refusal = Rejection("stale_epoch", "epoch 3, this node knows 9")

    assert judge(encode_rejection(refusal)) == FailedHandshake(refusal, by_peer=True)


@pytest.mark.parametrize(
    ("expected", "certificate", "believed"),
    [
        ("b", CERTIFICATE, True),
        ("b", CertificateName("prod", "node", "c"), False),
        ("b", CertificateName("test", "node", "b"), False),
        ("b", None, False),
        (None, CERTIFICATE, True),
        (None, CertificateName("prod", "client", "b"), False),
    ],
)
def test_only_the_dialed_node_can_report_that_this_one_was_removed(
    expected: str | None, certificate: CertificateName | None, believed: bool
) -> None:
    removed, unknown = Rejection("removed_node", "a was removed"), Rejection("unknown_node", "who?")

    verdict = judge(encode_rejection(removed), expected=expected, certificate=certificate)

    if believed:
        assert verdict == FailedHandshake(removed, by_peer=True)
    else:
        assert code_of(verdict) == "certificate_mismatch"
    assert judge(encode_rejection(unknown), expected=expected, certificate=certificate) == FailedHandshake(
        unknown, by_peer=True
    )


@pytest.mark.parametrize(
    "payload",
    [
        b"",
        b"H",
        b"X" + encode_hello(identity())[1:],
        encode_hello(identity())[:-1],
        b"H" + msgspec.msgpack.encode([1, 1, [1, 2]]),
        b"H" + msgspec.msgpack.encode([0, 1, identity()]),
        b"H" + msgspec.msgpack.encode([2, 1, identity()]),
        b"R" + msgspec.msgpack.encode(["no_such_code", "x"]),
        encode_hello(identity(raft_id=5)),
        encode_hello(identity("", raft_id=1)),
        encode_hello(identity("../x")),
        encode_hello(identity(instance="2" * 31)),
        encode_hello(identity(instance="g" * 32)),
        encode_hello(identity(epoch=-1)),
        encode_hello(identity(release="x" * 65)),
        encode_hello(identity(cluster="a\n")),
    ],
)
def test_an_invalid_handshake_is_malformed(payload: bytes) -> None:
    with pytest.raises(MalformedFrame):
        decode_handshake(payload)


def test_a_newer_node_may_send_more_fields() -> None:
    fields = [*msgspec.to_builtins(identity()), "something", 5]

    read = decode_handshake(b"H" + msgspec.msgpack.encode([1, 2, fields, "more"]))

    assert isinstance(read, Hello)
    assert read.identity == identity()
