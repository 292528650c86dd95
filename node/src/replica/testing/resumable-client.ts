/** Plays the part of a server for one attempt of a resumable connection. */
import assert from 'node:assert/strict';
import { commandByName } from '../../kv/execution/registry.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { Failure, type Outcome, type ReplySink } from '../replica-api.ts';
import {
  type AttachedSession,
  type Attachment,
  SessionLoss,
  type SessionsApi,
} from '../resumable/sessions-api.ts';

export function commandOf(line: string): QueuedCommand {
  const [name = '', ...args] = line.split(' ');
  return { code: (commandByName(name) ?? assert.fail(name)).code, args };
}

const FIRST_ATTEMPT: Attachment = {
  gateway: 'one',
  connection: 1,
  attempt: 1,
  user: 'default',
  clientId: 7,
  timeoutMs: 1_000,
  mode: 'open',
  answered: 0,
};

/** The position of each request is its number. */
export class ResumableClient implements ReplySink {
  readonly outcomes: Outcome[] = [];
  readonly unkept: number[] = [];
  loss: SessionLoss | undefined;
  attached: AttachedSession | undefined;
  /** How often a request has been reported as blocked. */
  waits = 0;
  /** How long the next blocking command has waited at other replicas. */
  waitedMs = 0;
  readonly #attachment: Attachment;
  #position: number;

  constructor(sessions: SessionsApi, changes: Partial<Attachment> = {}) {
    this.#attachment = { ...FIRST_ATTEMPT, ...changes };
    this.#position = this.#attachment.answered;
    sessions.attach(this.#attachment, (outcome) => {
      assert.ok(!(outcome instanceof Failure));
      if (outcome instanceof SessionLoss) this.loss = outcome;
      else {
        this.attached = outcome;
        outcome.onLost = (loss) => (this.loss = loss);
      }
    });
  }

  get session(): AttachedSession {
    return this.attached ?? assert.fail(this.loss?.reason ?? 'the session is not attached yet');
  }

  /** The attachment with which the connection would be resumed. */
  get nextAttempt(): Attachment {
    const attempt = this.#attachment.attempt + 1;
    return { ...this.#attachment, mode: 'resume', attempt, sessionId: this.session.id };
  }

  send(...requests: (string | QueuedCommand)[]): Outcome[] {
    for (const request of requests) {
      const { code, args } = typeof request === 'string' ? commandOf(request) : request;
      this.#position += 1;
      this.session.write(this.#position, code, args, this, this.#position);
    }
    return this.outcomes;
  }

  confirm(): void {
    this.session.confirm(this.#attachment.answered + this.outcomes.length);
  }

  settle(position: number, outcome: Outcome): void {
    assert.equal(position, this.#attachment.answered + this.outcomes.length + 1, 'SessionsInOrder');
    this.outcomes.push(outcome);
    if (!this.session.isKept(position)) this.unkept.push(position);
  }

  beginWait(): void {
    this.waits += 1;
  }

  blockedMs(): number {
    return this.waitedMs;
  }
}
