/** Creates a pod for one `paxosctl` command, streams the command's output, and deletes the pod. */
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { EXIT, type ExitCode } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../../node/lib/cli/failure.ts';
import { archivePodSelector } from '../../src/desired/labels.ts';
import { archiverName } from '../../src/desired/names.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import type { Invocation } from '../command.ts';
import { asFailure, type Kubectl } from '../kubectl.ts';
import { containersOf, type Pod, whyNotRunning } from '../pods.ts';
import type { TaskRequest } from './task-options.ts';
import { type ArchiverDeployment, commandInPod, EXIT_LINE, type TaskName, taskPod } from './task-pod.ts';

const POLL_MS = 500;
/** The exit code of a process that SIGKILL has ended. */
const KILLED = 137;
/** The kubelet needs a moment to report why a container has ended. */
const STATUS_DELAY_MS = 3_000;

interface Task extends TaskRequest {
  readonly task: TaskName;
  readonly podName: string;
}

/** Returns the exit code of `paxosctl`. Throws `CommandFailure` if there is none. */
export async function runTask(
  invocation: Invocation,
  cluster: PaxosCluster,
  name: TaskName,
  request: TaskRequest,
): Promise<ExitCode> {
  const { kubectl, output } = invocation;
  const podName = `${cluster.metadata.name}-${name}-${randomBytes(3).toString('hex')}`;
  const task = { ...request, task: name, podName };
  const { manifest, options } = taskPod(cluster, await readArchiver(kubectl, cluster), task);
  await deleteFinishedPods(kubectl, cluster, name);
  const deletePod = (): void => {
    const problem = kubectl.runAtOnce(['delete', 'pod', podName, '--ignore-not-found', '--wait=false']);
    if (problem !== undefined)
      output.warn(`the pod ${podName} was not deleted, and its command may still be running: ${problem}`);
  };
  // A signal makes the plugin exit at once.
  process.once('exit', deletePod);
  try {
    await kubectl.run(['create', '--filename=-'], manifest);
    await untilRunning(invocation, task);
    return await execute(invocation, task, [...request.args, ...options]);
  } finally {
    process.off('exit', deletePod);
    deletePod();
  }
}

async function readArchiver(kubectl: Kubectl, { metadata, spec }: PaxosCluster): Promise<ArchiverDeployment> {
  if (spec.backup === undefined)
    throw refused(
      `${metadata.name} has no spec.backup, and therefore no archive`,
      'set spec.backup to be able to undo later mistakes. paxosctl restore-keys also reads a backup file',
    );
  const archiver = await kubectl.find<ArchiverDeployment>('deployment', archiverName(metadata.name));
  if (archiver !== undefined) return archiver;
  throw refused(
    `the operator has not created the Deployment ${archiverName(metadata.name)}`,
    kubectl.suggestStatus(metadata.name),
  );
}

/** Such pods remain if the plugin was killed. A running one may belong to another user. */
async function deleteFinishedPods(
  kubectl: Kubectl,
  { metadata }: PaxosCluster,
  task: TaskName,
): Promise<void> {
  const labels = Object.entries(archivePodSelector(metadata.name, task)).map((label) => label.join('='));
  const pods = await kubectl.list<Pod>('pods', `--selector=${labels.join()}`);
  const names = pods.filter(hasEnded).map((pod) => pod.metadata.name);
  if (names.length > 0) await kubectl.run(['delete', 'pod', ...names, '--ignore-not-found', '--wait=false']);
}

function hasEnded({ status }: Pod): boolean {
  return status.phase === 'Succeeded' || status.phase === 'Failed';
}

async function untilRunning({ kubectl, output }: Invocation, task: Task): Promise<void> {
  const deadline = performance.now() + task.timeoutMs;
  output.note(`Starting the pod ${task.podName}.`);
  for (let shown = ''; ; await pause(POLL_MS)) {
    const pod = await kubectl.json<Pod>(['get', 'pod', task.podName]);
    const reason = whyNotRunning(pod, task.task);
    if (reason === undefined) return;
    if (hasEnded(pod) || performance.now() >= deadline)
      throw refused(
        `the pod ${task.podName} did not start: ${reason}`,
        `${kubectl.suggest('events', '--for', `pod/${task.podName}`)} shows the details. --memory and --timeout change what the pod needs, and how long it may take`,
      );
    if (reason !== shown && !/(?:^Pending|ContainerCreating|PodInitializing)$/.test(reason))
      output.note(reason);
    shown = reason;
  }
}

async function execute(
  { kubectl, output }: Invocation,
  task: Task,
  args: readonly string[],
): Promise<ExitCode> {
  const exec = ['exec', task.podName, `--container=${task.task}`, '--', ...commandInPod(args)];
  const { stdout, stderr, ended } = kubectl.startWithStderr(exec);
  stdout.on('data', (chunk: Buffer) => output.streams.out(chunk));
  let code: number | undefined;
  createInterface({ input: stderr }).on('line', (line) => {
    const [, reported] = EXIT_LINE.exec(line) ?? [];
    if (reported === undefined) output.printError(`${line}\n`);
    else code = Number(reported);
  });
  const failure = await ended;
  const known = Object.values(EXIT).find((each) => each === code);
  if (known !== undefined) return known;
  if (failure?.exitCode === EXIT.refused)
    throw refused(
      `kubectl may not run a command in ${task.podName}`,
      'ask for the permission to create pods/exec',
    );
  throw await interruption(kubectl, task, code);
}

async function interruption(kubectl: Kubectl, task: Task, code: number | undefined): Promise<CommandFailure> {
  await pause(STATUS_DELAY_MS);
  const pod = await kubectl.json<Pod>(['get', 'pod', task.podName]).catch(asFailure);
  const isOutOfMemory =
    !(pod instanceof CommandFailure) &&
    containersOf(pod).some(({ state }) => state?.terminated?.reason === 'OOMKilled');
  if (isOutOfMemory || code === KILLED)
    return new CommandFailure(
      EXIT.unknown,
      `paxosctl was killed, ${isOutOfMemory ? 'because' : 'perhaps because'} the pod ran out of memory`,
      'repeat the command with a larger --memory',
    );
  const reason = code === undefined ? 'the connection to its pod was lost' : `it exited with code ${code}`;
  return new CommandFailure(
    EXIT.unknown,
    `paxosctl did not finish: ${reason}`,
    'repeat the command, which is safe',
  );
}
