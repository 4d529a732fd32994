/** What one attempt at a transaction knows of its collections: their models and primary keys. */

import type { CollectionSchema } from "../_generated/models.js";
import { ModelMismatchError } from "../base/errors.js";
import type { ClientCore } from "../core/core.js";
import type { CallOptions } from "../core/options.js";
import { type CollectionRef, DEFAULT_MODEL, findModel } from "../operations/addresses.js";
import { generateKey, primaryKeyOf, primaryKeySchema } from "../operations/primary_keys.js";
import type { WriterSchema } from "../zod/writer_schema.js";

/** Looks up each collection once. */
export class TransactionCatalog {
  readonly #core: ClientCore;
  readonly #options: CallOptions;
  /** Null for a missing collection. */
  readonly #models = new Map<string, Promise<string | null>>();
  /** The models with which the commit creates missing collections. */
  readonly #newModels = new Map<string, string>();
  readonly #missing: CollectionRef[] = [];
  readonly #schemas = new Map<string, CollectionSchema | null>();

  constructor(core: ClientCore, options: CallOptions) {
    this.#core = core;
    this.#options = options;
  }

  /** The model that a collection has, or will have. */
  async model(collection: CollectionRef): Promise<string> {
    return (await this.#storedModel(collection)) ?? this.#newModel(collection) ?? DEFAULT_MODEL;
  }

  /** The model that was chosen for a collection, if it is missing. */
  async modelToCreate(collection: CollectionRef): Promise<string | undefined> {
    return (await this.#storedModel(collection)) === null ? this.#newModel(collection) : undefined;
  }

  /** Makes a missing collection one of edges, if `adopt` agrees. Only the first call for a collection counts. */
  async preferGraph(collection: CollectionRef, adopt: (model: string) => boolean): Promise<void> {
    if ((await this.#storedModel(collection)) === null && this.#newModel(collection) === undefined) {
      this.#newModels.set(labelOf(collection), adopt("graph") ? "graph" : DEFAULT_MODEL);
    }
  }

  /** The primary key of an encoded document; null if it has none. */
  async primaryKey(collection: CollectionRef, document: string, writer?: WriterSchema): Promise<string | null> {
    let schema = this.#schemas.get(labelOf(collection));
    if (schema === undefined) {
      schema = await primaryKeySchema(this.#core, collection, this.#options);
      this.#schemas.set(labelOf(collection), schema);
    }
    return schema === null ? null : primaryKeyOf(document, schema, writer);
  }

  /** A new key for a row that `primaryKey` has found incomplete; null unless its schema generates the rest. */
  async generatedKey(collection: CollectionRef, document: string, writer?: WriterSchema): Promise<string | null> {
    const schema = this.#schemas.get(labelOf(collection)) ?? null;
    return schema && generateKey(this.#core, collection, document, schema, writer, this.#options);
  }

  /** Clears the client's cache if an error shows that a collection was recreated with another model. */
  recordError(error: unknown): void {
    if (error instanceof ModelMismatchError) {
      this.#core.models.clear();
    }
  }

  /** Whether a collection that was missing has been created since, possibly with another model than was assumed. */
  async isStale(): Promise<boolean> {
    // If a lookup fails, the error that has led to it is more useful.
    const models = await Promise.all(this.#missing.map((collection) => this.#lookUp(collection).catch(() => null)));
    return models.some((model) => model !== null);
  }

  #newModel(collection: CollectionRef): string | undefined {
    return this.#newModels.get(labelOf(collection)) ?? collection.model;
  }

  #storedModel(collection: CollectionRef): Promise<string | null> {
    const model = this.#models.get(labelOf(collection)) ?? this.#lookUp(collection);
    this.#models.set(labelOf(collection), model);
    return model;
  }

  async #lookUp(collection: CollectionRef): Promise<string | null> {
    const model = await findModel(this.#core, collection.namespace, collection.name, this.#options);
    if (model === null) {
      this.#missing.push(collection);
    }
    return model;
  }
}

function labelOf({ namespace, name }: CollectionRef): string {
  return `${namespace}/${name}`;
}
