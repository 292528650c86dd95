/** Seeds the directory of a new standby, or checks that an existing directory agrees with `--standby-of`. */
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { CONNECTION_OPTIONS } from '../ctl/client/connections.ts';
import { SEED } from '../ctl/commands/seed.ts';
import { CommandLine } from '../lib/cli/command-line.ts';
import { EXIT } from '../lib/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../lib/cli/failure.ts';
import { Output } from '../lib/cli/output.ts';
import { PROCESS_STREAMS } from '../lib/cli/process-output.ts';
import { DIRECTORY_MODE } from '../src/storage/files/disk-files.ts';
import { lockDirectory } from '../src/storage/files/lock.ts';
import {
  finishSeed,
  forgetPair,
  readPairRecord,
  replicasIn,
  UNFINISHED_SEED,
  unpackSeed,
  writePairRecord,
} from './cluster-directory.ts';
import type { LocalOptions } from './options.ts';
import { surveyOther } from './other-cluster.ts';
import { directoryArguments, givenArguments } from './paxosctl-arguments.ts';

const RESEED = 'To create a standby, choose another --dir, or delete this one if you do not need its data';

/** Throws `CommandFailure` and `InvalidInput`. */
export async function prepareDirectory(options: LocalOptions, signal: AbortSignal): Promise<void> {
  const { directory, standbyOf } = options;
  unpackSeed(directory);
  if (replicasIn(directory) > 0) {
    if (standbyOf !== undefined) await requireSamePair(standbyOf, options, signal);
    return;
  }
  forgetPair(directory);
  if (standbyOf !== undefined) return await seed(standbyOf, options, signal);
  if (!existsSync(path.join(directory, UNFINISHED_SEED))) return;
  throw unusable(
    `${directory} holds an interrupted copy of a primary`,
    'repeat the command with --standby-of. For a new, empty cluster, choose another --dir or delete this one',
  );
}

async function seed(primary: string, options: LocalOptions, signal: AbortSignal): Promise<void> {
  const { directory, portBase, replicas, peerAccess } = options;
  const unfinished = path.join(directory, UNFINISHED_SEED);
  const line = new CommandLine(
    [...SEED.options, ...CONNECTION_OPTIONS],
    [...givenArguments({ ...peerAccess, primary }), ...directoryArguments(unfinished, portBase, replicas)],
  );
  const output = new Output(false, PROCESS_STREAMS);
  // It is loaded on demand, because the store would slow down every other start.
  const { seedStandby, seededText } = await import('../ctl/seeding/seed-standby.ts');
  mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
  const lock = lockDirectory(directory);
  try {
    rmSync(unfinished, { recursive: true, force: true });
    output.print(`Copying the data of the primary at ${primary} ...\n`);
    const seeded = await seedStandby({ line, output, signal });
    writePairRecord(unfinished, seeded);
    finishSeed(directory);
    output.print(`${seededText(seeded)}\n`);
  } catch (cause) {
    if (!(cause instanceof CommandFailure)) throw cause;
    const hint = cause.hint?.replaceAll(/--primary(?!-)/g, '--standby-of');
    throw new CommandFailure(cause.exitCode, `the standby was not seeded: ${cause.message}`, hint, { cause });
  } finally {
    lock.release();
  }
}

/**
 * The other cluster need not respond, because a standby must be able to start after the loss of its primary.
 */
async function requireSamePair(other: string, options: LocalOptions, signal: AbortSignal): Promise<void> {
  const { directory } = options;
  const own = readPairRecord(directory);
  const hint = `to start that cluster as it is, omit --standby-of. ${RESEED}`;
  if (own === undefined)
    throw unusable(`${directory} holds a cluster that was not started as a standby`, hint);
  const found = await surveyOther(other, options, signal);
  throwIfInterrupted(signal);
  const status = found?.reached.find((each) => each.status.ready)?.status;
  if (status === undefined) return;
  if ((status.replication?.lineage ?? status.cluster) !== own.lineage)
    throw unusable(`${directory} holds other data than the cluster at ${other}`, hint);
  if ((status.replication?.term.promotions ?? 0) <= own.promotions) return;
  throw unusable(
    `the cluster at ${other} was promoted by force, so ${directory} may hold writes that it lacks, and cannot follow it`,
    `keep this directory if you need those writes. ${RESEED}`,
  );
}

function unusable(message: string, hint: string): CommandFailure {
  return new CommandFailure(EXIT.usage, message, hint);
}
