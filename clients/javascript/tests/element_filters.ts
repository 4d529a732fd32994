// Compiled by types.test.mjs, never run. It is a program of its own, because its declaration is global.

import type { CollectionHandle } from "../dist/esm/index.js";

declare module "../dist/esm/index.js" {
  interface FilterSettings {
    arrayMatching: "elements";
  }
}

interface Order {
  note: string;
  tags: string[];
  lines: { n: number }[];
  parent?: Order;
}
declare const orders: CollectionHandle<Order>;

await orders.find({ tags: "new", "lines.n": { $gt: 1 }, $nor: [{ note: /x/ }, { tags: { $in: [/y/], $size: 1 } }] });
await orders.findOne({}, { sort: { note: -1 }, skip: 1, fields: { "lines.n": 0, tags: { $slice: [1, 2] } } });
await orders.update("a", { pull: { lines: { n: { $lt: 1 } }, tags: /x/ } }, { arrayMatching: "elements" });
await orders.update("a", { push: { lines: { $each: [{ n: 1 }], $sort: { n: 1 }, $slice: -3 } } });
// @ts-expect-error: wrong element type
await orders.find({ tags: 1 });
// @ts-expect-error: unknown field of an element
await orders.find({ "lines.m": 1 });
