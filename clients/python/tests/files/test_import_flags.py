"""The flags of `themis import`."""

from __future__ import annotations

import argparse

import pytest

from themis_cli.import_command import add_flags


@pytest.mark.parametrize(("first", "warns"), [([], False), (["-c", "lines"], False), (["-c", "orders"], True)])
def test_a_repeated_collection_is_not_ignored_silently(
    first: list[str], warns: bool, capsys: pytest.CaptureFixture[str]
) -> None:
    parser = argparse.ArgumentParser()
    add_flags(parser)

    assert parser.parse_args(["shop.db", *first, "--collection", "lines"]).collection == "lines"
    assert ("orders is ignored" in capsys.readouterr().err) == warns
