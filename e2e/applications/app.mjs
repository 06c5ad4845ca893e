// Writes and searches until its input ends, and prints the id of each record.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Vecraft } from "vecraft-client";

const [address, name] = process.argv.slice(2);
const notes = new Vecraft({ url: `http://${address}` }).collection(name);
process.stdin.resume();
for (let n = 0; !process.stdin.readableEnded; n++) {
  const metadata = { n, title: "你好，世界" };
  await notes.upsert([{ id: `${n}`, vector: [1, n], metadata }]);
  const { results } = await notes.search({ vector: [1, n], filters: { n } });
  assert.deepEqual(results[0].metadata, metadata);
  console.log(n);
  await sleep(50);
}
