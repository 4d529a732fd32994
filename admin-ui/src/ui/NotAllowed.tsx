import { Stack, Typography } from "@mui/material";
import { Hint } from "./layout";

/** Takes the place of a page for which the user lacks a role. */
export function NotAllowed({ needs }: { needs: string }) {
    return (
        <Stack spacing={1}>
            <Typography variant="h1">You have no access to this page.</Typography>
            <Hint sx={{ overflowWrap: "anywhere" }}>It needs the role {needs}. Ask an admin for a grant.</Hint>
        </Stack>
    );
}
