import { CssBaseline, ThemeProvider } from "@mui/material";
import { QueryClientProvider } from "@tanstack/react-query";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { cache } from "@/api/cache";
import { App } from "@/app/App";
import { prefetch } from "@/app/prefetch";
import { cyclePanes } from "@/app/panes";
import { reloadIfUpgraded } from "@/app/upgrade";
import { href } from "@/ui/route";
import { theme } from "@/ui/theme";

// The first page has an address like all others, without a step of its own for the Back button.
if (!location.hash) location.replace(href("query"));
prefetch();
addEventListener("vite:preloadError", () => void reloadIfUpgraded());
addEventListener("keydown", cyclePanes, { capture: true });

createRoot(document.body.appendChild(document.createElement("div"))).render(
    <StrictMode>
        <ThemeProvider theme={theme} noSsr>
            <CssBaseline enableColorScheme />
            <QueryClientProvider client={cache}>
                <App />
            </QueryClientProvider>
        </ThemeProvider>
    </StrictMode>,
);
