/**
 * The data that is written before a release's directories are recorded. It covers everything that can occur
 * in a log, in a snapshot and in the state.
 */
import assert from 'node:assert/strict';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { runHttpProgram } from './http-program.ts';
import { runRedisProgram } from './redis-program.ts';

/** The session whose last request is sent again by the tests. */
export const LAST_SEQUENCE = 7;

const EVERY_BYTE = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte)).join('');
const YEAR_2100_MS = '4102444800000';
/** More keys than can expire in one batch. */
const KEYS_THAT_END_TOGETHER = 5_000;
const LIFETIME_MS = 300;
/** Three times the amount of log that is retained behind a snapshot. */
const LARGE_VALUES = 24;
const LARGE_VALUE_BYTES = 8 * 1024 * 1024 - 1;

export async function fillStore(cluster: RealCluster, leader: number): Promise<void> {
  const { redisPort } = cluster.address(leader);
  const program = await RespConnection.open(redisPort);
  await runRedisProgram(program);
  program.close();
  await runHttpProgram(cluster.address(leader));
  const connection = await RespConnection.open(redisPort);
  await endTogether(connection);
  const requests = [
    ['SET', 'empty', ''],
    ['SET', EVERY_BYTE, EVERY_BYTE],
    ['SET', 'long', 'long '.repeat(20_000)],
    ['SET', 'ends in 2100', 'x', 'PXAT', YEAR_2100_MS],
    ['SET', 'ended long ago', 'x', 'PX', '60000'],
    ['MSET', ...Array.from({ length: 40 }, (_, index) => [`many:${index}`, String(index)]).flat()],
    ['DEL', 'many:7', 'many:8'],
    ['INCRBYFLOAT', 'float', '0.1'],
    ['SET', 'session', (await connection.ask('PXKV.SESSION', 'OPEN'))?.split('\r\n')[1] ?? ''],
  ];
  for (const reply of await connection.pipeline(requests))
    assert.ok(reply !== undefined && !reply.startsWith('-'), reply);
  const session = requests.at(-1)?.at(-1) ?? '';
  await connection.ask('PXKV.ONCE', session, String(LAST_SEQUENCE), 'INCRBY', 'counted once', '5');
  connection.close();
}

/** Writes keys that expire at the same moment, and commands that access them while they are being deleted. */
export async function endTogether(connection: RespConnection): Promise<void> {
  const keys = Array.from({ length: KEYS_THAT_END_TOGETHER }, (_, index) => `ends:${index}`);
  await connection.pipeline(keys.map((key) => ['SET', key, 'x', 'PX', String(LIFETIME_MS)]));
  for (let round = 0; round < 20; round += 1) {
    await connection.pipeline(
      keys.slice(-200).flatMap((key) => [
        ['SETNX', key, 'y'],
        ['APPEND', `${key}:seen`, '.'],
      ]),
    );
  }
}

/** Writes so much that the log loses its oldest segments, and a replica that was down needs a snapshot. */
export async function overfillLog(cluster: RealCluster, leader: number): Promise<void> {
  const connection = await RespConnection.open(cluster.address(leader).redisPort);
  for (let round = 0; round < LARGE_VALUES; round += 1) {
    assert.equal(
      await connection.ask('SET', 'large', String(round % 10).repeat(LARGE_VALUE_BYTES)),
      '+OK\r\n',
    );
  }
  await connection.ask('DEL', 'large');
  connection.close();
}
