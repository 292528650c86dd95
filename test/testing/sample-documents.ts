/** Documents like those of agent frameworks, for benchmarks and memory tests. A number determines each. */

/** The vocabulary of a large collection of English texts has about this size. */
const WORDS = 30_000;
/** So many consecutive checkpoints belong to one thread. */
export const THREAD_CHECKPOINTS = 50;

/** Returns a generator of numbers in [0, 1). */
function randomFrom(seed: number): () => number {
  let state = Math.imul(seed + 1, 0x9e37_79b1);
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

/** The word of rank 1 is the most frequent. */
export function wordOfRank(rank: number): string {
  return `w${(rank * 7_919).toString(36)}`;
}

/** The frequencies of the words follow Zipf's law. */
export function prose(seed: number, bytes: number): string {
  const random = randomFrom(seed);
  let text = '';
  while (text.length < bytes) text += `${wordOfRank(Math.floor(WORDS ** random()))} `;
  return text;
}

export function embedding(seed: number, dimensions: number): number[] {
  const random = randomFrom(seed);
  const components: number[] = [];
  while (components.length < dimensions) components.push(Math.fround(random() - 0.5));
  return components;
}

/** The `FLOAT32` form of `embedding`, for queries and hashes. */
export function embeddingBytes(seed: number, dimensions: number): string {
  return Buffer.from(new Float32Array(embedding(seed, dimensions)).buffer).toString('latin1');
}

export function vectorField(dimensions: number): string {
  return `VECTOR FLAT 6 TYPE FLOAT32 DIM ${dimensions} DISTANCE_METRIC COSINE`;
}

export const CHECKPOINT_SCHEMA: string = [
  ...['thread', 'space', 'id', 'parent', 'run', 'source', 'pending'].map(
    (name) => `$.${name} AS ${name} TAG`,
  ),
  ...['time', 'step'].map((name) => `$.${name} AS ${name} NUMERIC`),
].join(' ');

/** A document of about 1 KB with the nine fields of `CHECKPOINT_SCHEMA`. */
export function checkpoint(number: number): string {
  return JSON.stringify({
    thread: `thread${Math.floor(number / THREAD_CHECKPOINTS)}`,
    space: 'main',
    id: idOf(number),
    parent: idOf(number - 1),
    run: idOf(Math.floor(number / 5)),
    source: 'loop',
    pending: number % 2 === 0,
    time: 1_800_000_000_000 + number,
    step: number % THREAD_CHECKPOINTS,
    state: 'A message of the user. '.repeat(33),
  });
}

/** It has the length of a UUID. */
function idOf(number: number): string {
  return (randomFrom(number)() * 2 ** 32).toString(16).padEnd(36, 'f');
}
