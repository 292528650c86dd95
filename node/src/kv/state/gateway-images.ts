/**
 * The table of gateways as a snapshot stores it. Each item belongs to the last gateway or session before it.
 *
 *     table    last number
 *     gateway  id, timeout, renewal
 *     session  connection, id, user, client id, attempt, handle, executed
 *     range    last hash slot
 *     wait     position, process, number, ticket
 *     piece    a part of the next reply, if that is long
 *     reply    position, the rest of its text
 */
import assert from 'node:assert/strict';
import {
  type Gateway,
  type Gateways,
  type KeptReply,
  keptReplies,
  type ResumableSession,
} from './gateways.ts';
import { longTextItems } from './long-text-items.ts';

export type GatewayItem = readonly string[];

/** Captures the table. It may be iterated later, and shares the texts of the replies. */
export function gatewaysImage(table: Gateways): Iterable<GatewayItem> {
  const parts: ((string | number)[] | KeptReply)[] = [];
  if (table.lastNumber > 0) parts.push(['table', table.lastNumber]);
  for (const gateway of table.all()) {
    parts.push(['gateway', gateway.id, gateway.timeoutMs, gateway.renewal]);
    for (const session of gateway.sessions.values()) {
      const { connection, id, user, clientId, attempt, handle, executed, wait } = session;
      parts.push(['session', connection, id, user, clientId, attempt, handle, executed]);
      if (session.lastHashSlot !== undefined) parts.push(['range', session.lastHashSlot]);
      if (wait !== undefined) parts.push(['wait', wait.position, wait.process, wait.number, wait.ticket]);
      for (const kept of keptReplies(session)) parts.push(kept);
    }
  }
  return {
    *[Symbol.iterator]() {
      for (const part of parts)
        yield* Array.isArray(part)
          ? [part.map(String)]
          : longTextItems(['reply', String(part.position)], part.text);
    },
  };
}

/** Fills an empty table from the items of `gatewaysImage`. */
export class GatewaysRestorer {
  readonly #table: Gateways;
  #gateway: Gateway | undefined;
  #session: ResumableSession | undefined;
  #pieces = '';

  constructor(table: Gateways) {
    this.#table = table;
  }

  restore([kind, ...fields]: GatewayItem): void {
    const [first = '', second = '', third = '', fourth] = fields;
    if (kind === 'table') this.#table.lastNumber = Number(first);
    else if (kind === 'gateway') this.#gateway = this.#table.addGateway(first, Number(second), Number(third));
    else if (kind === 'session') this.#session = this.#restoreSession(fields);
    else if (kind === 'range') this.#owner().lastHashSlot = Number(first);
    else if (kind === 'piece') this.#pieces += first;
    else if (kind === 'wait')
      this.#owner().wait = {
        position: Number(first),
        process: second,
        number: third,
        ticket: Number(fourth),
      };
    else {
      assert(kind === 'reply', 'snapshot-is-whole: the items of gateways have known kinds');
      this.#table.keep(this.#owner(), Number(first), this.#pieces + second);
      this.#pieces = '';
    }
  }

  #owner(): ResumableSession {
    return this.#session ?? assert.fail('snapshot-is-whole: a reply or a wait follows its session');
  }

  #restoreSession([
    connection,
    id,
    user = '',
    clientId,
    attempt,
    handle,
    executed,
  ]: GatewayItem): ResumableSession {
    assert(this.#gateway !== undefined, 'snapshot-is-whole: a session follows its gateway');
    const identity = { connection: Number(connection), id: Number(id), user, clientId: Number(clientId) };
    const session = this.#table.addSession(this.#gateway, identity);
    this.#table.fence(session, Number(handle));
    session.attempt = Number(attempt);
    session.executed = Number(executed);
    return session;
  }
}
