import { Box, Button, Link, styled } from "@mui/material";
import { Fragment } from "react";
import type { Api } from "@/api/call";
import type { CollectionPath } from "@/api/catalog";
import { Hint, Row } from "@/ui/layout";
import { documentHref } from "@/ui/route";
import { THEME_COLORS } from "@/ui/theme";
import { folded } from "@/values/embeddings";
import { abbreviate, approximate } from "@/values/format";
import { spansOf } from "@/values/highlights";
import { member } from "@/values/json";
import { valuesAt } from "./request";

const Mark = styled("mark")({
    color: "inherit",
    fontWeight: 600,
    background: "rgba(var(--mui-palette-warning-mainChannel) / 0.22)",
});

function Highlighted({ fragments }: { fragments: readonly string[] }) {
    return fragments.map((fragment, position) => (
        <Fragment key={position}>
            {position > 0 && " … "}
            {spansOf(fragment).map(({ text, isMatch }, at) => (isMatch ? <Mark key={at}>{text}</Mark> : text))}
        </Fragment>
    ));
}

interface Props {
    place: CollectionPath;
    hit: Api["SearchMatch"];
    fields: string[];
    /** What the score is called. */
    measure: string;
    onSimilar: ((key: string) => void) | undefined;
}

/** A result: its key, and for each field the matches, or else the start of its values. */
export function Hit({ place, hit, fields, measure, onSimilar }: Props) {
    const key = String(hit.document._key);
    const lines = fields.map((path) => ({
        path,
        fragments: (member(hit.highlights, path) ?? []) as string[],
        texts: valuesAt(hit.document, path)
            .filter((value) => value !== null)
            .map((value) => (typeof value === "string" ? value : folded(value, 200))),
    }));
    return (
        <Box component="li" sx={{ py: 1, borderTop: `1px solid ${THEME_COLORS.line}`, overflowWrap: "anywhere" }}>
            <Row>
                <Link sx={{ mr: "auto" }} href={documentHref(place.namespace, place.collection, key)}>
                    {key}
                </Link>
                {hit.score !== 0 && (
                    <Hint>
                        {measure} {approximate(hit.score)}
                    </Hint>
                )}
                {onSimilar && (
                    <Button
                        sx={{ py: 0, minHeight: 24 }}
                        aria-label={`Similar to ${key}`}
                        onClick={() => onSimilar(key)}
                    >
                        Similar
                    </Button>
                )}
            </Row>
            {lines
                .filter(({ texts }) => texts.length > 0)
                .map(({ path, fragments, texts }) => (
                    <div key={path}>
                        <Hint>{path}: </Hint>
                        {fragments.length > 0 ? (
                            <Highlighted fragments={fragments} />
                        ) : (
                            abbreviate(texts.join(", "), 200)
                        )}
                    </div>
                ))}
        </Box>
    );
}
