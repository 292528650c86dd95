#!/usr/bin/env node
/** Runs one replica, with the same limit for the heap as the image has. */
import { launch } from './launch.mjs';

await launch('paxoskv-replica', 'src/main', [
  '--max-old-space-size-percentage=75',
  '--max-semi-space-size=16',
]);
