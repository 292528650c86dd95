/** How CLIENT LIST, CLIENT INFO and ACL LOG describe a client. */
import type { Client, ClientHandle } from './client.ts';

/**
 * Formats one line of CLIENT LIST. It has all the fields of Redis, because clients require them. Buffers that
 * PaxosKV does not have are reported with size 0.
 */
export function clientLine(handle: ClientHandle, nowMs: number): string {
  const { client } = handle;
  const usage = handle.usage();
  const age = ageSeconds(client, nowMs);
  const idle = Math.max(0, Math.floor((nowMs - client.lastRequestAtMs) / 1000));
  const { transaction, subscriber, tracking } = client;
  const [sub, psub, ssub] = (['channel', 'pattern', 'shard'] as const).map(
    (kind) => subscriber?.names(kind).size ?? 0,
  );
  const flags =
    (client.endMonitor === undefined ? '' : 'O') +
    (typeOf(client) === 'pubsub' ? 'P' : '') +
    (transaction.queuedCommands >= 0 ? 'x' : '') +
    (usage.isWaiting ? 'b' : '') +
    (tracking === undefined ? '' : 't') +
    (tracking?.isRedirectBroken === true ? 'R' : '') +
    (tracking?.options.mode === 'bcast' ? 'B' : '') +
    (client.readOnly ? 'r' : '');
  return (
    `id=${client.id} addr=${client.remoteAddress} laddr=${client.localAddress} fd=-1 name=${client.name} ` +
    `age=${age} idle=${idle} flags=${flags === '' ? 'N' : flags} db=${client.database} sub=${sub} psub=${psub} ssub=${ssub} ` +
    `multi=${transaction.queuedCommands} qbuf=${usage.request} qbuf-free=0 argv-mem=${usage.input} ` +
    `multi-mem=${usage.transaction} rbs=0 rbp=0 obl=0 oll=${usage.replies} omem=${usage.output} ` +
    `tot-mem=${usage.input + usage.transaction + usage.output} events=r ` +
    `cmd=${client.lastCommand === '' ? 'NULL' : client.lastCommand} user=${client.login.user} redir=${tracking?.options.redirect ?? -1} ` +
    `resp=${client.protocol} lib-name=${client.libraryName} lib-ver=${client.libraryVersion} watch=${transaction.watchedKeys}`
  );
}

/** Returns the id in a line that `clientLine` has made. */
export function idInLine(line: string): number {
  return Number(line.slice('id='.length, line.indexOf(' ')));
}

export function ageSeconds({ connectedAtMs }: Client, nowMs: number): number {
  return Math.max(0, Math.floor((nowMs - connectedAtMs) / 1000));
}

export function typeOf({ subscriber }: Client): string {
  return subscriber?.isSubscribed === true ? 'pubsub' : 'normal';
}
