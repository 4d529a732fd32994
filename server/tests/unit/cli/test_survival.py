"""What `themis-admin status` says about the loss of racks and datacenters."""

from __future__ import annotations

from themis_server.cli.admin.survival import survival_lines


def domain(place: str, *groups: str, count: int = 0) -> dict[str, object]:
    datacenter, _, rack = place.partition("/")
    lost = {"groups": list(groups), "groups_lost": count or len(groups)}
    return {"datacenter": datacenter, **({"rack": rack} if rack else {}), **lost}


def test_a_sole_datacenter_is_left_out() -> None:
    domains = [domain("x", "metadata"), domain("x/a"), domain("x/b"), domain("x/c")]

    assert survival_lines(domains) == ["survives  the loss of any one rack of 3"]


def test_a_fatal_loss_names_its_first_groups_and_counts_the_others() -> None:
    domains = [domain("x", *"ABCDEF", count=200), domain("x/a", "A"), domain("x/b"), domain("y"), domain("y/a")]

    assert survival_lines(domains) == [
        "survives  the loss of rack x/b or y/a",
        "at risk   the loss of rack x/a stops A",
        "survives  the loss of datacenter y",
        "at risk   the loss of datacenter x stops A, B, C, D, E and 195 more",
    ]


def test_a_node_of_an_older_release_says_nothing() -> None:
    assert survival_lines([]) == []
