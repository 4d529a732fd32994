/** Polls the metrics history. */

import { queryOptions } from "@tanstack/react-query";
import { POLL_MS } from "@/api/cache";
import { type Api, call } from "@/api/call";
import { withLastKnown } from "./history";

export const LIVE_MINUTES = 15;

export const historyQuery = (minutes: number) =>
  queryOptions({
    queryKey: ["history", minutes],
    queryFn: async ({ client, queryKey }): Promise<Api["AdminHistory"]> =>
      withLastKnown(
        await call("get", "/api/admin/history", { query: { minutes } }),
        client.getQueryData(queryKey),
        minutes,
      ),
    refetchInterval: minutes > LIVE_MINUTES ? 30_000 : POLL_MS,
  });
