import { useEffect } from "react";
import { useRights } from "@/api/rights";
import { NotAllowed } from "@/ui/NotAllowed";
import { useRoute } from "@/ui/route";
import { setHomeNamespace, useHomeNamespace } from "@/workspace/namespace";
import { CollectionView } from "./CollectionView";
import { ImportView } from "./import/ImportView";
import { NamespaceView } from "./NamespaceView";

/** Routes `#/data/NAMESPACE/COLLECTION/SECTION/KEY` and its prefixes. `+import` is not a valid collection name. */
export default function DataPage() {
    const home = useHomeNamespace();
    const [, namespace = home, collection, section, key] = useRoute();
    const may = useRights();
    useEffect(() => {
        if (namespace) setHomeNamespace(namespace);
    }, [namespace]);
    if (namespace === undefined) return null;
    if (!may.read(namespace)) return <NotAllowed needs={`reader in ${namespace}`} />;
    if (collection === undefined) return <NamespaceView key={namespace} namespace={namespace} />;
    if (collection === "+import") return <ImportView namespace={namespace} into={section} />;
    return (
        <CollectionView
            key={`${namespace}/${collection}`}
            place={{ namespace, collection }}
            section={section}
            documentKey={key}
        />
    );
}
