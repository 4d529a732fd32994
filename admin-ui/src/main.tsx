import { CssBaseline, ThemeProvider } from "@mui/material";
import { QueryClientProvider } from "@tanstack/react-query";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { cache } from "@/api/cache";
import { start } from "@/api/login";
import { finishSignOn } from "@/api/oidc";
import { App } from "@/app/App";
import { Gate } from "@/app/login/Gate";
import { prefetch } from "@/app/prefetch";
import { cyclePanes } from "@/app/panes";
import { reloadIfUpgraded } from "@/app/upgrade";
import { ignoreRepeatedPresses } from "@/ui/actions";
import { theme } from "@/ui/theme";
import { recoverWrites } from "@/workspace/writes";

void prefetch(finishSignOn().then(start));
addEventListener("vite:preloadError", () => void reloadIfUpgraded());
// After the provider's login page, the browser may restore this page from its back/forward cache.
addEventListener("pageshow", ({ persisted }) => {
    if (persisted) location.reload();
});
addEventListener("keydown", cyclePanes, { capture: true });
ignoreRepeatedPresses();
recoverWrites();

createRoot(document.body.appendChild(document.createElement("div"))).render(
    <StrictMode>
        <ThemeProvider theme={theme} noSsr>
            <CssBaseline enableColorScheme />
            <QueryClientProvider client={cache}>
                <Gate>
                    <App />
                </Gate>
            </QueryClientProvider>
        </ThemeProvider>
    </StrictMode>,
);
