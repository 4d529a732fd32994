/** Checks the paths of filters, sorts, updates and patches against a zod schema, and encodes their values by it. */

import { ConfigurationError, EncodingError } from "../base/errors.js";
import { typeTag } from "../base/validation.js";
import { isDuration } from "../values/time_values.js";
import { isFields, mapFields } from "../zod/field_decoding.js";
import { childPath, encodeField, isNumeric, readBack } from "../zod/field_encoding.js";
import {
  ANY,
  checksOf,
  elementsOf,
  fieldOf,
  isCodec,
  isInteger,
  resolve,
  variantsOf,
  type ZodCheck,
  type ZodDefinition,
  type ZodSchema,
} from "../zod/zod_schemas.js";

/** The schemas that a value may have. There are several within a union. */
type Schemas = readonly ZodSchema[];

const SYSTEM_PATHS = ["_key", "_id", "_rev", "_from", "_to"];
const COMBINATORS = ["$and", "$or", "$nor"];

/** The schemas at a dotted path. Throws ConfigurationError for an unknown field. */
export function schemasAt(root: Schemas, path: string): Schemas {
  return SYSTEM_PATHS.includes(path)
    ? [ANY]
    : path.split(".").reduce((found, name) => fieldOf(found, name, path), root);
}

/** Encodes a filter, or a condition on the field at `path`. The server reports one that is malformed. */
export function encodeConditions(schemas: Schemas, filter: unknown, path = ""): unknown {
  return mapMembers(filter, (condition, name) => {
    if (name.startsWith("$")) {
      return encodeOperand(schemas, name, condition, path);
    }
    const [field, at] = [schemasAt(schemas, name), childPath(path, name)];
    return hasOperators(condition) ? encodeConditions(field, condition, at) : encodeComparand(field, condition, at);
  });
}

function encodeOperand(schemas: Schemas, operator: string, operand: unknown, path: string): unknown {
  if (COMBINATORS.includes(operator)) {
    return mapItems(operand, (filter) => encodeConditions(schemas, filter, path));
  }
  switch (operator) {
    case "$eq":
    case "$ne":
      return encodeComparand(schemas, operand, path);
    case "$gt":
    case "$gte":
    case "$lt":
    case "$lte":
      return checkOrder(operand, encodeComparand(schemas, operand, path), path);
    case "$in":
    case "$nin":
    case "$all":
      return mapItems(operand, (item) => encodeComparand(schemas, item, path));
    case "$has":
      return encodeField(elementsOf(schemas), operand, path);
    case "$elemMatch":
      return encodeConditions(elementsOf(schemas), operand, path);
    case "$not":
      return encodeConditions(schemas, operand, path);
    default:
      return operand;
  }
}

/** Encodes a value that is compared with a field or with its elements. */
function encodeComparand(schemas: Schemas, value: unknown, path: string): unknown {
  return typeTag(value) === "RegExp" ? value : encodeField([...elementsOf(schemas), ...schemas], value, path);
}

/** Refuses a bound whose codec stores text that does not sort like the values. */
function checkOrder(value: unknown, encoded: unknown, path: string): unknown {
  if (typeof encoded === "string") {
    const isMisordered =
      value instanceof Date
        ? !encoded.startsWith(value.toISOString().slice(0, 4))
        : isNumeric(value) || isDuration(value) || value instanceof Uint8Array;
    if (isMisordered) {
      throw new ConfigurationError(`${path} cannot be compared by order, because its codec stores it as text`);
    }
  }
  return encoded;
}

/** Encodes the operators of an update. */
export function encodeUpdate(root: Schemas, update: unknown): unknown {
  return mapMembers(update, (changes, operator) => {
    if (operator === "unset") {
      return mapItems(changes, (path) => {
        checkValid(schemasAt(root, String(path)), undefined, String(path), isDeclared(root, String(path)));
        return path;
      });
    }
    return mapMembers(changes, (value, path) => encodeChange(schemasAt(root, path), operator, value, path));
  });
}

function encodeChange(field: Schemas, operator: string, value: unknown, path: string): unknown {
  switch (operator) {
    case "inc":
      return checkAmount(field, encodeField(field, value, path), path);
    case "min":
    case "max":
      return checkOrder(value, encodeValid(field, value, path), path);
    case "push":
    case "addToSet":
    case "pull":
      return encodeElements(elementsOf(field), operator === "pull", value, path);
    default:
      return encodeValid(field, value, path);
  }
}

/** Refuses to add a fraction to a field that is stored as an integer. */
function checkAmount(field: Schemas, amount: unknown, path: string): unknown {
  const stored = (schema: ZodSchema): ZodSchema[] =>
    variantsOf(schema).flatMap((variant) => (isCodec(variant) ? stored(variant._zod.def.in) : variant));
  const numbers = field.flatMap(stored).filter(({ _zod }) => !["null", "undefined"].includes(_zod.def.type));
  if (isNumeric(amount) && !Number.isInteger(Number(amount)) && numbers.every(isInteger)) {
    throw new EncodingError(`${path} is an integer, so inc cannot add a fraction to it`, { field: path });
  }
  return amount;
}

/**
 * Whether an update changes a field with a constraint relative to its value, a part of a value with a refinement, or a
 * part of an object that may be missing and needs other fields.
 */
export function mayBreakConstraint(root: ZodSchema, update: unknown): boolean {
  return Object.entries(Object(update) as object).some(([operator, changes]: [string, unknown]) => {
    const pairs = Array.isArray(changes) ? changes.map((path) => [String(path), null] as const) : entriesOf(changes);
    return pairs.some(([path, operand]) => {
      let [schemas, mayBeMissing]: [Schemas, boolean] = [[root], false];
      for (const name of SYSTEM_PATHS.includes(path) ? [] : path.split(".")) {
        if (schemas.flatMap(constraintsOf).some(({ check }) => check === "custom")) {
          return true;
        }
        const objects = schemas.flatMap((schema) => variantsOf(schema)).map(({ _zod }) => _zod.def);
        if (mayBeMissing && operator !== "unset" && objects.some((def) => requiresOtherThan(def, name))) {
          return true;
        }
        schemas = fieldOf(schemas, name, path);
        mayBeMissing ||=
          path !== name &&
          (objects.some(({ type }) => type === "record" || type === "map") || schemas.some(mayBeEmpty));
      }
      return schemas.flatMap(constraintsOf).some((check) => mayBreak(check, operator, operand));
    });
  });
}

function requiresOtherThan(def: ZodDefinition, name: string): boolean {
  return (
    def.type === "object" &&
    Object.entries(def.shape).some(([other, { _zod }]) => other !== name && _zod.optin === undefined)
  );
}

function mayBeEmpty({ _zod: { def } }: ZodSchema): boolean {
  const inner = def.type === "union" ? def.options : def.innerType ? [def.innerType] : [];
  return ["optional", "nullable", "null", "undefined"].includes(def.type) || inner.some(mayBeEmpty);
}

function mayBreak({ check = "" }: ZodCheck, operator: string, operand: unknown): boolean {
  switch (operator) {
    case "inc":
      return ![Number(operand) < 0 ? "less_than" : "greater_than", "number_format", "overwrite"].includes(check);
    case "push":
    case "addToSet":
      return !check.startsWith("min_") || (isFields(operand) && "$slice" in operand);
    case "pull":
      return !check.startsWith("max_");
    default:
      return false;
  }
}

/** The constraints of a schema and of those that it wraps. */
function constraintsOf(schema: ZodSchema): ZodCheck[] {
  const { def } = schema._zod;
  const wrapped: Partial<Record<string, Schemas>> = {
    pipe: [def.in, def.out],
    union: def.options,
    intersection: [def.left, def.right],
  };
  const inner = def.type === "lazy" ? [resolve(schema)] : (wrapped[def.type] ?? (def.innerType ? [def.innerType] : []));
  return [...checksOf(schema), ...inner.flatMap(constraintsOf)];
}

function entriesOf(changes: unknown): [string, unknown][] {
  return changes instanceof Map
    ? [...(changes as Map<string, unknown>)]
    : isFields(changes)
      ? Object.entries(changes)
      : [];
}

function encodeElements(elements: Schemas, isCondition: boolean, value: unknown, path: string): unknown {
  const encode = (item: unknown): unknown => (isCondition ? encodeComparand : encodeValid)(elements, item, path);
  if (isFields(value) && "$each" in value) {
    mapMembers(value["$sort"], (_, name) => schemasAt(elements, name));
    return { ...value, $each: mapItems(value["$each"], encode) };
  }
  const isFilter = isCondition && (hasOperators(value) || (isFields(value) && hasFields(elements)));
  return isFilter ? encodeConditions(elements, value, path) : encode(value);
}

/** Encodes a JSON Merge Patch. */
export function encodePatch(schemas: Schemas, patch: unknown, path = ""): unknown {
  const variants = schemas.flatMap((schema) => variantsOf(schema, patch));
  return mapMembers(patch, (value, name) => {
    if (value === undefined) {
      return value;
    }
    const at = childPath(path, name);
    if (value === null) {
      // To change the variant of a union, a patch also removes fields of the other variants.
      const field = fieldOf(schemas, name, at);
      if (isDeclared(variants, name) && field.every((schema) => schema.safeParse(undefined).error !== undefined)) {
        throw new EncodingError(`null in a patch removes ${at}, which the schema requires: to store null, use update`, {
          field: at,
        });
      }
      return value;
    }
    const field = fieldOf(variants, name, at);
    return isFields(value) && hasFields(field) ? encodePatch(field, value, at) : encodeValid(field, value, at);
  });
}

/** Encodes a value to be stored, which must therefore meet the constraints of its field. */
function encodeValid(schemas: Schemas, value: unknown, path: string): unknown {
  const encoded = encodeField(schemas, value, path);
  checkValid(schemas, encoded, path, true);
  return encoded;
}

function checkValid(schemas: Schemas, encoded: unknown, path: string, applies: boolean): void {
  const issues = schemas.map((schema) => readBack(schema, encoded).error?.issues[0]);
  if (applies && issues.every((issue) => issue !== undefined)) {
    const fields = issues.map((issue) => [path, ...issue.path.map(String)].join("."));
    const field = fields[0] ?? path;
    const reasons = issues.map(({ message }, at) =>
      fields[at] === field ? message : `${String(fields[at])}: ${message}`,
    );
    throw new EncodingError(`${field} would not match the schema: ${reasons.join("; ")}`, { field });
  }
}

/** Whether every variant names the field at a path. Otherwise, as in a record, it may be missing. */
function isDeclared(root: Schemas, path: string): boolean {
  const dot = path.lastIndexOf(".");
  return (dot < 0 ? root : schemasAt(root, path.slice(0, dot)))
    .flatMap((schema) => variantsOf(schema))
    .every(({ _zod: { def } }) => def.type === "object" && Object.hasOwn(def.shape, path.slice(dot + 1)));
}

function hasFields(schemas: Schemas): boolean {
  return schemas.some((schema) => variantsOf(schema).some(({ _zod }) => ["object", "record"].includes(_zod.def.type)));
}

function hasOperators(value: unknown): boolean {
  return isFields(value) && Object.keys(value).some((name) => name.startsWith("$"));
}

function mapMembers(value: unknown, convert: (member: unknown, name: string) => unknown): unknown {
  const fields: unknown = value instanceof Map ? Object.fromEntries(value) : value;
  return isFields(fields) ? mapFields(fields, convert) : value;
}

function mapItems(value: unknown, convert: (item: unknown) => unknown): unknown {
  return Array.isArray(value) ? value.map(convert) : value;
}
