/**
 * The simulations of a seed: of replicas and their clients, of applications behind gateways, of a primary and
 * its standbys, and of shards that split. The last one has only those runs of shards whose clients use
 * gateways.
 */
import { runGatewaySeed } from './gateway/run.ts';
import { runSeed } from './run.ts';
import { runShardedGatewaysSeed, runShardsSeed } from './shards/run.ts';
import { runStandbySeed } from './standby/run.ts';

export const SUBJECTS = {
  replicas: runSeed,
  gateways: runGatewaySeed,
  standby: runStandbySeed,
  shards: runShardsSeed,
  'sharded-gateways': runShardedGatewaysSeed,
} as const;

export type Subject = keyof typeof SUBJECTS;

export type ResultOf<Of extends Subject> = ReturnType<(typeof SUBJECTS)[Of]>;
