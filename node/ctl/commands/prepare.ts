/**
 * `paxosctl prepare`: prepares a replica's directory according to the operator's instructions. It runs in the
 * pod before the replica starts, since only the pod has access to its volume. Each change is a single rename,
 * so the command can be interrupted at any point and repeated.
 */
import { existsSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Corruption, InvalidInput } from '../../lib/errors.ts';
import { replicaText } from '../../src/paxos/ballot.ts';
import { restoredState } from '../../src/replication/seeds.ts';
import { SEGMENT_SIZES } from '../../src/storage/segments/segment-size.ts';
import { namePeers } from '../../src/storage/address-files.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { endpointOf } from '../client/endpoint.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { parseMemberAddress } from '../cluster/member-address.ts';
import { copyDirectory, DirectoryServer } from '../offline/directory-server.ts';
import { namesIn } from '../offline/directory-owner.ts';
import { requireEmptyDirectory } from '../offline/empty-directory.ts';
import {
  type DirectoryIdentity,
  startupActionOf,
  readOrders,
  type RecoveryOrder,
  hasNoOrders,
  seedOf,
} from '../offline/startup-instructions.ts';
import { ReadOnlyFiles } from '../offline/read-only-files.ts';
import { ReplicaDirectory } from '../offline/replica-directory.ts';
import { checkVolumeClaim } from '../offline/volume-claim.ts';
import { Progress } from '../../lib/cli/progress.ts';
import { syncDirectory } from '../../lib/sync-directory.ts';
import { lockOrRefuse, make } from './recover.ts';
import { examine } from '../offline/survivors.ts';
import { ALL_ADDRESSES } from '../../lib/addresses.ts';

/**
 * A directory with this name replaces the replica's directory. It is created by a recovery, or by a user who
 * restores a backup.
 */
const NEXT = 'next';
/** Incomplete until it is renamed. */
const UNFINISHED = 'next.unfinished';
/** The restore of a shard leaves its result under this name. It is used only if an instruction names it. */
const RESTORED = 'restored';
const COPIES = 'survivors.unfinished';
/** The polling interval of a pod that is waiting for new instructions. */
const POLL_MS = 1_000;

export const PREPARE: Command = {
  name: 'prepare',
  operands: [],
  summary: 'Prepare the directory of a replica in a pod, for the operator',
  notes:
    'Runs before the replica starts. Renames the directory to removed-ID if its replica was removed, or to ' +
    'retired-ID if its cluster was replaced by a recovery. ID is the ID of the replica. If a sibling ' +
    'directory named "next" exists, moves it into the place of the replica directory. Does the same ' +
    'with "restored", if it holds the cluster that has replaced this shard. Marks the directory ' +
    'as a copy if its volume belongs to a different PersistentVolumeClaim than before, and lists the addresses of all pods in it. While another pod ' +
    'recovers the cluster from a lost quorum, waits and lets that pod read the directory.',
  options: [
    { name: 'dir', value: 'DIR', help: 'directory of the replica' },
    { name: 'orders', value: 'FILE', help: 'instructions from the operator, as JSON' },
    { name: 'pod', value: 'NAME', help: 'name of this pod' },
    {
      name: 'address',
      value: 'ADDRESS',
      help: 'address of the replica, as for member add; {pod} stands for the name of its pod',
    },
    {
      name: 'listen-host',
      value: 'ADDRESS',
      help: 'address where other pods read the directory during a recovery',
      fallback: ALL_ADDRESSES,
    },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output, signal } = invocation;
    const required = (name: string): string => {
      const value = line.text(name);
      if (value === undefined) throw new InvalidInput(`--${name}`, undefined, 'must be given');
      return value;
    };
    const [directory, file, pod] = [path.resolve(required('dir')), required('orders'), required('pod')];
    const address = required('address');
    parseMemberAddress('--address', placeOf(address, pod));
    // This must run before `takeNext`, so that the directory moved into place is not marked as a copy.
    await checkVolumeClaim({ directory, file, pod, note: (text) => output.note(text), signal });
    takeNext(directory);
    const peers = readOrders(file).pods?.map((each) =>
      parseMemberAddress('--address', placeOf(address, each)),
    );
    const problem = peers && namePeers(directory, peers);
    if (problem !== undefined) output.note(problem);
    for (;;) {
      const orders = readOrders(file);
      if (await takeRestored(directory, orders.restoredCluster))
        output.note(`Moved the restored directory of cluster ${orders.restoredCluster} into place.`);
      const identity = hasNoOrders(orders) ? undefined : await identityOf(directory);
      if (identity === undefined) return EXIT.ok;
      const action = startupActionOf(identity, orders, pod);
      switch (action.kind) {
        case 'proceed':
          return EXIT.ok;
        case 'setAside':
          setAside(directory, `${action.why}-${identity.replica}`);
          output.note(`Moved the directory of replica ${identity.replica} away: ${action.why}.`);
          break;
        case 'recover':
          output.note(
            `Recovering cluster ${action.order.fromCluster} as ${action.order.toCluster} from the surviving directories.`,
          );
          await recoverInto(invocation, {
            directory,
            pod,
            address,
            file,
            order: action.order,
            old: identity,
          });
          break;
        case 'holdStill':
          output.note(
            seedOf(action.order) === ''
              ? `This volume is a copy of a replica of cluster ${action.order.fromCluster}, and must not start: see the status of the PaxosCluster.`
              : `Waiting while pod ${seedOf(action.order)} recovers cluster ${action.order.fromCluster}.`,
          );
          await holdStill(invocation, { directory, pod, address, file });
      }
      signal.throwIfAborted();
    }
  },
};

interface Place {
  readonly directory: string;
  readonly pod: string;
  /** Contains `{pod}`. */
  readonly address: string;
  /** The file that contains the instructions. */
  readonly file: string;
}

/** Undefined when the directory has no data of a replica. */
async function identityOf(directory: string): Promise<DirectoryIdentity | undefined> {
  if (!existsSync(directory)) return undefined;
  try {
    const found = await ReplicaDirectory.open(directory, new ReadOnlyFiles(directory), {
      sizes: SEGMENT_SIZES,
    });
    await found.close();
    return { replica: replicaText(found.replica), cluster: found.cluster, isDamaged: false };
  } catch (error) {
    if (error instanceof CommandFailure) return undefined;
    if (!(error instanceof Corruption)) throw error;
  }
  // Unless an instruction applies, the replica reports the damage itself. In a recovery, the directory may
  // hold the last copy of some data.
  return { ...namesIn(directory), isDamaged: true };
}

/** Waits until the instructions change. In the meantime, the recovering pod may read the directory. */
async function holdStill(
  { line, connections, signal }: Invocation,
  { directory, pod, address, file }: Place,
): Promise<void> {
  const before = orderText(file);
  const server = new DirectoryServer(directory, connections);
  await server.listen(
    line.text('listen-host') ?? '',
    parseMemberAddress('--address', placeOf(address, pod)).adminPort,
  );
  try {
    while (orderText(file) === before) await pause(POLL_MS, undefined, { signal });
  } finally {
    await server.close();
  }
}

/** Creates the directory of the new cluster, unless the instruction changes in the meantime. */
async function recoverInto(
  { connections, output, signal }: Invocation,
  {
    directory,
    pod,
    address,
    file,
    order,
    old,
  }: Place & { readonly order: RecoveryOrder; readonly old: DirectoryIdentity },
): Promise<void> {
  const parent = path.dirname(directory);
  // The replay needs scratch files, and a pod can write only to its volume.
  process.env['TMPDIR'] = parent;
  const unfinished = path.join(parent, UNFINISHED);
  const copies = path.join(parent, COPIES);
  for (const left of [unfinished, copies]) rmSync(left, { recursive: true, force: true });
  const stands = (): boolean => orderText(file) === JSON.stringify(order);
  const names = [directory];
  for (const other of order.survivors.filter((name) => name !== pod)) {
    const copy = path.join(copies, other);
    const { host, adminPort } = parseMemberAddress('--address', placeOf(address, other));
    const scheme = connections.tls.cert === undefined ? 'http' : 'https';
    const endpoint = endpointOf(`${scheme}://`, { host }, adminPort);
    const wasAnswered = await whileOrdered(
      () => copyDirectory(connections, endpoint, copy),
      stands,
      output.note.bind(output),
      signal,
    );
    if (!wasAnswered) return withdrawn(output, copies);
    names.push(copy);
  }
  const locks = names.map(lockOrRefuse);
  const progress = new Progress(output.streams, 'prepare');
  try {
    const found = await examine(names, progress);
    if (found.cluster !== order.fromCluster)
      throw refused(
        `the survivors belong to cluster ${found.cluster}`,
        'request the recovery of that cluster',
      );
    for (const consequence of found.consequences) output.note(consequence);
    requireEmptyDirectory(unfinished);
    const { replication } = found.state.applier.state;
    await make(
      order.detachingPod === undefined ? found : { ...found, replication: restoredState(replication) },
      unfinished,
      parseMemberAddress('--address', placeOf(address, pod)),
      progress,
      order.toCluster,
    );
  } finally {
    progress.end();
    for (const lock of locks) lock.release();
  }
  if (!stands()) return withdrawn(output, unfinished, copies);
  renameSync(unfinished, path.join(parent, NEXT));
  syncDirectory(parent);
  rmSync(copies, { recursive: true, force: true });
  setAside(directory, `retired-${old.replica}`);
  takeNext(directory);
}

function withdrawn(output: Invocation['output'], ...unfinished: readonly string[]): void {
  for (const left of unfinished) rmSync(left, { recursive: true, force: true });
  output.note('The instruction to recover has changed: this recovery is cancelled.');
}

/** Retries while the other pods restart. Returns false if the instruction has changed. */
async function whileOrdered(
  ask: () => Promise<void>,
  stands: () => boolean,
  note: (text: string) => void,
  signal: AbortSignal,
): Promise<boolean> {
  while (stands()) {
    try {
      await ask();
      return true;
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      note(`${error.message}; retrying`);
    }
    await pause(POLL_MS, undefined, { signal });
  }
  return false;
}

/** The current recovery instruction, for comparison with an earlier one. */
function orderText(file: string): string | undefined {
  return JSON.stringify(readOrders(file).recovery);
}

/** Returns whether the volume had a restored directory of that cluster. */
async function takeRestored(directory: string, cluster: string | undefined): Promise<boolean> {
  const parent = path.dirname(directory);
  const restored = path.join(parent, RESTORED);
  if (cluster === undefined || (await identityOf(restored))?.cluster !== cluster) return false;
  // The old directory may be unreadable, so its name does not depend on its content.
  if (existsSync(directory)) setAside(directory, 'before-restore');
  renameSync(restored, directory);
  syncDirectory(parent);
  return true;
}

function takeNext(directory: string): void {
  const next = path.join(path.dirname(directory), NEXT);
  if (!existsSync(next)) return;
  if (existsSync(directory)) setAside(directory, `before-${NEXT}`);
  renameSync(next, directory);
  syncDirectory(path.dirname(directory));
}

/** Chooses an unused name, so that directories that were set aside earlier are kept. */
function setAside(directory: string, name: string): void {
  const parent = path.dirname(directory);
  let place = path.join(parent, name);
  for (let count = 2; existsSync(place); count += 1) place = path.join(parent, `${name}-${count}`);
  renameSync(directory, place);
  syncDirectory(parent);
}

function placeOf(address: string, pod: string): string {
  return address.replaceAll('{pod}', pod);
}
