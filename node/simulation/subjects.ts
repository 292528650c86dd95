/**
 * The simulations of a seed: of replicas and their clients, of applications behind gateways, of a primary and
 * its standbys, of shards that split, and of the links between replicas. `sharded-gateways` has only those
 * runs of shards whose clients use gateways.
 */
import { runGatewaySeed } from './gateway/run.ts';
import { runLinksSeed } from './links/run.ts';
import { runSeed } from './run.ts';
import { runShardedGatewaysSeed, runShardsSeed } from './shards/run.ts';
import { runStandbySeed } from './standby/run.ts';

export const SUBJECTS = {
  replicas: runSeed,
  gateways: runGatewaySeed,
  standby: runStandbySeed,
  shards: runShardsSeed,
  'sharded-gateways': runShardedGatewaysSeed,
  links: runLinksSeed,
} as const;

export type Subject = keyof typeof SUBJECTS;

export type ResultOf<Of extends Subject> = ReturnType<(typeof SUBJECTS)[Of]>;

/** Returns the command that replays a seed with its trace. */
export function replayCommand(subject: Subject, seed: number): string {
  return `npm run simulate -- ${subject === 'replicas' ? '' : `--${subject} `}--seed ${seed}`;
}
