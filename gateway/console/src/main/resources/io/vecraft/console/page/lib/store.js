import { useLayoutEffect, useState } from "./ui.js";

/**
 * A value outside of any component. `use` is a hook that renders its component again after each `set`.
 * @template T
 * @param {T} value
 */
export function store(value) {
  /** @type {Set<() => void>} */
  const listeners = new Set();
  return {
    get: () => value,
    /** @param {T} next */
    set(next) {
      value = next;
      listeners.forEach((listener) => listener());
    },
    use() {
      const [, setSeen] = useState({ value });
      useLayoutEffect(() => {
        const listener = () => setSeen((seen) => (seen.value === value ? seen : { value }));
        listeners.add(listener);
        listener();
        return () => void listeners.delete(listener);
      }, []);
      return value;
    },
  };
}
