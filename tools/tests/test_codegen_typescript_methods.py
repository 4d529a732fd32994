"""What an operation that SDKs need not write becomes in TypeScript: options, a method, the shape of its answer."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Any

import pytest

from tools.codegen.ir import Api, Array, Body, Constraints, Field, Named, Operation, Parameter, Scalar, Struct
from tools.codegen.targets import load_spec
from tools.codegen.typescript_methods import emit_typescript_methods
from tools.codegen.typescript_shapes import emit_typescript_shapes
from tools.tests.small_api import small_api

NAME = Constraints(pattern="^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$")

OPTIONS = """/** Options of `paintWall`. */
export interface PaintWallOptions extends WriteOptions {
  /** Which one. */
  readonly shade: Shade;

  /** How often; `1` without. */
  readonly layersMax?: number;

  /** A parameter. */
  readonly dryRun?: boolean;
}
"""

METHOD = """  /**
   * Paint a wall.
   *
   * See `lookAtWall`, and `layersMax`.
   *
   * @param wallId Which wall.
   * @throws ConflictError: The wall is wet: `dry` is \\{false\\}.
   */
  async paintWall(wallId: string, options: PaintWallOptions): Promise<Painted> {
    checkOptionNames(options, [...WRITE_OPTIONS, "shade", "layersMax", "dryRun"]);
    return this.#core.work.run(() => invoke(this.#core, "paintWall", isPainted, options, {
      path: { wall_id: checkName(wallId, "wall id") },
      query: { dry_run: options.dryRun },
      body: { shade: checkChoice(options.shade, "shade", Object.values(Shade)), layers_max: options.layersMax },
    }));
  }
"""

SHAPE = """export const isPainted: Shape<Painted> = record<Painted>({
  shade: text,
  before: nullable(isObject),
  painted_at: text,
  spots: list(pair(integer, integer)),
  dry: optional(nullable(flag)),
});
"""


def walls(**changes: Any) -> Api:
    """Two operations with methods."""
    api = small_api()
    wall = Parameter("wall_id", "path", "string", True, None, NAME, "Which wall.", "x")
    dry_run = Parameter("dry_run", "query", "boolean", False, None, Constraints(), "A parameter.", True)
    key = Parameter("Idempotency-Key", "header", "string", False, None, Constraints(), "A key.", "x")
    paint, look = api.operations
    path, about = "/wall/{wall_id}", "See lookAtWall, and `layers_max`."
    paint = replace(paint, path=path, parameters=(wall, dry_run, key), description=about, sdk_method="paint_wall")
    look = replace(look, path=path, parameters=(wall,), sdk_method="look_at_wall")
    return replace(api, operations=(replace(paint, **changes), look))


def test_a_method_takes_the_path_by_position_and_everything_else_as_options() -> None:
    text = emit_typescript_methods(walls())
    assert OPTIONS in text
    assert METHOD in text
    assert "async lookAtWall(wallId: string, options: CallOptions = {}): Promise<Painted> {" in text


def test_what_a_method_uses_is_imported_and_what_it_answers_is_passed_on() -> None:
    text = emit_typescript_methods(walls())
    assert 'import { invoke } from "../core/calls.js";\n' in text
    assert "import type { CallOptions, WriteOptions } from" in text
    assert "import {\n  checkChoice,\n  checkName,\n  checkOptionNames,\n} from" in text
    assert 'import { type Painted, Shade } from "./models.js";\n' in text
    assert 'export type { Document, Painted } from "./models.js";\n' in text


def test_a_list_that_a_method_returns_is_the_callers_own() -> None:
    text = emit_typescript_methods(walls(sdk_result="spots"))
    assert "options: PaintWallOptions): Promise<(readonly [number, number])[]> {\n" in text
    assert "    const response = await this.#core.work.run(() => invoke(" in text
    assert "    return [...response.spots];\n" in text


def test_a_method_with_the_prefix_admin_loses_it_in_db_admin() -> None:
    text = emit_typescript_methods(walls(sdk_method="admin_paint_wall"))
    shared, admin, client = (part.split("\n}", 1)[0] for part in text.split(" class ")[1:])
    assert [re.findall(r"async (\w+)", part) for part in (shared, admin, client)] == [
        ["lookAtWall"],
        ["paintWall"],
        ["adminPaintWall"],
    ]


def test_secrets_of_an_answer_are_not_shown() -> None:
    api = walls()
    _, painted = api.structs
    token = Field("token", Scalar("string"), required=True, nullable=False, description="A secret.", secret=True)
    text = emit_typescript_methods(replace(api, structs=(api.structs[0], replace(painted, fields=(token,)))))
    assert '    return withoutSecrets(response, "token");\n' in text


def test_a_shape_tells_the_record_of_an_answer() -> None:
    text = emit_typescript_shapes(walls())
    assert SHAPE in text
    assert "isPaint:" not in text


def answering(answer: Struct, *others: Struct) -> Api:
    api = small_api()
    operation: Operation = replace(
        api.operations[1],
        sdk_method="look_at_wall",
        body=Body(("application/json",), required=True, model="Paint", examples=()),
        responses=tuple(replace(each, model=answer.name) for each in api.operations[1].responses),
    )
    return replace(api, operations=(operation,), structs=(answer, *others))


def test_a_record_may_consist_of_its_own_kind() -> None:
    def holding(name: str, *parts: str) -> Struct:
        fields = (Field(part.lower(), Array(Named(part)), True, False, "Parts.") for part in parts)
        return Struct(name, "A thing.", tuple(fields), is_request=False)

    text = emit_typescript_shapes(answering(holding("Wall", "Stone", "Wall"), holding("Stone", "Wall")))
    stone, wall = text.index("isStone:"), text.index("isWall:")
    assert stone < wall
    assert "  wall: list((value) => isWall(value)),\n" in text[stone:wall]
    assert "  stone: list(isStone),\n  wall: list((value) => isWall(value)),\n" in text[wall:]


@pytest.mark.slow
def test_what_a_hand_written_query_takes_is_generated_and_becomes_its_body() -> None:
    text = emit_typescript_methods(load_spec().api)
    options = text.split("export interface QueryOptions extends WriteOptions {", 1)[1].split("\n}", 1)[0]
    assert "  readonly batchSize?: number;" in options
    assert "  readonly optimizer?: QueryOptimizer;" in options
    assert "readonly query" not in options.replace("readonly queryId", "")
    body = text.split("export function queryAqlBody(options: QueryOptions)", 1)[1].split("\n}", 1)[0]
    assert "    batch_size: options.batchSize,\n" in body
    assert "    options: {\n      full_count: options.fullCount,\n" in body
