/** A connection as its commands see it, together with its login. */
import type { ClientLogin } from '../../../auth/passwords.ts';
import type { Caller } from '../client/caller.ts';
import type { Client, DispatcherOwner } from '../client/client.ts';
import type { Transaction } from '../commands/transaction/transaction.ts';
import type { ServerContext } from '../server-context.ts';
import { ClientAccess } from './client-access.ts';
import type { ConnectionParts } from './connection-parts.ts';

export class ConnectionCaller implements Caller {
  readonly client: Client;
  readonly connection: DispatcherOwner;
  readonly server: ServerContext;
  readonly access: ClientAccess;
  readonly #transaction: Transaction;

  constructor(parts: ConnectionParts) {
    this.client = parts.connection.client;
    this.connection = parts.connection;
    this.server = parts.server;
    this.access = new ClientAccess(parts);
    this.#transaction = parts.transaction;
  }

  endAfterReplies(): void {
    this.connection.endAfterReplies();
  }

  reset(): void {
    this.#transaction.reset();
    this.client.reset();
    this.access.logOut();
  }

  admit(login: ClientLogin, password: string | undefined): void {
    this.access.logIn(login);
    if (this.client.isResumable) this.client.password = password;
  }
}
