/** A search as the page's address holds it, and the request that it stands for. */

import type { Api } from "@/api/call";
import { isEmbeddingSize } from "@/values/embeddings";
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
  /** The fields that each result shows beside the searched ones. */
  shown: string[];
  /** A path, after a minus if it descends; empty for relevance. */
  sort: string;
  /** The path for each of whose values there is one result; may be empty. */
  group: string;
  /** The key of a document whose embedding ranks as well; may be empty. */
  like: string;
  /** The least cosine similarity to that document; may be empty. */
  least: string;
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
    shown: parameters.getAll("show"),
    sort: parameters.get("sort") ?? "",
    group: parameters.get("group") ?? "",
    like: parameters.get("like") ?? "",
    least: parameters.get("least") ?? "",
    page: Number.isSafeInteger(page) && page > 1 ? page : 1,
  };
}

/** The fields that each result shows. */
export const displayed = ({ fields, shown, sort, group }: SearchState): string[] =>
  [...new Set([...fields, ...shown, sort.replace(/^-/, ""), group])].filter(Boolean);

export function requestOf(state: SearchState) {
  const { text, fields, facets, refinements, sort, group, page } = state;
  // $eq, because a value that is an object could be taken for operators.
  const conditions = refinements.map(([path, value]) => ({ [path]: { $eq: value } }));
  return {
    query: text,
    fields: fields.length > 0 ? Object.fromEntries(fields.map((path) => [path, 1])) : undefined,
    filter: conditions.length > 0 ? { $and: conditions } : undefined,
    array_matching: "elements" as const,
    facets: facets.length > 0 ? facets : undefined,
    highlight: true,
    sort: sort ? [sort] : undefined,
    group_by: group || undefined,
    // Whole attributes, because the paths of a projection must not overlap.
    projection: Object.fromEntries(displayed(state).map((path) => [path.replace(/[.[].*/, ""), 1])),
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

/** The sampled fields with single values, by which results can be sorted and grouped. */
export const scalarFields = (sample: readonly Api["SampledField"][]): string[] =>
  facetFields(sample.filter(({ types }) => !("array" in types)));

/** The attribute with the embeddings: that of a vector index, else an array of numbers that is named like one. */
export function vectorField(indexes: readonly Api["Index"][], sample: readonly Api["SampledField"][]) {
  const hasNumbers = (name: string) => sample.some(({ path, types }) => path === `${name}[*]` && "number" in types);
  const named = sample.find(({ path, names }) => names?.length === 1 && isEmbeddingSize(path, 2) && hasNumbers(path));
  return indexes.find(({ type }) => type === "vector")?.fields[0] ?? named?.path;
}

/** The values of a document at a path such as `comments[*].text`. */
export function valuesAt(document: unknown, path: string): unknown[] {
  const step = (values: unknown[], name: string) =>
    values.flatMap((value) => (isObject(value) && Object.hasOwn(value, name) ? value[name] : []));
  return path.replaceAll("[*]", "").split(".").reduce(step, [document]);
}
