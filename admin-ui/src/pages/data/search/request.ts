/** A search as the page's address holds it, and the request that it stands for. */

import type { Api } from "@/api/call";
import { isObject, parse, stringify } from "@/values/json";
import { isEnd } from "@/values/references";

export const PAGE = 10;
const DEFAULT_FIELDS_MAX = 4;

/** A value of a facet that the results must have. */
export type Refinement = readonly [path: string, value: unknown];

export interface SearchState {
  text: string;
  /** Empty for the default. */
  fields: string[];
  facets: string[];
  refinements: Refinement[];
  /** Counted from 1. */
  page: number;
}

export const serializeRefinement = (refinement: Refinement): string => stringify(refinement);

/** Throws if it is invalid: ignoring it would list documents that do not match. */
function refinementOf(text: string): Refinement {
  const fault = `The filter ${text} is not valid. Clear it, and choose its values again.`;
  let parts: unknown;
  try {
    parts = parse(text);
  } catch (cause) {
    throw new Error(fault, { cause });
  }
  if (!Array.isArray(parts) || parts.length !== 2 || typeof parts[0] !== "string") throw new Error(fault);
  return [parts[0], parts[1]];
}

/** Throws if the address has a malformed refinement. */
export function stateOf(parameters: URLSearchParams): SearchState {
  const page = Number(parameters.get("page"));
  return {
    text: parameters.get("q") ?? "",
    fields: parameters.getAll("in"),
    facets: parameters.getAll("facet"),
    refinements: parameters.getAll("is").map(refinementOf),
    page: Number.isSafeInteger(page) && page > 1 ? page : 1,
  };
}

export function requestOf({ text, fields, facets, refinements, page }: SearchState) {
  // $eq, because a value that is an object could be taken for operators.
  const conditions = refinements.map(([path, value]) => ({ [path]: { $eq: value } }));
  return {
    query: text,
    fields: fields.length > 0 ? Object.fromEntries(fields.map((path) => [path, 1])) : undefined,
    filter: conditions.length > 0 ? { $and: conditions } : undefined,
    array_matching: "elements" as const,
    facets: facets.length > 0 ? facets : undefined,
    highlight: true,
    limit: PAGE,
    offset: (page - 1) * PAGE,
  };
}

/** A dotted path cannot express names such as `a.b` or `$ref`. */
const isAddressable = ({ names = [] }: Api["SampledField"]) => names.every((name) => /^[^$.[][^.[]*$/.test(name));

/** The sampled fields that hold text. */
export function textFields(sample: readonly Api["SampledField"][]): string[] {
  return sample
    .filter((field) => isAddressable(field) && "string" in field.types && !isEnd(field.path))
    .map(({ path }) => path);
}

/** The fields to search unless the user chooses: those of a full-text index, else the most frequent with text. */
export function defaultFields(indexes: readonly Api["Index"][], sample: readonly Api["SampledField"][]): string[] {
  const declared = indexes.find(({ type }) => type === "fulltext");
  return declared?.fields ?? textFields(sample).slice(0, DEFAULT_FIELDS_MAX);
}

/** The sampled fields whose values, or whose elements, can be counted. */
export function facetFields(sample: readonly Api["SampledField"][]): string[] {
  const isScalar = (types: object) => ["string", "number", "boolean"].some((type) => type in types);
  const elementsOf = (path: string) => sample.find((field) => field.path === `${path}[*]`)?.types ?? {};
  return sample
    .filter((field) => field.names && isAddressable(field))
    .filter(({ path, types }) => isScalar(types) || isScalar(elementsOf(path)))
    .map(({ path }) => path);
}

/** The values of a document at a path such as `comments[*].text`. */
export function valuesAt(document: unknown, path: string): unknown[] {
  const step = (values: unknown[], name: string) =>
    values.flatMap((value) => (isObject(value) && Object.hasOwn(value, name) ? value[name] : []));
  return path.replaceAll("[*]", "").split(".").reduce(step, [document]);
}
