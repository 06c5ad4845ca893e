// The usual work of Qdrant's JavaScript client and of LangChain's store, at the address in the first argument.
import assert from "node:assert/strict";
import { QdrantVectorStore } from "@langchain/qdrant";
import { QdrantClient } from "@qdrant/js-client-rest";
import { model } from "./words.mjs";

const url = process.argv[2];
const ids = (points) => points.map((point) => point.id);
const is = (key, value) => ({ must: [{ key, match: { value } }] });

async function client() {
  const qdrant = new QdrantClient({ url });
  const uuid = "5c56c793-69f3-4fbf-87e6-c4bf54c28c26";
  await qdrant.createCollection("Shop", {
    vectors: { image: { size: 2, distance: "Euclid" } },
    sparse_vectors: { words: {} },
  });
  await qdrant.createPayloadIndex("Shop", { field_name: "tag", field_schema: "keyword", wait: true });
  const point = (id, image, indices, payload) => ({
    id,
    vector: { image, words: { indices, values: indices.map(() => 1) } },
    payload,
  });
  const written = await qdrant.upsert("Shop", {
    wait: true,
    points: [
      point(2, [0, 0], [1], { tag: "shoes", price: 90 }),
      point(10, [3, 4], [1, 2], { tag: "shoes", price: 120 }),
      point(uuid, [6, 8], [3], { tag: "hats", price: 20 }),
    ],
  });
  assert.equal(written.status, "completed");

  const near = { query: [0, 0], using: "image" };
  const byWords = { query: { indices: [1, 2], values: [1, 1] }, using: "words" };
  assert.deepEqual((await qdrant.query("Shop", near)).points.map((hit) => hit.score), [0, 5, 10]);
  const batch = await qdrant.queryBatch("Shop", { searches: [{ ...near, filter: is("tag", "hats") }, byWords] });
  assert.deepEqual(batch.map((answer) => ids(answer.points)), [[uuid], [10, 2]]);
  const fused = await qdrant.query("Shop", { prefetch: [{ ...near, query: [4, 4] }, byWords], query: { fusion: "rrf" } });
  assert.deepEqual(ids(fused.points), [10, 2, uuid]);
  const { groups } = await qdrant.queryGroups("Shop", { ...near, group_by: "tag", group_size: 1 });
  assert.deepEqual(ids(groups), ["shoes", "hats"]);
  const { hits } = await qdrant.facet("Shop", { key: "tag" });
  assert.deepEqual(hits, [{ value: "shoes", count: 2 }, { value: "hats", count: 1 }]);

  const first = await qdrant.scroll("Shop", { limit: 2 });
  const second = await qdrant.scroll("Shop", { limit: 2, offset: first.next_page_offset });
  assert.deepEqual([ids(first.points), ids(second.points), second.next_page_offset], [[2, 10], [uuid], null]);

  await qdrant.setPayload("Shop", { payload: { sale: true }, filter: is("tag", "shoes") });
  await qdrant.batchUpdate("Shop", {
    operations: [{ delete_payload: { keys: ["price"], points: [2] } }, { delete: { points: [10] } }],
  });
  await qdrant.updateCollectionAliases({ actions: [{ create_alias: { alias_name: "live", collection_name: "Shop" } }] });
  const read = await qdrant.retrieve("live", { ids: [2, 10], with_vector: ["image"] });
  assert.deepEqual(read.map(({ payload, vector }) => [payload, vector]), [[{ tag: "shoes", sale: true }, { image: [0, 0] }]]);
  assert.equal((await qdrant.count("Shop")).count, 2);

  assert.equal(await qdrant.deleteCollection("Shop"), true);
  await assert.rejects(qdrant.getCollection("Shop"), { status: 404 });
}

async function langchain() {
  const texts = ["Cats sleep all day", "Cats sleep all day long", "Dogs bark all night"];
  const metadatas = [{ kind: "cat" }, { kind: "cat" }, { kind: "dog" }];
  const config = { url, collectionName: "notes" };
  await QdrantVectorStore.fromTexts(texts, metadatas, model, config);
  const store = await QdrantVectorStore.fromExistingCollection(model, config);
  const contents = (documents) => documents.map((document) => document.pageContent);

  const [[best, score]] = await store.similaritySearchWithScore(texts[0], 1);
  assert.deepEqual([best.pageContent, best.metadata], [texts[0], metadatas[0]]);
  assert.ok(Math.abs(score - 1) < 1e-4, `the score is ${score}`);
  const dogs = is("metadata.kind", "dog");
  assert.deepEqual(contents(await store.asRetriever(3, dogs).invoke("cats")), [texts[2]]);
  const diverse = await store.maxMarginalRelevanceSearch(texts[0], { k: 2, lambda: 0.9 });
  assert.deepEqual(contents(diverse), [texts[0], texts[2]]);
  assert.equal((await store.maxMarginalRelevanceSearch("cats", { k: 2 })).length, 2);

  await store.delete({ ids: [best.id] });
  await store.delete({ filter: dogs });
  assert.deepEqual(contents(await store.similaritySearch("cats", 3)), [texts[1]]);
}

for (const work of [client, langchain]) {
  await work();
  console.log(work.name);
}
