/** Runs the recipe "Moving within Kubernetes" verbatim, while an application writes to a real Redis. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { mustKubectl } from '../testing/api-server.ts';
import { ApplicationChart, BOUND_ENVIRONMENT } from '../testing/application-chart.ts';
import { documentedCode } from '../testing/documented-code.ts';
import { scratchFolder } from '../testing/plugin.ts';
import { application, REDIS, REDIS_ENVIRONMENT, REDIS_PASSWORD } from './testing/shop-with-redis.ts';
import { SMALL_DEFAULTS, story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const KEYS = 5_000;
const EXPIRES_AT = '4102444800';
const FILL = `for i = 1, ${KEYS} do redis.call('HSET', 'cart:' .. i, 'item', i) end`;
const WAIT_MS = 120_000;

const run = promisify(execFile);

story(
  'an application moves from its Redis to the cluster in its chart, and loses no write',
  async (world) => {
    const { namespace, log } = world;
    const [addCluster = '', startCopy = '', showLag = '', switchOver = '', startApplication = ''] =
      documentedCode('docs/start/migration.md', 'Moving within Kubernetes');
    const folder = scratchFolder(world.context);
    const chart = new ApplicationChart(folder);
    const env = {
      ...process.env,
      KUBECONFIG: path.join(folder, 'kubeconfig'),
      HELM_REPOSITORY_CONFIG: path.join(folder, 'repositories'),
    };
    writeFileSync(env.KUBECONFIG, await mustKubectl(['config', 'view', '--flatten', '--minify']), {
      mode: 0o600,
    });
    // Each step has its own shell, so it needs the function and the variable that the second one defines.
    const definitions = /^.*^job=.*?\n/ms.exec(startCopy)?.[0] ?? '';
    const shell = async (script: string): Promise<string> =>
      (await run('sh', ['-ec', definitions + script], { cwd: chart.checkout, env })).stdout;
    const ask = async (workload: string, url: string, ...command: string[]): Promise<string> => {
      const script = `redis-cli --no-auth-warning -e -u "${url}" "$@"`;
      return (await namespace.must('exec', workload, '--', 'sh', '-c', script, 'sh', ...command)).trim();
    };
    const askRedis = (...command: string[]) =>
      ask('shop-redis-master-0', `redis://default:${REDIS_PASSWORD}@localhost`, ...command);
    const askAsApplication = (...command: string[]) => ask('deployment/shop', '$REDIS_URL', ...command);

    await shell(`kubectl config set-context --current --namespace=${namespace.name}`);
    chart.write('templates/redis.yaml', REDIS);
    chart.write('templates/application.yaml', application(REDIS_ENVIRONMENT));
    await shell(
      `helm install shop ../shop --wait --set replicaCount=1 --set-json 'kv=${JSON.stringify(SMALL_DEFAULTS)}'`,
    );
    await askRedis('EVAL', FILL, '0');
    await askRedis('SET', 'session', 'open', 'EXAT', EXPIRES_AT);
    await askRedis('-n', '1', 'RPUSH', 'jobs', 'first', 'second');
    log('the application uses Redis');

    chart.addDependency();
    await shell(addCluster);
    log('the cluster is ready');

    await shell(startCopy);
    await namespace.must('wait', '--for=jsonpath={.status.ready}=1', 'job/redis-import', '--timeout=50s');
    const progress = await until('the import replicates writes', WAIT_MS, async () => {
      const line = await shell(showLag);
      return /^following: .* 0 s; [1-9]/.test(line) ? { done: line.trim() } : { yet: line };
    });
    log(progress);

    await shell(switchOver);
    const visits = Number(await askRedis('GET', 'visits'));
    await assert.rejects(askRedis('INCR', 'visits'), /NOREPLICAS/);
    log(`the import is complete after ${visits} visits`);

    chart.write('templates/application.yaml', application(BOUND_ENVIRONMENT));
    await shell(startApplication);
    const firstVisit = await until('the application counts again', WAIT_MS, async () => {
      const printed = await namespace.must('logs', 'deployment/shop');
      const count = /^\d+$/m.exec(printed)?.[0];
      return count === undefined ? { yet: printed } : { done: Number(count) };
    });
    assert.equal(firstVisit, visits + 1);
    assert.equal(await askAsApplication('DBSIZE'), String(KEYS + 2));
    assert.equal(await askAsApplication('HGET', `cart:${KEYS}`, 'item'), String(KEYS));
    assert.equal(await askAsApplication('EXPIRETIME', 'session'), EXPIRES_AT);
    assert.equal(await askAsApplication('-n', '1', 'LRANGE', 'jobs', '0', '-1'), 'first\nsecond');
  },
);
