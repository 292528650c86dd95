/** The base class of failures that a caller can handle. Broken invariants are assertions instead. */
export abstract class NodeError extends Error {
  abstract readonly code: string;
  override get name(): string {
    return this.constructor.name;
  }
}

/** An invalid option, field or file. The message has its name, the rule and the given value. */
export class InvalidInput extends NodeError {
  readonly code = 'INVALID_INPUT';
  constructor(field: string, value: unknown, rule: string, options?: ErrorOptions) {
    super(`${field} ${rule}: it is ${shown(value)}`, options);
  }
}

/** A value from a client may have hundreds of megabytes, which must not be copied into the response. */
const SHOWN_LENGTH_MAX = 2048;

/** The JSON of a value from a client may exceed the longest string, or overflow the stack. */
function shown(value: unknown): string {
  try {
    const json = JSON.stringify(value) ?? 'undefined';
    return json.length > SHOWN_LENGTH_MAX ? `${json.slice(0, SHOWN_LENGTH_MAX)}...` : json;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return 'too large to show';
  }
}

/** Data on disk or from a peer that PaxosKV cannot have written, or that has been damaged since. */
export class Corruption extends NodeError {
  readonly code = 'CORRUPTION';
}

/**
 * Intact data that only a newer release can read: a later cluster version, a later format, or an unknown kind
 * of record under a valid checksum. It is not `Corruption`, so nothing may skip, truncate or replace it.
 */
export class NewerData extends NodeError {
  readonly code = 'NEWER_DATA';
  /** The message without the advice. */
  readonly finding: string;

  constructor(finding: string) {
    super(
      `${finding}. The data is not damaged, but a newer release wrote it: run that release or a later one`,
    );
    this.finding = finding;
  }
}

/** Whether a system call has failed, as opposed to our own code. */
export function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'syscall' in error;
}
