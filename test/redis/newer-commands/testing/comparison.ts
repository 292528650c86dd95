/** Compares PaxosKV with current releases of Redis and Valkey, for what they have added since Redis 7.2. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { StoreReplica } from '../../../../node/src/replica/testing/store-replica.ts';
import { startRedisProgram } from '../../../../node/src/servers/resp/testing/redis-server.ts';
import { runServer } from '../../../../node/src/servers/resp/testing/running-server.ts';
import { RespConnection } from '../../../testing/resp-connection.ts';

/** The environment variables that name the programs. */
const VARIABLES = {
  'Redis 8': 'PAXOSKV_TEST_REDIS_8',
  Valkey: 'PAXOSKV_TEST_VALKEY',
  'Redis 8.6': 'PAXOSKV_TEST_REDIS_8_6',
  'Valkey 9.0': 'PAXOSKV_TEST_VALKEY_9_0',
} as const;
export type Reference = keyof typeof VARIABLES;

/** A text is split at its spaces. */
export type Request = string | readonly string[];

/** Splits a text at its semicolons and line breaks. */
export function requestsIn(text: string): string[] {
  return text.trim().split(/\s*[;\n]\s*/);
}

/** The options of a test that needs this server. */
export function needs(reference: Reference): { readonly skip: string | false } {
  const variable = VARIABLES[reference];
  return { skip: process.env[variable] === undefined && `set ${variable} to the server of ${reference}` };
}

export function programOf(reference: Reference): string {
  return process.env[VARIABLES[reference]] ?? '';
}

/** Returns the port. */
export async function startReference(
  t: TestContext,
  reference: Reference,
  options: readonly string[] = [],
): Promise<number> {
  return await startRedisProgram(t, programOf(reference), options);
}

/**
 * Declares a test that sends the requests to both servers, in RESP2 and in RESP3, and expects the same bytes.
 * PaxosKV runs in this process, and its clock is frozen at the start time.
 */
export function compareWith(reference: Reference, title: string, requests: readonly Request[]): void {
  test(`as in ${reference}: ${title}`, needs(reference), async (t) => {
    const replica = new StoreReplica();
    replica.nowMs = Date.now();
    // The other server's clock runs, so its LFU counters would decay when a new minute begins.
    const referencePort = await startReference(t, reference, ['--lfu-decay-time', '0']);
    const ports = [(await runServer(t, replica)).port, referencePort];
    const connections = await Promise.all(ports.map((port) => RespConnection.open(port)));
    const differences: object[] = [];
    for (const protocol of ['2', '3']) {
      for (const connection of connections) await connection.pipeline([['HELLO', protocol], ['FLUSHALL']]);
      for (const request of requests) {
        const words = typeof request === 'string' ? request.split(' ') : request;
        const [ours, theirs] = await Promise.all(connections.map((connection) => connection.ask(...words)));
        if (ours !== theirs) differences.push({ protocol, request, ours, theirs });
      }
    }
    for (const connection of connections) connection.close();
    assert.deepEqual(differences, []);
  });
}
