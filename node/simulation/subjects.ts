/**
 * The two simulations of a seed: one of replicas and their clients, and one of applications behind gateways.
 */
import { runGatewaySeed } from './gateway/run.ts';
import { runSeed } from './run.ts';

export const SUBJECTS = { replicas: runSeed, gateways: runGatewaySeed } as const;

export type Subject = keyof typeof SUBJECTS;

export type ResultOf<Of extends Subject> = ReturnType<(typeof SUBJECTS)[Of]>;
