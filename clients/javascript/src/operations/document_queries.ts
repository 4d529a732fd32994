/** Reads and writes by filter, inside and outside transactions. The server translates them to AQL. */

import type { QueryWarning } from "../_generated/models.js";
import { afterWrite } from "../base/errors.js";
import { warn } from "../base/hooks.js";
import { isObject } from "../base/shapes.js";
import { bindOptions, checkOptionNames, invalidArgument } from "../base/validation.js";
import {
  hasDefaultTimeout,
  type InvokeOptions,
  invokeRaw,
  limitsOf,
  omitUndefined,
  sessionRead,
} from "../core/calls.js";
import { type CallReply, type ClientCore, TOPOLOGY_TIMEOUT_MS } from "../core/core.js";
import type { ReadOptions } from "../core/options.js";
import type { FieldValues, ProjectionMapping, SortOrder, UpdateOperators } from "../values/document_types.js";
import { type ArrayMatchingOption, arrayMatchingOf, checkBound, encodeFilter, sortPaths } from "../values/filters.js";
import { encodeStrict, RawJson } from "../values/json.js";
import type { WriterSchema } from "../zod/writer_schema.js";
import type { CollectionRef, DocumentKey, KeyResolver } from "./addresses.js";
import { checkVersion, type Document, type Version } from "./entities.js";
import { isLostCursor, query, type QueryResult, RERUNS_MAX } from "./queries.js";
import { RowIterator } from "./row_iterator.js";

/** The option of `updateWhere` and `deleteWhere` that lifts their limit of a million documents. */
export interface BatchesOption {
  /** Whether a large write commits batch by batch. A failure then leaves the earlier batches written. */
  readonly inBatches?: boolean;
}

/** Options of `findOne`. */
export interface FindOneOptions<T> extends ArrayMatchingOption {
  /** The fields to sort by, such as `"-created"`, `["city", "-age"]` or `{ age: -1 }`. `_key` breaks ties. */
  readonly sort?: SortOrder<T> | undefined;
  /** The number of matches to leave out first. Unlike `after`, it takes time for each. */
  readonly skip?: number | undefined;
}

/** Option of `find` and `findOne` that includes, excludes or slices fields. */
export interface ProjectionOption<T> {
  /** Such as `{ password: 0, log: { $slice: -5 } }`. */
  readonly fields: ProjectionMapping<T>;
}

/** Options of `find`. */
export interface FindOptions<T> extends FindOneOptions<T> {
  /** The page size, up to 10,000. Default: all matches. */
  readonly limit?: number | undefined;
  /** The `nextCursor` of the previous page, which had the same filter and sort. */
  readonly after?: string | null | undefined;
}

/** Option of `find` and `findOne` that selects fields. */
export interface FieldsOption<P> {
  /** The paths to return besides `_key`. */
  readonly fields: readonly P[];
}

/** The changes of `update`, and its conditions. */
export interface DocumentUpdate<T> extends UpdateOperators<T> {
  /** Throw PreconditionFailedError unless the document has this version. */
  readonly ifMatch?: Version;
  /** Create the document if it does not exist. */
  readonly upsert?: boolean;
  /** Values to store only if `upsert` creates the document. */
  readonly setOnInsert?: FieldValues<T>;
}

/** The changes of one document in `updateMany`. */
export type KeyedUpdate<T> = Omit<DocumentUpdate<T>, "ifMatch" | "upsert">;

/** The argument of `updateMany`: `[key, changes]` pairs, which may repeat a key, or an object of changes by key. */
export type Updates<T> = Iterable<readonly [DocumentKey, KeyedUpdate<T>]> | Readonly<Record<string, KeyedUpdate<T>>>;

/** The pagination state of a `find`. */
export interface PageInfo {
  /** Pass it as `after` to get the next page. Null on the last page. */
  readonly nextCursor: string | null;
  /** The query's warnings. */
  readonly warnings: readonly QueryWarning[];
}

/** The result of `find`: an array of documents with a cursor to the next page. */
export type DocumentPage<T> = T[] & PageInfo;

/** A read or a write. Its user data is already encoded, because the caller may change that while it is queued. */
export interface DocumentRequest {
  readonly kind: "read" | "write";
  readonly body: Readonly<Record<string, unknown>>;
  /** The unresolved keys of its updates. */
  readonly keys: readonly DocumentKey[];
  /** Takes the result. In a transaction, what it throws discards the writes of the request. */
  readonly accept?: ((result: QueryResult) => void) | undefined;
}

/** The type of a handle, whose writer schema is derived on the first write. */
export interface Writer {
  readonly writerSchema: WriterSchema | undefined;
}

/** Sends the requests of one collection. */
export interface DocumentExecutor {
  /** The call options that it supports for each kind of request. */
  readonly optionNames: Readonly<Record<DocumentRequest["kind"], readonly string[]>>;
  execute(request: DocumentRequest, options: InvokeOptions): Promise<QueryResult>;
}

const SEEN_KEYS_MAX = 1_000_000;
const OPERATORS = ["set", "unset", "inc", "min", "max", "push", "addToSet", "pull"];

/** Builds the requests of one collection, and unpacks their results. */
export class DocumentQueries {
  readonly #collection: CollectionRef;
  readonly #executor: DocumentExecutor;
  readonly #writer: Writer;

  constructor(collection: CollectionRef, writer: Writer, executor: DocumentExecutor) {
    this.#writer = writer;
    this.#collection = collection;
    this.#executor = executor;
  }

  async find(filter: unknown, options: object): Promise<DocumentPage<Document>> {
    const { sort, fields, skip, limit, after } = this.#check("read", options, [
      "sort",
      "fields",
      "skip",
      "limit",
      "after",
    ]);
    const body = { op: "find", filter: this.#filter(filter), ...shapeOf(sort, fields, skip), limit, after };
    const { results, next = null, warnings } = await this.#execute("read", body, options);
    logWarnings(warnings);
    // Non-enumerable, so that a page compares equal to a plain array.
    return Object.defineProperties(results, {
      nextCursor: { value: next },
      warnings: { value: warnings },
    }) as DocumentPage<Document>;
  }

  async findOne(filter: unknown, options: object): Promise<Document | null> {
    const { sort, fields, skip } = this.#check("read", options, ["sort", "fields", "skip"]);
    const body = { op: "find_one", filter: this.#filter(filter), ...shapeOf(sort, fields, skip) };
    return firstRow(await this.#execute("read", body, options)) as Document | null;
  }

  async count(filter: unknown, options: object): Promise<number> {
    this.#check("read", options, []);
    return firstRow(await this.#execute("read", { op: "count", filter: this.#filter(filter) }, options)) as number;
  }

  /** `ifMatch` and `upsert` are accepted beside the operators, as in the Python SDK, or among the options. */
  async update<R>(key: DocumentKey, changes: object, options: object, decode: (stored: Document) => R): Promise<R> {
    checkOptionNames(changes, [...OPERATORS, "setOnInsert", "ifMatch", "upsert"]);
    const { ifMatch, upsert } = bindOptions(
      changes as Document,
      omitUndefined(this.#check("write", options, ["ifMatch", "upsert"])),
    );
    const body = {
      op: "update",
      ...this.#changes(changes),
      if_match: ifMatch === undefined ? undefined : checkVersion(ifMatch, "ifMatch", 0),
      upsert,
      writer_schema: this.#writer.writerSchema,
    };
    let updated: R | undefined;
    await this.#execute("write", body, options, [key], (result) => (updated = decode(firstRow(result) as Document)));
    return updated as R;
  }

  async updateMany(updates: readonly (readonly [DocumentKey, object])[], given: object): Promise<number> {
    const { upsert, ...options } = this.#check("write", given, ["upsert"]);
    const encoded = updates.map(([, changes]) =>
      this.#changes(checkOptionNames(changes, [...OPERATORS, "setOnInsert"])),
    );
    if (encoded.length === 0) {
      return 0;
    }
    const pull = encoded.find((each) => each.pull !== undefined)?.pull;
    const items = encoded.map(({ changes }) => ({ changes }));
    const body = { op: "update_many", items, pull, upsert, writer_schema: this.#writer.writerSchema };
    const keys = updates.map(([key]) => key);
    return firstRow(await this.#execute("write", body, options, keys)) as number;
  }

  async updateWhere(filter: unknown, changes: object, given: BatchesOption): Promise<number> {
    const { inBatches, ...options } = this.#check("write", given, ["inBatches"]);
    const body = {
      op: "update_where",
      filter: this.#filter(filter),
      ...this.#changes(checkOptionNames(changes, OPERATORS)),
      in_batches: inBatches,
      writer_schema: this.#writer.writerSchema,
    };
    return firstRow(await this.#execute("write", body, options)) as number;
  }

  async deleteWhere(filter: unknown, given: BatchesOption): Promise<number> {
    const { inBatches, ...options } = this.#check("write", given, ["inBatches"]);
    const body = { op: "delete_where", filter: this.#filter(filter), in_batches: inBatches };
    return firstRow(await this.#execute("write", body, options)) as number;
  }

  #check(kind: DocumentRequest["kind"], options: object, names: readonly string[]): Document {
    return checkOptionNames(options as Document, [...names, "arrayMatching", ...this.#executor.optionNames[kind]]);
  }

  #filter(filter: unknown): RawJson {
    if (!isObject(filter)) {
      throw invalidArgument("filter", "an object", filter);
    }
    return encodeFilter(filter);
  }

  #changes(changes: object): { changes: RawJson; pull: RawJson | undefined } {
    const { set, unset, inc, min, max, push, pull: pulled, addToSet, setOnInsert } = changes as Document;
    const pull = pulled === undefined || pulled === null ? undefined : encodeFilter(pulled);
    Object.values({ ...(min as Document), ...(max as Document) }).forEach(checkBound);
    const operators = { set, unset, inc, min, max, push, pull, add_to_set: addToSet, set_on_insert: setOnInsert };
    return { changes: new RawJson(encodeStrict(omitUndefined(operators))), pull };
  }

  #execute(
    kind: DocumentRequest["kind"],
    { pull, ...fields }: Document & { filter?: RawJson; pull?: RawJson | undefined },
    { arrayMatching, ...options }: ArrayMatchingOption,
    keys: readonly DocumentKey[] = [],
    accept?: DocumentRequest["accept"],
  ): Promise<QueryResult> {
    const { namespace, name: collection } = this.#collection;
    const matching = arrayMatchingOf(arrayMatching, (fields.filter ?? pull) !== undefined);
    const present = Object.entries<unknown>({ ...fields, array_matching: matching }).filter(
      ([, value]) => value !== undefined && value !== null,
    );
    return this.#executor.execute(
      { kind, keys, accept, body: { namespace, collection, ...Object.fromEntries(present) } },
      options,
    );
  }
}

/** The body of a request, with its keys resolved. */
export function requestBody({ body, keys }: DocumentRequest, locate: KeyResolver): Document {
  const names = keys.map(locate).map(({ name, urn }) => name ?? urn.uuid);
  const updates = body["items"] as readonly Document[] | undefined;
  if (updates !== undefined) {
    return { ...body, items: updates.map((update, at) => ({ key: names[at], ...update })) };
  }
  return names.length === 0 ? body : { ...body, key: names[0] };
}

/** Runs a request outside a transaction, and fetches all of its rows. */
export async function executeRequest(
  core: ClientCore,
  request: DocumentRequest,
  locate: KeyResolver,
  options: InvokeOptions,
): Promise<QueryResult> {
  if ("writer_schema" in request.body && core.router.needsTopology) {
    const { timeoutMs, signal } = limitsOf(core, options);
    await core.topology.load(Math.min(timeoutMs, TOPOLOGY_TIMEOUT_MS), signal);
  }
  const body = forCluster(core, requestBody(request, locate));
  // A filter may scan for long, so like a query it is exempt from the attempt timeout.
  const call = request.keys.length === 0 ? { query: "" } : {};
  const send = (began: number): Promise<CallReply> => {
    if (request.kind === "write") {
      const outlastsTimeout = request.keys.length === 0 && hasDefaultTimeout(core, options);
      return invokeRaw(core, "writeDocuments", options, { body }, { ...call, outlastsTimeout });
    }
    return sendRead(core, body, options, began);
  };
  const result = await query(core, "", {}, options, send, request.kind === "read");
  try {
    request.accept?.(result);
  } catch (error) {
    throw afterWrite(error, result.writeId, true);
  }
  return result;
}

/** Leaves out the writer schema while a node would refuse it. */
export function forCluster(core: ClientCore, body: Document): Document {
  return core.router.lacksWriterSchemas ? omitUndefined({ ...body, writer_schema: undefined }) : body;
}

/** Iterates over the matches of a filter. If the cursor is lost, it starts again and skips the keys already seen. */
export async function* streamDocuments(
  core: ClientCore,
  { namespace, name }: CollectionRef,
  filter: unknown,
  sort: unknown,
  options: ReadOptions,
): AsyncGenerator<Document> {
  const body = {
    op: "find",
    namespace,
    collection: name,
    filter: encodeFilter(filter),
    sort: sortPaths(sort),
    array_matching: "elements",
  };
  // A second run would read another snapshot.
  let mayRerun = !core.options.read.withOverrides(options).isSnapshot;
  const seen = new Set<unknown>();
  for (let reruns = 0; ; reruns++) {
    const rows = new RowIterator<Document>(core, "", {}, options, { send: () => sendRead(core, body, options) });
    try {
      for await (const row of rows) {
        if (!seen.has(row["_key"])) {
          mayRerun &&= seen.add(row["_key"]).size <= SEEN_KEYS_MAX;
          reruns = 0;
          yield row;
        }
      }
      logWarnings(rows.warnings);
      return;
    } catch (error) {
      if (!(mayRerun && rows.stats !== null && isLostCursor(error) && reruns < RERUNS_MAX)) {
        throw error;
      }
    }
  }
}

function sendRead(
  core: ClientCore,
  body: Document,
  options: InvokeOptions,
  began = core.runtime.clock(),
): Promise<CallReply> {
  const { read, headers } = sessionRead(core, options);
  const parts = { body: { ...body, consistency: read.consistency, max_lag_ms: read.maxLagMs } };
  return invokeRaw(core, "readDocuments", options, parts, { query: "", began, headers, anyReplica: read.anyReplica });
}

/** The only row of a result, or null. Warnings are logged, since the return value cannot carry them. */
function firstRow({ results, warnings }: QueryResult): unknown {
  logWarnings(warnings);
  return results[0] ?? null;
}

/** Logs the warnings of a statement that the application did not write. */
export function logWarnings(warnings: readonly QueryWarning[]): void {
  for (const { message } of warnings) {
    warn(message);
  }
}

function shapeOf(sort: unknown, fields: unknown, skip: unknown): Document {
  const selected = isObject(fields) ? { projection: structuredClone(fields) } : { fields: toList(fields) };
  return { sort: sortPaths(sort), skip: skip === 0 ? undefined : skip, ...selected };
}

function toList(value: unknown): unknown[] | undefined {
  return value === undefined || value === null ? undefined : [value].flat();
}
