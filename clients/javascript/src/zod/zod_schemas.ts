/** Reads the structure of zod 4 schemas through `_zod.def`, zod's interface for libraries. Nothing is imported from zod. */

import { ConfigurationError } from "../base/errors.js";

/** A schema of zod or zod/mini. */
export interface ZodSchema {
  readonly _zod: {
    readonly def: ZodDefinition;
    /** The allowed values of a literal or an enum. */
    readonly values?: ReadonlySet<unknown>;
    /** Present if a field with this schema may be missing. */
    readonly optin?: string;
    /** The schema that `.meta()` or a refinement has copied. */
    readonly parent?: ZodSchema;
    readonly bag: { readonly Class?: ValueClass };
  };
  safeParse(value: unknown): { data?: unknown; error?: { issues: { message: string; path: PropertyKey[] }[] } };
}

/** The class of a `z.instanceof`. */
export interface ValueClass {
  new (text: string): object;
  readonly prototype: object;
  from(value: unknown): object;
}

/** The members of all kinds of checks. `check` says which are present. */
export interface ZodCheck {
  readonly check?: string;
  readonly format?: string;
  readonly pattern?: RegExp;
  readonly local?: boolean;
  readonly inclusive?: boolean;
  readonly value?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly length?: number;
  readonly size?: number;
  readonly tx?: (value: unknown) => unknown;
}

/** The members of all kinds of definitions. `type` says which are present. A format such as `z.int()` is a check too. */
export interface ZodDefinition extends ZodCheck {
  readonly type: string;
  readonly shape: Readonly<Record<string, ZodSchema>>;
  readonly checks?: readonly { readonly _zod: { readonly def: ZodCheck } }[];
  readonly catchall?: ZodSchema;
  readonly element: ZodSchema;
  readonly keyType: ZodSchema;
  readonly valueType: ZodSchema;
  readonly items: readonly ZodSchema[];
  readonly rest?: ZodSchema | null;
  readonly options: readonly ZodSchema[];
  readonly discriminator?: string;
  readonly left: ZodSchema;
  readonly right: ZodSchema;
  readonly innerType?: ZodSchema;
  readonly getter: () => ZodSchema;
  readonly in: ZodSchema;
  readonly out: ZodSchema;
  readonly fn: (value: unknown) => unknown;
  readonly reverseTransform?: (value: unknown, context: { value: unknown; issues: unknown[] }) => unknown;
}

/** Stands for a value of which nothing is declared. */
export const ANY: ZodSchema = {
  _zod: { def: { type: "any" } as ZodDefinition, bag: {} },
  safeParse: (data) => ({ data }),
};

const resolved = /* @__PURE__ */ new WeakMap<ZodSchema, ZodSchema>();

/** The schema within `optional`, `nullable`, `default`, `lazy` and the like. */
export function unwrap(schema: ZodSchema): ZodSchema {
  const { def } = schema._zod;
  const inner = def.type === "lazy" ? resolve(schema) : def.innerType;
  return inner === undefined ? schema : unwrap(inner);
}

/** The schema that a `z.lazy` stands for. Its getter would build a new one on each call. */
export function resolve(lazy: ZodSchema): ZodSchema {
  const inner = resolved.get(lazy) ?? lazy._zod.def.getter();
  resolved.set(lazy, inner);
  return inner;
}

/** The constraints of a schema, without those of the schemas within. */
export function checksOf({ _zod: { def } }: ZodSchema): ZodCheck[] {
  return [def, ...(def.checks ?? []).map(({ _zod }) => _zod.def)].filter(({ check }) => check !== undefined);
}

/** Whether an unwrapped schema takes only whole numbers. */
export function isInteger(schema: ZodSchema): boolean {
  const { type } = schema._zod.def;
  return type === "bigint" || (type === "number" && checksOf(schema).some(({ format }) => format?.includes("int")));
}

/** The class of a `z.instanceof`, which its copies do not have themselves. */
export function classOf({ _zod: { bag, parent } }: ZodSchema): ValueClass | undefined {
  return bag.Class ?? (parent && classOf(parent));
}

/** Whether a value is a schema of zod 4. */
export function isZod(value: unknown): value is ZodSchema {
  return "_zod" in Object(value);
}

/** Whether a schema is a `z.codec`. */
export function isCodec(schema: ZodSchema): boolean {
  return unwrap(schema)._zod.def.reverseTransform !== undefined;
}

/** The members of a union, except those that the discriminator of a value rules out. */
export function optionsFor({ options, discriminator }: ZodDefinition, value: unknown): readonly ZodSchema[] {
  const tag = discriminator && (Object(value) as Record<string, unknown>)[discriminator];
  if (discriminator === undefined || tag === undefined) {
    return options;
  }
  return options.filter(
    ({ _zod: { def } }) => def.type !== "object" || def.shape[discriminator]?._zod.values?.has(tag) !== false,
  );
}

/** The schemas that a value may follow: unions and intersections are split, and one-way transforms skipped. */
export function variantsOf(schema: ZodSchema, value?: unknown): ZodSchema[] {
  const inner = unwrap(schema);
  const { def } = inner._zod;
  switch (def.type) {
    case "union":
      return optionsFor(def, value).flatMap((option) => variantsOf(option, value));
    case "intersection":
      return [def.left, def.right].flatMap((side) => variantsOf(side, value));
    case "pipe":
      return isCodec(inner) ? [inner] : variantsOf(def.in._zod.def.type === "transform" ? def.out : def.in, value);
    default:
      return [inner];
  }
}

/** The schema of a field or a position of an unwrapped container; undefined if it has none. */
export function memberOf(schema: ZodSchema, name: string): ZodSchema | undefined {
  const { def } = schema._zod;
  switch (def.type) {
    case "object":
      if (Object.hasOwn(def.shape, name)) {
        return def.shape[name];
      }
      return def.catchall?._zod.def.type === "never" ? undefined : def.catchall;
    case "record":
    case "map": {
      const names = def.keyType._zod.values;
      return names === undefined || names.has(name) || names.has(Number(name)) ? def.valueType : undefined;
    }
    case "array":
      return isPosition(name) ? def.element : undefined;
    case "set":
      return isPosition(name) ? def.valueType : undefined;
    case "tuple":
      return isPosition(name) ? (def.items[Number(name)] ?? def.rest ?? undefined) : undefined;
    case "any":
    case "unknown":
    case "custom":
      return classOf(schema) === undefined ? ANY : undefined;
    default:
      return undefined;
  }
}

/** The schemas of the elements of those that are arrays. */
export function elementsOf(schemas: readonly ZodSchema[]): ZodSchema[] {
  return schemas
    .flatMap((schema) => variantsOf(schema))
    .flatMap((variant) => {
      const { def } = variant._zod;
      if (def.type === "tuple") {
        return [...def.items, ...(def.rest ? [def.rest] : [])];
      }
      return ["object", "record", "map"].includes(def.type) ? [] : (memberOf(variant, "0") ?? []);
    });
}

/** The schemas of a field, also of the elements of an array. Throws ConfigurationError if there are none. */
export function fieldOf(schemas: readonly ZodSchema[], name: string, path: string): ZodSchema[] {
  const parents = [...schemas, ...(isPosition(name) ? [] : elementsOf(schemas))].flatMap((each) => variantsOf(each));
  const found = new Set(parents.flatMap((parent) => memberOf(parent, name) ?? []));
  if (found.size > 0) {
    return [...found];
  }
  if (parents.some(isCodec)) {
    throw new ConfigurationError(
      `the field ${path} is inside a codec, which converts only whole values: use its parent`,
    );
  }
  const known = new Set(parents.flatMap(({ _zod: { def } }) => (def.type === "object" ? Object.keys(def.shape) : [])));
  throw new ConfigurationError(`unknown field ${path}; the schema has ${[...known].join(", ") || "no fields"} there`);
}

function isPosition(name: string): boolean {
  return /^\d+$/.test(name);
}
