import { Alert, AlertTitle } from "@mui/material";
import { problemOf, OutcomeUnknownError } from "@/api/errors";
import { counted } from "@/values/format";

/** Shows an error with the details of its problem document. */
export function ErrorAlert({ error }: { error: Error | null | undefined }) {
    if (!error) return null;
    const problem = problemOf(error);
    return (
        <Alert severity={error instanceof OutcomeUnknownError ? "warning" : "error"}>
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
