/** Helpers for testing the log, with small segments and promises instead of callbacks. */
import assert from 'node:assert/strict';
import type { Ballot, Slot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';
import type { LogWrite } from '../paxos/message.ts';
import { toPromise } from './to-promise.ts';
import type { Files } from './files/files.ts';
import { WriteAheadLog } from './write-ahead-log.ts';
import type { WalOptions, Recovered } from './write-ahead-log.ts';

export const SEGMENT_BYTES = 16 * 1024;
export const REPLICA = 0xabc;
export const BALLOT: Ballot = { round: 3, replica: REPLICA };

export function opened(
  files: Files,
  options: Partial<WalOptions> = {},
): Promise<{ readonly log: WriteAheadLog; readonly recovered: Recovered }> {
  return toPromise((done) => {
    WriteAheadLog.open(
      files,
      {
        segmentBytes: SEGMENT_BYTES,
        coveredThrough: 0,
        generateReplicaId: () => REPLICA,
        fatal: (error) => assert.fail(error),
        ...options,
      },
      done,
    );
  });
}

export async function appended(log: WriteAheadLog, writes: readonly LogWrite[]): Promise<void> {
  for (const write of writes) log.append(write);
  await durable(log);
}

export function durable(log: WriteAheadLog): Promise<void> {
  return new Promise((resolve) => {
    log.whenDurable(resolve);
    log.flush();
  });
}

export function closed(log: WriteAheadLog): Promise<void> {
  return toPromise<void>((done) => log.close(done));
}

export function read(log: WriteAheadLog, from: Slot, through: Slot, bytesMax: number): Promise<Entry[]> {
  return toPromise<Entry[]>((done) => log.read(from, through, bytesMax, done));
}

export async function readTexts(log: WriteAheadLog, from: Slot, through: Slot): Promise<string[]> {
  return (await read(log, from, through, 1_000_000)).map(text);
}

export async function readAll(
  log: WriteAheadLog,
  from: Slot,
  through: Slot,
  bytesMax: number,
): Promise<Entry[]> {
  const all: Entry[] = [];
  while (from + all.length <= through) all.push(...(await read(log, from + all.length, through, bytesMax)));
  return all;
}

export function entry(slot: Slot, value: string): LogWrite {
  return {
    kind: 'entry',
    entry: { slot, ballot: BALLOT, value: { kind: 'commands', bytes: Buffer.from(value) } },
  };
}

export function text(one: Entry): string {
  return `${one.slot}:${one.value.kind === 'commands' ? Buffer.from(one.value.bytes).toString() : one.value.kind}`;
}
