#!/usr/bin/env node
/** Runs a cluster on this machine. */
import { launch } from './launch.mjs';

await launch('paxoskv', 'local/main');
