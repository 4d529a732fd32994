/** The tokens of snapshots and reservations. */

import { isTransactionHandle } from "../_generated/shapes.js";
import { ThemisError } from "../base/errors.js";
import { invoke, invokeRaw } from "../core/calls.js";
import type { ClientCore } from "../core/core.js";
import type { CallOptions } from "../core/options.js";

export const RELEASE_TIMEOUT_MS = 2000;

/** Begins a read-only transaction, and returns its token. */
export async function openSnapshot(core: ClientCore, options: CallOptions): Promise<string> {
  const { namespace } = core.options;
  const hasToken = (value: unknown): value is { token: string } =>
    isTransactionHandle(value) && value.token !== undefined;
  const parts = { body: { read_only: true } };
  return (await invoke(core, "beginTransaction", hasToken, options, parts, { namespace })).token;
}

/** Releases a snapshot or a reservation. If that fails, it expires by itself. */
export async function release(core: ClientCore, token: string): Promise<void> {
  const call = { namespace: core.options.namespace, retriesMax: 0 };
  await invokeRaw(core, "rollbackTransaction", { timeout: RELEASE_TIMEOUT_MS }, { body: { token } }, call).catch(
    ignoreSdkError,
  );
}

export function ignoreSdkError(error: unknown): undefined {
  if (!(error instanceof ThemisError)) {
    throw error;
  }
}
