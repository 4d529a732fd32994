// The op `db` of the feature `typed`: calls on a database and its handles, with the two models of the protocol.

import { createRequire } from "node:module";
import { operators } from "./documents.mjs";

const require = createRequire(new URL("../../../clients/javascript/package.json", import.meta.url));
let models;

/** Loaded on first use, because most cases need no zod. */
function declareModels(themis) {
  const { z } = require("zod");
  const _key = z.string().optional();
  return {
    summary: z.object({ _key, title: z.string(), credits: z.int() }),
    ticket: z.object({
      _key,
      title: z.string(),
      status: z.enum(["OPEN", "CLOSED"]).default("OPEN"),
      credits: z.int().default(100),
      hours: z.number().default(0),
      note: z.string().default(""),
      tags: z.array(z.string()).default([]),
      lines: z.array(z.object({ sku: z.string(), n: z.int().default(1) })).default([]),
      number: z.int().optional(),
      price: z.instanceof(themis.ExactNumber).optional(),
      opened: z.date().optional(),
      address: z.object({ city: z.string(), floor: z.int().default(1) }).optional(),
    }),
  };
}

/** Converts between the JSON of the protocol and the objects of one model, or of none. */
export class Model {
  #themis;

  constructor(themis, name) {
    this.#themis = themis;
    this.type = name && (models ??= declareModels(themis))[name];
  }

  build(data) {
    if (this.type === undefined) return data;
    const { price, opened, ...fields } = Object.fromEntries(Object.entries(data).filter(([, value]) => value !== null));
    return {
      ...fields,
      ...(price && { price: new this.#themis.ExactNumber(price) }),
      ...(opened && { opened: new Date(opened) }),
    };
  }

  /** The declared fields. Parsing throws, which is a crash, if one does not have its type. */
  show = (document) => {
    if (document === null || document === undefined || this.type === undefined) {
      return document?._rev === undefined ? document : { ...document, _rev: undefined };
    }
    const { price, opened, ...fields } = this.type.parse(document);
    return { ...fields, price: price?.toString(), opened: opened?.toISOString() };
  };
}

async function collect(items) {
  const all = [];
  for await (const item of items) all.push(item);
  return all;
}

function callHandle(handle, model, args, options) {
  const { key, data, filter, changes, upsert } = args;
  const receipt = ({ key: written, writeId, undoable, document }) => ({
    key: written,
    write_id: writeId,
    undoable,
    document: model.show(document),
  });
  const sorted = (documents) => documents.toSorted((a, b) => (a._key < b._key ? -1 : 1)).map(model.show);
  const mapped = (members, convert) => Object.entries(members).map(([name, value]) => [name, convert(value)]);
  return {
    get: () => handle.get(key, options).then(model.show),
    find: () => handle.find(filter, options).then(sorted),
    iterate: () => collect(handle.iterate(filter, options)).then(sorted),
    count: () => handle.count(filter, options),
    insert: () => handle.insert(model.build(data), { ...options, returnDocument: args.return_document }).then(receipt),
    put: () => handle.put(key, model.build(data), options).then(receipt),
    async rewrite() {
      const read = await handle.get(key);
      const fields = Object.fromEntries(Object.keys(data).map((name) => [name, undefined]));
      return receipt(await handle.put(key, { ...read, ...fields, ...model.build(data) }, options));
    },
    patch: () => handle.patch(key, changes, options).then(receipt),
    put_many: () => handle.putMany(mapped(args.items, (item) => model.build(item)), options),
    update: () => handle.update(key, operators(changes), { ...options, upsert }).then(model.show),
    update_many: () => handle.updateMany(mapped(args.updates, operators), { ...options, upsert }),
    update_where: () => handle.updateWhere(filter, operators(changes), options),
    delete_where: () => handle.deleteWhere(filter, options),
    delete: () => handle.delete(key, options),
    delete_many: () => handle.deleteMany(args.keys, options),
    truncate: () => handle.truncate(options).then(() => null),
    rename: async () => (await handle.rename(args.new_name, options)).count(),
  }[args.method]();
}

/** Calls a method of a database, or of a transaction. */
function callMethod(context, db, args, options) {
  const { method, collection, query, owner } = args;
  const model = new Model(context.themis, args.model);
  const { type } = model;
  const ofDatabase = {
    query: async () => (await db.query(query, {}, { ...options, type })).map(model.show),
    sql: async () => (await db.sql(query, [], { ...options, type })).map(model.show),
    next_value: () => db.nextValue(args.name, options),
    transaction: () =>
      db.transaction(async (tx) => {
        const values = [];
        for (const step of args.steps) values.push((await callMethod(context, tx, step, {})) ?? null);
        return values;
      }, options),
    async set_schema() {
      await db.admin.setSchema(collection, type, { ...options, primaryKey: args.primary_key, generated: args.generated });
      return null;
    },
    drop_collection: () => db.admin.dropCollection(collection, options).then(() => null),
    iterate_writes: async () =>
      (await collect(db.admin.iterateWrites({ ...options, collection }))).map((write) => write.write_id),
    async undo() {
      const { state, write_id } = await db.undo(args.write_id, { ...options, skipConflicts: args.skip_conflicts });
      return { state, write_id };
    },
  };
  if (method in ofDatabase) return ofDatabase[method]();
  const handle = owner ? db.collection(context.databaseOf(owner).collection(collection, type)) : db.collection(collection, type);
  return callHandle(handle, model, args, options);
}

/** Runs the op. `context` has the SDK as `themis`, and `databaseOf`, which takes the name of a client. */
export async function callDatabase(context, db, args, signal) {
  const options = { signal, timeout: args.timeout_ms };
  if (!args.on_write) return callMethod(context, db, args, options);
  const writes = [];
  const onWrite = ({ writeId, undoable }) => writes.push({ write_id: writeId, undoable });
  try {
    return { result: await callMethod(context, db, args, { ...options, onWrite }), writes };
  } catch (error) {
    throw Object.assign(error, { writes });
  }
}
