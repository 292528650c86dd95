/** What the console knows about one member of the cluster. */
import type { ConsoleStatus } from './console-status.ts';

export type MemberState = 'answers' | 'silent' | 'refuses' | 'lost';

export interface ReplicaView {
  readonly id: string;
  /** The display name: the first label of its host name, or its address if it has no host name. */
  readonly name: string;
  readonly address: string;
  readonly voter: boolean;
  /** True for the replica that serves this page. */
  readonly isHere: boolean;
  /**
   * `lost`: another replica, or a member of another cluster, answers at its address, so the disk with its id
   * is gone.
   */
  readonly state: MemberState;
  /** A member of another cluster answers at its address. */
  readonly isElsewhere: boolean;
  /** True if it responds, even with a refusal, or is connected to the replica that serves the page. */
  readonly alive: boolean;
  /** The reason why it does not respond, or empty if it does. */
  readonly why: string;
  /** Slots behind the leader; undefined unless both have answered. */
  readonly lagSlots: number | undefined;
  /** Whether the leader is linked to it; undefined without a leader, and for the leader itself. */
  readonly linked: boolean | undefined;
  /** Undefined when it does not answer. */
  readonly status: ConsoleStatus | undefined;
  /** Descriptions of what it is waiting for. Often empty. */
  readonly waitsFor: readonly string[];
}
