import { Box, Typography } from "@mui/material";
import { useEffect } from "react";
import { ErrorBoundary } from "@/ui/ErrorBoundary";
import { Notices } from "@/ui/notices";
import { useRoute } from "@/ui/route";
import { useHomeNamespace } from "@/workspace/namespace";
import { Banner } from "./Banner";
import { Header } from "./Header";
import { PAGES } from "./pages";

const PRELOAD_AFTER_MS = 2000;

export function App() {
    const [path = "query"] = useRoute();
    const page = PAGES.find((one) => one.path === path);
    const namespace = useHomeNamespace();
    useEffect(() => {
        document.title = `${page?.title ?? "No such page"} · ThemisDB`;
    }, [page]);
    useEffect(() => {
        // Preloaded, so that the other pages open during an outage. One that fails to load reports it when opened.
        const timer = setTimeout(() => void Promise.allSettled(PAGES.map(({ load }) => load())), PRELOAD_AFTER_MS);
        return () => clearTimeout(timer);
    }, []);
    return (
        <>
            <Header path={path} namespace={namespace ?? "default"} />
            <Box component="main" sx={{ p: { xs: 1, sm: 2 } }}>
                <Banner />
                <ErrorBoundary key={path}>
                    {page ? <page.Page /> : <Typography variant="h1">There is no such page.</Typography>}
                </ErrorBoundary>
                <Notices />
            </Box>
        </>
    );
}
