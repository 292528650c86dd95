/** Reads the directories that are left after the loss of a quorum, and finds the data that can be kept. */
import { type ReplicaId, replicaText } from '../../src/paxos/ballot.ts';
import type { ApplyGate } from '../../src/replica/apply/apply-failure.ts';
import { readDivergence } from '../../src/storage/divergence-mark.ts';
import { SEGMENT_SIZES } from '../../src/storage/segments/segment-size.ts';
import { divergenceText } from '../../lib/admin-api/divergence.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import type { Omissions } from './omissions.ts';
import { consequencesOf, planRecovery, type RecoveryPlan } from './recovery-plan.ts';
import type { SavedReplication } from '../../src/replication/state.ts';
import { recoveryNotes, stateAfterRecovery } from './replicated-data.ts';
import { ReadOnlyFiles } from './read-only-files.ts';
import type { ReplicaDirectory } from './replica-directory.ts';
import type { ReplicaState } from './replica-state.ts';
import { salvage } from './salvage.ts';
import { NO_SKIPS } from './skip-rules.ts';
import { Progress } from '../../lib/cli/progress.ts';

/** The combined data of the survivors. */
export interface Found {
  readonly survivors: readonly ReplicaDirectory[];
  readonly cluster: string;
  readonly plan: RecoveryPlan<ReplicaDirectory>;
  /** The data that is kept. */
  readonly state: ReplicaState;
  /** The revision up to which all data is certain. */
  readonly certainRevision: number;
  readonly omissions: Omissions;
  /** Undefined if the new cluster is an independent primary. */
  readonly replication: SavedReplication | undefined;
  readonly consequences: readonly string[];
}

/** `beginPass`: see `replayAround`. */
export async function examine(
  names: readonly string[],
  progress: Progress,
  rules = NO_SKIPS,
  beginPass?: () => ApplyGate,
): Promise<Found> {
  // Loaded on demand: they need the whole store, which would slow down the start of every other command.
  const { replayAround } = await import('./omissions.ts');
  const { ReplicaState } = await import('./replica-state.ts');
  const { survivors, unusable } = await openAll(names);
  const cluster = oneCluster(survivors);
  const warnings = divergenceWarnings(survivors);
  const plan = planRecovery(survivors);
  const { chosen } = plan.base;
  const showSlot = (slot: number): void => progress.show(slot / Math.max(1, chosen), `slot ${slot}`);
  const replay = async (gate: Omissions) => {
    const replayed = await ReplicaState.of(plan.base, showSlot, { gate });
    const certain = { active: replayed.active, revision: replayed.applier.store.state.revision };
    for (const entry of plan.entries) replayed.apply(entry);
    gate.conclude(replayed);
    return { ...certain, state: replayed, omissions: gate };
  };
  const { state, active, revision, omissions } = await replayAround(rules, replay, beginPass);
  if (active === undefined) throw refused(`no survivor knows the members of cluster ${cluster}`);
  const certainRevision = Math.min(revision, omissions.intactRevision);
  const replication = stateAfterRecovery(state.applier.state.replication, omissions.droppedAtMs);
  const consequences = [
    ...consequencesOf(plan, survivors, active.configuration, replicaText, omissions.report),
    ...warnings,
    ...recoveryNotes(state.applier.replication, replication),
    ...omissionWarnings(omissions, survivors),
    ...unusable.map(
      ({ name, damage }) =>
        `${name} is not used because it is damaged: ${damage.join('; ')}. Keep this directory: it may contain the last copy of some data.`,
    ),
  ];
  return { survivors, cluster, plan, state, certainRevision, omissions, replication, consequences };
}

/** The logs of a diverged replica and of any other may differ, so they are never combined. */
function divergenceWarnings(survivors: readonly ReplicaDirectory[]): string[] {
  return survivors.flatMap(({ name }) => {
    const divergence = readDivergence(name);
    if (divergence === undefined) return [];
    const finding = `replica of ${name} ${divergenceText(divergence)}`;
    if (survivors.length === 1)
      return [`The ${finding}. The new cluster gets its data, not that of the quorum.`];
    throw refused(
      `the ${finding}`,
      'omit this directory, or name only this one to make a separate cluster of its data',
    );
  });
}

/** A snapshot proves that its replica has applied all slots in it. */
function omissionWarnings({ dropped: [first] }: Omissions, survivors: readonly ReplicaDirectory[]): string[] {
  if (first === undefined || first.error === null) return [];
  const able = survivors.find(({ covered }) => covered >= first.slot);
  return [
    able === undefined
      ? `Recover only if no replica can apply slot ${first.slot}. If one can, keep the old cluster and replace the halted replicas: that loses nothing.`
      : `The replica of ${able.name} has applied slot ${first.slot}. Start it and replace the halted replicas instead: that loses nothing.`,
  ];
}

interface Opened {
  readonly survivors: readonly [ReplicaDirectory, ...ReplicaDirectory[]];
  /** Directories from which nothing can be read. */
  readonly unusable: readonly Unusable[];
}

interface Unusable {
  readonly name: string;
  readonly damage: readonly string[];
}

async function openAll(names: readonly string[]): Promise<Opened> {
  const survivors: ReplicaDirectory[] = [];
  const unusable: Unusable[] = [];
  for (const name of names) {
    const { directory, damage } = await salvage(name, new ReadOnlyFiles(name), SEGMENT_SIZES);
    if (directory?.cluster === undefined && damage.length > 0) unusable.push({ name, damage });
    else if (directory !== undefined) {
      directory.damage = damage;
      survivors.push(directory);
    }
  }
  const seen = new Map<ReplicaId, string>();
  for (const { replica, name } of survivors) {
    const other = seen.get(replica);
    if (other !== undefined)
      throw refused(
        `${other} and ${name} belong to the same replica, ${replicaText(replica)}`,
        'name only one of them',
      );
    seen.set(replica, name);
  }
  const [first, ...rest] = survivors;
  if (first === undefined) throw nothingReadable(unusable);
  return { survivors: [first, ...rest], unusable };
}

function nothingReadable(unusable: readonly Unusable[]): CommandFailure {
  const lines = unusable.map(({ name, damage }) => `${name} is damaged: ${damage.join('; ')}`);
  return new CommandFailure(
    EXIT.no,
    `no data can be recovered from these directories:\n  ${lines.join('\n  ')}`,
    'keep them, and look for the directory of another replica, or restore a backup',
  );
}

function oneCluster(survivors: readonly ReplicaDirectory[]): string {
  const [first] = survivors;
  const cluster = first?.cluster;
  const unjoined = survivors.find((survivor) => survivor.cluster === undefined);
  if (unjoined !== undefined || cluster === undefined) {
    throw refused(`${unjoined?.name} belongs to no cluster and has no data`, 'omit this directory');
  }
  const other = survivors.find((survivor) => survivor.cluster !== cluster);
  if (other === undefined) return cluster;
  throw refused(
    `${first?.name} belongs to cluster ${cluster}, but ${other.name} to cluster ${other.cluster}`,
    'name only directories of one cluster',
  );
}
