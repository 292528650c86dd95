/** What the directory of a local cluster holds besides the directories of its replicas. */
import { existsSync, readdirSync, readFileSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseJsonBody } from '../lib/admin-api/response-body.ts';
import { InvalidInput } from '../lib/errors.ts';
import { syncDirectory } from '../lib/sync-directory.ts';

/** A seed is written here, so that no replica can start on a part of it. */
export const UNFINISHED_SEED = 'seed.unfinished';
/** One rename makes the seed complete. Its contents are then moved out of this directory. */
const FINISHED_SEED = 'seed.finished';
const PAIR_FILE = 'pair.json';

/**
 * Identifies the data of a cluster that belongs to a pair. It lets `--standby-of` refuse other data before
 * any replica starts. The replicas themselves never depend on it.
 */
export interface PairRecord {
  readonly lineage: string;
  readonly promotions: number;
}

/** The number of replicas that were created in this directory. Throws `InvalidInput`. */
export function replicasIn(directory: string): number {
  const names = [...namesIn(directory), ...namesIn(path.join(directory, FINISHED_SEED))];
  return names.filter((name) => /^replica-\d+$/.test(name)).length;
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw new InvalidInput('--dir', directory, 'must be a readable directory', { cause: error });
  }
}

export function finishSeed(directory: string): void {
  syncDirectory(path.join(directory, UNFINISHED_SEED));
  renameSync(path.join(directory, UNFINISHED_SEED), path.join(directory, FINISHED_SEED));
  syncDirectory(directory);
  unpackSeed(directory);
}

/** Moves the contents of a finished seed into place, if there is one. It can be repeated after a crash. */
export function unpackSeed(directory: string): void {
  const seed = path.join(directory, FINISHED_SEED);
  if (!existsSync(seed)) return;
  for (const name of readdirSync(seed)) renameSync(path.join(seed, name), path.join(directory, name));
  rmdirSync(seed);
  syncDirectory(directory);
}

/** Returns undefined if the record is missing or invalid. */
export function readPairRecord(directory: string): PairRecord | undefined {
  const file = path.join(directory, PAIR_FILE);
  if (!existsSync(file)) return undefined;
  const { lineage, promotions } = (parseJsonBody(readFileSync(file)) ?? {}) as Partial<PairRecord>;
  return typeof lineage === 'string' && typeof promotions === 'number' ? { lineage, promotions } : undefined;
}

export function writePairRecord(directory: string, { lineage, promotions }: PairRecord): void {
  updateFile(path.join(directory, PAIR_FILE), `${JSON.stringify({ lineage, promotions })}\n`);
}

/** The file from which the gateway reads the Redis ports of the other cluster. */
export function peerEndpointsFile(directory: string): string {
  return path.resolve(directory, 'gateway-standby-endpoints');
}

export function writePeerEndpoints(directory: string, endpoints: readonly string[]): void {
  updateFile(peerEndpointsFile(directory), `${endpoints.join(',')}\n`);
}

/** Removes what an earlier cluster in this directory knew about its pair. */
export function forgetPair(directory: string): void {
  for (const file of [path.join(directory, PAIR_FILE), peerEndpointsFile(directory)])
    rmSync(file, { force: true });
}

export function updateFile(file: string, text: string): void {
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return;
  writeFileSync(`${file}.part`, text, { flush: true });
  renameSync(`${file}.part`, file);
}
