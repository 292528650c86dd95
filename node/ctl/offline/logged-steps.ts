/** Finds the steps of replication in log records. */
import { BatchReader } from '../../src/codec/command-batch.ts';
import type { LogRecord } from '../../src/codec/wal-record.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import {
  decodeStep,
  type LoggedRosterStep,
  type LoggedRun,
  type LoggedStep,
} from '../../src/replication/step-command.ts';

/** A quick test that errs only if a client's data looks like a step. */
export function mayHoldSteps(bytes: Buffer): boolean {
  return bytes.includes('"step":');
}

/** The log does not say whether a step had an effect. */
export function* stepsOf({ value }: Entry): Generator<LoggedStep | LoggedRosterStep | LoggedRun> {
  if (value.kind !== 'commands') return;
  const bytes = Buffer.from(value.bytes.buffer, value.bytes.byteOffset, value.bytes.length);
  // Decoding every batch would make a long log slow to search.
  if (!mayHoldSteps(bytes)) return;
  const batch = new BatchReader(bytes);
  while (batch.nextBundle()) {
    while (batch.nextCommand()) if (batch.code === INTERNAL.replicate) yield decodeStep(batch.args);
  }
}

/** Describes each step. */
export function stepsIn(record: LogRecord): string[] {
  if (record.kind !== 'entry') return [];
  return Array.from(stepsOf(record.entry), (step) => {
    if (step.step === 'follow') return `follow through slot ${step.through} of cluster ${step.primary}`;
    return 'number' in step ? `${step.step} ${step.number}` : step.step;
  });
}
