/** Runs the programs against a single-replica cluster, and collects the replies. */
import type { TestContext } from 'node:test';
import { paxosctlAt } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { GATEWAY_PROGRAM, RealGateway } from '../../testing/real-gateway.ts';
import { RespConnection, valueOf } from '../../testing/resp-connection.ts';
import { DATA_TYPES_PROGRAM } from './data-types-program.ts';
import { type HttpAnswer, runHttpProgram } from './http-program.ts';
import { WITHDRAWN } from './mended.ts';
import { type PaxosctlAnswer, runPaxosctlProgram } from './paxosctl-program.ts';
import { type Answer, type Fields, runRedisProgram } from './redis-program.ts';
import { SENTINEL_PROGRAM, VERSION_4_PROGRAM } from './version-4-program.ts';
import { VERSION_5_PROGRAM } from './version-5-program.ts';
import { VERSION_6_PROGRAM } from './version-6-program.ts';
import { VERSION_7_PROGRAM } from './version-7-program.ts';

export interface Answers {
  readonly redis: Readonly<Record<string, Answer>>;
  /** The replies at the port for Redis Cluster clients. */
  readonly redisCluster: Readonly<Record<string, Answer>>;
  readonly dataTypes: Readonly<Record<string, Answer>>;
  readonly version4: Readonly<Record<string, Answer>>;
  readonly sentinel: Readonly<Record<string, Answer>>;
  /** The names that a running replica lists. */
  readonly names: Readonly<Record<string, Fields>>;
  readonly version5: Readonly<Record<string, Answer>>;
  readonly gateway: Readonly<Record<string, Answer>>;
  readonly version6: Readonly<Record<string, Answer>>;
  readonly gatewayVersion6: Readonly<Record<string, Answer>>;
  readonly version7: Readonly<Record<string, Answer>>;
  readonly gatewayVersion7: Readonly<Record<string, Answer>>;
  readonly http: Readonly<Record<string, HttpAnswer>>;
  readonly paxosctl: Readonly<Record<string, PaxosctlAnswer>>;
}

/** The entry files of a release's programs. Defaults to those of this checkout. */
export interface Release {
  readonly program?: string;
  readonly paxosctl?: string;
  readonly gateway?: string;
}

export async function answersOf(t: TestContext, release: Release = {}): Promise<Answers> {
  const choices = release.program === undefined ? {} : { program: release.program };
  const options = release.paxosctl === undefined ? {} : { program: release.paxosctl };
  const overHttp = await RealCluster.start(t, 1, choices);
  const http = await runHttpProgram(overHttp.address(0));
  const cluster = await RealCluster.start(t, 1, { ...choices, sentinel: { masterName: 'mymaster' } });
  const paxosctl = await runPaxosctlProgram(cluster, (args) =>
    paxosctlAt(cluster, [0], args, { ...options, cwd: cluster.directory }),
  );
  const { redisPort, clusterPort } = cluster.address(0);
  const gateway = await RealGateway.start(overHttp, {
    t,
    program: [process.execPath, release.gateway ?? GATEWAY_PROGRAM],
  });
  const answers = {
    redis: await atPort(redisPort),
    redisCluster: await atPort(clusterPort),
    dataTypes: await atPort(redisPort, DATA_TYPES_PROGRAM),
    version4: await atPort(redisPort, VERSION_4_PROGRAM),
    sentinel: await atPort(cluster.sentinelPort(0), SENTINEL_PROGRAM),
    names: {
      commands: await namesIn(redisPort, 'COMMAND LIST', 1),
      categories: await namesIn(redisPort, 'ACL CAT', 1),
      settings: await namesIn(redisPort, 'CONFIG GET *', 2),
      master: await namesIn(cluster.sentinelPort(0), 'SENTINEL MASTER mymaster', 2),
    },
    version5: await atPort(redisPort, VERSION_5_PROGRAM),
    gateway: await atPort(gateway.port),
    version6: await atPort(redisPort, VERSION_6_PROGRAM),
    gatewayVersion6: await atPort(gateway.port, VERSION_6_PROGRAM),
    version7: await atPort(redisPort, VERSION_7_PROGRAM),
    gatewayVersion7: await atPort(gateway.port, VERSION_7_PROGRAM),
    http,
    paxosctl,
  };
  await Promise.all([gateway.close(), overHttp.end(), cluster.end()]);
  return answers;
}

/** `step` is 1 if the reply is a list of names, and 2 if each name is followed by a value. */
async function namesIn(port: number, request: string, step: 1 | 2): Promise<Fields> {
  const connection = await RespConnection.open(port);
  const reply = await connection.ask(...request.split(' ')).finally(() => connection.close());
  return { fields: (valueOf(reply ?? '') as string[]).filter((_, index) => index % step === 0).toSorted() };
}

async function atPort(port: number, program?: readonly string[]): Promise<Record<string, Answer>> {
  const connection = await RespConnection.open(port);
  try {
    await connection.ask('FLUSHALL');
    return await runRedisProgram(connection, program);
  } finally {
    connection.close();
  }
}

/** Fields and names may be added but not removed. Everything else must stay the same. */
export function isKept(was: unknown, is: unknown, areFields = false): boolean {
  if (Array.isArray(was) && areFields)
    return Array.isArray(is) && was.every((each) => is.includes(each) || WITHDRAWN.has(each));
  if (typeof was !== 'object' || was === null) return was === is;
  if (typeof is !== 'object' || is === null) return false;
  return Object.entries(was).every(([name, value]) =>
    isKept(value, (is as Record<string, unknown>)[name], name === 'fields' || name === 'body'),
  );
}
