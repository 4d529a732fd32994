import { Box, Typography } from "@mui/material";
import { useEffect } from "react";
import { ErrorBoundary } from "@/ui/ErrorBoundary";
import { NotAllowed } from "@/ui/NotAllowed";
import { Notices } from "@/ui/notices";
import { href, useRoute } from "@/ui/route";
import { useHomeNamespace } from "@/workspace/namespace";
import { Banner } from "./Banner";
import { Header } from "./Header";
import { PAGES, usePages } from "./pages";

const PRELOAD_AFTER_MS = 2000;

export function App() {
    const allowed = usePages();
    const [named] = useRoute();
    const path = named ?? allowed[0]?.path ?? "";
    const page = PAGES.find((one) => one.path === path);
    const namespace = useHomeNamespace();
    useEffect(() => {
        // Redirects to the default page without adding a history entry.
        if (!named) location.replace(href(path));
    }, [named, path]);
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
                    {!page && <Typography variant="h1">There is no such page.</Typography>}
                    {page && (allowed.includes(page) ? <page.Page /> : <NotAllowed needs={page.need?.role ?? ""} />)}
                </ErrorBoundary>
                <Notices />
            </Box>
        </>
    );
}
