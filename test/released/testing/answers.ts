/** Runs the programs against a single-replica cluster, and collects the replies. */
import type { TestContext } from 'node:test';
import { paxosctlAt } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { DATA_TYPES_PROGRAM } from './data-types-program.ts';
import { type HttpAnswer, runHttpProgram } from './http-program.ts';
import { type PaxosctlAnswer, runPaxosctlProgram } from './paxosctl-program.ts';
import { type Answer, runRedisProgram } from './redis-program.ts';

export interface Answers {
  readonly redis: Readonly<Record<string, Answer>>;
  /** The replies at the port for Redis Cluster clients. */
  readonly redisCluster: Readonly<Record<string, Answer>>;
  /** Not recorded for 0.1.0. */
  readonly dataTypes?: Readonly<Record<string, Answer>>;
  readonly http: Readonly<Record<string, HttpAnswer>>;
  readonly paxosctl: Readonly<Record<string, PaxosctlAnswer>>;
}

/** The entry files of a release's programs. Defaults to those of this checkout. */
export interface Release {
  readonly program?: string;
  readonly paxosctl?: string;
}

export async function answersOf(t: TestContext, release: Release = {}): Promise<Answers> {
  const choices = release.program === undefined ? {} : { program: release.program };
  const options = release.paxosctl === undefined ? {} : { program: release.paxosctl };
  const overHttp = await RealCluster.start(t, 1, choices);
  const http = await runHttpProgram(overHttp.address(0));
  const cluster = await RealCluster.start(t, 1, choices);
  const paxosctl = await runPaxosctlProgram(cluster, (args) =>
    paxosctlAt(cluster, [0], args, { ...options, cwd: cluster.directory }),
  );
  const { redisPort, clusterPort } = cluster.address(0);
  const answers = {
    redis: await atPort(redisPort),
    redisCluster: await atPort(clusterPort),
    dataTypes: await atPort(redisPort, DATA_TYPES_PROGRAM),
    http,
    paxosctl,
  };
  await Promise.all([overHttp.end(), cluster.end()]);
  return answers;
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
