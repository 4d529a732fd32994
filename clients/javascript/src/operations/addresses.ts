/**
 * Resolves the ways to address an entity.
 *
 * Within a collection a *key* suffices: its name (`alice`), its UUID, its AQL id (`users/alice`), or its URN. Elsewhere
 * an *address* is needed: a URN or an id. An id lacks the model, so the collection's model is fetched once and cached
 * until a server reports a mismatch.
 */

import type { Model } from "../_generated/models.js";
import { isCollection } from "../_generated/shapes.js";
import { InvalidNameError, ModelMismatchError, NotFoundError } from "../base/errors.js";
import { checkName } from "../base/validation.js";
import { invoke, limitsOf } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { CallOptions } from "../core/options.js";
import { keyOf, looksLikeUuid } from "../keys/names.js";
import { Urn, urnFactory } from "../keys/urn.js";

/** An entity's URN, and its name if the caller addressed it by one. */
export interface Address {
  readonly urn: Urn;
  readonly name: string | null;
}

/** Resolves a key or an address. Throws InvalidUrnError, or InvalidNameError for a name. */
export type KeyResolver = (key: DocumentKey) => Address;

/** A key within a collection: a name, a UUID, an id, a URN or a primary key value. An integer means its digits. */
export type DocumentKey = string | number | bigint | Urn;

/** A reference to a collection. */
export interface CollectionRef {
  /** The model with which its first write creates it. By default that depends on the write. */
  readonly model: Model | undefined;
  readonly namespace: string;
  readonly name: string;
}

/** The model of a collection that is created by its first write. */
export const DEFAULT_MODEL = "document";
const MODELS_MAX = 4096;
const URN_START = /^urn:themis:/i;

/** Returns the key resolver of a collection. Throws InvalidUrnError if the collection name is invalid. */
export function keyResolver(model: string, namespace: string, collection: string): KeyResolver {
  const make = urnFactory(model, namespace, collection);
  const idPrefix = `${collection}/`;
  return (input) => {
    const key = typeof input === "bigint" || Number.isSafeInteger(input) ? String(input) : input;
    if (isUrn(key)) {
      const urn = asUrn(key);
      if (!urn.equals(make(urn.uuid))) {
        throw new InvalidNameError(`${String(urn)} is not in ${model} ${namespace}/${collection}`);
      }
      return { urn, name: null };
    }
    const text = typeof key === "string" && key.startsWith(idPrefix) ? key.slice(idPrefix.length) : (key as string);
    // For a malformed UUID, the URN parser reports the position of the error.
    if (typeof text !== "string" || looksLikeUuid(text)) {
      return { urn: make(text), name: null };
    }
    const { uuid, name } = keyOf(text);
    return { urn: make(uuid), name };
  };
}

/** Resolves an address and runs an operation on it. */
export async function withAddress<T, O extends CallOptions>(
  core: ClientCore,
  address: string | Urn,
  options: O,
  run: (address: Address, options: O) => Promise<T>,
): Promise<T> {
  const collection = collectionOf(address);
  if (collection === null) {
    return run({ urn: asUrn(address), name: null }, options);
  }
  const began = core.runtime.clock();
  const known = core.models.get(cacheKey(core.options.namespace, collection));
  if (known !== undefined) {
    try {
      return await run(keyResolver(known, core.options.namespace, collection)(address), options);
    } catch (error) {
      if (!(error instanceof ModelMismatchError)) {
        throw error;
      }
      // The collection was dropped and recreated with another model.
    }
  }
  const locate = keyResolver(
    (await modelOf(core, collection, options, began)) ?? DEFAULT_MODEL,
    core.options.namespace,
    collection,
  );
  const remaining = limitsOf(core, options).timeoutMs - (core.runtime.clock() - began);
  return run(locate(address), { ...options, timeout: Math.max(remaining, 1) });
}

/** Fetches the models of the collections in these addresses, and returns a resolver for them. */
export async function addressResolver(
  core: ClientCore,
  addresses: readonly DocumentKey[],
  options: CallOptions,
): Promise<KeyResolver> {
  const began = core.runtime.clock();
  const keys = new Map<string, KeyResolver>();
  for (const collection of new Set(addresses.map(tryCollectionOf))) {
    if (collection !== null) {
      const model = (await modelOf(core, collection, options, began)) ?? DEFAULT_MODEL;
      keys.set(collection, keyResolver(model, core.options.namespace, collection));
    }
  }
  return (address) => {
    const locate = keys.get(collectionOf(address) ?? "");
    return locate === undefined ? { urn: asUrn(address), name: null } : locate(address);
  };
}

/** The model of a collection of any namespace, from the cache if it is there; null if it is missing. */
export async function findModel(
  core: ClientCore,
  namespace: string,
  collection: string,
  options: CallOptions,
): Promise<string | null> {
  return (
    core.models.get(cacheKey(namespace, collection)) ??
    modelOf(core, collection, options, core.runtime.clock(), namespace)
  );
}

function cacheKey(namespace: string, collection: string): string {
  return `${namespace}/${collection}`;
}

/** Fetches a collection's model; null if the collection does not exist. */
async function modelOf(
  core: ClientCore,
  collection: string,
  options: CallOptions,
  began: number,
  namespace = core.options.namespace,
): Promise<string | null> {
  try {
    const path = { namespace, collection };
    const { model } = await invoke(core, "getCollection", isCollection, options, { path }, { began });
    if (core.models.size >= MODELS_MAX) {
      core.models.clear();
    }
    core.models.set(cacheKey(namespace, collection), model);
    return model;
  } catch (error) {
    if (error instanceof NotFoundError) {
      return null;
    }
    throw error;
  }
}

/** The collection of an id, or null for a URN. Throws ConfigurationError for an invalid name. */
function collectionOf(address: DocumentKey): string | null {
  if (typeof address !== "string" || isUrn(address) || !address.includes("/")) {
    return null;
  }
  return checkName(address.slice(0, address.indexOf("/")), "collection");
}

function tryCollectionOf(address: DocumentKey): string | null {
  try {
    return collectionOf(address);
  } catch {
    // Reported later as the failure of this item.
    return null;
  }
}

/** Whether a key has the form of a URN. It may still be invalid. */
export function isUrn(key: unknown): boolean {
  // Not `instanceof`: another copy of this package may have made it (ESM and CommonJS in one program).
  return typeof key === "string" ? URN_START.test(key) : typeof (key as Partial<Urn> | null)?.quoted === "function";
}

function asUrn(urn: unknown): Urn {
  return urn instanceof Urn ? urn : Urn.parse(String(urn));
}
