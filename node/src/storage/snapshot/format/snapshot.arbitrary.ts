/** Generators for the part of a snapshot that does not come from the store. */
import { record, someBallot, someConfiguration, uint48 } from '../../../codec/codec.arbitrary.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import type { SnapshotHeader } from './header.ts';

/** A snapshot header without the fields that the store provides. */
export type SnapshotDraft = Omit<SnapshotHeader, 'store'>;

export const someSnapshotDraft: fc.Arbitrary<SnapshotDraft> = record({
  cluster: fc.uint8Array({ minLength: 16, maxLength: 16 }).map((bytes) => Buffer.from(bytes).toString('hex')),
  applier: record({ applied: uint48, epoch: someBallot, batchNumber: uint48, stampMs: uint48 }),
  configurations: fc.array(record({ from: uint48, configuration: someConfiguration }), { maxLength: 3 }),
});
