import { Link } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { Hint } from "@/ui/layout";
import { documentHref } from "@/ui/route";
import { abbreviate } from "@/values/format";
import { isUuid, type Target, targetOf } from "@/values/references";
import { labelsQuery } from "./labels";
import { titleOf } from "./shapes";

function TargetLink({ target, home, tabIndex }: { target: Target; home: string; tabIndex?: number }) {
    const { namespace, collection } = target;
    const { data: labels, error } = useQuery(labelsQuery(namespace, `${collection}/${target.key}`));
    const key = typeof labels?._key === "string" ? labels._key : target.key;
    const caption = labels ? titleOf(labels) : key;
    const name = isUuid(key) ? caption : key;
    return (
        <>
            <Link href={documentHref(namespace, collection, key)} title={error?.message ?? caption} tabIndex={tabIndex}>
                {abbreviate(name, isUuid(name) ? 8 : 40)}
            </Link>{" "}
            <Hint>
                {namespace === home ? collection : `${namespace}.${collection}`}
                {labels === null && " (missing)"}
            </Hint>
        </>
    );
}

/** The end of an edge as a link to its document: by its key if that is a name, else by its name or first text. */
export function EndLink({ reference, ...rest }: { reference: string; home: string; tabIndex?: number }) {
    const target = targetOf(reference, rest.home);
    return target ? <TargetLink target={target} {...rest} /> : abbreviate(reference);
}
