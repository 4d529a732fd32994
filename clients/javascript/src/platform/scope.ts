/** A value that is visible to a function and to what it calls; the part of Node's AsyncLocalStorage that is needed. */
export interface Scope<T> {
  /** Calls the function with the value in scope. */
  run<R>(value: T, call: () => R): R;
  /** The innermost value in scope. */
  getStore(): T | undefined;
}
