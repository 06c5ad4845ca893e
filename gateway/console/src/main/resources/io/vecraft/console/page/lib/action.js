import { useState } from "./ui.js";

/**
 * The state of a form whose submission calls the server.
 * @param {(form: FormData) => Promise<unknown>} action
 */
export function useSubmit(action) {
  const [state, setState] = useState(/** @type {{busy?: boolean, error?: Error}} */ ({}));
  /** @param {SubmitEvent} event */
  const onSubmit = async (event) => {
    event.preventDefault();
    if (state.busy) return;
    const form = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
    setState({ busy: true });
    try {
      await action(form);
      setState({});
    } catch (error) {
      setState({ error: /** @type {Error} */ (error) });
    }
  };
  return { ...state, onSubmit };
}

/**
 * @param {FormData} form
 * @param {string} name
 */
export function entered(form, name) {
  return String(form.get(name) ?? "").trim();
}
