/** Records what the consensus cores of a cluster do, as a trace for `spec/traces/TraceValidation.tla`. */
import type { ReplicaId } from '../../src/paxos/ballot.ts';
import type { Paxos } from '../../src/paxos/paxos.ts';
import { ProcessRecorder, type Recording } from './process-recorder.ts';
import { RecordedReads } from './recorded-reads.ts';
import { renderTrace, type SpecTrace, ValueNames } from './trace-lines.ts';

export class TraceRecorder {
  readonly #recording: Recording = {
    lines: [],
    values: new ValueNames(),
    reads: new RecordedReads(),
    founding: undefined,
  };
  readonly #ids = new Set<ReplicaId>();

  /**
   * Records the start of a process and all its steps, by wrapping the method `step` of this one core. The
   * caller reports the syncs of the disk to the returned recorder.
   */
  attach(id: ReplicaId, core: Paxos, usesLeases: boolean): ProcessRecorder {
    const recorder = new ProcessRecorder(id, core, usesLeases, this.#recording);
    recorder.noteStart(!this.#ids.has(id));
    this.#ids.add(id);
    const step = core.step.bind(core);
    core.step = (event) => recorder.record(event, step);
    return recorder;
  }

  /** Returns undefined if no cluster was founded. */
  finish(): SpecTrace | undefined {
    const { founding, lines, reads } = this.#recording;
    if (founding === undefined) return undefined;
    const needed = lines.filter((line) => !reads.isUnanswered(line));
    return renderTrace(founding, needed, this.#ids);
  }
}
