/** Reads the log of one container across its restarts and across broken connections, each line once. */
import type { CommandFailure } from '../../node/src/cli/failure.ts';
import { splitLines } from '../src/kube/line-splitter.ts';
import type { Kubectl } from './kubectl.ts';
import { type LogLine, parseLogLine } from './log-line.ts';
import { SILENCE_MS_MAX } from './pod-socket.ts';
import type { ContainerStatus, Pod } from './pods.ts';

export class ContainerLog {
  readonly #kubectl: Kubectl;
  readonly #pod: Pod['metadata'];
  readonly #since: string | undefined;
  readonly #take: (line: LogLine) => void;
  /** The newest time that was taken, and how many lines had it. */
  #newest = { time: '', lines: 0 };
  /** Runs of the container that were read to their end. */
  #runsRead = 0;
  #isReading = false;

  /** `since`: kubectl's option that says where to begin. */
  constructor(kubectl: Kubectl, pod: Pod, since: string | undefined, take: (line: LogLine) => void) {
    this.#kubectl = kubectl;
    this.#pod = pod.metadata;
    this.#since = since;
    this.#take = take;
  }

  /** Takes what is new, unless an earlier call still does. `options` are kubectl's. */
  async read(
    { name, restartCount, state, lastState }: ContainerStatus,
    ...options: string[]
  ): Promise<CommandFailure | undefined> {
    const hasEndedBefore = lastState?.terminated !== undefined;
    const isWaiting = (state?.running ?? state?.terminated) === undefined;
    if (this.#isReading || this.#runsRead > restartCount || (isWaiting && !hasEndedBefore)) return undefined;
    this.#isReading = true;
    // While a container waits, its current log is that of the run that has ended.
    const hasPrevious = hasEndedBefore && !isWaiting && this.#runsRead < restartCount;
    const previous = hasPrevious ? await this.#readRun(name, [...options, '--previous']) : undefined;
    const failure = await this.#readRun(name, options);
    if (failure === undefined) this.#runsRead = restartCount + Number(state?.running === undefined);
    this.#isReading = false;
    return failure ?? previous;
  }

  async #readRun(container: string, options: readonly string[]): Promise<CommandFailure | undefined> {
    const { name, namespace } = this.#pod;
    const taken = { ...this.#newest };
    // Kubernetes rounds this down to seconds.
    const since = taken.time === '' ? this.#since : `--since-time=${taken.time}`;
    const { stdout, ended, stop } = this.#kubectl.start([
      'logs',
      name,
      `--container=${container}`,
      `--namespace=${namespace}`,
      '--timestamps',
      ...options,
      ...(since === undefined ? [] : [since]),
    ]);
    const silence = options.includes('--follow') ? undefined : setTimeout(stop, SILENCE_MS_MAX);
    for await (const stamped of splitLines(stdout)) {
      silence?.refresh();
      const line = parseLogLine(name, container, stamped);
      if (line === undefined || line.time < taken.time) continue;
      if (line.time === taken.time && taken.lines > 0) {
        taken.lines -= 1;
        continue;
      }
      if (line.time > this.#newest.time) this.#newest = { time: line.time, lines: 0 };
      if (line.time === this.#newest.time) this.#newest.lines += 1;
      this.#take(line);
    }
    clearTimeout(silence);
    return await ended;
  }
}
