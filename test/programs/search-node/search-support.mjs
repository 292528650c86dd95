/** The address of the server, and a deterministic embedding. */
export const url = `redis://127.0.0.1:${process.env.REDIS_PORT}`;

const TOPICS = ['tea', 'coffee', 'cat', 'dog', 'train'];
export const DIMENSIONS = TOPICS.length + 1;

/** The last component keeps the vector from being zero. */
function embed(text) {
  return [...TOPICS.map((topic) => Number(text.includes(topic))), 0.1];
}

export const embeddings = {
  embedQuery: (text) => Promise.resolve(embed(text)),
  embedDocuments: (texts) => Promise.resolve(texts.map((text) => embed(text))),
};
