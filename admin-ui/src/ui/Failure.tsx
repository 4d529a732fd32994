import { Alert, AlertTitle } from "@mui/material";
import { problemOf, Uncertain } from "@/api/errors";
import { counted } from "@/values/words";

/** An error, with all that the node has said of it. */
export function Failure({ error }: { error: Error | null | undefined }) {
    if (!error) return null;
    const problem = problemOf(error);
    return (
        <Alert severity={error instanceof Uncertain ? "warning" : "error"}>
            {problem && <AlertTitle>{problem.title}</AlertTitle>}
            {problem?.line !== undefined && `Line ${problem.line}, column ${problem.column ?? 1}: `}
            {problem?.violations?.map(({ pointer, message, rule }, at) => (
                <div key={at}>
                    <code>{pointer || "/"}</code> {message} ({rule})
                </div>
            )) ?? error.message}
            {!!problem?.writes_executed && (
                <div>It had written {counted(problem.writes_executed, "document")} by then.</div>
            )}
            {problem?.code === "internal" && <div>Request {problem.request_id}</div>}
        </Alert>
    );
}
