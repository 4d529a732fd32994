/** The search of a collection: encodes its options, and decodes its result, as `find` does. */

import type { SearchOptions } from "../_generated/methods.js";
import type { SearchResponse } from "../_generated/models.js";
import { isObject } from "../base/shapes.js";
import { bindOptions, invalidArgument, typeTag } from "../base/validation.js";
import type { DocumentCodec } from "../codec/document_codec.js";
import { logWarnings } from "../operations/document_queries.js";
import { isMissingCollection } from "../operations/entity_errors.js";
import { sortPaths } from "../values/filters.js";
import type {
  DocumentSearchOptions,
  FacetCount,
  SearchHit,
  SearchProjectionOption,
  SearchResult,
  StoredDocument,
} from "./types.js";

const NO_MATCHES = { hits: [], total: 0, facets: {}, facets_omitted: {}, aql: "", bind_vars: {}, warnings: [] };

/** Runs a search. A collection that does not exist has no matches. */
export async function search<T>(
  codec: DocumentCodec,
  options: DocumentSearchOptions<T> & Partial<SearchProjectionOption<T>>,
  send: (options: SearchOptions) => Promise<SearchResponse>,
): Promise<SearchResult<T>> {
  const { fields, filter, facets = [], vectorField, groupBy, sort, projection } = bindOptions(options, {});
  const weights = byPath(fields, "fields");
  const selected = byPath(projection, "projection");
  if (!Array.isArray(facets)) {
    throw invalidArgument("facets", "an array of paths", facets);
  }
  if (filter !== undefined && !isObject(filter)) {
    throw invalidArgument("filter", "an object", filter);
  }
  const paths = facets as readonly string[];
  codec.checkPaths(
    [...Object.keys(weights ?? {}), ...paths, vectorField, groupBy].map((path) => path && withoutPositions(path)),
  );
  codec.checkSelection({ sort, fields: selected });
  const encoded = {
    ...options,
    fields: weights,
    filter: codec.filter(filter),
    sort: sortPaths(sort),
    projection: selected,
  } as SearchOptions;
  const found = await send(encoded).catch((error: unknown) => {
    if (!isMissingCollection(error)) {
      throw error;
    }
    return NO_MATCHES;
  });
  logWarnings(found.warnings);
  const counts = new Map(Object.entries({ ...found.facets } as Record<string, FacetCount[]>));
  const omitted = new Map(Object.entries({ ...found.facets_omitted } as Record<string, number>));
  const facetOf = (path: string): FacetCount[] =>
    (counts.get(path) ?? []).map(({ value, count }) => ({
      value: codec.decodeElement(withoutPositions(path), value),
      count,
    }));
  return {
    hits: found.hits.map(({ document, score, highlights = {} }) => ({
      document: (selected ? codec.decodePartial(document) : codec.decode(document)) as StoredDocument<T>,
      score,
      highlights: highlights as SearchHit["highlights"],
    })),
    total: found.total,
    facets: Object.fromEntries(paths.map((path) => [path, facetOf(path)])),
    facetsOmitted: Object.fromEntries(paths.map((path) => [path, omitted.get(path) ?? 0])),
    aql: found.aql,
    bindVars: { ...found.bind_vars },
    warnings: [...found.warnings],
  };
}

/** An array of paths stands for a 1 at each. */
function byPath(given: unknown, option: string): Record<string, unknown> | undefined {
  if (Array.isArray(given)) {
    return Object.fromEntries(given.map((path) => [String(path), 1]));
  }
  if (given !== undefined && typeTag(given) !== "Object") {
    throw invalidArgument(option, "an array of paths, or an object with a number by path", given);
  }
  return given as Record<string, unknown> | undefined;
}

/** A schema's paths enter arrays by themselves. */
function withoutPositions(path: string): string {
  return path.replace(/\[(?:\*|\d+)\]/g, "");
}
