// A model for tests: texts are near each other if they share words.
import { createHash } from "node:crypto";

function dense(text) {
  const vector = Array(256).fill(0);
  for (const word of text.toLowerCase().match(/\w+/g)) {
    vector[createHash("sha256").update(word).digest()[0]] += 1;
  }
  return vector;
}

export const model = {
  embedQuery: async (text) => dense(text),
  embedDocuments: async (texts) => texts.map(dense),
};
