// The ops of the feature `documents`, on a collection inside or outside a transaction.

export function operators({ add_to_set: addToSet, set_on_insert: setOnInsert, ...changes } = {}) {
  return { ...changes, addToSet, setOnInsert };
}

/** For each op: a function of the handle, the op's arguments and the call options. */
export const DOCUMENT_OPS = {
  async find(handle, { filter, sort, skip, limit, fields, after }, options) {
    const items = await handle.find(filter, { sort, skip, limit, fields, after, ...options });
    return { items, next: items.nextCursor };
  },
  find_one: (handle, { filter, sort, skip, fields }, options) =>
    handle.findOne(filter, { sort, skip, fields, ...options }),
  count: (handle, { filter }, options) =>
    handle.count(filter, options),
  update: (handle, { uuid, changes, if_match: ifMatch, upsert }, options) =>
    handle.update(uuid, { ...operators(changes), ...(ifMatch !== undefined && { ifMatch }), upsert }, options),
  update_many: (handle, { updates, upsert }, options) =>
    handle.updateMany(Object.entries(updates).map(([key, changes]) => [key, operators(changes)]), { ...options, upsert }),
  update_where: (handle, { filter, changes, in_batches: inBatches }, options) =>
    handle.updateWhere(filter, operators(changes), { ...options, inBatches }),
  delete_where: (handle, { filter, in_batches: inBatches }, options) =>
    handle.deleteWhere(filter, { ...options, inBatches }),
};
