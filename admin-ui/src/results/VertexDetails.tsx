import { mdiClose } from "@mdi/js";
import { Box, Link, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { Fragment, type ReactNode } from "react";
import { rowsOf } from "@/api/rows";
import { IconAction } from "@/ui/controls";
import type { Closable } from "@/ui/dialogs";
import { Hint, Row } from "@/ui/layout";
import { RemoteData } from "@/ui/RemoteData";
import { documentHref } from "@/ui/route";
import { THEME_COLORS } from "@/ui/theme";
import { counted } from "@/values/format";
import type { JsonObject } from "@/values/json";
import type { Target } from "@/values/references";
import { MemberValue } from "./MemberValue";
import type { Vertex } from "./network";
import { useRowReferences } from "./ParentLink";

const SHOWN = 100;
const LIST = {
    m: 0,
    display: "grid",
    gridTemplateColumns: "fit-content(45%) minmax(0, 1fr)",
    fontSize: "0.8125rem",
    overflowWrap: "anywhere",
    "dt, dd": { m: 0, py: 0.5, borderTop: `1px solid ${THEME_COLORS.line}` },
    dt: { pr: 1.5, color: THEME_COLORS.faint },
};

function Attributes({ target: { namespace, collection, key } }: { target: Target }) {
    const id = `${collection}/${key}`;
    const query = useQuery({
        queryKey: ["vertex", namespace, id],
        queryFn: ({ signal }) =>
            rowsOf<JsonObject | null>(namespace, { query: "RETURN DOCUMENT(@id)", params: { id } }, signal),
    });
    const referenceOf = useRowReferences(namespace, query.data);
    return (
        <RemoteData query={query}>
            {([row]) => {
                if (!row) return <Hint>An edge refers to this document, but it does not exist.</Hint>;
                const own = Object.entries(row).filter(([name]) => name !== "_id" && name !== "_rev");
                return (
                    <>
                        <Box component="dl" sx={LIST}>
                            {own.slice(0, SHOWN).map(([name, value]) => (
                                <Fragment key={name}>
                                    <dt>{name}</dt>
                                    <dd>
                                        <MemberValue
                                            namespace={namespace}
                                            row={row}
                                            name={name}
                                            value={value}
                                            reference={referenceOf(row, name)}
                                        />
                                    </dd>
                                </Fragment>
                            ))}
                        </Box>
                        {own.length > SHOWN && (
                            <Hint>The document has {counted(own.length - SHOWN, "more attribute")}.</Hint>
                        )}
                    </>
                );
            }}
        </RemoteData>
    );
}

/** The selected vertex, with `children` above its attributes. */
export function VertexDetails(props: Closable & { vertex: Vertex; caption: string; children: ReactNode }) {
    const { vertex, caption, onClose, children } = props;
    const { target } = vertex;
    return (
        <>
            <Row sx={{ flexWrap: "nowrap" }}>
                <Typography variant="h3" sx={{ mr: "auto" }}>
                    {caption || "(no label)"}
                </Typography>
                {target && (
                    <Link
                        variant="body2"
                        sx={{ flex: "none" }}
                        href={documentHref(target.namespace, target.collection, target.key)}
                    >
                        Open the document
                    </Link>
                )}
                <IconAction icon={mdiClose} label="Deselect" onClick={onClose} />
            </Row>
            {children}
            {target ? <Attributes target={target} /> : <Hint>This end of an edge names no document.</Hint>}
        </>
    );
}
