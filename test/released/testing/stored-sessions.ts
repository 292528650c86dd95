/**
 * The sessions of a gateway whose replica was killed before their replies arrived. A gateway keeps its side
 * only in memory, so the recording has the bytes with which the real gateway then resumed its connections.
 */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import type { TestContext } from 'node:test';
import { ReplicaFrameReader } from '../../../node/lib/gateway-protocol/frame-reader.ts';
import { type RecordedFrame, recorder } from '../../../node/lib/gateway-protocol/testing/recorder.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { LossyLinks } from '../../gateway/testing/lossy-links.ts';
import { replyOf } from '../../standby/testing/single-requests.ts';
import { succeeded } from '../../testing/paxosctl.ts';
import { RealGateway } from '../../testing/real-gateway.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import type { RecordedSites } from './recorded-sites.ts';
import { requests } from './redis-program.ts';

const LINK_ACCEPTED = '+OK\r\n';
const IN_SNAPSHOT = '$5\r\nfirst\r\n';
const IN_LOG = '*2\r\n$6\r\nsecond\r\n:1\r\n';
/** It is in the snapshot too, which keeps the reply to a search in the forms of both protocols. */
const SEARCHED = '*2\r\n$3\r\n[1]\r\n*3\r\n:1\r\n$8\r\ndocument\r\n*2\r\n$1\r\n$\r\n$7\r\n{"n":1}\r\n';
const AWAITED = '*2\r\n$7\r\nawaited\r\n$4\r\nlate\r\n';

export async function recordSessions(t: TestContext, sites: RecordedSites): Promise<void> {
  const site = await sites.start();
  const { cluster } = site;
  const links = await LossyLinks.start(t, [cluster.address(0).redisPort]);
  const program = [process.execPath, sites.programs.gateway];
  const gateway = await RealGateway.start(links.ports, {
    t,
    program,
    args: ['--name=recorded', '--quorum-timeout=10m'],
  });
  const client = async (): Promise<RespConnection> => {
    const connection = await RespConnection.open(gateway.port);
    t.after(() => connection.close());
    await connection.pipeline([
      ['SELECT', '2'],
      ['INCR', 'clients'],
    ]);
    return connection;
  };
  const [early, late, blocked] = [await client(), await client(), await client()];
  const searching = await client();
  await searching.pipeline(
    requests(`FT.CREATE index ON JSON SCHEMA $.n AS n NUMERIC | JSON.SET document $ {"n":0}
      MULTI | JSON.NUMINCRBY document $.n 1 | FT.SEARCH index *`).map((line) => line.split(' ')),
  );
  await early.ask('RPUSH', 'jobs', 'first', 'second', 'third');
  void blocked.ask('BLPOP', 'awaited', '0');
  await links.seesBlockedClient();
  await late.pipeline([['MULTI'], ['LPOP', 'jobs'], ['INCR', 'done']]);

  links.loseOutput();
  void early.ask('LPOP', 'jobs');
  await links.hasLost(IN_SNAPSHOT);
  void searching.ask('EXEC');
  await links.hasLost(SEARCHED);
  succeeded(await site.paxosctl(['snapshot']));
  void late.ask('EXEC');
  await links.hasLost(IN_LOG);
  await sites.keep(site, 'replica');

  let sent = '';
  links.editInput = (bytes) => {
    sent = bytes.includes('PXKV.LINK') ? bytes : sent + bytes;
    return bytes;
  };
  // Without output, the gateway sends no confirmations, whose validity would depend on timing.
  links.loseOutput();
  cluster.restart(0);
  for (const reply of [IN_SNAPSHOT, SEARCHED, IN_LOG]) await links.hasLost(reply);
  sites.write('resumption.json', sent);
}

export async function useSessions(t: TestContext, sites: RecordedSites): Promise<void> {
  const { cluster } = await sites.open('replica');
  const resumption = sites.read('resumption.json') as string;
  const link = connect(cluster.address(0).redisPort, '127.0.0.1');
  t.after(() => link.destroy());
  const chunks: Buffer[] = [];
  link.on('data', (chunk: Buffer) => chunks.push(chunk));
  link.write(resumption, 'latin1');
  await replyOf(cluster, ['SELECT', '2'], ['RPUSH', 'awaited', 'late']);

  const expected = [IN_SNAPSHOT, IN_LOG, AWAITED, ...(sites.hasDocuments ? [SEARCHED] : [])].toSorted();
  const outputs = await eventually('every connection has its reply', () => {
    const received = outputsIn(Buffer.concat(chunks));
    return received.length >= expected.length && received;
  });
  assert.deepEqual(outputs.toSorted(), expected);
  const state = [
    ['LRANGE', 'jobs', '0', '-1'],
    ['GET', 'done'],
    ['LLEN', 'awaited'],
  ];
  assert.deepEqual(
    await replyOf(cluster, ['SELECT', '2'], ['MULTI'], ...state, ['EXEC']),
    [['third'], '1', 0],
    'no request has run twice',
  );
  if (sites.hasDocuments)
    assert.equal(await replyOf(cluster, ['SELECT', '2'], ['JSON.GET', 'document']), '{"n":1}');
}

function outputsIn(received: Buffer): string[] {
  const frames: RecordedFrame[] = [];
  assert.equal(
    new ReplicaFrameReader(recorder(frames)).feed(received.subarray(LINK_ACCEPTED.length)),
    undefined,
  );
  assert.deepEqual(
    frames.filter(([name]) => name === 'end' || name === 'detach'),
    [],
  );
  return frames.flatMap(([name, , bytes]) => (name === 'output' && bytes !== '' ? [bytes as string] : []));
}
