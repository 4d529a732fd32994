// `node javascript_sdk.mjs MODULE URL`: executes calls with the JavaScript SDK. __init__.py has the protocol.

import { createInterface } from "node:readline";

const END = "-- end of the answer --";
const RENAMED = { top_k: "k", start: "from" };

const [module, url] = process.argv.slice(2);
const { connect } = await import(module);
const connection = connect(url, { timeout: 600_000 });

const camelCase = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

/** Spells a call as this SDK does, before it is timed. */
function translate({ collection, method, args, options }) {
  const named = Object.entries(options).map(([name, value]) => [RENAMED[name] ?? camelCase(name), value]);
  const rest = named.length > 0 ? [Object.fromEntries(named)] : [];
  return {
    collection,
    method: camelCase(method),
    args: method === "transaction" ? args.map(translate) : [...args, ...rest],
  };
}

async function collect(iterable, convert = (item) => item) {
  const items = [];
  for await (const item of iterable) {
    items.push(convert(item));
  }
  return items;
}

async function executeAll(db, calls) {
  const answers = [];
  for (const call of calls) {
    answers.push(await execute(db, call));
  }
  return answers;
}

async function execute(db, { collection, method, args }) {
  const target = collection === null ? db : db.collection(collection);
  switch (method) {
    case "transaction":
      return db.transaction((transaction) => executeAll(transaction, args));
    case "iterate":
    case "stream":
      return collect(target[method](...args));
    case "changes":
      return collect(target.changes(...args), ({ key, document }) => ({ key, document }));
    case "explain":
      return (await target.explain(...args)).text;
    default:
      return target[method](...args);
  }
}

const lines = createInterface(process.stdin)[Symbol.asyncIterator]();
for (let line = await lines.next(); !line.done; line = await lines.next()) {
  const { namespace, calls } = JSON.parse(line.value);
  const [db, translated] = [connection.withOptions({ namespace }), calls.map(translate)];
  console.log(END);
  await lines.next();
  const report = await executeAll(db, translated).then(
    (answers) => ({ answers }),
    (error) => ({ error: String(error) }),
  );
  console.log(END);
  await lines.next();
  console.log(`${JSON.stringify(report)}\n${END}`);
}
await connection.close();
