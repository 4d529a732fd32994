// `node callers.mjs MODULE URL...`: see test_sdk_histories.py.

import { json } from "node:stream/consumers";

const [module, ...endpoints] = process.argv.slice(2);
const { ThemisClient, ThemisError } = await import(module);
const db = new ThemisClient({ endpoints });
let clock = 0;

async function caller(plan) {
  for (const step of plan) {
    Object.assign(step, { invoked: clock++, outcome: "ok" });
    try {
      const result = await (step.kind === "write"
        ? db.put("document", "registers", step.key, { v: step.argument })
        : db.getEntity("document", "registers", step.key));
      Object.assign(step, { version: result?.version, value: result?.doc?.v });
    } catch (error) {
      if (!(error instanceof ThemisError)) throw error;
      step.outcome = "unknown";
    }
    console.log(JSON.stringify({ ...step, completed: clock++ }));
  }
}

await Promise.all((await json(process.stdin)).map(caller));
await db.close();
