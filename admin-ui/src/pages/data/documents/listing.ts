/** The pages of the document list: straight from storage, or through AQL if they are filtered or sorted. */

import { queryOptions } from "@tanstack/react-query";
import { cache } from "@/api/cache";
import { call } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { rowsOf } from "@/api/rows";
import { type Condition, conditionOf, matching, sorted, type Statement, serializeCondition } from "@/aql/filter";
import type { Order } from "@/ui/DataTable";
import { setParameters } from "@/ui/route";
import { isEmbeddingSize } from "@/values/embeddings";
import { isNumber, type JsonObject, member } from "@/values/json";
import { ENTITIES, keyOf } from "./stored";

export const PAGE = 50;

export interface View {
  conditions: Condition[];
  order?: Order;
}

export interface Item {
  key: string;
  revision: string;
  /** A preview: the small attributes, and the start of long strings. */
  doc: JsonObject;
  /** The sizes in bytes of the attributes that the preview omits or truncates. */
  cut: JsonObject;
  /** The lengths of the omitted arrays of numbers. */
  vectors?: JsonObject;
}

export interface Page {
  items: Item[];
  /** Where the next page starts. */
  next?: string;
}

/** Throws if the URL has a malformed filter. */
export function viewOf(parameters: URLSearchParams): View {
  const [ascending, descending] = [parameters.get("sort"), parameters.get("sort-desc")];
  const field = ascending ?? descending;
  return {
    conditions: parameters.getAll("where").map(conditionOf),
    order: field === null ? undefined : { field, descending: ascending === null },
  };
}

/** Changes the filter or the order in the URL, and returns to the first page. */
export function changeView(changes: Partial<Record<"where" | "sort" | "sort-desc", readonly string[]>>): void {
  setParameters({ ...changes, page: [] });
}

// Only keys pass through the sort, and documents are shortened as the entity listing shortens them.
const previews = (start: string) => `
FOR key IN (${start} LIMIT @offset, @count RETURN d._key)
  LET doc = DOCUMENT(@@collection, key)
  FILTER doc != null
  LET own = UNSET(doc, "_key", "_id", "_rev")
  LET large = (FOR name IN ATTRIBUTES(own) LET size = LENGTH(TO_HEX(JSON_STRINGIFY(own[name]))) / 2
    FILTER size > 300 RETURN {name, size})
  LET starts = (FOR one IN large FILTER IS_STRING(own[one.name]) RETURN {[one.name]: LEFT(own[one.name], 200)})
  RETURN {key, revision: doc._rev, cut: ZIP(large[*].name, large[*].size),
    doc: MERGE(APPEND([UNSET(own, large[*].name)], starts))}`;

const VECTORS = `
FOR item IN @items
  LET doc = DOCUMENT(@@collection, item.key)
  LET names = (FOR name IN item.names
    FILTER IS_ARRAY(doc[name]) && doc[name][? ALL FILTER IS_NUMBER(CURRENT)] RETURN name)
  RETURN ZIP(names, (FOR name IN names RETURN LENGTH(doc[name])))`;

async function stored(place: CollectionPath, cursor: string | undefined, signal: AbortSignal): Promise<Page> {
  const found = await call("get", ENTITIES, {
    path: place,
    query: { limit: PAGE, include: "preview", cursor },
    signal,
  });
  const items = found.items.map(({ doc = {}, cut = {}, ...item }) => ({
    key: keyOf(item),
    revision: String(item.version),
    doc,
    cut,
  }));
  return { items, next: found.cursor };
}

/** The AQL loop over the matches, which the list, its count and its export share. */
export const loopQuery = (place: CollectionPath, conditions: Condition[]) =>
  queryOptions({
    queryKey: ["filter", place, conditions.map(serializeCondition)],
    staleTime: "static",
    queryFn: () =>
      matching(conditions, async (filter) => {
        const { results } = await call("post", "/documents/read", { body: { op: "translate", ...place, filter } });
        return results[0] as Statement;
      }),
  });

async function queried(place: CollectionPath, view: View, offset: number, signal: AbortSignal): Promise<Page> {
  const order = view.order ?? { field: "_key", descending: false };
  const { query, params } = sorted(await cache.query(loopQuery(place, view.conditions)), order);
  const statement = { query: previews(query), params: { ...params, offset, count: PAGE + 1 } };
  const items = await rowsOf<Item>(place.namespace, statement, signal);
  return { items: items.slice(0, PAGE), next: items.length > PAGE ? String(offset + PAGE) : undefined };
}

/** A preview omits large arrays, so it does not tell which of them are embeddings. */
async function withVectors({ namespace, collection }: CollectionPath, page: Page, signal: AbortSignal): Promise<Page> {
  const items = page.items.map(({ key, doc, cut }) => ({
    key,
    names: Object.keys(cut).filter((name) => !Object.hasOwn(doc, name)),
  }));
  if (items.every(({ names }) => names.length === 0)) return page;
  const statement = { query: VECTORS, params: { "@collection": collection, items } };
  const vectors = await rowsOf<JsonObject>(namespace, statement, signal);
  return { ...page, items: page.items.map((item, at) => ({ ...item, vectors: vectors[at] })) };
}

/** The dimensions of a member, if it is an embedding. */
export function dimensionsOf({ doc, vectors }: Item, name: string): number | undefined {
  const value = member(doc, name);
  const isVector = Array.isArray(value) && value.every(isNumber);
  const length = isVector ? value.length : member(vectors, name);
  return typeof length === "number" && isEmbeddingSize(name, length) ? length : undefined;
}

export const pageQuery = (place: CollectionPath, view: View, start: string | undefined) =>
  queryOptions({
    queryKey: ["documents", place, view.conditions.map(serializeCondition), view.order, start],
    queryFn: async ({ signal }) => {
      const plain = view.conditions.length === 0 && !view.order;
      const page = await (plain ? stored(place, start, signal) : queried(place, view, Number(start ?? 0), signal));
      return withVectors(place, page, signal);
    },
  });

export const matchesQuery = (place: CollectionPath, conditions: Condition[]) =>
  queryOptions({
    queryKey: ["matches", place, conditions.map(serializeCondition)],
    queryFn: async ({ signal }) => {
      const { query, params } = await cache.query(loopQuery(place, conditions));
      const statement = { query: `${query} COLLECT WITH COUNT INTO n RETURN n`, params };
      return (await rowsOf<number>(place.namespace, statement, signal))[0] ?? 0;
    },
    enabled: conditions.length > 0,
  });
