/** Records the traces of simulator seeds and of scenarios. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Paxos } from '../../src/paxos/paxos.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Machine } from '../machine/machine.ts';
import { runSeed } from '../run.ts';
import { replay } from '../scenario-runner/commands.ts';
import { World } from '../scenario-runner/world.ts';
import type { SpecTrace } from './trace-lines.ts';
import { TraceRecorder } from './trace-recorder.ts';

const SCENARIOS = path.join(import.meta.dirname, '../scenarios');

/**
 * TLC walks through all logs at every step, so its time grows with the square of their length. A traced run
 * has the faults of its seed, but fewer requests, and few no-ops for each membership change.
 */
const ALPHAS = [2, 4, 8];
const THINK_MEAN_MS = 300;
/** Two such clients need about a minute for the operations of a run, even in a healthy cluster. */
const LOAD_LONGER_MS_MAX = 180_000;

export interface RecordedRun {
  readonly name: string;
  readonly trace: SpecTrace | undefined;
  /** The message of the checker or assertion that has ended the run early. The trace ends there too. */
  readonly failure: string | undefined;
}

export function recordSeed(seed: number): RecordedRun {
  return record(`seed ${seed}`, (recorder) =>
    runSeed(seed, undefined, {
      onStart: (machine, cluster) => attach(recorder, machine, cluster),
      cluster: { alpha: ALPHAS[seed % ALPHAS.length] as number },
      workload: { thinkMeanMs: THINK_MEAN_MS },
      loadLongerMsMax: LOAD_LONGER_MS_MAX,
    }),
  );
}

function attach(recorder: TraceRecorder, { id, replica, log }: Machine, cluster: Cluster): void {
  // Peers refuse a replica whose disk was rolled back. If one used its votes, the trace would lack them.
  if (id === undefined || replica === undefined || log === undefined || cluster.placement.lost.has(id))
    return;
  const process = recorder.attach(id, replica.core as Paxos, cluster.options.lease);
  const whenDurable = log.whenDurable.bind(log);
  log.whenDurable = (done) => {
    const noteSynced = process.whenDurable();
    whenDurable(() => {
      noteSynced();
      done();
    });
  };
}

/** Leaves out the scenarios that write entries to a disk by hand, because no action explains those. */
export function recordScenarios(): RecordedRun[] {
  return globSync('*.txt', { cwd: SCENARIOS })
    .toSorted()
    .map((file) => ({ file, text: readFileSync(path.join(SCENARIOS, file), 'utf8') }))
    .filter(({ text }) => !/^disk /m.test(text))
    .map(({ file, text }) =>
      record(`scenario ${file}`, (recorder) =>
        replay(text, new World((id, core) => recorder.attach(id, core, false))),
      ),
    );
}

function record(name: string, run: (recorder: TraceRecorder) => unknown): RecordedRun {
  const recorder = new TraceRecorder();
  try {
    run(recorder);
    return { name, trace: recorder.finish(), failure: undefined };
  } catch (error) {
    return {
      name,
      trace: recorder.finish(),
      failure: error instanceof Error ? error.message : String(error),
    };
  }
}
