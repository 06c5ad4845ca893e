import { useEffect, useMemo, useState } from "./ui.js";

/**
 * @template T
 * @typedef {object} Load
 * @property {T | undefined} value the latest result; it stays while the next one loads
 * @property {Error | undefined} error
 * @property {boolean} loading
 * @property {() => void} reload
 */

/**
 * Runs `load` whenever `inputs` change, and aborts the run before.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {unknown[]} inputs
 * @param {{everyMs?: number}} [options] repeats it while the tab is visible, without `loading`
 * @returns {Load<T>}
 */
export function useLoad(load, inputs, { everyMs } = {}) {
  const [reloads, setReloads] = useState(0);
  const run = useMemo(() => ({}), [...inputs, reloads]);
  const [result, setResult] = useState(/** @type {{run?: object, value?: T, error?: Error}} */ ({}));
  useEffect(() => {
    const abort = new AbortController();
    let timer = 0;
    const repeat = () => {
      if (everyMs) timer = window.setTimeout(() => (document.hidden ? repeat() : void attempt()), everyMs);
    };
    const attempt = async () => {
      let outcome;
      try {
        outcome = { value: await load(abort.signal) };
      } catch (error) {
        outcome = { error: /** @type {Error} */ (error) };
      }
      if (abort.signal.aborted) return;
      setResult({ run, ...outcome });
      repeat();
    };
    void attempt();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [run, everyMs]);
  const loading = result.run !== run;
  return {
    value: result.value,
    error: loading ? undefined : result.error,
    loading,
    reload: () => setReloads((count) => count + 1),
  };
}
