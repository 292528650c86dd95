/** Sidekiq on this machine, which uses database 1 of a cluster with TLS through a forwarded port. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from 'node:tls';
import { ApplicationProcess } from '../../programs/testing/application-process.ts';
import { folderOf } from '../../programs/testing/languages.ts';
import type { Cluster } from './cluster.ts';
import type { KubeObject } from './kube.ts';
import { portForward } from './kubectl-listening.ts';
import { untilTrue } from './waiting.ts';

const PACE_MS = 100;
const DRAIN_MS = 60_000;

/** Adds jobs until the result is called, which asserts that each of them has run exactly once. */
export async function startSidekiq(t: TestContext, cluster: Cluster): Promise<() => Promise<number>> {
  const { namespace, name } = cluster;
  const { data } = await namespace.get<KubeObject & { data: Record<'password' | 'ca.crt', string> }>(
    'secret',
    `${name}-auth`,
  );
  const forwarded = await portForward(t, namespace.name, `${name}-0`, 6379);
  const relay = createServer((socket) => {
    const upstream = connect({ host: '127.0.0.1', port: forwarded, ca: atob(data['ca.crt']) });
    // Sidekiq notices a broken connection, and reports it.
    pipeline(socket, upstream, socket, () => socket.destroy());
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void relay.close());
  const { port } = relay.address() as AddressInfo;
  const done: number[] = [];
  const run = (...command: string[]): ApplicationProcess => {
    const url = `SIDEKIQ_URL=redis://:${atob(data.password)}@127.0.0.1:${port}/1`;
    const started = new ApplicationProcess(['env', url, ...command], folderOf('ruby'), port, (line) => {
      if (line.startsWith('@done ')) done.push(Number(line.slice('@done '.length)));
    });
    t.after(() => started.stop());
    return started;
  };
  const worker = run('sidekiq', '--require', './sidekiq_app.rb');
  const client = run('ruby', 'sidekiq_app.rb');
  const stop = new AbortController();
  const adding = addJobs(client, AbortSignal.any([stop.signal, t.signal]));
  await untilTrue('Sidekiq works', DRAIN_MS, async () => done.length > 0);
  return async () => {
    stop.abort();
    const answers = await adding;
    assert.deepEqual(
      answers.filter((answer) => !answer.startsWith('@ok')),
      [],
    );
    await untilTrue('all jobs have run', DRAIN_MS, async () => done.length >= answers.length);
    worker.stop();
    client.stop();
    assert.deepEqual(
      done.toSorted((one, other) => one - other),
      [...answers.keys()],
    );
    return done.length;
  };
}

async function addJobs(client: ApplicationProcess, signal: AbortSignal): Promise<string[]> {
  const answers: string[] = [];
  while (!signal.aborted) {
    answers.push(await client.ask(answers.length));
    await pause(PACE_MS);
  }
  return answers;
}
