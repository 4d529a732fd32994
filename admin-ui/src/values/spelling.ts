/** Finds the name that a misspelled one was meant to be. */

function editDistance(a: string, b: string): number {
  let above = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let row = 0; row < a.length; row++) {
    const current = [row + 1];
    for (let at = 0; at < b.length; at++) {
      const replaced = (above[at] ?? 0) + Number(a[row] !== b[at]);
      current.push(Math.min(replaced, (above[at + 1] ?? 0) + 1, (current[at] ?? 0) + 1));
    }
    above = current;
  }
  return above[b.length] ?? 0;
}

const LENGTH_MAX = 100;
const comparable = (name: string) => name.slice(0, LENGTH_MAX).toLowerCase().replace(/[-_ ]/g, "");

/** Says that a sample lacks an attribute, with the nearest one; undefined if it has it. */
export function missingAttribute(name: string, sampled: readonly string[], collection: string): string | undefined {
  if (sampled.length === 0 || name.startsWith("_") || sampled.includes(name)) return undefined;
  const [nearest] = sampled
    .map((other) => ({ other, distance: editDistance(comparable(name), comparable(other)) }))
    .filter(({ distance }) => distance <= Math.min(2, name.length / 2))
    .sort((a, b) => a.distance - b.distance);
  return `No sampled document of ${collection} has ${name}.${nearest ? ` Did you mean ${nearest.other}?` : ""}`;
}
