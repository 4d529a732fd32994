// The adapter of themis-js for `themis-conformance`: conformance/PROTOCOL.md over stdin and stdout.
//
// Loads the package from THEMIS_JS (a path or module name), or else from the build in clients/javascript. With --fetch
// it uses the browser transport.

import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import * as wire from "./wire.mjs";
import { DOCUMENT_OPS } from "./documents.mjs";
import { occupyThreadPool } from "./thread_pool.mjs";
import { transaction } from "./transactions.mjs";
import { callDatabase, Model } from "./typed.mjs";
import { applyVector } from "./vectors.mjs";

const given = process.env.THEMIS_JS;
const built = new URL("../../../clients/javascript/dist/esm/index.js", import.meta.url).href;
const themis = await import(given === undefined ? built : given.startsWith("/") ? pathToFileURL(given).href : given);

const usesFetch = process.argv.includes("--fetch");

const FEATURES = [
  "vectors",
  "entities",
  "batches",
  "iterate",
  "changes",
  "catalogue",
  "cluster",
  "cancel",
  "hooks",
  "packing",
  "tokens",
  "logins",
  "acting",
  ...(usesFetch ? [] : ["tls"]),
  "administration",
  "replicas",
  "sessions",
  "names",
  "indexes",
  "placement",
  "detached_queries",
  "jobs",
  "schema_changes",
  "undo",
  "scripts",
  "sql",
  "concurrency",
  "draining_close",
  "version_check",
  "many_shards",
  "change_images",
  "search",
  "text_search",
  "points",
  "schemas",
  "graphs",
  "queries",
  "console",
  "files",
  "transactions",
  "documents",
  "typed",
];

/** The adapter does not understand a command or one of its members. */
class UnsupportedCommand extends Error {}

const poolReleases = new Map();
const clients = new Map(); // name -> {client, db, events}
const iterators = new Map(); // name -> {iterator, shape}
const running = new Map(); // command id -> AbortController

const READ = ["namespace", "consistency", "max_lag_ms", "timeout_ms"];
const WRITE = ["namespace", "idempotency_key", "timeout_ms"];
const NAMESPACED = ["namespace", "timeout_ms"];
const CHANGE = ["options", "idempotency_key", "timeout_ms"];

// For each op: its positional arguments and its allowed options.
const OPS = {
  get: { by: "entity", options: READ },
  get_entity: { by: "entity", options: [...READ, "if_none_match"] },
  exists: { by: "entity", options: READ },
  put: {
    by: "entity",
    first: ["data"],
    options: [...WRITE, "if_match", "if_none_match"],
  },
  patch: { by: "entity", first: ["changes"], options: [...WRITE, "if_match"] },
  delete: { by: "entity", options: [...WRITE, "if_match"] },
  insert: { first: ["model", "collection", "data"], options: WRITE },
  running_queries: { options: ["timeout_ms"] },
  slow_queries: { options: ["timeout_ms"] },
  query_language: { options: ["timeout_ms"] },
  stop_query: { first: ["query_id"], options: ["timeout_ms"] },
  start_query: { first: ["query"], options: [...WRITE, "params", "max_runtime_ms", "fail_on_warning"] },
  query_status: { first: ["query_id"], options: ["timeout_ms"] },
  query_rows: { first: ["query_id"], options: ["timeout_ms"] },
  detached_queries: { options: ["timeout_ms"] },
  start_schema_change: { options: [...WRITE, "collections"] },
  commit_schema_change: { first: ["change_id"], options: [...WRITE, "collections"] },
  get_schema_change: { first: ["change_id"], options: [...NAMESPACED, "max_wait_ms"] },
  list_schema_changes: { options: NAMESPACED },
  list_writes: { options: [...NAMESPACED, "collection", "min_documents", "limit"] },
  erase_history: { first: ["collection", "key"], options: NAMESPACED },
  undo_write: { first: ["write_id"], options: [...WRITE, "dry_run", "skip_conflicts"] },
  revert_writes: { options: [...WRITE, "before", "collections", "where", "dry_run"] },
  copy_from_history: { first: ["new_name"], options: [...WRITE, "before", "collection", "where"] },
  get_undo: { first: ["job_id"], options: [...NAMESPACED, "max_wait_ms"] },
  list_jobs: { options: ["timeout_ms"] },
  get_job: { first: ["job_id"], options: ["timeout_ms"] },
  pause_job: { first: ["job_id"], options: ["timeout_ms"] },
  resume_job: { first: ["job_id"], options: ["timeout_ms"] },
  cancel_job: { first: ["job_id"], options: ["timeout_ms"] },
  batch_get: { by: "batch", options: READ },
  batch_put: { by: "batch", options: WRITE },
  batch_delete: { by: "batch", options: WRITE },
  create_namespace: { first: ["name"], options: [...CHANGE, "placement"] },
  set_placement: { first: ["name", "placement"], options: ["wait", "timeout_ms"] },
  get_placement: { first: ["name"], options: ["timeout_ms"] },
  cancel_conversion: { first: ["name"], options: ["timeout_ms"] },
  alter_namespace: { first: ["name"], options: CHANGE },
  get_namespace: { first: ["name"], options: ["timeout_ms"] },
  list_namespaces: { options: ["timeout_ms"] },
  drop_namespace: {
    first: ["name"],
    options: ["force", "idempotency_key", "timeout_ms"],
  },
  create_collection: {
    first: ["name", "model"],
    options: [...CHANGE, "namespace", "exist_ok"],
  },
  alter_collection: { first: ["name"], options: [...CHANGE, "namespace"] },
  get_collection: { first: ["name"], options: NAMESPACED },
  list_collections: { options: NAMESPACED },
  drop_collection: { first: ["name"], options: WRITE },
  truncate_collection: { first: ["name"], options: WRITE },
  rename_collection: { first: ["name", "new_name"], options: WRITE },
  next_value: { first: ["name"], options: WRITE },
  count_collection: { first: ["name"], options: READ },
  create_index: {
    first: ["collection", "fields"],
    options: [
      ...WRITE,
      "name",
      "type",
      "sparse",
      "unique",
      "expire_after_s",
      "dimensions",
      "analyzer",
      "scope",
      "where",
      "expressions",
      "wait",
    ],
  },
  vector_search: {
    first: ["embedding"],
    options: [
      ...NAMESPACED,
      "k",
      "filter",
      "collection",
      "metric",
      "text",
      "text_attribute",
      "text_attributes",
      "analyzer",
    ],
  },
  search: {
    first: ["collection", "query"],
    options: [
      ...NAMESPACED,
      ...["fields", "analyzer", "operator", "typos", "prefix", "synonyms", "stop_words", "filter", "array_matching"],
      ...["facets", "facet_limit", "highlight", "group_by", "sort", "projection", "limit", "offset"],
      ...["vector", "vector_field", "vector_weight", "metric", "min_similarity", "candidates"],
    ],
  },
  get_index: { first: ["collection", "index"], options: NAMESPACED },
  list_indexes: { first: ["collection"], options: NAMESPACED },
  set_schema: {
    first: ["collection", "schema"],
    options: [...WRITE, "primary_key", "checks", "generated", "foreign_keys"],
  },
  create_graph: { first: ["name", "edge_definitions"], options: [...WRITE, "integrity"] },
  get_schema: { first: ["collection"], options: NAMESPACED },
  drop_schema: { first: ["collection"], options: WRITE },
  drop_index: { first: ["collection", "index"], options: WRITE },
  verify_index: { first: ["collection", "index"], options: NAMESPACED },
  sample_fields: { first: ["collection"], options: [...NAMESPACED, "sample"] },
  save_query: { first: ["name"], options: [...WRITE, "query", "title", "params", "view"] },
  list_saved_queries: { options: NAMESPACED },
  drop_saved_query: { first: ["name"], options: WRITE },
  admin_history: { options: ["minutes", "timeout_ms"] },
  create_export: { options: [...NAMESPACED, "query", "format"] },
  create_import: { options: ["file_name", "size", "timeout_ms"] },
  send_import_part: { first: ["import_id"], options: ["part", "data", "timeout_ms"] },
  start_import: { first: ["import_id"], options: [...NAMESPACED, "collection", "key", "dates"] },
  get_import: { first: ["import_id"], options: ["max_wait_ms", "timeout_ms"] },
  preview_import: { first: ["import_id"], options: ["timeout_ms"] },
  cancel_import: { first: ["import_id"], options: ["timeout_ms"] },
  delete_import: { first: ["import_id"], options: ["timeout_ms"] },
  list_import_rejects: { first: ["import_id"], options: ["timeout_ms"] },
  append_points: { first: ["collection", "points"], options: [...NAMESPACED, "tags"] },
  query_points: {
    first: ["collection"],
    options: [...NAMESPACED, "tags", "from", "to", "fields", "every", "aggregates", "fill", "by", "zone"],
  },
  topology: { options: ["timeout_ms"] },
  health: { options: ["endpoint", "timeout_ms"] },
  version: { options: ["timeout_ms"] },
  metrics: { options: ["timeout_ms"] },
  admin_topology: { options: ["timeout_ms"] },
  admin_metrics: { options: ["node_id", "timeout_ms"] },
  admin_status: { options: ["timeout_ms"] },
  admin_nodes: { options: ["timeout_ms"] },
  admin_node: { first: ["node_id"], options: ["timeout_ms"] },
  admin_remove_node: { first: ["node_id"], options: ["force", "timeout_ms"] },
  admin_drain_node: { first: ["node_id"], options: ["timeout_ms"] },
  admin_undrain_node: { first: ["node_id"], options: ["timeout_ms"] },
  admin_shards: { options: ["timeout_ms"] },
  admin_shard: { first: ["shard_id"], options: ["timeout_ms"] },
  admin_transfer_leader: {
    first: ["shard_id"],
    options: ["target", "timeout_ms"],
  },
  admin_replace_replica: {
    first: ["shard_id", "source"],
    options: ["target", "force", "timeout_ms"],
  },
  admin_set_replicas: { first: ["replicas"], options: ["timeout_ms"] },
  admin_join_tokens: { options: ["timeout_ms"] },
  admin_create_join_token: { options: ["ttl_s", "description", "timeout_ms"] },
  who_am_i: { options: ["timeout_ms"] },
  create_user: { options: ["name", "password", "timeout_ms"] },
  set_password: { first: ["user"], options: ["password", "timeout_ms"] },
  grant_role: { first: ["user", "role"], options: ["namespace", "act_as", "timeout_ms"] },
  revoke_role: { first: ["user", "role"], options: ["namespace", "act_as", "timeout_ms"] },
  set_role: { first: ["role"], options: ["collections", "timeout_ms"] },
  create_token: { options: ["user", "timeout_ms"] },
  list_tokens: { options: ["user", "timeout_ms"] },
  revoke_token: { first: ["token_id"], options: ["timeout_ms"] },
  admin_revoke_join_token: { first: ["token_id"], options: ["timeout_ms"] },
};

const camel = (name) => name.replace(/_([a-z])/g, (_, letter) => letter.toUpperCase());

/** Converts command fields to SDK options. Both use milliseconds. */
function optionsOf(members, allowed, what) {
  const options = {};
  for (const [name, value] of Object.entries(members)) {
    if (!allowed.includes(name)) {
      throw new UnsupportedCommand(`${what} with ${name}`);
    }
    if (name === "options") {
      Object.assign(options, optionsOf(value ?? {}, Object.keys(value ?? {}), what));
    } else if (value !== null) {
      options[name === "timeout_ms" ? "timeout" : camel(name)] = value;
    }
  }
  return options;
}

/** Maps an op to an SDK method and its arguments. */
function bind(op, args = {}) {
  const rule = OPS[op];
  if (rule === undefined) {
    throw new UnsupportedCommand(`the op ${op}`);
  }
  let method = camel(op);
  let first = rule.first ?? [];
  const rest = { ...args };
  if (rule.by === "entity") {
    method += "urn" in args ? "ByUrn" : "";
    first = [...("urn" in args ? ["urn"] : ["model", "collection", "uuid"]), ...first];
  } else if (rule.by === "batch") {
    method += "model" in args ? "" : "ByUrn";
    const items = op === "batch_get" ? ("model" in args ? "uuids" : "urns") : "items";
    first = [...("model" in args ? ["model", "collection"] : []), items];
    if (op === "batch_put") {
      rest.items = args.items.map(([name, data, ifMatch]) => [name, data, ifMatch ?? undefined]);
    } else if (op === "batch_delete") {
      rest.items = args.items.map(([name, ifMatch]) => [name, ifMatch ?? undefined]);
    }
  }
  const positional = first.map((name) => {
    if (!(name in rest)) {
      throw new UnsupportedCommand(`${op} without ${name}`);
    }
    const value = rest[name];
    delete rest[name];
    return value;
  });
  return { method, positional, options: optionsOf(rest, rule.options, op) };
}

function createClient({ client: name, mode, options: settings }) {
  if (mode !== undefined && mode !== "async") {
    throw new UnsupportedCommand(`the mode ${mode}`);
  }
  if (settings.acting_as !== undefined) {
    const { client, roles, user, attributes } = settings.acting_as;
    const original = clients.get(client);
    const db = original.db?.actingAs(roles, { ...attributes, user });
    clients.set(name, { ...original, db, client: db?.client ?? original.client.actingAs(roles, { ...attributes, user }) });
    return;
  }
  const events = [];
  const options = { hooks: [] };
  if (usesFetch) options.transport = new themis.FetchTransport();
  for (const [member, value] of Object.entries(settings)) {
    switch (member) {
      case "endpoints":
      case "namespace":
      case "user_agent":
      case "max_retries":
      case "retry_budget":
      case "idempotency_keys":
      case "parallel":
      case "pool_size":
      case "consistency":
      case "max_lag_ms":
      case "datacenter":
      case "rack":
      case "sessions":
      case "user":
      case "password":
      case "token":
        options[camel(member)] = value;
        break;
      case "timeout_ms":
      case "connect_timeout_ms":
      case "refresh_interval_ms":
        options[camel(member.replace(/_ms$/, ""))] = value;
        break;
      case "token_sequence": {
        const left = [...value];
        options.token = () => Promise.resolve(left.length > 1 ? left.shift() : left[0]);
        break;
      }
      case "retry":
      case "tls":
        options[member] = Object.fromEntries(Object.entries(value).map(([key, part]) => [camel(key), part]));
        break;
      case "database":
        break;
      case "record_hooks":
        if (value) options.hooks.push(wire.recorder(events));
        break;
      case "failing_hooks":
        if (value) options.hooks.push(wire.failingHooks);
        break;
      default:
        throw new UnsupportedCommand(`the option ${member}`);
    }
  }
  const { endpoints, maxRetries, ...rest } = options;
  const retry = maxRetries === undefined ? rest.retry : { retriesMax: maxRetries, ...rest.retry };
  const db = settings.database ? themis.connect(endpoints, { ...rest, retry }) : undefined;
  clients.set(name, { client: db?.client ?? new themis.ThemisClient(options), db, events });
}

function iterate({ client, iterator: name, args }) {
  const { collection, include_docs: includeDocs, ...rest } = args;
  const options = optionsOf(rest, [...READ, "page_size", "cursor"], "iterate");
  if (includeDocs !== undefined) {
    options.include = includeDocs ? "doc" : "version";
  }
  const iterator = clients.get(client).client.iterate(collection, options);
  iterators.set(name, { iterator, shape: (found) => ({ item: wire.entity(found) }) });
  return { cursor: iterator.cursor };
}

async function changes({ client, iterator: name, args }) {
  const { collection, model: modelName, ...rest } = args;
  const options = optionsOf(rest, ["since", "types", "key_prefix", "filter", "follow"], "changes");
  const { db } = clients.get(client);
  if (db !== undefined) {
    const { type, show } = new Model(themis, modelName);
    const shape = ({ type, key, document, before = null, position }) => ({
      item: { type, key, document: show(document), before: show(before), position },
    });
    iterators.set(name, { iterator: await db.collection(collection, type).changes(options).open(), shape, isTyped: true });
    return {};
  }
  const iterator = await clients.get(client).client.changes(collection, options).open();
  const shape = ({ urn, before, transactionSize, endsTransaction, ...change }) => ({
    item: {
      ...change,
      urn: urn.toString(),
      ...(endsTransaction !== undefined && { before }),
      transaction_size: transactionSize,
      ends_transaction: endsTransaction,
    },
  });
  iterators.set(name, { iterator, shape });
  return {};
}

/** The text, parameters and SDK options of a query command. */
function queryArguments({ query, params = {}, options = {}, timeout_ms: timeout }) {
  const given = Object.entries(options).map(([name, value]) => [camel(name), value]);
  return [query, params, { ...Object.fromEntries(given), ...(timeout === undefined ? {} : { timeout }) }];
}

/** Fetches all rows, following the cursor that the SDK returns with batchSize. */
async function allRows(client, text, params, options) {
  const rows = [];
  let page = {};
  do {
    page = await client.query(text, params, { ...options, cursor: page.cursor });
    rows.push(...page.results);
  } while (page.cursor !== undefined);
  return { rows, warnings: page.warnings, stats: page.stats };
}

async function call(id, { client: name, op, args }) {
  const { client } = clients.get(name);
  switch (op) {
    // These send no request.
    case "session_token":
      return { token: client.sessionToken };
    case "merge_session":
      client.mergeSession(args.token);
      return null;
    case "forget_session":
      client.forgetSession();
      return null;
  }
  const controller = new AbortController();
  running.set(id, controller);
  try {
    if (op === "db") {
      const databaseOf = (owner) => clients.get(owner).db;
      return await callDatabase({ themis, databaseOf }, databaseOf(name), args, controller.signal);
    }
    if (op === "transaction") {
      return await transaction(client, args, controller.signal);
    }
    if (op in DOCUMENT_OPS) {
      const { collection, namespace, consistency, max_lag_ms: maxLagMs, timeout_ms: timeout } = args;
      const options = {
        consistency,
        maxLagMs,
        timeout,
        idempotencyKey: args.idempotency_key,
        signal: controller.signal,
      };
      return await DOCUMENT_OPS[op](client.collection(collection, { namespace }), args, options);
    }
    if (op === "run_script" || op === "sql") {
      const [text, params, options] = queryArguments(args);
      const found = await client[camel(op)](text, params, { ...options, signal: controller.signal });
      return { rows: found.results, warnings: found.warnings, stats: found.stats };
    }
    if (op === "query" || op === "explain") {
      const [text, params, options] = queryArguments(args);
      const signalled = { ...options, signal: controller.signal };
      return await (op === "query"
        ? allRows(client, text, params, signalled)
        : client.explain(text, params, signalled));
    }
    const { method, positional, options } = bind(op, args);
    const value = await client[method](...positional, {
      ...options,
      signal: controller.signal,
    });
    return wire.shape(themis, op, value);
  } finally {
    running.delete(id);
  }
}

async function execute(id, command) {
  switch (command.do) {
    case "hello":
      return {
        protocol: 1,
        sdk: "themis-js",
        version: themis.VERSION,
        language: `Node ${process.versions.node}`,
        modes: ["async"],
        features: FEATURES,
      };
    case "vector":
      return applyVector(themis, command);
    case "createClient":
      if (command.options.busy_thread_pool) poolReleases.set(command.client, occupyThreadPool());
      delete command.options.busy_thread_pool;
      createClient(command);
      return {};
    case "call":
      return call(id, command);
    case "iterate":
      return iterate(command);
    case "changes":
      return changes(command);
    case "stream": {
      const iterator = clients.get(command.client).client.stream(...queryArguments(command.args));
      iterators.set(command.iterator, { iterator, shape: (row) => ({ row }) });
      return {};
    }
    case "next": {
      const { iterator, shape } = iterators.get(command.iterator);
      const { done, value } = await iterator.next();
      return done ? { end: true } : shape(value);
    }
    case "closeIterator": {
      const { iterator, isTyped } = iterators.get(command.iterator);
      await iterator.return();
      return { cursor: isTyped ? iterator.position : iterator.cursor };
    }
    case "cancel":
      running.get(command.call)?.abort();
      return {};
    case "events":
      return { events: clients.get(command.client).events.splice(0) };
    case "closeClient":
      // Keep the entry: some cases call a closed client.
      await clients.get(command.client).client.close();
      await poolReleases.get(command.client)?.();
      poolReleases.delete(command.client);
      return {};
    default:
      throw new UnsupportedCommand(`the command ${command.do}`);
  }
}

function reply(id, result) {
  process.stdout.write(`${JSON.stringify({ id, ...wire.encode(result) })}\n`);
}

for await (const line of createInterface({
  input: process.stdin,
  crlfDelay: Infinity,
})) {
  const command = JSON.parse(line);
  execute(command.id, wire.decode(command)).then(
    (value) => reply(command.id, { value }),
    (error) => {
      if (error instanceof UnsupportedCommand) {
        reply(command.id, { unsupported: error.message });
      } else {
        reply(command.id, { error: wire.describe(themis, error) });
      }
    },
  );
}
await Promise.allSettled([...clients.values()].map(({ client }) => client.close()));
// The runner has disconnected, so do not wait for pending calls.
process.exit(0);
