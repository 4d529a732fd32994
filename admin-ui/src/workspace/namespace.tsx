import { useQuery } from "@tanstack/react-query";
import { namespacesQuery } from "@/api/catalogue";
import { Choice } from "@/ui/controls";
import { kept } from "./kept";

const useLast = kept("namespace", "window", { name: "default" });

/** Where the user works unless a tab or a link says otherwise; undefined until the node has named its namespaces. */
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
