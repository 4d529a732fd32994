/** The import jobs of this window. They run on the node, so they survive navigation and reloads. */

import { type Api, call } from "@/api/call";
import { orNull } from "@/api/errors";
import { currentRights } from "@/api/rights";
import { isObject } from "@/values/json";
import { persistedStore } from "@/ui/persistedStore";

export type Settings = Api["ImportSettings"];

export interface Job {
  import_id: string;
  namespace: string;
  collection: string;
  /** The collection on whose page it was begun, if any. */
  into?: string;
  options: Settings;
  /** Its latest load. Of a staged one, nothing stays unless all does. */
  load?: { id: string; collection: string; staged: boolean };
}

/** A smaller file is written about as fast. */
const STAGED_BYTES_MIN = 1 << 20;

type Origin = Pick<Job, "namespace" | "into">;

const useJobs = persistedStore<{ jobs: Job[] }>("imports", "window", { jobs: [] });
const isFrom = (origin: Origin) => (job: Job) => job.namespace === origin.namespace && job.into === origin.into;

/** Each page that offers an import has its own, so that no file is aimed at another page's target. */
export const useJob = (origin: Origin): Job | undefined => useJobs(({ jobs }) => jobs.find(isFrom(origin)));

export function setJob(origin: Origin, job: Job | undefined): void {
  useJobs.setState(({ jobs }) => ({ jobs: [...jobs.filter((one) => !isFrom(origin)(one)), ...(job ? [job] : [])] }));
}

async function base64(blob: Blob): Promise<string> {
  return btoa(Array.from(new Uint8Array(await blob.arrayBuffer()), (byte) => String.fromCharCode(byte)).join(""));
}

export async function forget(import_id: string): Promise<void> {
  await orNull(call("delete", "/imports/{import_id}", { path: { import_id } }), "import_not_found");
}

/** Uploads a file in parts, and starts its preview. */
export async function upload(file: File, progress: (share: number) => void, signal: AbortSignal): Promise<string> {
  if (file.size === 0) throw new Error(`${file.name} is empty.`);
  const { import_id, parts, part_bytes } = await call("post", "/imports", {
    body: { file_name: file.name, size: file.size },
  });
  const path = { import_id };
  try {
    for (let part = 0; part < parts; part++) {
      const data = await base64(file.slice(part * part_bytes, (part + 1) * part_bytes));
      await call("post", "/imports/{import_id}/parts", { path, body: { part, data }, signal, deadlineMs: 60_000 });
      progress((part + 1) / parts);
    }
    await call("post", "/imports/{import_id}/preview", { path, body: {} });
    return import_id;
  } catch (error) {
    // Reports the original error; an abandoned import expires.
    forget(import_id).catch(console.warn);
    throw error;
  }
}

/** Starts the load. A large file for a new collection is staged, if the caller may. */
export async function startLoad(job: Job, size: number): Promise<Api["FileImport"]> {
  const { import_id, namespace, collection, options } = job;
  const start = async (staged: boolean) => {
    const started = await call("post", "/imports/{import_id}/start", {
      path: { import_id },
      body: { namespace, collection, options: staged ? { ...options, staged } : options },
    });
    setJob(job, { ...job, load: { id: crypto.randomUUID(), collection, staged } });
    return started;
  };
  const mayStage = size >= STAGED_BYTES_MIN && currentRights().manage(namespace);
  // The conflict says that the collection exists.
  const started = mayStage ? await orNull(start(true), "import_conflict") : null;
  return started ?? start(false);
}

/** Sets an option; an empty value removes it, so that the node detects it. */
export function withOption(options: Settings, name: string, value: unknown): Settings {
  const others = Object.entries(options).filter(([other]) => other !== name);
  const empty = value === "" || (Array.isArray(value) && value.length === 0);
  return Object.fromEntries(empty ? others : [...others, [name, value]]);
}

const STORING = ["key", "on_duplicate", "model", "edge_from", "edge_to", "table", "types"];

/** Removes the options that say how the file is read, so that the node detects its format again. */
export function withoutFormat(options: Settings): Settings {
  return Object.fromEntries(Object.entries(options).filter(([name]) => STORING.includes(name)));
}

/** Sets the option that resolves an ambiguity of the file. */
export function withChoice(options: Settings, { option, value }: Api["ImportChoice"]): Settings {
  if (option === "types" && isObject(value)) return withOption(options, option, { ...options.types, ...value });
  if (option === "nulls" && Array.isArray(value))
    return withOption(options, option, [...(options.nulls ?? []), ...(value as string[])]);
  return withOption(options, option, value);
}

export async function allRejects(import_id: string, cursor?: string): Promise<Api["RejectedRow"][]> {
  const page = await call("get", "/imports/{import_id}/rejects", {
    path: { import_id },
    query: { limit: 1000, cursor },
  });
  return page.cursor ? [...page.items, ...(await allRejects(import_id, page.cursor))] : page.items;
}
