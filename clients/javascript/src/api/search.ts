/** The search of a collection: encodes its options, and decodes its result, as `find` does. */

import type { SearchOptions } from "../_generated/methods.js";
import type { SearchResponse } from "../_generated/models.js";
import { isObject } from "../base/shapes.js";
import { bindOptions, invalidArgument, typeTag } from "../base/validation.js";
import type { DocumentCodec } from "../codec/document_codec.js";
import { logWarnings } from "../operations/document_queries.js";
import { isMissingCollection } from "../operations/entity_errors.js";
import type { DocumentSearchOptions, FacetCount, SearchHit, SearchResult, StoredDocument } from "./types.js";

const NO_MATCHES = { hits: [], total: 0, facets: {}, aql: "", bind_vars: {}, warnings: [] };

/** Runs a search. A collection that does not exist has no matches. */
export async function search<T>(
  codec: DocumentCodec,
  options: DocumentSearchOptions<T>,
  send: (options: SearchOptions) => Promise<SearchResponse>,
): Promise<SearchResult<T>> {
  const { fields, filter, facets = [], vectorField } = bindOptions(options, {});
  const weights = weightsOf(fields);
  if (!Array.isArray(facets)) {
    throw invalidArgument("facets", "an array of paths", facets);
  }
  if (filter !== undefined && !isObject(filter)) {
    throw invalidArgument("filter", "an object", filter);
  }
  const paths = facets as readonly string[];
  codec.checkPaths(
    [...Object.keys(weights ?? {}), ...paths, vectorField].map((path) => path && withoutPositions(path)),
  );
  const encoded = { ...options, fields: weights, filter: codec.filter(filter) } as SearchOptions;
  const found = await send(encoded).catch((error: unknown) => {
    if (!isMissingCollection(error)) {
      throw error;
    }
    return NO_MATCHES;
  });
  logWarnings(found.warnings);
  const counts = new Map(Object.entries({ ...found.facets } as Record<string, FacetCount[]>));
  const facetOf = (path: string): FacetCount[] =>
    (counts.get(path) ?? []).map(({ value, count }) => ({
      value: codec.decodeElement(withoutPositions(path), value),
      count,
    }));
  return {
    hits: found.hits.map(({ document, score, highlights = {} }) => ({
      document: codec.decode(document) as StoredDocument<T>,
      score,
      highlights: highlights as SearchHit["highlights"],
    })),
    total: found.total,
    facets: Object.fromEntries(paths.map((path) => [path, facetOf(path)])),
    aql: found.aql,
    bindVars: { ...found.bind_vars },
    warnings: [...found.warnings],
  };
}

function weightsOf(fields: unknown): Record<string, unknown> | undefined {
  if (Array.isArray(fields)) {
    return Object.fromEntries(fields.map((path) => [String(path), 1]));
  }
  if (fields !== undefined && typeTag(fields) !== "Object") {
    throw invalidArgument("fields", "an array of paths, or an object of weights by path", fields);
  }
  return fields as Record<string, unknown> | undefined;
}

/** A schema's paths enter arrays by themselves. */
function withoutPositions(path: string): string {
  return path.replace(/\[(?:\*|\d+)\]/g, "");
}
