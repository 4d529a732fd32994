import { useQuery } from "@tanstack/react-query";
import { namespacesQuery } from "@/api/catalog";
import { Choice } from "@/ui/controls";
import { persistedStore } from "@/ui/persistedStore";

const useLast = persistedStore("namespace", "window", { name: "default" });

/** The default namespace; undefined until the list of namespaces has loaded. */
export function useHomeNamespace(): string | undefined {
    const { name } = useLast();
    const { data: names, isFetched } = useQuery(namespacesQuery);
    if (!names) return isFetched ? name : undefined;
    return names.includes(name) ? name : (names[0] ?? "default");
}

export function setHomeNamespace(name: string): void {
    useLast.setState({ name });
}

export function NamespaceChoice({ value, onChange }: { value: string; onChange: (name: string) => void }) {
    const { data: names = [] } = useQuery(namespacesQuery);
    const choose = (name: string) => {
        setHomeNamespace(name);
        onChange(name);
    };
    return <Choice label="Namespace" value={value} options={[...new Set([...names, value])]} onChange={choose} />;
}
