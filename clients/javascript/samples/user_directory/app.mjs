// A user directory on Hono: sequences, a unique index, keyset pagination, atomic updates and a transaction.

import { Hono } from "hono";
import { HTTPException } from "hono/http-exception";
import { validator } from "hono/validator";
import { BadRequestError, EntityNotFoundError, UniqueViolationError } from "themis-js";
import { z } from "zod";

const Profile = z.strictObject({
  name: z.string().min(1),
  email: z.email(),
  age: z.int().min(0),
  phone: z.string().nullish(),
});
const ProfileChanges = Profile.partial().refine((changes) => Object.keys(changes).length > 0, "nothing to change");
const User = Profile.extend({ id: z.int(), created: z.date(), logins: z.int(), credits: z.int() });
const Search = z.object({
  minAge: z.coerce.number().default(0),
  limit: z.coerce.number().int().min(1).max(100).default(20),
  after: z.string().optional(),
});
const Transfer = z.strictObject({ from: z.int(), to: z.int(), amount: z.int().positive() });

const INITIAL_CREDITS = 100;
const USER_PATH = "/users/:id{[0-9]{1,15}}";

const valid = (target, schema) => validator(target, (value) => schema.parse(value));

/** Creates the collection and its indexes if necessary, and returns the application. */
export async function createApp(db) {
  const users = db.collection("users", User);
  await users.createIndex("email", { unique: true });
  await users.createIndex("id");

  const app = new Hono();

  app.post("/users", valid("json", Profile), async (c) => {
    const id = await db.nextValue("users");
    const user = { ...c.req.valid("json"), id, created: new Date(), logins: 0, credits: INITIAL_CREDITS };
    const { key, rev } = await users.put(id, user);
    return c.json({ _key: key, _rev: rev, ...user }, 201);
  });

  app.get("/users", valid("query", Search), async (c) => {
    const { minAge, limit, after } = c.req.valid("query");
    const page = await users.find({ age: { $gte: minAge } }, { sort: "-id", limit, after });
    return c.json({ users: page, next: page.nextCursor });
  });

  app.get(USER_PATH, async (c) => {
    const user = await users.get(c.req.param("id"));
    return user === null ? c.notFound() : c.json(user);
  });

  app.patch(USER_PATH, valid("json", ProfileChanges), async (c) => {
    return c.json(await users.update(c.req.param("id"), { set: c.req.valid("json") }));
  });

  app.post(`${USER_PATH}/logins`, async (c) => {
    const { logins } = await users.update(c.req.param("id"), { inc: { logins: 1 } });
    return c.json({ logins });
  });

  app.delete(USER_PATH, async (c) => {
    return (await users.delete(c.req.param("id"))) ? c.body(null, 204) : c.notFound();
  });

  app.post("/transfers", valid("json", Transfer), async (c) => {
    const { from, to, amount } = c.req.valid("json");
    // Any error rolls both updates back.
    await db.transaction(async (tx) => {
      const accounts = tx.collection(users);
      const sender = await accounts.update(from, { inc: { credits: -amount } });
      if (sender.credits < 0) throw new HTTPException(409, { message: "insufficient credits" });
      await accounts.update(to, { inc: { credits: amount } });
    });
    return c.body(null, 204);
  });

  app.notFound((c) => c.json({ error: "not found" }, 404));
  app.onError((error, c) => {
    if (error instanceof EntityNotFoundError) return c.notFound();
    if (error instanceof UniqueViolationError) return c.json({ error: "this e-mail address is taken" }, 409);
    if (error instanceof BadRequestError) return c.json({ error: error.detail }, 400);
    if (error instanceof z.ZodError) return c.json({ error: z.prettifyError(error) }, 400);
    if (error instanceof HTTPException) return c.json({ error: error.message }, error.status);
    console.error(error);
    return c.json({ error: "internal error" }, 500);
  });

  return app;
}
