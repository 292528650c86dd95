/** The log messages about entries that cannot be applied, diverged data and reads that fail. */
import { type Divergence, DIVERGENCE_REMEDY, divergenceText } from '../../../lib/admin-api/divergence.ts';
import { haltText, PROCESS_DIED, stepText } from '../../../lib/admin-api/halt.ts';
import { withSourcePositions } from '../../../lib/source-positions.ts';
import type { TrailRecord } from '../apply-trail.ts';
import type { ReplicaEvent } from '../../events/replica-events.ts';
import type { ApplyFailure, ErrorDetails } from '../../replica/apply/apply-failure.ts';
import { mebibytesText } from '../../replica/members/memory-agreement.ts';

export function haltedEvent({ halt, details }: ApplyFailure): ReplicaEvent {
  const stack = halt.error === PROCESS_DIED ? '' : ` Stack: ${withSourcePositions(details.frames)}`;
  const text =
    `halted: ${haltText(halt)}: ${details.message}. This replica no longer votes or serves clients; only its admin port responds. ` +
    'Run paxosctl status. If another replica has applied this slot, restart this one, and replace it if it halts again. ' +
    `If no replica can apply it, run paxosctl recover --on-failure (see the runbook PaxosKVReplicaHalted).${stack}`;
  return { kind: 'notice', name: 'halted', text, slot: halt.slot };
}

export function divergedEvent(divergence: Divergence): ReplicaEvent {
  const text =
    `this replica ${divergenceText(divergence)}. It no longer votes or serves clients, even after a restart; ` +
    `only its admin port responds. ${DIVERGENCE_REMEDY}`;
  return { kind: 'notice', name: 'diverged', text, slot: divergence.slot };
}

export function interruptedEvent(record: TrailRecord, limitBytes: number): ReplicaEvent {
  const where = record.deaths > 0 ? stepText(record) : `the log at or shortly after slot ${record.slot}`;
  const text =
    `the previous process died while applying ${where}. Trying again; if one command keeps crashing the process, this replica will halt before it. ` +
    `If the process was killed for lack of memory, raise its limit of ${mebibytesText(limitBytes)}`;
  return { kind: 'notice', name: 'apply-interrupted', text, slot: record.slot };
}

export function readFailedEvent(command: string, { message, frames }: ErrorDetails): ReplicaEvent {
  const text = `the read ${command} failed with an internal error: ${message}. No data was changed. Please report this bug. Stack: ${withSourcePositions(frames)}`;
  return { kind: 'notice', name: 'read-failed', text };
}
