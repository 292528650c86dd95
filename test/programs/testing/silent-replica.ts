/**
 * The part of `timeouts.test.ts` that runs in a new network namespace. Its arguments are the installed
 * languages. A proxy would acknowledge packets, so the Service is an address translation, as in Kubernetes.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RealCluster, LIMITED_REPLICAS } from '../../testing/real-cluster.ts';
import { ApplicationProcess } from './application-process.ts';
import { folderOf } from './languages.ts';
import {
  type ExampleProgram,
  programsOfManual,
  programWithoutTimeouts,
  SERVICE_PORT,
} from './timeout-examples.ts';

/** How long a Service may keep a dead replica. Clients that reconnect in this time reach it again. */
const STALE_SERVICE_MS = 10_000;
/** This is generous for a busy machine, and far less than the 15 minutes after which TCP gives up. */
const PROGRESS_MS_MAX = 60_000;
const PROGRESS_WRITES = 5;

assert.deepEqual(networkInterfaces(), {}, 'the firewall is changed only in a new network namespace');
execFileSync('ip', ['link', 'set', 'lo', 'up']);

function iptables(rule: string): void {
  execFileSync('iptables', rule.split(' '));
}

function routeServiceTo(port: number): void {
  iptables(`-t nat -I OUTPUT -p tcp --dport ${SERVICE_PORT} -j REDIRECT --to-ports ${port}`);
}

interface Writer {
  acknowledged(): number;
  progress(): Promise<void>;
}

async function startWriter(t: TestContext, { name, language, command }: ExampleProgram): Promise<Writer> {
  const lines: string[] = [];
  const program = new ApplicationProcess(command, folderOf(language), SERVICE_PORT, (line) =>
    lines.push(line),
  );
  t.after(() => program.stop());
  const acknowledged = (): number => lines.filter((line) => line === '@ok').length;
  const expectation = (): string => `${name} writes without a restart\n${lines.slice(-30).join('\n')}`;
  const progress = async (): Promise<void> => {
    const wanted = acknowledged() + PROGRESS_WRITES;
    await eventually(expectation, () => acknowledged() >= wanted || program.starts > 1, PROGRESS_MS_MAX);
    assert.equal(program.starts, 1, expectation());
  };
  await progress();
  return { acknowledged, progress };
}

test('clients leave a replica that has died silently', async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-timeouts-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const leader = await cluster.leader();
  const { redisPort } = cluster.address(leader);
  routeServiceTo(redisPort);
  const control = await startWriter(t, programWithoutTimeouts(directory));
  const writers = new Map<string, Writer>();
  for (const program of programsOfManual(directory))
    if (process.argv.includes(program.language)) writers.set(program.name, await startWriter(t, program));

  iptables(`-A INPUT -p tcp -m conntrack --ctreplsrcport ${redisPort} -j DROP`);
  await cluster.kill(leader);
  await pause(STALE_SERVICE_MS);
  const before = control.acknowledged();
  routeServiceTo(cluster.address((leader + 1) % 3).redisPort);

  for (const [name, writer] of writers) await t.test(name, () => writer.progress());
  assert.equal(control.acknowledged(), before, 'a client without timeouts still hangs');
});
