/** Combines the lookups that the cells of a table make one by one into one request per namespace. */

/** `load` returns one result for each input, in order. */
export function batched<In, Out>(load: (namespace: string, inputs: In[]) => Promise<Out[]>) {
  const batches = new Map<string, { inputs: In[]; results: Promise<Out[]> }>();
  return async (namespace: string, input: In): Promise<Out | undefined> => {
    let batch = batches.get(namespace);
    if (!batch) {
      const inputs: In[] = [];
      const results = new Promise((resume) => setTimeout(resume)).then(() => {
        batches.delete(namespace);
        return load(namespace, inputs);
      });
      batches.set(namespace, (batch = { inputs, results }));
    }
    const position = batch.inputs.push(input) - 1;
    return (await batch.results)[position];
  };
}
