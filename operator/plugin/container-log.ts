/** Reads the log of one container across restarts and broken connections, without duplicating lines. */
import type { CommandFailure } from '../../node/lib/cli/failure.ts';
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
  /** The newest timestamp read so far, and the number of lines with that timestamp. */
  #newest = { time: '', lines: 0 };
  /** The number of container instances whose logs were read completely. */
  #runsRead = 0;
  #isReading = false;

  /** `since` is the kubectl option that selects where to start. */
  constructor(kubectl: Kubectl, pod: Pod, since: string | undefined, take: (line: LogLine) => void) {
    this.#kubectl = kubectl;
    this.#pod = pod.metadata;
    this.#since = since;
    this.#take = take;
  }

  /** Reads the new lines, unless an earlier call is still in progress. `options` are passed to kubectl. */
  async read(
    { name, restartCount, state, lastState }: ContainerStatus,
    ...options: string[]
  ): Promise<CommandFailure | undefined> {
    const hasEndedBefore = lastState?.terminated !== undefined;
    const isWaiting = (state?.running ?? state?.terminated) === undefined;
    if (this.#isReading || this.#runsRead > restartCount || (isWaiting && !hasEndedBefore)) return undefined;
    this.#isReading = true;
    // While a container is waiting, its current log belongs to the instance that terminated.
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
