/**
 * The arguments of `kv.replicate`, the command that carries a step in the log. The first is a JSON object in
 * UTF-8, so that a later version can add fields. A `follow` step has its log records as the second.
 */
import {
  type FollowedRun,
  type ReplicationStep,
  type RosterStep,
  type SubmittedStep,
} from '../../lib/admin-api/replication.ts';

/** What the smallest member of the standby can afford. It is logged so that all members stop alike. */
export interface Capacity {
  readonly scriptBytes: number;
  readonly dataBytes: number;
}

export const UNLIMITED: Capacity = {
  scriptBytes: Number.MAX_SAFE_INTEGER,
  dataBytes: Number.MAX_SAFE_INTEGER,
};

/** `cluster` is the ID of the cluster that logs the step. */
export type LoggedStep = ReplicationStep & { readonly cluster: string };

export type LoggedRosterStep = RosterStep & { readonly cluster: string };

export interface LoggedRun extends FollowedRun {
  readonly step: 'follow';
  readonly cluster: string;
  readonly capacity: Capacity;
}

export function encodeStep(cluster: string, step: SubmittedStep): string[] {
  return [encodeFields({ ...step, cluster })];
}

export function encodeRun(
  cluster: string,
  { records, ...run }: FollowedRun,
  capacity: Capacity = UNLIMITED,
): string[] {
  const text = Buffer.from(records.buffer, records.byteOffset, records.length).toString('latin1');
  return [encodeFields({ ...run, step: 'follow', cluster, capacity }), text];
}

export function decodeStep([fields = '', records = '']: readonly string[]):
  | LoggedStep
  | LoggedRosterStep
  | LoggedRun {
  const step = JSON.parse(Buffer.from(fields, 'latin1').toString()) as
    | LoggedStep
    | LoggedRosterStep
    | Omit<LoggedRun, 'records'>;
  return step.step === 'follow' ? { ...step, records: Buffer.from(records, 'latin1') } : step;
}

function encodeFields(fields: object): string {
  return Buffer.from(JSON.stringify(fields)).toString('latin1');
}
