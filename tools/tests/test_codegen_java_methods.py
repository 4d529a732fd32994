"""What an operation that SDKs need not write becomes in Java: overloads, options, and what is made of them."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from tools.codegen.ir import Api, Array, Constraints, Field, Operation, Parameter, Scalar
from tools.codegen.java_facade import emit_admin
from tools.codegen.java_methods import emit_java_calls, emit_java_options
from tools.codegen.java_text import running
from tools.codegen.java_twins import emit_java_twin, emit_java_uuids
from tools.codegen.source import SpecError
from tools.codegen.targets import load_spec
from tools.tests.small_api import small_api

NAME = Constraints(pattern="^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$")

PAINT = """  default Painted paintWall(
      String wallId, Shade shade, PaintWallOptions arguments, CallOptions options) {
    var request = new RequestBuilder(Operation.PAINT_WALL, options);
    request.path("wall_id", wallId, RequestBuilder.NAME);
    request.member("shade", shade, null);
    request.member("layers_max", arguments.layersMax(), null);
    request.member("dry_after_s", RequestBuilder.seconds(arguments.dryAfter()), null);
    request.member("colours", arguments.colours(), null);
    request.query("dry_run", arguments.dryRun(), null);
    return run(() -> request.send(core(), Painted.class));
  }
"""

ABOUT = """  /**
   * Paints a wall.
   *
   * <p>See {@link #lookAtWall}, and {@code layers_max}.
   *
   * <p>Fails with {@link ErrorCode#WALL_WET}, or an error common to all calls.
   *
   * @param wallId which wall
"""

SETTER = """    public Builder colours(List<String> colours) {
      this.colours = List.copyOf(colours);
      return this;
    }
"""

CALLS = """package dev.themisdb.client;

import dev.themisdb.client.core.Core;
import dev.themisdb.client.core.Step;
import java.util.Map;
import java.util.function.Supplier;

/** What a ThemisClient can do with walls. */
public sealed interface WallCalls permits ThemisClient {

  /**
   * Asks whether it is dry.
   *
   * @param key its name, or its uuid
   * @param params what to look at
   * @return true or false
   */
  default boolean isDry(String key, Map<String, ?> params) {
    return run(() -> Walls.isDry(core(), key, params));
  }

  /**
   * Walks along it.
   *
   * @return its stones
   */
  default StoneIterator walk() {
    return new StoneIterator(core(), this::run);
  }

  private Core core() {
    return ((ThemisClient) this).runner.core;
  }

  private <T> T run(Supplier<Step<T>> flow) {
    return ((ThemisClient) this).runner.run(flow);
  }
}
"""

CLASS = """package dev.themisdb.client;

/** A transaction. */
public final class DatabaseTransaction {

  /** Commits. */
  public DatabaseTransaction(FlowRunner runner) {
    this.runner = runner;
  }

  /**
   * Commits.
   */
  public void commit() {
    check();
    runner.commit();
  }

  /** Ends it. */
  public void close() {
    runner.close();
  }
}
"""


def walls(**changes: Any) -> Api:
    """Two operations with methods; one of them takes much that may be left out."""
    api = small_api()
    wall = Parameter("wall_id", "path", "string", True, None, NAME, "Which wall.", "x")
    dry_run = Parameter("dry_run", "query", "boolean", False, None, Constraints(), "A parameter.", True)
    paint, look = api.operations
    path, about = "/wall/{wall_id}", "See lookAtWall, and `layers_max`."
    paint = replace(paint, path=path, parameters=(wall, dry_run), description=about, sdk_method="paint_wall")
    look = replace(look, path=path, parameters=(wall,), sdk_method="look_at_wall")
    request, answer = api.structs
    more = (
        Field("dry_after_s", Scalar("integer"), required=False, nullable=False, description="When it is dry."),
        Field("colours", Array(Scalar("string")), required=False, nullable=False, description="Which ones."),
    )
    structs = (replace(request, fields=(*request.fields, *more)), answer)
    return replace(api, operations=(replace(paint, **changes), look), structs=structs)


def heads(text: str, name: str) -> list[str]:
    """The parameters of each overload."""
    return [" ".join(part.partition(")")[0].split()) for part in text.split(f" {name}(")[1:] if "{\n" in part[:200]]


def test_what_must_be_given_comes_by_position_and_what_may_be_as_options() -> None:
    files = emit_java_calls(walls()) | emit_java_options(walls())
    text = files["AdminCalls.java"]
    assert PAINT in text
    assert ABOUT in text
    assert [each for each in heads(text, "paintWall") if each.startswith("String")] == [
        "String wallId, Shade shade",
        "String wallId, Shade shade, CallOptions options",
        "String wallId, Shade shade, PaintWallOptions arguments",
        "String wallId, Shade shade, PaintWallOptions arguments, CallOptions options",
    ]
    assert SETTER in files["PaintWallOptions.java"]
    assert "  public @Nullable Duration dryAfter() {\n" in files["PaintWallOptions.java"]


def test_a_change_of_nothing_is_not_offered() -> None:
    text = emit_java_calls(walls(method="PATCH"))["AdminCalls.java"]
    assert "String wallId, Shade shade, CallOptions options" not in heads(text, "paintWall")


def test_a_member_of_an_answer_can_be_the_result() -> None:
    text = emit_java_calls(walls(sdk_result="spots"))["AdminCalls.java"]
    assert "default List<List<Long>> paintWall(" in text
    assert "    return run(() -> request.send(core(), Painted.class, Painted::spots));\n" in text


def test_every_method_of_the_specification_has_its_class() -> None:
    api = load_spec().api
    files = emit_java_calls(api)
    text = "".join(text for name, text in files.items() if name.endswith("Calls.java"))
    methods = [operation for operation in api.operations if operation.sdk_method]
    assert len(methods) > 30
    assert [each.operation_id for each in methods if not constant_of(each, text)] == []


def test_admin_shares_the_clients_methods_and_repeats_only_those_that_it_renames() -> None:
    api = walls(sdk_method="admin_paint_wall")
    files, admin = emit_java_calls(api), emit_admin(api)
    assert " adminPaintWall(" in files["OperationCalls.java"]
    assert " lookAtWall(" in files["AdminCalls.java"]
    assert "{@link ThemisClient#lookAtWall}" in files["OperationCalls.java"]
    assert "public final class Admin implements AdminCalls {" in admin
    assert "    return client.adminPaintWall(wallId, shade);" in admin
    assert "lookAtWall" not in admin


def constant_of(operation: Operation, text: str) -> bool:
    constant = "".join(f"_{letter}" if letter.isupper() else letter.upper() for letter in operation.operation_id)
    return f"new RequestBuilder(Operation.{constant}, options);" in text


def test_the_async_twin_answers_by_futures() -> None:
    twin = emit_java_twin(CALLS)
    assert twin.startswith("// Generated from WallCalls by `python -m tools.codegen`: do not edit.\n\npackage ")
    assert "import java.util.Map;\nimport java.util.concurrent.CompletableFuture;\n" in twin
    assert "/** What a ThemisClient can do" in twin
    assert "public sealed interface AsyncWallCalls permits AsyncThemisClient {\n" in twin
    assert "  private Core core() {\n    return ((AsyncThemisClient) this).runner.core;\n" in twin
    assert "  private <T> CompletableFuture<T> run(Supplier<Step<T>> flow) {\n" in twin
    assert "  default CompletableFuture<Boolean> isDry(String key, Map<String, ?> params) {\n" in twin
    assert "  default AsyncStoneIterator walk() {\n    return new AsyncStoneIterator(core(), this::run);\n" in twin


def test_a_method_without_a_result_gives_a_future_unless_it_is_local() -> None:
    twin = emit_java_twin(CLASS)
    assert "  public AsyncDatabaseTransaction(AsyncFlowRunner runner) {\n" in twin
    assert "  public CompletableFuture<Void> commit() {\n    check();\n    return runner.commit();\n" in twin
    assert "  public void close() {\n    runner.close();\n" in twin


def test_what_takes_a_key_takes_a_uuid_too() -> None:
    text = emit_java_uuids(CALLS)
    assert "public sealed interface UuidCalls extends WallCalls permits ThemisClient {\n" in text
    assert "   * @param key the entity's UUID\n" in text
    body = "{\n    return isDry(key.toString(), params);\n  }\n"
    assert f"  default boolean isDry(UUID key, Map<String, ?> params) {body}" in text
    assert "walk" not in text
    assert "import java.util.Map;\nimport java.util.UUID;\n\n" in text


def test_what_is_no_class_of_calls_has_no_twin() -> None:
    with pytest.raises(SpecError, match="has a twin"):
        emit_java_twin("package walls;\n\nfinal class Wall {}\n")


@pytest.mark.parametrize(
    ("length", "lines"),
    [
        (60, ["return run(() -> {});"]),
        (84, ["return run(", "    () -> {});"]),
        (86, ["return run(", "    () ->", "{});"]),
    ],
)
def test_a_flow_is_broken_where_google_java_format_breaks_it(length: int, lines: list[str]) -> None:
    flow = "x" * length
    assert [line.strip() for line in running(flow, "    ").split("\n")] == [line.format(flow).strip() for line in lines]
    with pytest.raises(SpecError, match="does not fit"):
        running("x" * 100, "    ")
