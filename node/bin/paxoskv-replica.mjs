#!/usr/bin/env node
/** Runs one replica, with the same settings of the runtime as in the image. */
import { launch } from './launch.mjs';
import { applyRuntimeSettings } from './replica-runtime.mjs';

await launch('paxoskv-replica', 'src/main', { isBundled: true, prepare: applyRuntimeSettings });
