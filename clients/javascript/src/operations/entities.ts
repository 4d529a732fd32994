/** Operations on one entity. */

import type { Document } from "../_generated/models.js";
import { type OperationId, OPERATIONS } from "../_generated/operations.js";
import { afterWrite, ConfigurationError, SchemaViolationError } from "../base/errors.js";
import { newUuid } from "../base/ids.js";
import { isObject } from "../base/shapes.js";
import { invalidArgument } from "../base/validation.js";
import { userOf } from "../core/acting.js";
import { decimalsIn, decodeReply, keyHeader, limitsOf, reportWrite, withQuery, writeOf } from "../core/calls.js";
import { type Call, type CallReply, type ClientCore, perform } from "../core/core.js";
import type {
  CallOptions,
  DataWriteOptions,
  OnWriteOption,
  ReadOptions,
  WriteInfo,
  WriteOptions,
} from "../core/options.js";
import { uuidOfKey } from "../keys/names.js";
import { keyHalves } from "../keys/placement.js";
import type { Urn } from "../keys/urn.js";
import { decodeUtf8 } from "../values/json.js";
import type { WriterSchema } from "../zod/writer_schema.js";
import type { Address, KeyResolver } from "./addresses.js";
import { asDuplicateKey, withName } from "./entity_errors.js";
import { storedFields, withKey } from "./system_attributes.js";

export type { Document };

/** A version, or the `_rev` of a query row, which is the version as a string. */
export type Version = number | string;

/** One version, several, or "*" for any. */
export type VersionMatch = Version | Iterable<Version>;

/** Returned by a conditional read if the version is unchanged. Compare with `===`. */
export const NOT_MODIFIED: unique symbol = Symbol.for("themis-js.NOT_MODIFIED");

/** The type of NOT_MODIFIED. */
export type NotModified = typeof NOT_MODIFIED;

/** A document with its metadata. */
export interface Entity<T = Document> {
  /** The entity's URN. */
  readonly urn: Urn;
  /** The version that was read. */
  readonly version: number;
  /** The document. */
  readonly doc: T;
  /** The name that it was stored under; null if it has none. */
  readonly name: string | null;
  /** The role of the serving replica: "leader", "follower" or "learner". Null if not reported. */
  readonly role: string | null;
  /** The maximum lag of that replica in milliseconds. Null if not reported. */
  readonly lagMs: number | null;
  /** The id of the serving node. Null if not reported. */
  readonly node: string | null;
}

/** The result of a successful write. */
export interface WriteResult extends Partial<WriteInfo> {
  /** The entity's URN. */
  readonly urn: Urn;
  /** The version assigned to the write or delete. */
  readonly version: number;
  /** Whether the write created the entity. Null for batch writes. */
  readonly created: boolean | null;
  /** Whether this result was replayed from an earlier request with the same idempotency key. */
  readonly replayed: boolean;
  /** The entity's name; absent if it was addressed by UUID. */
  readonly name?: string;
  /**
   * The stored document, if the put has asked for it.
   *
   * @internal
   */
  readonly document?: Document;
}

/** What a collection adds to a put. */
export interface PutExtras {
  readonly writerSchema?: WriterSchema | undefined;
  readonly returnDocument?: boolean | undefined;
}

/** Options of `getEntity`. */
export interface GetEntityOptions extends ReadOptions {
  /** Return NOT_MODIFIED if the entity has this version, or one of these. */
  readonly ifNoneMatch?: VersionMatch;
}

/** Options of `put`. */
export interface PutOptions extends DataWriteOptions {
  /** Throw PreconditionFailedError unless the entity has this version, or one of these. */
  readonly ifMatch?: VersionMatch;
  /** With "*", throw PreconditionFailedError if the entity exists. */
  readonly ifNoneMatch?: "*";
}

/** Options of `patch` and `delete`. */
export interface ChangeOptions extends DataWriteOptions {
  /** Throw PreconditionFailedError unless the entity has this version, or one of these. */
  readonly ifMatch?: VersionMatch;
}

/** The largest possible version. */
export const VERSION_MAX = Number.MAX_SAFE_INTEGER;

const ENTITY_PATH = OPERATIONS.getEntity.path.replace("{urn}", "");
const JSON_TYPE = "application/json";
const MERGE_PATCH_TYPE = "application/merge-patch+json";
const READ_EXPECTED: ReadonlySet<number> = new Set([304, 404]);
const DELETE_EXPECTED: ReadonlySet<number> = new Set([404]);
// On a retry, 412 means that an earlier attempt succeeded.
const INSERT_EXPECTED: ReadonlySet<number> = new Set([412]);
// A 404 of these codes means "no such entity"; any other (a wrong base path, a proxy) is an error.
const ABSENT_CODES: ReadonlySet<string> = new Set(["entity_not_found", "collection_not_found", "namespace_not_found"]);
const ETAG = /^"([1-9][0-9]{0,15})"$/;

/** Reads a document, or null if it does not exist. */
export async function get(core: ClientCore, urn: Urn, options: ReadOptions): Promise<Document | null> {
  const reply = await perform(core, readCall(core, "getEntity", urn, options, {}));
  return isAbsent(reply) ? null : documentOf(core, reply, urn);
}

/** The document with its version, NOT_MODIFIED, or null. */
export async function getEntity(
  core: ClientCore,
  urn: Urn,
  options: GetEntityOptions,
): Promise<Entity | NotModified | null> {
  const { ifNoneMatch } = options;
  const headers: Record<string, string> = {};
  if (ifNoneMatch !== undefined) {
    headers["If-None-Match"] = formatEtags(ifNoneMatch, "ifNoneMatch");
  }
  const reply = await perform(core, readCall(core, "getEntity", urn, options, headers));
  if (isAbsent(reply)) {
    return null;
  }
  const { response } = reply;
  if (response.status === 304) {
    if (ifNoneMatch === undefined) {
      throw reply.malformed("the request was not conditional");
    }
    return NOT_MODIFIED;
  }
  const lag = response.headers["themis-lag-ms"] ?? "";
  return {
    urn,
    version: versionOf(reply),
    doc: documentOf(core, reply, urn),
    name: nameOf(response.headers["themis-name"]),
    role: response.headers["themis-role"] ?? null,
    lagMs: /^\d{1,15}$/.test(lag) ? Number(lag) : null,
    node: response.headers["themis-node"] ?? null,
  };
}

/** The version and the JSON of a document by a strong read; 0 and null when there is no such entity. */
export async function getEncoded(
  core: ClientCore,
  urn: Urn,
  options: CallOptions,
): Promise<{ version: number; document: string | null; name?: string | null }> {
  const reply = await perform(core, readCall(core, "getEntity", urn, { ...options, consistency: "strong" }, {}));
  if (isAbsent(reply)) {
    return { version: 0, document: null };
  }
  // Throws for a malformed body.
  documentOf(core, reply, urn);
  return {
    version: versionOf(reply),
    document: decodeUtf8(reply.response.body),
    name: nameOf(reply.response.headers["themis-name"]),
  };
}

/** Checks whether an entity exists. */
export async function exists(core: ClientCore, urn: Urn, options: ReadOptions): Promise<boolean> {
  const reply = await perform(core, readCall(core, "headEntity", urn, options, {}));
  // A response to HEAD has its code only in a header, which a proxy may drop.
  return reply.response.status !== 404 || (reply.problemCode() !== "" && !isAbsent(reply));
}

/** Creates or replaces an entity. */
export async function put(
  core: ClientCore,
  { urn, name }: Address,
  json: string,
  options: PutOptions,
  extras: PutExtras = {},
): Promise<WriteResult> {
  const headers: Record<string, string> = {};
  addIfMatch(headers, options.ifMatch);
  if (options.ifNoneMatch !== undefined) {
    if ((options.ifNoneMatch as unknown) !== "*") {
      throw invalidArgument("ifNoneMatch", '"*" for a write', options.ifNoneMatch);
    }
    headers["If-None-Match"] = "*";
  }
  const reply = await perform(core, putCall(core, { urn, name }, headers, json, options, extras));
  return writeResultOf(core, reply, { urn, name }, reply.response.status === 201, options);
}

function putCall(
  core: ClientCore,
  { urn, name }: Address,
  headers: Record<string, string>,
  json: string,
  options: WriteOptions,
  { writerSchema, returnDocument }: PutExtras,
): Call {
  headers["Content-Type"] = JSON_TYPE;
  if (writerSchema !== undefined) {
    headers["Themis-Writer-Schema"] = writerSchema.text;
  }
  const call = writeCall(core, "putEntity", urn, headers, json, options);
  const query = name === null ? [] : [`name=${encodeURIComponent(name)}`];
  if (returnDocument === true) {
    query.push("return_document=true");
  }
  return { ...call, target: withQuery(call.target, query) };
}

/**
 * Creates an entity under a UUID, which is random or derived from the caller's idempotency key. If the collection has
 * a primary key, the server reports the key to use instead.
 */
export async function insert(
  core: ClientCore,
  locate: KeyResolver,
  json: string,
  options: DataWriteOptions,
  extras: PutExtras = {},
): Promise<WriteResult> {
  const { idempotencyKey: key } = options;
  const { urn } = locate(typeof key === "string" ? uuidOfKey(key, userOf(core.options.acting)) : newUuid());
  // The UUID is unique to this call, so a retry is safe even without an idempotency key.
  const call = {
    ...putCall(core, { urn, name: null }, { "If-None-Match": "*" }, json, options, extras),
    repeatable: true,
  };
  let reply: CallReply;
  try {
    reply = await perform(core, { ...call, expected: INSERT_EXPECTED });
  } catch (error) {
    const primaryKey = error instanceof SchemaViolationError ? error.problem["key"] : undefined;
    if (typeof primaryKey !== "string") {
      throw error;
    }
    return put(core, locate(primaryKey), json, { ...options, ifNoneMatch: "*" }, extras).catch((putError: unknown) => {
      throw asDuplicateKey(putError, urn.collection, primaryKey);
    });
  }
  if (reply.response.status === 412 && reply.attempts === 1) {
    throw reply.error();
  }
  if (reply.response.status !== 412) {
    return writeResultOf(core, reply, { urn, name: null }, true, options);
  }
  const result = { urn, version: Number(reply.error().problem["version"]), created: true, replayed: true };
  const read = (): Promise<Document | null> =>
    get(core, urn, { ...options, consistency: "strong" }).catch((error: unknown) => {
      throw afterWrite(error, undefined, true);
    });
  const document = extras.returnDocument === true ? await read() : null;
  return document === null ? result : { ...result, document };
}

/** Merge changes into an existing entity (RFC 7396). */
export async function patch(
  core: ClientCore,
  address: Address,
  json: string,
  options: ChangeOptions,
): Promise<WriteResult> {
  const headers: Record<string, string> = { "Content-Type": MERGE_PATCH_TYPE };
  addIfMatch(headers, options.ifMatch);
  const call = writeCall(core, "patchEntity", address.urn, headers, json, options);
  const reply = await perform(core, call).catch((error: unknown) => {
    throw withName(error, address);
  });
  return writeResultOf(core, reply, address, false, options);
}

/** Deletes an entity. Returns null if it did not exist. */
export async function remove(core: ClientCore, address: Address, options: ChangeOptions): Promise<WriteResult | null> {
  const headers: Record<string, string> = {};
  addIfMatch(headers, options.ifMatch);
  const call = { ...writeCall(core, "deleteEntity", address.urn, headers, "", options), expected: DELETE_EXPECTED };
  const reply = await perform(core, call);
  return isAbsent(reply) ? null : writeResultOf(core, reply, address, false, options);
}

/** Whether an error code means that the entity does not exist. */
export function isNotFoundCode(code: string): boolean {
  return ABSENT_CODES.has(code);
}

function readCall(
  core: ClientCore,
  operationId: OperationId,
  urn: Urn,
  options: ReadOptions,
  headers: Readonly<Record<string, string>>,
): Call {
  const read = core.options.read.withOverrides(options);
  return {
    operation: OPERATIONS[operationId],
    target: withQuery(ENTITY_PATH + urn.quoted(), read.parameters),
    ...limitsOf(core, options),
    headers,
    hash: keyHalves(urn.uuid),
    namespace: urn.namespace,
    expected: READ_EXPECTED,
    read,
    oneEntity: true,
  };
}

function writeCall(
  core: ClientCore,
  operationId: OperationId,
  urn: Urn,
  headers: Readonly<Record<string, string>>,
  body: string,
  options: WriteOptions,
): Call {
  const key = keyHeader(core, options.idempotencyKey);
  return {
    operation: OPERATIONS[operationId],
    target: ENTITY_PATH + urn.quoted(),
    ...limitsOf(core, options),
    headers: { ...headers, ...key },
    body,
    hash: keyHalves(urn.uuid),
    namespace: urn.namespace,
    oneEntity: true,
    repeatable: "Idempotency-Key" in key,
  };
}

/** Whether the response reports a missing entity. Throws for any other 404. */
function isAbsent(reply: CallReply): boolean {
  if (reply.response.status !== 404) {
    return false;
  }
  if (!ABSENT_CODES.has(reply.problemCode())) {
    throw reply.error();
  }
  return true;
}

/** Parse a strong entity tag into a version. Returns null if it is malformed. */
export function parseEtag(text: string): number | null {
  const version = Number(ETAG.exec(text)?.[1] ?? 0);
  return version > 0 && version <= VERSION_MAX ? version : null;
}

/** Format versions for If-Match or If-None-Match. `what` names the option in a ConfigurationError. */
export function formatEtags(match: VersionMatch, what: string): string {
  if (match === "*") {
    return "*";
  }
  const isList = typeof match === "object" && Symbol.iterator in Object(match);
  const versions = (isList ? [...match] : [match]).map((version) => checkVersion(version, what, 1));
  if (versions.length === 0) {
    throw new ConfigurationError(`${what} must contain at least one version`);
  }
  return versions.map((version) => `"${String(version)}"`).join(", ");
}

/** Converts a version or a `_rev` to a number. A `minimum` of 0 allows "must not exist". */
export function checkVersion(value: unknown, what: string, minimum: 0 | 1): number {
  const version = typeof value === "string" ? parseEtag(`"${value}"`) : value;
  if (typeof version !== "number" || !Number.isSafeInteger(version) || version < minimum) {
    throw invalidArgument(what, `a version or a _rev${minimum === 0 ? ', or 0 for "must not exist"' : ""}`, value);
  }
  return version;
}

/** Decodes the Themis-Name header; null if it is absent. */
function nameOf(header: string | undefined): string | null {
  try {
    return header === undefined ? null : decodeURIComponent(header);
  } catch {
    // Malformed percent-encoding.
    return null;
  }
}

function isVersion(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 1;
}

function addIfMatch(headers: Record<string, string>, ifMatch: VersionMatch | undefined): void {
  if (ifMatch !== undefined) {
    headers["If-Match"] = formatEtags(ifMatch, "ifMatch");
  }
}

function versionIfAny(reply: CallReply): number | null {
  // A proxy that compresses makes a tag weak; it is the same version.
  return parseEtag((reply.response.headers["etag"] ?? "").replace(/^W\//, ""));
}

function versionOf(reply: CallReply): number {
  const version = versionIfAny(reply);
  if (version === null) {
    throw reply.malformed("its ETag is not a valid version");
  }
  return version;
}

function documentOf(core: ClientCore, reply: CallReply, urn: Urn): Document {
  const document = decodeReply(core, reply, isObject, "JSON object", decimalsIn(core, null));
  return withKey(document, nameOf(reply.response.headers["themis-name"]) ?? urn.uuid, versionIfAny(reply) ?? 0);
}

function writeResultOf(
  core: ClientCore,
  reply: CallReply,
  { urn, name }: Address,
  created: boolean,
  options: OnWriteOption,
): WriteResult {
  const write = writeOf(reply);
  reportWrite(options, write);
  const { version, document } = decodeReply(core, reply, isWritten, "write result");
  const replayed = reply.response.headers["idempotency-replayed"] === "true";
  const result = { urn, version, created, replayed, ...(name !== null && { name }), ...write };
  return isObject(document)
    ? { ...result, document: withKey(storedFields(document) as Document, name ?? urn.uuid, version) }
    : result;
}

function isWritten(body: unknown): body is { version: number; document?: unknown } {
  return isObject(body) && isVersion(body["version"]);
}
