import { expect, test } from "vitest";
import { ownershipOf } from "./ownership";

const LOW = { shard_id: "low", token_ranges: [{ start: "0000000000000000", end: "3fffffffffffffff" }], key_count: 3 };
const HIGH = { shard_id: "high", token_ranges: [{ start: "4000000000000000", end: "ffffffffffffffff" }], key_count: 1 };
const NEW = { shard_id: "new", token_ranges: [], key_count: 0 };

test("shares of keys and entities, also of a shard without keys", () => {
  expect([...ownershipOf([LOW, HIGH, NEW]).values()]).toMatchObject([
    { keyShare: 0.25, entities: 3, entityShare: 0.75 },
    { keyShare: 0.75, entities: 1, entityShare: 0.25 },
    { keyShare: 0, entities: 0, entityShare: 0 },
  ]);
});

test("there is no share of a total that is unknown or zero", () => {
  const owned = ownershipOf([LOW, { ...HIGH, key_count: 0, key_count_known: false }]);
  expect(owned.get("low")).toMatchObject({ entities: 3, entityShare: undefined });
  expect(owned.get("high")).toMatchObject({ entities: undefined, entityShare: undefined });
  expect(ownershipOf([NEW]).get("new")).toMatchObject({ entityShare: undefined });
});
