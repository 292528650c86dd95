/** Errors of the fake API server, with the same status, reason and message as those of a real server. */
import type { Kind } from '../src/kube/kind.ts';

export interface StatusAnswer {
  readonly status: number;
  readonly body: unknown;
}

export class Refused extends Error {
  readonly status: number;
  readonly reason: string;
  readonly #fields: readonly string[];

  /** `fields` lists the invalid fields of the object. */
  constructor(status: number, reason: string, message: string, fields: readonly string[] = []) {
    super(message);
    this.status = status;
    this.reason = reason;
    this.#fields = fields;
  }

  get answer(): StatusAnswer {
    const { status, reason, message } = this;
    const causes = this.#fields.map((field) => ({ reason: 'FieldValueInvalid', message, field }));
    const details = causes.length === 0 ? {} : { details: { causes } };
    return {
      status,
      body: {
        kind: 'Status',
        apiVersion: 'v1',
        status: 'Failure',
        message,
        reason,
        ...details,
        code: status,
      },
    };
  }
}

/** Names an object as a real server does, such as `statefulsets.apps "x"`. */
export function named({ apiVersion, plural }: Kind, name: string): string {
  const group = apiVersion.includes('/') ? `.${apiVersion.split('/')[0]}` : '';
  return `${plural}${group} "${name}"`;
}
