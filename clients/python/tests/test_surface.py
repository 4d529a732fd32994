"""The public surface: what is in __all__, and that the two clients are twins."""

from __future__ import annotations

import inspect
import subprocess
import sys
from graphlib import TopologicalSorter
from typing import Any

import grimp
import pytest

import themis
from themis import AsyncDocumentCollection, AsyncThemisClient, DocumentCollection, ThemisClient
from themis.testing import FakeTransport, json_response
from themis.transport import Request, Response
from tools.codegen.targets import load_spec

pytestmark = pytest.mark.medium

LIFE = {"close": "aclose"}
ITERATORS = {"changes", "iterate", "sql_stream", "stream", *(one for one in dir(ThemisClient) if "iterate_" in one)}
HANDLES = {"collection", "transaction"}
WITHOUT_IO = ITERATORS | HANDLES | {"with_options", "acting_as", "merge_session", "forget_session"}


def public(kind: type) -> dict[str, Any]:
    members = {name: member for base in kind.__mro__[:-1] for name, member in vars(base).items()}
    return {name: member for name, member in members.items() if not name.startswith("_")}


def test_all_names_exist_and_are_loaded_once() -> None:
    for name in themis.__all__:
        assert getattr(themis, name) is getattr(themis, name)
    assert set(themis.__all__) <= set(dir(themis))
    assert sorted(set(themis.__all__)) == sorted(themis._HOME)
    with pytest.raises(AttributeError):
        themis.Nothing  # noqa: B018


def test_all_names_are_importable_by_star() -> None:
    namespace: dict[str, Any] = {}
    exec("from themis import *", namespace)
    assert set(themis.__all__) <= set(namespace)


def test_the_server_does_not_pay_for_the_client() -> None:
    code = "import sys, themis.urn, themis.placement; print({'httpx', 'asyncio', 'msgspec'} & set(sys.modules))"
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "set()"


def test_the_default_transport_does_not_import_httpx() -> None:
    code = (
        "import sys; from themis import ThemisClient; ThemisClient(['http://h']).close(); print('httpx' in sys.modules)"
    )
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert done.stdout.strip() == "False"


def test_the_clients_are_twins() -> None:
    ours, theirs = public(ThemisClient), public(AsyncThemisClient)
    assert {LIFE.get(name, name) for name in ours} == set(theirs)
    for name, member in ours.items():
        twin = theirs[LIFE.get(name, name)]
        if isinstance(member, property):
            continue
        assert inspect.iscoroutinefunction(twin) is (name not in WITHOUT_IO), name
        one, other = inspect.signature(member), inspect.signature(twin)
        if name == "run_transaction":
            assert list(one.parameters) == list(other.parameters)
        else:
            assert one.parameters == other.parameters, name
        if name not in ITERATORS | HANDLES:
            assert one.return_annotation == other.return_annotation, name
        assert member.__doc__.replace("Async", "") == twin.__doc__.replace("Async", ""), name


def test_handles_of_collections_are_twins() -> None:
    ours, theirs = public(DocumentCollection), public(AsyncDocumentCollection)
    assert ours.keys() == theirs.keys() >= {"get", "put", "insert", "patch", "delete", "put_many", "count"}
    for name, member in ours.items():
        if isinstance(member, property):
            continue
        assert inspect.iscoroutinefunction(theirs[name]) is (name not in ITERATORS), name
        one, other = inspect.signature(member), inspect.signature(theirs[name])
        assert list(one.parameters) == list(other.parameters), name
        assert one.return_annotation == other.return_annotation.removeprefix("Async"), name


def test_admin_has_every_method_about_the_cluster() -> None:
    with themis.connect("http://fake") as db:
        for name in public(ThemisClient):
            if name.startswith("admin_"):
                assert getattr(db.admin, name.removeprefix("admin_")) == getattr(db.client, name)
        assert not hasattr(db.admin, "vector_search")


@pytest.mark.parametrize("option", ["recommended", "datetimes", "decimals", "fill_keys", "array_matching"])
def test_no_option_changes_the_encoding_or_the_matching(option: str) -> None:
    with pytest.raises(TypeError, match=option):
        ThemisClient(**{option: None})


def test_options_of_the_clients_are_the_same() -> None:
    one = inspect.signature(ThemisClient).parameters
    other = inspect.signature(AsyncThemisClient).parameters
    assert list(one) == list(other)
    assert list(one)[:4] == ["endpoints", "namespace", "timeout", "max_retries"]


def test_every_method_that_the_specification_names_is_there() -> None:
    operations = load_spec().api.operations
    named = {name for operation in operations for name in (operation.sdk_method, *operation.sdk_by_hand) if name}
    assert len(named) >= 45
    of_handles = {"find", "find_one", "update", "update_where", "delete_where"}
    for client, handle in ((ThemisClient, DocumentCollection), (AsyncThemisClient, AsyncDocumentCollection)):
        assert not [name for name in named if not hasattr(handle if name in of_handles else client, name)]


def test_there_is_no_import_cycle() -> None:
    """Unlike the import contracts, this counts imports for type checking, except the package's lazy exports."""
    graph = grimp.build_graph("themis", cache_dir=None)
    imports = {module: graph.find_modules_directly_imported_by(module) for module in graph.modules - {"themis"}}
    order = list(TopologicalSorter(imports).static_order())
    assert order.index("themis.errors") < order.index("themis._api.client")


def test_remove_user_takes_the_keyword_of_each_release() -> None:
    def answer(request: Request) -> Response:
        return json_response(200, {"dropped": request.target.rpartition("/")[2]})

    with ThemisClient(["http://fake"], transport=FakeTransport(answer)) as db:
        assert [db.remove_user("ann"), db.remove_user(user="bob"), db.remove_user(name="cem")] == ["ann", "bob", "cem"]
        for arguments in ({}, {"user": "ann", "name": "bob"}):
            with pytest.raises(TypeError, match="exactly one of the arguments user and name"):
                db.remove_user(**arguments)
