// The client against a real server.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Vecraft } from "../dist/index.js";

const at = (path) => fileURLToPath(new URL(path, import.meta.url));
const data = mkdtempSync(join(tmpdir(), "vecraft-"));
let server;
let url;

async function start(port) {
  server = spawn(at("../../../../vecraft"), ["standalone", "--data", data, "--port", port], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  for await (const line of createInterface(server.stdout)) {
    url = line.match(/ready at (\S+)/)?.[1];
    if (url) return server.stdout.resume();
  }
  assert.fail("the server has ended");
}

async function kill() {
  server.kill("SIGKILL");
  await once(server, "exit");
}

// Below the ports of outgoing connections, one of which could take it during the restart.
before(() => start(`${12000 + (process.pid % 2000)}`));
after(async () => {
  await kill();
  rmSync(data, { recursive: true });
});

async function collection(name, definition) {
  const made = new Vecraft({ url }).collection(name);
  await made.create({ dimension: 2, ...definition });
  return made;
}

test("the examples of the manual compile and print what they say", (t) => {
  const page = readFileSync(at("../../../../docs/reference/typescript.md"), "utf8");
  const code = [...page.matchAll(/```ts\n(.*?)```/gs)].map((block) => block[1]).join("\n");
  // Within the package, its own name can be imported.
  const folder = mkdtempSync(at("../example-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "a.ts"), code.replaceAll("http://127.0.0.1:8750", url));
  const options = "--strict --skipLibCheck --module nodenext --target es2022 --rootDir . a.ts";
  execFileSync(at("../node_modules/.bin/tsc"), options.split(" "), {
    cwd: folder,
    stdio: "inherit",
  });
  const printed = execFileSync("node", ["a.js"], { cwd: folder, encoding: "utf8" });
  const said = [...code.matchAll(/console\.log.*\/\/ (.*)/g)].map((line) => line[1]);
  assert.deepEqual(printed.trim().split("\n"), said);
});

test("values come back as they were written", async () => {
  const c = await collection("你好 #1");
  const metadata = {
    text: '你好，世界 "\\ :12345678901234567890,',
    numbers: [2n ** 63n - 1n, -(2n ** 70n), 2 ** 60, 0.1234567890123456, 1e21],
    filters: { nothing: null },
  };
  const time = new Date(0);
  await c.upsert([
    {
      id: "a/../b",
      vector: Float32Array.of(1, 0.5),
      metadata: { ...metadata, time, no: undefined },
    },
  ]);
  const record = await c.get("a/../b");
  assert.deepEqual(record.metadata, { ...metadata, time: time.toISOString() });
  assert.deepEqual(record.vector, [1, 0.5]);
  assert.equal(await c.get("other"), undefined);
  await c.patch({ id: record.id, metadata: { time: null } });
  assert.equal(await c.count({ time: { $exists: true } }), 0);
  const past = await c.search({ vector: [1, 1], filters: { time }, as_of: record.version });
  assert.equal(past.results.length, 1);
  await c.drop();
  await assert.rejects(c.describe(), { status: 404, code: "collection_not_found" });
});

test("an upload reports what it has refused, and where it has failed", async () => {
  const c = await collection("upload", { shards: 2 });
  async function* records(count, more) {
    for (let n = 0; n < count; n++) yield { id: `${n}`, vector: [1, n], metadata: { n } };
    yield more;
  }
  const again = { id: "1200", vector: [1, 1], if_absent: true };
  assert.deepEqual(await c.upload(records(1201, again)), { written: 1201, refused: ["1200"] });
  await assert.rejects(c.upload(records(700, { vector: [1, 2, 3] })), {
    field: "records[700].vector",
    message: /500 records were written/,
  });
  const seen = new Set();
  for await (const { id } of c.scroll({ filters: { n: { $gte: 201 } }, limit: 300 })) {
    seen.add(id);
    // Later pages stay at the moment of the first, although the session has moved.
    if (seen.size === 1) await c.delete({ filters: { n: { $gte: 1000 } } });
  }
  assert.equal(seen.size, 1000);
  assert.equal(await c.count(), 1000);
});

test("tenants stay apart", async () => {
  await collection("shared", { tenancy: true });
  const of = (tenant) => new Vecraft({ url }).collection("shared", { tenant });
  const [a, b] = [of("a"), of("b")];
  await a.upsert([{ id: "1", vector: [1, 0] }]);
  await b.upsert([{ id: "2", vector: [1, 0] }]);
  assert.deepEqual([await a.count(), await b.get("1")], [1, undefined]);
});

test("writes and changes continue across a crash, each once", async () => {
  const c = await collection("live");
  const write = (n) => c.upsert([{ id: `${n}`, vector: [1, n], if_absent: true }]);
  const stop = new AbortController();
  const changes = c.changes({ from: (await write(0)).hlc, signal: stop.signal });
  const next = async () => (await changes.next()).value.operations.map(({ id }) => id);
  assert.deepEqual(await next(), ["0"]);
  await kill();
  const [answer] = await Promise.all([write(1), start(new URL(url).port)]);
  assert.equal(answer.results[0].outcome, "created");
  await write(2);
  assert.deepEqual([await next(), await next()], [["1"], ["2"]]);
  setTimeout(() => stop.abort(), 100);
  await assert.rejects(changes.next(), { name: "AbortError" });
});
