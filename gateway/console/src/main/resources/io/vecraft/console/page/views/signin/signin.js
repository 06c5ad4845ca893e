import { Field, Segmented } from "../../components/controls.js";
import { Notice } from "../../components/states.js";
import { entered, useSubmit } from "../../lib/action.js";
import { refusedCode, signInWithKey, signInWithPassword } from "../../lib/session.js";
import { html, useEffect, useRef, useState } from "../../lib/ui.js";

const WAYS = [
  ["key", "API key"],
  ["password", "Name and password"],
];

/** @param {{onSignedIn: () => void, reason?: string}} props */
export function SignIn({ onSignedIn, reason }) {
  const [way, setWay] = useState("key");
  const notice = refusedCode() || reason;
  const card = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    document.title = "Sign in · Vecraft";
    card.current?.querySelector("form")?.querySelector("input")?.focus();
  }, []);
  return html`<div class="signin stack">
    <div class="card stack" ref=${card}>
      <div class="row"><img src="console/icon.svg" alt="" width="28" height="28" /><h1>Sign in to Vecraft</h1></div>
      ${notice && html`<${Notice}>${notice}<//>`}
      <${Segmented} label="Sign in with" options=${WAYS} value=${way} onChange=${setWay} />
      <${Credentials} key=${way} byKey=${way === "key"} onSignedIn=${onSignedIn} />
    </div>
    <p class="muted small">
      <code>vecraft console</code> and <code>db.console()</code> open this page signed in. Only this tab stays signed in, for up to 8 hours.
    </p>
  </div>`;
}

/** @param {{byKey: boolean, onSignedIn: () => void}} props */
function Credentials({ byKey, onSignedIn }) {
  const { busy, error, onSubmit } = useSubmit(async (form) => {
    if (byKey) await signInWithKey(entered(form, "key"));
    else await signInWithPassword(entered(form, "name"), String(form.get("password")));
    onSignedIn();
  });
  const hint = html`A single server keeps its first key in <code>admin.key</code> of its data directory.`;
  return html`<form class="stack" onSubmit=${onSubmit}>
    ${byKey
      ? html`<${Field} label="Key or token" hint=${hint}>
          <input name="key" type="password" autocomplete="off" required />
        <//>`
      : html`<${Field} label="Name"><input name="name" autocomplete="username" autocapitalize="none" required /><//>
          <${Field} label="Password"><input name="password" type="password" autocomplete="current-password" required /><//>`}
    ${error && html`<${Notice} kind="danger">${error.message.replace(/^./, (first) => first.toUpperCase())}<//>`}
    <button class="primary" disabled=${busy}>Sign in</button>
  </form>`;
}
