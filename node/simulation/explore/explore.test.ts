import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_RECORD, Exploration, type ExplorationRecord } from './exploration.ts';
import { explore } from './explore.ts';

/** `failing` is a JavaScript condition under which the thread crashes. */
async function run(record: ExplorationRecord, runs: number, failing: string): Promise<Exploration> {
  const code = `
    import { parentPort, workerData as subject } from 'node:worker_threads';
    parentPort.postMessage('ready');
    parentPort.on('message', (seed) => {
      if (${failing}) throw new Error('bad');
      parentPort.postMessage({ seed, result: { seed } });
    });`;
  const exploration = new Exploration(record, 100, 'abc');
  let left = runs;
  const worker = new URL(`data:text/javascript,${encodeURIComponent(code)}`);
  await explore(exploration, { threads: 1, worker, isOver: () => left === 0, onResult: () => (left -= 1) });
  return exploration;
}

test('every simulation gets new seeds, also after a failure, which is never forgotten', async () => {
  const { record, totals } = await run(EMPTY_RECORD, 300, "subject === 'replicas' && seed === 100");
  assert.deepEqual(
    [...totals].filter(([, { runs }]) => runs === 0),
    [],
  );
  assert.partialDeepStrictEqual(record.failures, [{ subject: 'replicas', seed: 100, revision: 'abc' }]);
  assert.equal(
    Object.values(record.next).reduce((sum, next) => sum + next - 100, 0),
    300,
  );
  assert.equal((await run(record, 1, 'seed === 100')).record.failures.length, 1);
  assert.deepEqual((await run(record, 1, 'false')).record, {
    ...record,
    failures: [],
    formerFailures: record.failures,
  });
});

test('a resumed run repeats the seeds that were cut off, and then continues', () => {
  const first = new Exploration(EMPTY_RECORD, 100, 'abc');
  first.begin('shards');
  first.end(first.begin('shards'), 1, undefined);
  const second = new Exploration(JSON.parse(JSON.stringify(first.record)) as ExplorationRecord, 900, 'abc');
  assert.equal(second.dueSubject, 'shards');
  assert.deepEqual([second.begin('shards').seed, second.begin('shards').seed], [100, 102]);
});
