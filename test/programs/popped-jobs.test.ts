/** Sidekiq's ten threads work on a full queue with default settings, during outages and kills. See README.md. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { askOnce } from '../testing/resp-connection.ts';
import { ApplicationProcess } from './testing/application-process.ts';
import { folderOf, installAll } from './testing/languages.ts';

const FAULTS = process.env['PAXOSKV_TEST_FAULTS'];
const OUTAGES = Number(FAULTS ?? 20);
const KILLS = Number(FAULTS ?? 30);
const OUTAGE_MS = 10_000;
const THREADS = 10;
const JOBS_PER_FAULT = 2_000;
const skip = (await installAll(['ruby'])).get('ruby') ?? false;

/** A Sidekiq process, and a record of how often it has run each job. */
class Workers {
  readonly #runs = new Map<number, number>();
  readonly #lines: string[] = [];
  readonly #process: ApplicationProcess;
  #pushed = 0;

  constructor(t: TestContext, port: number) {
    const command = ['sidekiq', '--require', './sidekiq_app.rb'] as const;
    this.#process = new ApplicationProcess(command, folderOf('ruby'), port, (line) => this.#hear(line));
    t.after(() => this.#process.stop());
  }

  get lost(): number {
    return this.#pushed - this.#runs.size;
  }

  get repeated(): number {
    return this.#runs.values().reduce((sum, count) => sum + count - 1, 0);
  }

  get report(): string {
    return `${this.#pushed} jobs, ${this.lost} lost, ${this.repeated} repeated, ${this.#process.starts} starts`;
  }

  /** Fills the queue through a healthy cluster, and returns when the workers are in the middle of it. */
  async keepBusy(port: number): Promise<void> {
    const jobs = Array.from({ length: JOBS_PER_FAULT }, (_, index) => {
      const number = this.#pushed + index;
      return JSON.stringify({ class: 'Job', args: [number, ''], jid: String(number), queue: 'default' });
    });
    const before = this.#runs.size;
    assert.match(await askOnce(port, 'LPUSH', 'queue:default', ...jobs), /^:/);
    this.#pushed += jobs.length;
    await eventually(
      () => `the workers are busy\n${this.#lines.slice(-30).join('\n')}`,
      () => this.#runs.size > before + JOBS_PER_FAULT / 2,
    );
  }

  #hear(line: string): void {
    const number = /^@done (\d+)$/.exec(line)?.[1];
    if (number !== undefined) this.#runs.set(Number(number), 1 + (this.#runs.get(Number(number)) ?? 0));
    else if (!/ INFO: (?:start|done)$/.test(line)) this.#lines.push(line);
  }
}

const count = (text: string, fate: string): number =>
  Number(new RegExp(`^paxoskv_popped_elements_total\\{.*fate="${fate}".*\\} (\\d+)$`, 'm').exec(text)?.[1]);
const gateways = (text: string): number => Number(/^paxoskv_gateways(?:\{.*\})? (\d+)$/m.exec(text)?.[1]);

/** Waits until the queue is empty and every pop is decided. `dropped` is read from a replica that never died. */
async function settle(cluster: RealCluster, witness: number, workers: Workers): Promise<{ dropped: number }> {
  const { redisPort, adminPort } = cluster.address(witness);
  const metrics = async (): Promise<string> =>
    (await fetch(`http://127.0.0.1:${adminPort}/metrics`, { headers: cluster.adminHeaders })).text();
  return eventually(
    () => `all jobs are accounted for: ${workers.report}`,
    async () => {
      await pause(200);
      const text = await metrics();
      const isEmpty = (await askOnce(redisPort, 'LLEN', 'queue:default')) === ':0\r\n';
      const dropped = count(text, 'dropped');
      return gateways(text) <= 1 && isEmpty && workers.lost <= dropped && { dropped };
    },
  );
}

for (const route of ['directly', 'through a gateway']) {
  const isDirect = route === 'directly';

  test(`workers that connect ${route} lose and repeat nothing in ${OUTAGES} outages`, { skip }, async (t) => {
    const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
    const gateway = isDirect ? undefined : await RealGateway.start(cluster, { t, args: FOLLOW_LEADER });
    const first = await cluster.leader();
    const workers = new Workers(t, gateway?.port ?? cluster.address(first).redisPort);
    for (let outage = 0; outage < OUTAGES; outage += 1) {
      const survivor = isDirect ? first : await cluster.leader();
      const paused = cluster.indexes.filter((index) => index !== survivor);
      await workers.keepBusy(cluster.address(survivor).redisPort);
      for (const index of paused) cluster.signal(index, 'SIGSTOP');
      await pause(OUTAGE_MS);
      for (const index of paused) cluster.signal(index, 'SIGCONT');
      await cluster.allReady();
      await eventually('the cluster serves', async () =>
        (await askOnce(cluster.address(survivor).redisPort, 'INCR', 'n')).startsWith(':'),
      );
    }
    const { dropped } = await settle(cluster, first, workers);
    t.diagnostic(workers.report);
    assert.deepEqual([workers.lost, workers.repeated, dropped], [0, 0, 0]);
  });

  for (const setting of ['at its default', 'drop']) {
    test(
      `workers that connect ${route} outlast ${KILLS} kills with the setting ${setting}`,
      { skip },
      async (t) => {
        const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
        const [victim, witness] = [0, 1];
        const { redisPort } = cluster.address(witness);
        if (setting === 'drop')
          assert.equal(await askOnce(redisPort, 'CONFIG', 'SET', 'db0-unconfirmed-pops', setting), '+OK\r\n');
        // A dead gateway expires 30 s after this timeout.
        const args = ['--quorum-timeout=3s'];
        let gateway = isDirect ? undefined : await RealGateway.start(cluster, { t, args });
        const port = gateway?.port ?? cluster.address(victim).redisPort;
        const workers = new Workers(t, port);
        for (let kill = 0; kill < KILLS; kill += 1) {
          await workers.keepBusy(redisPort);
          if (gateway === undefined) {
            await cluster.kill(victim);
            cluster.restart(victim);
            await cluster.allReady();
          } else {
            process.kill(gateway.pid, 'SIGKILL');
            await gateway.close();
            gateway = await RealGateway.start(cluster, { t, args, port });
          }
        }
        await workers.keepBusy(redisPort);
        const { dropped } = await settle(cluster, witness, workers);
        t.diagnostic(`${workers.report}, ${dropped} counted as dropped`);
        if (setting === 'drop') assert.equal(workers.repeated, 0);
        else assert.ok(workers.lost + dropped === 0 && workers.repeated <= THREADS * KILLS, workers.report);
      },
    );
  }
}
