/** Collects the effects of one event, in the order in which the driver performs them. */
import type { ReplicaId } from './ballot.ts';
import type { Envelope, LogWrite, Message, ReadReady, Step } from './message.ts';

export class StepBuilder implements Step {
  readonly messages: Envelope[] = [];
  readonly writes: LogWrite[] = [];
  readonly messagesAfterSync: Envelope[] = [];
  readonly reads: ReadReady[] = [];

  /** Sends a message at once. The message must not vouch for any write. */
  send(to: ReplicaId, message: Message): void {
    this.messages.push({ to, message });
  }

  /** Sends a message once every write so far is durable. */
  sendAfterSync(to: ReplicaId, message: Message): void {
    this.messagesAfterSync.push({ to, message });
  }
}
