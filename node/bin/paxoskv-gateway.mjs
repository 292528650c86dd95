#!/usr/bin/env node
/** Runs a gateway. */
import { launch } from './launch.mjs';
import { applyRuntimeSettings } from './replica-runtime.mjs';

/** A gateway allocates little for each request, so a larger young generation would only take memory. */
const SEMI_SPACE_MEBIBYTES = 2;

await launch('paxoskv-gateway', 'gateway/main', {
  prepare: () => applyRuntimeSettings(SEMI_SPACE_MEBIBYTES),
});
