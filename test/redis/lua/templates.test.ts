/** Whether a script shares its code depends on the cache of a replica, so it must not change any result. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../node/lib/testing/fast-check.ts';
import { clearCompiledScripts } from '../../../node/src/kv/scripts/stored-scripts.ts';
import { Caller } from '../../../node/src/kv/testing/caller.ts';
import { SCRIPTS } from './scripts.arbitrary.ts';

/** After this many scripts, further ones use templates. */
const OWN_CHUNKS = 256;

function outcomes(scripts: readonly string[], otherScripts: number): unknown[] {
  clearCompiledScripts();
  const other = new Caller();
  for (let index = 0; index < otherScripts; index += 1) other.words('EVAL', `return ${index}`, '0');
  const caller = new Caller();
  return scripts.map((script) => {
    const reply = caller.words('EVAL', `return cjson.encode({pcall(function(...) ${script} end)})`, '0');
    return { script, reply, work: caller.store.work.counted };
  });
}

for (const [name, arbitrary] of Object.entries(SCRIPTS))
  test(`${name} give the same replies and charge the same work with templates`, async () => {
    const scripts = await fc.sample(arbitrary, { numRuns: 100 });
    assert.deepEqual(outcomes(scripts, OWN_CHUNKS), outcomes(scripts, 0));
  });
