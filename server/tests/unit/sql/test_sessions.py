"""A node without the extra."""

import subprocess
import sys

import pytest

from themis_server.config import Query
from themis_server.errors import ThemisServerError
from themis_server.sql.sessions import SqlSessions


@pytest.mark.parametrize("package", ["duckdb", "fsspec", "pgparse", "pyarrow"])
def test_the_error_says_what_to_install(monkeypatch, package):
    monkeypatch.setitem(sys.modules, package, None)
    with pytest.raises(ThemisServerError, match=rf"query_unsupported: .*{package}.*themis-server\[sql\]"):
        SqlSessions(None, Query(), audits_reads=False).require_installed()


@pytest.mark.medium
def test_a_node_imports_none_of_its_packages():
    absent = "duckdb=None, fsspec=None, pgparse=None, pyarrow=None"
    code = f"import sys; sys.modules.update({absent}); import themis_server.node.lifecycle"
    subprocess.run([sys.executable, "-c", code], check=True)
