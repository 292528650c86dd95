/** Compares the CPU time of handling a value as a string and as bytes: see decision 53. */
const MIB = 2 ** 20;
const ROUNDS = 3;
const SIZES = [
  { bytes: 16, repetitions: 2_000_000 },
  { bytes: 256, repetitions: 2_000_000 },
  { bytes: MIB, repetitions: 400 },
  { bytes: 100 * MIB, repetitions: 4 },
];

/** Keeps the results, so that the compiler cannot remove the work. */
const kept: unknown[] = [];

function microsecondsOf(operation: () => unknown, repetitions: number): string {
  let best = Number.POSITIVE_INFINITY;
  for (let round = 0; round < ROUNDS; round += 1) {
    const before = process.cpuUsage();
    for (let count = 0; count < repetitions; count += 1) kept[0] = operation();
    const { user, system } = process.cpuUsage(before);
    best = Math.min(best, (user + system) / repetitions);
  }
  return `${best.toFixed(3)} µs`;
}

for (const { bytes, repetitions } of SIZES) {
  const [source, target] = [Buffer.alloc(bytes, 'a'), Buffer.alloc(bytes, 'b')];
  const text = source.latin1Slice(0, bytes);
  const operations: Record<string, () => unknown> = {
    'new string': () => source.latin1Slice(0, bytes),
    'new buffer': () => Buffer.from(source),
    view: () => source.subarray(0, bytes),
    'write string': () => target.latin1Write(text, 0),
    'copy buffer': () => source.copy(target),
  };
  const times = Object.entries(operations).map(
    ([name, run]) => `${name} ${microsecondsOf(run, repetitions)}`,
  );
  process.stdout.write(`${bytes} bytes: ${times.join(', ')}\n`);
}
