import { Alert, Button, LinearProgress } from "@mui/material";
import { Component, type ReactNode, Suspense } from "react";

/** An error boundary around lazily loaded content. */
export class ErrorBoundary extends Component<{ children: ReactNode }, { error?: Error }> {
    override state: { error?: Error } = {};

    static getDerivedStateFromError(error: Error) {
        return { error };
    }

    override render() {
        if (!this.state.error)
            return <Suspense fallback={<LinearProgress aria-label="Loading" />}>{this.props.children}</Suspense>;
        return (
            <Alert
                severity="error"
                action={
                    <Button color="inherit" onClick={() => location.reload()}>
                        Reload
                    </Button>
                }
            >
                This part cannot be shown. What you have typed is kept. {this.state.error.message}
            </Alert>
        );
    }
}
