#!/usr/bin/env node
/** Manages a cluster. */
import { launch } from './launch.mjs';

await launch('paxosctl', 'ctl/main');
