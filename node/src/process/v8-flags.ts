/**
 * The flags of V8 that a replica sets while it runs. `bin/replica-runtime.mjs` has those that size the heap.
 */
import { setFlagsFromString } from 'node:v8';

const FLAGS = [
  // V8 counts new buffers as heap growth. The heap is small here, so V8 would run a full collection for every
  // few megabytes of log. This is the growth between collections that V8 itself uses for a busy heap.
  '--heap-growing-percent=300',
  // V8's own cache would keep the code of scripts that our bounded cache has dropped.
  '--no-compilation-cache',
  // Most code runs once per round of consensus. With V8's default it stays slow for many seconds.
  '--invocation-count-for-turbofan=1000',
  // V8's first optimizing compiler is cheap, so it need not wait for the default of 400 or 500 calls.
  '--invocation-count-for-maglev=200',
  '--minimum-invocations-after-ic-update=200',
  // After a start, compiling competes with the commands for the processor. Copies of long functions and of
  // loop bodies are much of that work, and hardly make the commands faster.
  '--max-inlined-bytecode-size=300',
  '--no-turbo-loop-peeling',
  '--no-turboshaft-loop-unrolling',
  // After one burst, V8 would allocate the objects of requests in the old generation for good. They would
  // keep their arguments alive until a full collection. The data, which does live long, is not in the heap.
  '--no-allocation-site-pretenuring',
];

/**
 * Call this only after both threads have loaded their code. Once a flag has changed, V8 rejects all cached
 * code, including that of the modules of Node.js, which doubles the cost of starting a thread.
 */
export function setV8Flags(): void {
  for (const flag of FLAGS) setFlagsFromString(flag);
  // V8 discards all optimized code that uses buffers when the first buffer is detached. Under load that
  // happens sooner or later, and now there is nothing to lose.
  new ArrayBuffer(0).transfer();
}
