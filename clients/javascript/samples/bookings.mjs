// Book a court only if it is free: queries in a transaction are serializable, so nothing is booked twice.

import assert from "node:assert/strict";
import { connect } from "themis-js";

const db = connect({ namespace: "samples" });
const day = `day-${crypto.randomUUID().slice(0, 8)}`;

// With the index, bookings of different courts or days do not conflict.
await db.collection("bookings").createIndex(["day", "court"]);

async function book(tx) {
  const slot = { court: 3, day };
  const taken = await tx.query("FOR b IN bookings FILTER b.court == @court && b.day == @day RETURN 1", slot);
  if (taken.length > 0) return false;
  await tx.query("INSERT {court: @court, day: @day} INTO bookings", slot);
  return true;
}

const booked = await Promise.all(Array.from({ length: 5 }, () => db.transaction(book)));
assert.equal(booked.filter(Boolean).length, 1);

// Both queries read one snapshot, whatever is booked meanwhile.
async function report(tx) {
  const courts = await tx.query("FOR b IN bookings FILTER b.day == @day RETURN b.court", { day });
  const [total] = await tx.query("RETURN LENGTH(bookings)");
  return `courts booked on ${day}: ${courts}; bookings in all: ${total}`;
}

console.log(await db.transaction(report, { readOnly: true }));
await db.close();
