/** Real nodes, started and ended by the tree's own programs. */

import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

export const ROOT = resolve(import.meta.dirname, "../..");
export const PYTHON = join(ROOT, ".venv/bin/python");

export async function python(...words: string[]): Promise<string> {
  return (await promisify(execFile)(PYTHON, words, { cwd: ROOT })).stdout;
}

export class Cluster {
  /** For `ask`. */
  token?: string;

  constructor(
    readonly data: string,
    readonly port: number,
  ) {}

  /** A folder and free ports for one. */
  static async planned(): Promise<Cluster> {
    const port = await python("-c", "from tools import ports; print(ports.block())");
    return new Cluster(mkdtempSync(join(ROOT, ".cache/console-cluster-")), Number(port));
  }

  /** Nodes count from 1. */
  endpoint(node = 1): string {
    return `http://127.0.0.1:${this.port + node - 1}`;
  }

  /** As `./themis cluster`. */
  async do(verb: string, ...words: string[]): Promise<void> {
    await python("-m", "tools.cluster", verb, "--data", this.data, ...words);
  }

  async remove(): Promise<void> {
    await this.do("down");
    rmSync(this.data, { recursive: true });
  }

  /** A request past the page, as another user's. Texts in and out, so that no number is rounded. */
  async ask(method: string, path: string, body?: string | object): Promise<string> {
    const text = typeof body === "object" ? JSON.stringify(body) : body;
    const answer = await fetch(this.endpoint() + path, {
      method,
      body: text,
      headers: {
        "Content-Type": "application/json",
        Connection: "close",
        ...(this.token && { Authorization: `Bearer ${this.token}` }),
      },
    });
    if (!answer.ok) throw new Error(`${method} ${path}: ${await answer.text()}`);
    return answer.text();
  }

  async query(namespace: string, query: string): Promise<unknown[]> {
    return (JSON.parse(await this.ask("POST", "/query/aql", { namespace, query })) as { results: unknown[] }).results;
  }
}
