/**
 * Whether the replicas keep a history of pub/sub messages, as they do while gateways have subscribers
 * (`pubsub/logged-messages.ts`). It is stored as a setting, so it is part of the digest and of snapshots.
 */
import { type Definitions, LIMIT_PREFIX, type ReadonlyDefinitions } from './definitions.ts';

/** This name is written in snapshots, so it must never change. */
const SETTING = `${LIMIT_PREFIX}message-logging`;

export type MessageLogging = 'on' | 'off';

/** Returns undefined if it has never been turned on. */
export function messageLoggingOf(definitions: ReadonlyDefinitions): MessageLogging | undefined {
  return definitions.get('setting', SETTING) as MessageLogging | undefined;
}

export function setMessageLogging(definitions: Definitions, logging: MessageLogging): void {
  definitions.set('setting', SETTING, logging);
}
