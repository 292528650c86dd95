import type { ClientLogin } from '../../../auth/passwords.ts';
import type { ServerContext } from '../server-context.ts';
import type { Client, ClientHandle } from './client.ts';

/** The part of the receiving connection that a command may use. */
export interface Caller {
  readonly client: Client;
  readonly connection: ClientHandle;
  readonly server: ServerContext;
  /** Closes the connection when all replies up to this command's own are sent. */
  endAfterReplies(): void;
  /** RESET: ends the transaction, and forgets the client's modes and its password. */
  reset(): void;
  /** The client has authenticated. */
  admit(login: ClientLogin, password: string | undefined): void;
}
