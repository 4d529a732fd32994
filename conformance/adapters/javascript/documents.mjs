// The ops of the feature `documents`, on a plain or a transactional collection handle.

function operators({ add_to_set: addToSet, set_on_insert: setOnInsert, ...changes } = {}) {
  return { ...changes, addToSet, setOnInsert };
}

/** For each op: a function of the handle, the op's arguments and the call options. */
export const DOCUMENT_OPS = {
  async find(handle, { filter, sort, skip, limit, fields, after, array_matching: arrayMatching }, options) {
    const items = await handle.find(filter, { sort, skip, limit, fields, after, arrayMatching, ...options });
    return { items, next: items.nextCursor };
  },
  find_one: (handle, { filter, sort, skip, fields, array_matching: arrayMatching }, options) =>
    handle.findOne(filter, { sort, skip, fields, arrayMatching, ...options }),
  count: (handle, { filter, array_matching: arrayMatching }, options) =>
    handle.count(filter, { arrayMatching, ...options }),
  update: (handle, { uuid, changes, if_match: ifMatch, upsert }, options) =>
    handle.update(uuid, { ...operators(changes), ifMatch, upsert }, options),
  update_where: (handle, { filter, changes, array_matching: arrayMatching }, options) =>
    handle.updateWhere(filter, operators(changes), { arrayMatching, ...options }),
  delete_where: (handle, { filter, array_matching: arrayMatching }, options) =>
    handle.deleteWhere(filter, { arrayMatching, ...options }),
};
