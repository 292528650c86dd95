#!/usr/bin/env node
/** Runs a gateway. */
import { launch } from './launch.mjs';
import { applyRuntimeSettings } from './replica-runtime.mjs';

const FLAGS = [
  // A gateway allocates little for each request, so a larger young generation would only take memory.
  '--max-semi-space-size=2',
  // The buffers are in the heap, which by default grows to four times its live size between collections.
  '--heap-growing-percent=20',
];

await launch('paxoskv-gateway', 'gateway/main', {
  isBundled: true,
  prepare: () => applyRuntimeSettings(FLAGS, 0),
});
