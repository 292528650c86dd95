/** A receipt tells the former primary where its successor's log begins to change the store. */
import type { LogPosition } from './state.ts';

/** The end of the entry in which `cluster` has taken the handover `number`. */
export interface Receipt {
  readonly cluster: string;
  readonly number: number;
  readonly position: LogPosition;
  readonly version: number;
  readonly checksum: number;
  readonly digest: string;
}

const FORMAT = /^[\da-f]{32}-[\da-f]{16}(?:-\d{1,15}){8}$/;

export function encodeReceipt({ cluster, number, position, version, checksum, digest }: Receipt): string {
  const { applied, epoch, batchNumber, stampMs } = position;
  return [
    cluster,
    digest,
    number,
    applied,
    epoch.round,
    epoch.replica,
    batchNumber,
    stampMs,
    version,
    checksum,
  ].join('-');
}

/** Returns undefined if the text is not a receipt. */
export function decodeReceipt(text: string): Receipt | undefined {
  if (!FORMAT.test(text)) return undefined;
  const [cluster = '', digest = '', ...numbers] = text.split('-');
  const next = (): number => Number(numbers.shift());
  return {
    cluster,
    digest,
    number: next(),
    position: {
      applied: next(),
      epoch: { round: next(), replica: next() },
      batchNumber: next(),
      stampMs: next(),
    },
    version: next(),
    checksum: next(),
  };
}
