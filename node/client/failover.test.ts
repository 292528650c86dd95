import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FailoverPolicy, streamWithFailover, withFailover } from './failover.ts';

/** Tries each endpoint once, and records the failures. The discovery of an `Error` fails. */
function inOrder(...endpoints: readonly (string | Error)[]): FailoverPolicy<string> & { failures: string[] } {
  const failures: string[] = [];
  return {
    failures,
    select() {
      const endpoint = endpoints[failures.length] as string | Error;
      if (endpoint instanceof Error) throw endpoint;
      return endpoint;
    },
    onFailure(error) {
      if (failures.push((error as Error).message) === endpoints.length) throw error;
      return 0;
    },
  };
}

function onlyAtC(endpoint: string): Promise<string> {
  return endpoint === 'c' ? Promise.resolve('value') : Promise.reject(new Error(`${endpoint} is down`));
}

test('withFailover() returns the first success, or throws when the policy gives up', async () => {
  const policy = inOrder('a', new Error('no discovery'), 'c', 'd');
  assert.equal(await withFailover(policy, onlyAtC), 'value');
  assert.deepEqual(policy.failures, ['a is down', 'no discovery']);
  await assert.rejects(withFailover(inOrder('a', 'b'), onlyAtC), /b is down/);
});

test('streamWithFailover() continues at the next endpoint when a stream breaks', async () => {
  const items = streamWithFailover(inOrder('a', 'c', 'd'), async function* (endpoint) {
    yield endpoint;
    yield await onlyAtC(endpoint);
  });
  assert.deepEqual(await Array.fromAsync(items), ['a', 'c', 'value']);
});

test('a signal ends the wait between two attempts', async () => {
  const abort = new AbortController();
  const onFailure = (): number => {
    abort.signal.throwIfAborted();
    setImmediate(() => abort.abort());
    return 3_600_000;
  };
  await assert.rejects(withFailover({ select: () => 'a', onFailure, signal: abort.signal }, onlyAtC), {
    name: 'AbortError',
  });
});
