/**
 * Resolves the ways to address an entity.
 *
 * Within a collection a *key* suffices: its name (`alice`), its uuid, its AQL id (`users/alice`), or its URN. Elsewhere
 * an
 * *address* is needed: a URN or an id. An id lacks the model, so the collection's model is fetched once and cached
 * until
 * a server reports a mismatch.
 */

import { isCollection } from "./_generated/shapes.js";
import { ask, limitsOf } from "./calls.js";
import type { Core } from "./core.js";
import { InvalidNameError, ModelMismatchError, NotFoundError } from "./errors.js";
import { keyOf, looksLikeUuid } from "./names.js";
import { type CallOptions, checkName } from "./options.js";
import { Urn, urnMaker } from "./urn.js";

/** An entity, and the name that its caller called it by; null if it was none. */
export interface Address {
  readonly urn: Urn;
  readonly name: string | null;
}

/** What a key or an address stands for; throws InvalidUrnError, of names InvalidNameError. */
export type Locate = (text: string | Urn) => Address;

// What the first write into a collection makes it, unless it says otherwise.
const MODEL_OF_NEW = "document";
const MODELS_MAX = 4096;
const URN_START = /^urn:themis:/i;

/** Reads the keys of one collection; throws InvalidUrnError at once when it cannot be one. */
export function keysOf(model: string, namespace: string, collection: string): Locate {
  const make = urnMaker(model, namespace, collection);
  const inside = `${collection}/`;
  return (key) => {
    if (isUrn(key)) {
      const urn = asUrn(key);
      if (!urn.equals(make(urn.uuid))) {
        throw new InvalidNameError(`${String(urn)} is not in ${model} ${namespace}/${collection}`);
      }
      return { urn, name: null };
    }
    const text = typeof key === "string" && key.startsWith(inside) ? key.slice(inside.length) : (key as string);
    // Of what was meant to be a uuid the URN says where it is not.
    if (typeof text !== "string" || looksLikeUuid(text)) {
      return { urn: make(text), name: null };
    }
    const { uuid, name } = keyOf(text);
    return { urn: make(uuid), name };
  };
}

/** Do something with the entity that an address stands for. */
export async function at<T, O extends CallOptions>(
  core: Core,
  address: string | Urn,
  options: O,
  run: (address: Address, options: O) => Promise<T>,
): Promise<T> {
  const collection = collectionOf(address);
  if (collection === null) {
    return run({ urn: asUrn(address), name: null }, options);
  }
  const began = core.world.clock();
  const known = core.models.get(collection);
  if (known !== undefined) {
    try {
      return await run(keysOf(known, core.options.namespace, collection)(address), options);
    } catch (error) {
      if (!(error instanceof ModelMismatchError)) {
        throw error;
      }
      // It was dropped, and made anew with another model.
    }
  }
  const locate = keysOf(await modelOf(core, collection, options, began), core.options.namespace, collection);
  const left = limitsOf(core, options).timeoutMs - (core.world.clock() - began);
  return run(locate(address), { ...options, timeout: Math.max(left, 1) });
}

/** Reads these addresses, once the models of the collections that ids name are known. */
export async function addressesOf(
  core: Core,
  addresses: readonly (string | Urn)[],
  options: CallOptions,
): Promise<Locate> {
  const began = core.world.clock();
  const keys = new Map<string, Locate>();
  for (const collection of new Set(addresses.map(collectionIn))) {
    if (collection !== null) {
      const model = await modelOf(core, collection, options, began);
      keys.set(collection, keysOf(model, core.options.namespace, collection));
    }
  }
  return (address) => {
    const locate = keys.get(collectionOf(address) ?? "");
    return locate === undefined ? { urn: asUrn(address), name: null } : locate(address);
  };
}

/** The model of a collection of any namespace, from the cache if it is there. */
export async function findModel(
  core: Core,
  namespace: string,
  collection: string,
  options: CallOptions,
): Promise<string> {
  return (
    core.models.get(cacheKey(core, namespace, collection)) ??
    modelOf(core, collection, options, core.world.clock(), namespace)
  );
}

function cacheKey(core: Core, namespace: string, collection: string): string {
  return namespace === core.options.namespace ? collection : `${namespace}/${collection}`;
}

/** The model of a collection; that of a new one, if there is none yet. */
async function modelOf(
  core: Core,
  collection: string,
  options: CallOptions,
  began: number,
  namespace = core.options.namespace,
): Promise<string> {
  try {
    const path = { namespace, collection };
    const { model } = await ask(core, "getCollection", isCollection, options, { path }, { began });
    if (core.models.size >= MODELS_MAX) {
      core.models.clear();
    }
    core.models.set(cacheKey(core, namespace, collection), model);
    return model;
  } catch (error) {
    if (error instanceof NotFoundError) {
      return MODEL_OF_NEW;
    }
    throw error;
  }
}

/** The collection that an id names, null for a URN; throws ConfigurationError for what cannot be one. */
function collectionOf(address: string | Urn): string | null {
  if (typeof address !== "string" || isUrn(address) || !address.includes("/")) {
    return null;
  }
  return checkName(address.slice(0, address.indexOf("/")), "collection");
}

function collectionIn(address: string | Urn): string | null {
  try {
    return collectionOf(address);
  } catch {
    // That item's own mistake, which it is told.
    return null;
  }
}

/** Whether a key is meant to be a URN, right or wrong. */
export function isUrn(key: unknown): boolean {
  // Not `instanceof`: another copy of this package may have made it (ESM and CommonJS in one program).
  return typeof key === "string" ? URN_START.test(key) : typeof (key as Partial<Urn> | null)?.quoted === "function";
}

function asUrn(urn: unknown): Urn {
  return urn instanceof Urn ? urn : Urn.parse(String(urn));
}
