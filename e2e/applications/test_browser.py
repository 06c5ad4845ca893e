"""The installed TypeScript client in Chromium, on a page of another origin."""

import contextlib
import functools
import http.server
import json
import os
import shutil
import threading

from playwright.sync_api import sync_playwright

MODULES = {
    "vecraft-client": "/node_modules/vecraft-client/dist/index.js",
    "openapi-fetch": "/node_modules/openapi-fetch/dist/index.mjs",
    "eventsource-parser": "/node_modules/eventsource-parser/dist/index.js",
}
SCRIPT = """async ([url, apiKey]) => {
  const { Vecraft } = await import("vecraft-client");
  const db = new Vecraft({ url, apiKey, retryMs: 0 });
  const notes = db.collection("notes");
  try {
    await notes.describe();
  } catch (error) {
    if (error.code !== "collection_not_found") return error.code;
  }
  await notes.create({ dimension: 2 });
  await notes.upload([{ id: "a", vector: [1, 0], metadata: { title: "你好" } }]);
  const { results } = await notes.search({ vector: [1, 0] });
  for await (const { operations } of notes.changes({ from: results[0].version })) {
    return [results[0].metadata.title, operations[0].id, typeof db.token];
  }
}"""


def test_only_a_page_of_an_allowed_origin_writes_searches_and_follows(program, node, tmp_path):
    imports = json.dumps({"imports": MODULES})
    (node / "index.html").write_text(f'<script type="importmap">{imports}</script>')
    files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=node)
    chromium = shutil.which(os.environ.get("VECRAFT_CHROMIUM", "chromium"))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), files) as site, sync_playwright() as web:
        threading.Thread(target=site.serve_forever, daemon=True).start()
        allowed = f"http://localhost:{site.server_port}"
        server = program.serve("--data", "data", "--require-keys", "--allow-origin", allowed)
        arguments = [server.endpoint, (tmp_path / "data/admin.key").read_text()]
        with contextlib.closing(web.chromium.launch(executable_path=chromium)) as browser:
            page = browser.new_page()
            page.goto(f"http://127.0.0.1:{site.server_port}")
            assert page.evaluate(SCRIPT, arguments) == "unreachable"
            page.goto(allowed)
            assert page.evaluate(SCRIPT, arguments) == ["你好", "a", "string"]
        site.shutdown()
