/** Three members of etcd with its default settings. */
import path from 'node:path';
import { ETCD_BENCHMARK, runEtcdBenchmark } from '../etcd-benchmark.ts';
import { type Load, VALUE_BYTES } from '../load.ts';
import { untilWritten } from '../outage.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { ONE_HOST, type Placement } from '../placement.ts';
import { launchedBy, ServerProcess, until } from '../processes.ts';
import type { LoadResult, System } from '../system.ts';
import { programVersion } from '../versions.ts';

const MEMBERS = 3;
const GET_KEY = 'key-to-read';

interface Member {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
}

export interface Etcd extends System {
  /** Like `run`, but sends the operations to the member with the given index. */
  runAt(index: number, load: Load, operations: number, keys: number): Promise<LoadResult>;
}

export function etcd(placement: Placement = ONE_HOST): Etcd {
  const members: Member[] = [];
  const servers: ServerProcess[] = [];
  let dataDirectory = '';

  async function leader(): Promise<Member> {
    return await until('etcd has a leader', () => findLeader(members));
  }

  function launch(member: Member): ServerProcess {
    return launchedBy(placement.launcher(members.indexOf(member)), () =>
      startMember(member, members, dataDirectory),
    );
  }

  function runAt(index: number, load: Load, operations: number, keys: number): Promise<LoadResult> {
    const endpoint = members[index]?.client.replace('http://', '') ?? '';
    return runEtcdBenchmark(endpoint, load, operations, keys, GET_KEY);
  }

  return {
    name: 'etcd',
    needs: ['etcd', ETCD_BENCHMARK],
    setting: 'three members, default settings except for a larger space quota',
    hasFollowers: true,
    version: () => programVersion('etcd'),
    async start(directory) {
      dataDirectory = directory;
      for (let index = 0; index < MEMBERS; index += 1) {
        const [clientPort, peerPort] = [await freePort(), await freePort()];
        await placement.publish(index, [clientPort, peerPort]);
        members.push({
          name: `member-${index}`,
          client: `http://127.0.0.1:${clientPort}`,
          peer: `http://127.0.0.1:${peerPort}`,
        });
      }
      for (const member of members) servers.push(launch(member));
      await put(await leader());
    },
    pids: () => servers.map((server) => server.pid),
    async run(load, operations, keys) {
      const leading = await leader();
      const member = load.at === 'follower' ? followerOf(leading, members) : leading;
      return await runAt(members.indexOf(member), load, operations, keys);
    },
    runAt,
    leader: async () => members.indexOf(await leader()),
    async killLeader() {
      const leading = await leader();
      const index = members.indexOf(leading);
      await servers[index]?.kill();
      servers[index] = launch(leading);
      const milliseconds = await untilWritten(() => put(followerOf(leading, members)));
      await leader();
      return milliseconds;
    },
    async stop() {
      await Promise.all(servers.map((server) => server.stop()));
    },
  };
}

function followerOf(leader: Member, members: readonly Member[]): Member {
  return members.find((member) => member !== leader) ?? leader;
}

async function put(member: Member): Promise<void> {
  await ask(member, '/v3/kv/put', { key: base64(GET_KEY), value: base64('x'.repeat(VALUE_BYTES)) });
}

function startMember(member: Member, all: readonly Member[], directory: string): ServerProcess {
  const values = {
    '--name': member.name,
    '--data-dir': path.join(directory, member.name),
    '--listen-client-urls': member.client,
    '--advertise-client-urls': member.client,
    '--listen-peer-urls': member.peer,
    '--initial-advertise-peer-urls': member.peer,
    '--initial-cluster': all.map((each) => `${each.name}=${each.peer}`).join(','),
    '--initial-cluster-state': 'new',
    // A long run needs more than the default of 2 GiB, since etcd keeps every version of a value.
    '--quota-backend-bytes': `${8 * 1024 ** 3}`,
    // etcd logs errors about closing its own sockets whenever it stops.
    '--log-level': 'fatal',
  };
  return new ServerProcess('etcd', Object.entries(values).flat());
}

interface Status {
  readonly leader?: string;
  readonly header: { readonly member_id: string };
}

/** Returns the leader if all members respond and agree on it. */
async function findLeader(members: readonly Member[]): Promise<Member | undefined> {
  const answers = await Promise.all(
    members.map((member) => ask<Status>(member, '/v3/maintenance/status', {}).catch(() => undefined)),
  );
  const leader = answers[0]?.leader;
  if (leader === undefined || answers.some((answer) => answer?.leader !== leader)) return undefined;
  return members[answers.findIndex((answer) => answer?.header.member_id === leader)];
}

async function ask<Answer>(member: Member, route: string, body: object): Promise<Answer> {
  const response = await fetch(member.client + route, { method: 'POST', body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`etcd responded to ${route} with status ${response.status}`);
  return (await response.json()) as Answer;
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
