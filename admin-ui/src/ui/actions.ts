/** One gesture sends one request. */

// eslint-disable-next-line no-restricted-imports -- this is the wrapper
import { useMutation, type UseMutationOptions } from "@tanstack/react-query";
import { useRef } from "react";

/** Spread onto a control, or its container, where every click of a quick series should count, as on "Next page". */
export const REPEATABLE = { "data-repeatable": "" };

/** Like `useMutation`, but a call during the last one is dropped. With a `scope` it waits for its turn instead. */
export function useAction<Result, Input = void>(options: UseMutationOptions<Result, Error, Input>) {
  const isRunning = useRef(false);
  const action = useMutation({
    ...options,
    onSettled: (...outcome) => {
      isRunning.current = false;
      return options.onSettled?.(...outcome);
    },
  });
  // `isPending` changes only with the next render.
  const mutate = (input: Input) => {
    if (isRunning.current && !options.scope) return;
    isRunning.current = true;
    action.mutate(input);
  };
  return { ...action, mutate };
}

/** Makes a double click or a held Enter key press one button once, also if the first press uncovers another. */
export function ignoreRepeatedPresses(): void {
  const ignore = (event: UIEvent, isRepeat: boolean, controls: string) => {
    const target = event.target instanceof Element ? event.target : null;
    if (!isRepeat || !target?.closest(controls) || target.closest("[data-repeatable]")) return;
    event.preventDefault();
    event.stopPropagation();
  };
  const buttons = "button, [role=button]";
  addEventListener("click", (event) => ignore(event, event.detail > 1, buttons), { capture: true });
  addEventListener("keydown", (event) => ignore(event, event.repeat && event.key === "Enter", `${buttons}, input`), {
    capture: true,
  });
}
