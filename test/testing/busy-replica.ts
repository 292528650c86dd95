/**
 * A replica in which a command on the key `busy` blocks the main thread for as many milliseconds as its next
 * argument says, and counts work meanwhile. On the key `hang` it blocks forever, and counts nothing.
 */
import { Executor } from '../../node/src/kv/execution/executor.ts';
import { WorkMeter } from '../../node/src/kv/metering/work-meter.ts';

const STEP_MS = 20;
/** Waiting for it blocks the thread without using the processor. */
const NEVER_CHANGED = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

const begin: Executor['begin'] = Reflect.get(Executor.prototype, 'begin');
Executor.prototype.begin = function (code, args, context) {
  if (args[0] === 'hang') Atomics.wait(NEVER_CHANGED, 0, 0);
  if (args[0] === 'busy') {
    const meter = new WorkMeter();
    for (const endMs = performance.now() + Number(args[1]); performance.now() < endMs; meter.charge(1))
      Atomics.wait(NEVER_CHANGED, 0, 0, STEP_MS);
  }
  return begin.call(this, code, args, context);
};

await import('../../node/src/main.ts');
