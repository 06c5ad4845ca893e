// The type checker runs this test.
import { type Filter, Vecraft } from "../src/index.js";

interface Book {
  year: number;
  tags: string[];
  added?: string;
  author: { name: string };
}

const db = new Vecraft();
const books = db.collection<Book>("books");
const { results } = await books.search({ vector: new Float32Array(2), filters: "year > 1" });
export const year: number | undefined = results[0]?.metadata.year;
export const filters: Filter<Book>[] = [
  { year: { $gte: 1900 }, tags: "a", added: { $lt: new Date() }, "author.name": "Ada" },
  { $or: [{ tags: { $in: ["a"] } }, { $not: { year: { $not: { $eq: 1 } } } }] },
  // @ts-expect-error The field has another type.
  { year: "1900" },
  // @ts-expect-error There is no such field.
  { yaer: 1900 },
  // @ts-expect-error There is no such operator.
  { year: { $above: 1 } },
];
await books.patch({ id: "a", metadata: { added: null } });
await db.collection("any").search({ text: "a", filters: { a: { $gt: 1 }, $or: [{ b: true }] } });
// @ts-expect-error There is no such option.
await books.search({ text: "a", top: 3 });
// @ts-expect-error The metadata is incomplete.
await books.upsert([{ id: "a", metadata: { year: 1 } }]);
await db.api.POST("/v1/transactions", { body: { operations: [{ delete: { id: "a" } }] } });
