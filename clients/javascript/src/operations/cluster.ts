/** Reads the cluster's topology, health and metrics. */

import type { Topology } from "../_generated/models.js";
import { OPERATIONS } from "../_generated/operations.js";
import { isTopology } from "../_generated/shapes.js";
import { TimeoutError, TransportError } from "../base/errors.js";
import { decodeReply, limitsOf } from "../core/calls.js";
import { type CallReply, type ClientCore, perform } from "../core/core.js";
import { type CallOptions, parseEndpoint } from "../core/options.js";
import { TopologyView } from "../routing/topology.js";

/** The health of one node. */
export interface NodeHealth {
  /** The node that was checked. */
  readonly endpoint: string;
  /** Whether the node responded. */
  readonly live: boolean;
  /** Whether the node accepts requests. */
  readonly ready: boolean;
  /** Why the node is not ready: an error code (`not_ready`, `shutting_down`) or a transport error. Empty if ready. */
  readonly reason: string;
}

/** Options of `health`. */
export interface HealthOptions extends CallOptions {
  /** The node to check. Default: any node. */
  readonly endpoint?: string;
}

const NOT_READY: ReadonlySet<number> = new Set([503]);

/** Fetches the topology, and updates the client's routing with it. */
export async function topology(core: ClientCore, options: CallOptions): Promise<Topology> {
  const reply = await perform(core, {
    operation: OPERATIONS.getTopology,
    target: OPERATIONS.getTopology.path,
    ...limitsOf(core, options),
  });
  const found = decodeReply(core, reply, isTopology, "topology");
  try {
    core.topology.update(new TopologyView(found), reply.endpoint);
  } catch (error) {
    throw reply.malformed(`the topology is invalid: ${(error as RangeError).message}`);
  }
  return found;
}

/** Checks the readiness of one node, without retries. */
export async function health(core: ClientCore, options: HealthOptions): Promise<NodeHealth> {
  const node = options.endpoint === undefined ? core.router.choose() : parseEndpoint(options.endpoint);
  const endpoint = node.url;
  let reply: CallReply;
  try {
    reply = await perform(core, {
      operation: OPERATIONS.getReady,
      target: OPERATIONS.getReady.path,
      ...limitsOf(core, options),
      endpoint: node,
      expected: NOT_READY,
      retriesMax: 0,
    });
  } catch (error) {
    if (error instanceof TransportError || error instanceof TimeoutError) {
      return { endpoint, live: false, ready: false, reason: error.summary };
    }
    throw error;
  }
  const ready = reply.response.status !== 503;
  return { endpoint, live: true, ready, reason: ready ? "" : reply.problemCode() || "status_503" };
}

/** GET /metrics, as text. */
export async function metrics(core: ClientCore, options: CallOptions): Promise<string> {
  const reply = await perform(core, {
    operation: OPERATIONS.getMetrics,
    target: OPERATIONS.getMetrics.path,
    ...limitsOf(core, options),
    headers: { Accept: "text/plain" },
  });
  return new TextDecoder().decode(reply.response.body);
}
