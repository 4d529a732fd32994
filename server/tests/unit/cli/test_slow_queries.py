"""The listing of slow statements ends with the commands that follow their advice."""

from argparse import Namespace
from unittest.mock import Mock

from themis_server.cli.admin.queries import list_slow


def test_advice_against_fan_out_is_printed_as_commands(capsys):
    row = {"namespace": "shop", "statement": "RETURN ?", "calls": 1, "total_s": 1.0, "documents_per_row": 1.0}
    advice = [
        {"global_indexes": [{"collection": "orders", "fields": ["user", "LOWER(a)"]}], "colocation": False},
        {"global_indexes": [], "colocation": True},
        None,
    ]
    rows = [{**row, "suggested_indexes": [], "suggested_routing": one} for one in advice]

    list_slow(Mock(get=lambda _: {"statements": rows, "missing": []}), Namespace(output="table"))

    assert capsys.readouterr().out.splitlines()[-3:] == [
        "to contact fewer shards:",
        "  themis-admin index create shop orders user 'LOWER(a)' --scope global",
        "  themis-admin namespace convert shop --placement colocated",
    ]
