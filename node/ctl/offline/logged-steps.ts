/** Finds the steps of replication in log records, for `paxosctl log` and the archiver. */
import { BatchReader } from '../../src/codec/command-batch.ts';
import type { LogRecord } from '../../src/codec/wal-record.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { decodeStep } from '../../src/replication/step-command.ts';

/** A quick test that errs only if a client's data looks like a step. */
export function mayHoldSteps(bytes: Buffer): boolean {
  return bytes.includes('"step":');
}

/** Describes each step. The log does not say whether a step had an effect. */
export function stepsIn(record: LogRecord): string[] {
  if (record.kind !== 'entry' || record.entry.value.kind !== 'commands') return [];
  const { buffer, byteOffset, length } = record.entry.value.bytes;
  const bytes = Buffer.from(buffer, byteOffset, length);
  // Decoding every batch would make a long log slow to print.
  if (!mayHoldSteps(bytes)) return [];
  const batch = new BatchReader(bytes);
  const steps: string[] = [];
  while (batch.nextBundle()) {
    while (batch.nextCommand()) {
      if (batch.code !== INTERNAL.replicate) continue;
      const step = decodeStep(batch.args);
      if (step.step === 'follow')
        steps.push(`follow through slot ${step.through} of cluster ${step.primary}`);
      else steps.push('number' in step ? `${step.step} ${step.number}` : step.step);
    }
  }
  return steps;
}
