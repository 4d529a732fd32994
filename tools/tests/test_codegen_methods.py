"""Methods that nobody writes: what an operation of the specification becomes in an SDK."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from tools.codegen.ir import Api, Array, Body, Constraints, Field, Named, Operation, Parameter, Scalar, Struct
from tools.codegen.methods import Method, read_methods
from tools.codegen.python_methods import emit_methods
from tools.codegen.python_twins import emit_twin
from tools.codegen.source import SpecError
from tools.codegen.targets import load_spec
from tools.tests.small_api import small_api

TEXT = Scalar("string")


def field(name: str, kind: Any = TEXT, *, required: bool = False, nullable: bool = False) -> Field:
    return Field(name, kind, required, nullable, f"About {name}.")


def parameter(name: str, location: Any, *, default: bool | None = None) -> Parameter:
    kind: Any = "boolean" if default is not None else "string"
    return Parameter(name, location, kind, location == "path", default, Constraints(), f"About {name}.", "x")


def api_of(operation: Operation, *structs: Struct) -> Api:
    api = small_api()
    return replace(api, operations=(operation,), structs=(*api.structs, *structs), errors=())


def look(**changes: Any) -> Operation:
    plain = next(one for one in small_api().operations if one.operation_id == "lookAtWall")
    changes = {"path": "/wall/{id}", "parameters": (parameter("id", "path"),), "sdk_method": "look_at_wall"} | changes
    return replace(plain, **changes)


def method_of(operation: Operation, *structs: Struct) -> Method:
    (method,) = read_methods(api_of(operation, *structs))
    return method


def test_an_operation_without_a_name_for_sdks_gets_no_method() -> None:
    assert read_methods(api_of(look(sdk_method=None))) == ()


def test_what_must_be_given_comes_first_and_options_are_given_one_by_one() -> None:
    options = Struct("WallOptions", "Options.", (field("colour"),), is_request=True)
    members = (field("note"), field("options", Named("WallOptions")), field("height", Scalar("integer"), required=True))
    request = Struct("WallChange", "A change.", members, is_request=True)
    body = Body(("application/json",), required=True, model="WallChange", examples=())
    parameters = (parameter("id", "path"), parameter("force", "query", default=False))
    method = method_of(look(body=body, parameters=parameters), options, request)
    assert [(each.name, each.required, each.place) for each in method.arguments] == [
        ("id", True, "path"),
        ("height", True, "body"),
        ("note", False, "body"),
        ("colour", False, "options"),
        ("force", False, "query"),
    ]


def test_what_many_operations_take_alike_is_no_argument_of_one() -> None:
    names = ("consistency", "max_lag_ms")
    parameters = (parameter("namespace", "path"), parameter("Idempotency-Key", "header"))
    operation = look(
        path="/n/{namespace}/walls", parameters=(*parameters, *(parameter(name, "query") for name in names))
    )
    method = method_of(operation)
    assert method.arguments == ()
    assert (method.in_namespace, method.is_read, method.is_keyed, method.is_paged) == (True, True, True, False)


def test_a_listing_in_pages_names_its_list() -> None:
    paging = (parameter("limit", "query"), parameter("cursor", "query"))
    page = Struct(
        "WallList", "A page.", (field("items", Array(TEXT), required=True), field("cursor")), is_request=False
    )
    (plain, *others) = look().responses
    listing = look(path="/walls", parameters=paging, responses=(replace(plain, model="WallList"), *others))
    assert method_of(replace(listing, sdk_result="items"), page).result_type == Array(TEXT)
    with pytest.raises(SpecError, match="names the list as its result"):
        method_of(listing, page)


def test_a_listing_that_returns_one_page_has_an_iterator_without_its_paging_arguments() -> None:
    query = tuple(parameter(name, "query") for name in ("colour", "limit", "page"))
    members = (field("items", Array(TEXT), required=True), field("next_page"))
    (plain, *others) = look().responses
    answers = (replace(plain, model="WallPage"), *others)
    listing = look(path="/walls", parameters=query, responses=answers, sdk_method="list_walls")
    paging = method_of(listing, Struct("WallPage", "A page.", members, is_request=False)).paging
    assert paging is not None
    assert (paging.iterator, paging.parameter, paging.next, paging.item) == ("iterate_walls", "page", "next_page", TEXT)
    assert [argument.name for argument in paging.arguments] == ["colour"]


def test_a_limit_without_a_cursor_is_an_argument() -> None:
    method = method_of(look(path="/walls", parameters=(parameter("limit", "query"),)))
    assert ([argument.name for argument in method.arguments], method.is_paged) == (["limit"], False)


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        (
            {"parameters": (parameter("id", "path"), parameter("If-Match", "header"))},
            "no place for the header If-Match",
        ),
        ({"parameters": (parameter("id", "path"), parameter("id", "query"))}, "two arguments .* are called id"),
        ({"sdk_result": "colour"}, "no member colour"),
        ({"responses": (replace(look().responses[0], model=None),)}, "needs a JSON answer"),
    ],
)
def test_what_cannot_be_generated_is_told(changes: dict[str, Any], message: str) -> None:
    with pytest.raises(SpecError, match=message):
        method_of(look(**changes))


def test_a_member_that_may_be_null_is_refused() -> None:
    request = Struct("WallChange", "A change.", (field("note", nullable=True),), is_request=True)
    body = Body(("application/json",), required=True, model="WallChange", examples=())
    with pytest.raises(SpecError, match="null and absent"):
        method_of(look(body=body), request)


def test_a_method_of_python_says_what_the_specification_says() -> None:
    text = emit_methods(api_of(look()))
    assert "def look_at_wall(self, id: str, *, timeout: float | None = None) -> Painted:" in text
    for words in ("Look at a wall.", "At length.", "id: About id."):
        assert words in text
    assert 'path={"id": id}' in text


def test_a_method_of_python_for_an_entity_takes_its_urn() -> None:
    text = emit_methods(api_of(look(path="/wall/{urn}", parameters=(parameter("urn", "path"),), routing="urn")))
    assert "def look_at_wall(self, urn: Urn | str, *," in text
    assert 'path={"urn": as_urn(urn)}' in text


@pytest.mark.slow
def test_descriptions_name_methods_where_the_specification_names_operations() -> None:
    text = emit_methods(load_spec().api)
    assert "counts of `admin_node` are 0" in text
    assert "adminNode are" not in text


SYNC = '''"""What `ThemisClient` does with walls.

More of it.
"""

from themis._api.methods import Methods

__all__ = ["WallMethods"]


class WallMethods(Methods):
    """Walls."""

    def paint(self) -> int:
        """Paint it."""
        answer = self._run(paint(self._core))
        return answer.layers
'''


def test_a_twin_awaits_what_its_sync_module_runs() -> None:
    twin = emit_twin(SYNC, "walls.py")
    assert "class AsyncWallMethods(AsyncMethods):" in twin
    assert '__all__ = ["AsyncWallMethods"]' in twin
    assert "    async def paint(self) -> int:" in twin
    assert "        answer = await self._run(paint(self._core))" in twin
    assert twin.startswith('"""What `AsyncThemisClient` does with walls.\n\nGenerated')


def test_a_twin_that_would_forget_to_await_is_refused() -> None:
    with pytest.raises(SpecError, match="returned or assigned as it is"):
        emit_twin(SYNC.replace("self._run(paint(self._core))", "[self._run(paint(self._core))]"), "walls.py")
