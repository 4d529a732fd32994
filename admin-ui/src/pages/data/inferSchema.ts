/** A JSON Schema that the sampled documents of a collection conform to. */

import type { Api } from "@/api/call";
import type { JsonObject } from "@/values/json";

type Field = Api["SampledField"];

function typeOf({ types }: Field): string | string[] {
  const [only, ...others] = Object.keys(types).sort((a, b) => Number(a === "null") - Number(b === "null"));
  return only && others.length > 0 ? [only, ...others] : (only ?? []);
}

/** A member is required if all sampled objects at its place have it. Arrays get the types of their elements. */
export function inferSchema({ fields, sampled }: Api["FieldSample"]): JsonObject {
  const children = Map.groupBy(fields, ({ names }) => names && JSON.stringify(names.slice(0, -1)));
  function members(parent: string[], objects: unknown): JsonObject {
    const own = (children.get(JSON.stringify(parent)) ?? []).map(
      (field) => [field.names?.at(-1) ?? "", field] as const,
    );
    const required = own.filter(([, { documents }]) => documents === objects).map(([name]) => name);
    return {
      properties: Object.fromEntries(own.map(([name, field]) => [name, described(field)])),
      ...(required.length > 0 && { required }),
    };
  }
  function described(field: Field): JsonObject {
    const elements = field.types.array
      ? children.get(undefined)?.find(({ path }) => path === `${field.path}[*]`)
      : undefined;
    return {
      type: typeOf(field),
      ...(field.names && field.types.object ? members(field.names, field.types.object) : {}),
      ...(elements && { items: described(elements) }),
    };
  }
  return { type: "object", ...members([], sampled) };
}
