/**
 * The simulations of a seed: of replicas and their clients, of applications behind gateways, of a primary and
 * its standbys, and of shards that split.
 */
import { runGatewaySeed } from './gateway/run.ts';
import { runSeed } from './run.ts';
import { runShardsSeed } from './shards/run.ts';
import { runStandbySeed } from './standby/run.ts';

export const SUBJECTS = {
  replicas: runSeed,
  gateways: runGatewaySeed,
  standby: runStandbySeed,
  shards: runShardsSeed,
} as const;

export type Subject = keyof typeof SUBJECTS;

export type ResultOf<Of extends Subject> = ReturnType<(typeof SUBJECTS)[Of]>;
