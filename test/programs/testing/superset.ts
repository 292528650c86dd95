/** Apache Superset's web server and Celery worker, and a client of its REST API. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { freePort } from '../../../node/lib/net/free-port.ts';
import { CACHE, installPythonPackages, pythonOf, runIn } from '../../testing/installation.ts';
import { ApplicationProcess } from './application-process.ts';

const FOLDER = path.join(import.meta.dirname, '../superset');
const ENVIRONMENT = path.join(CACHE, 'programs/superset');
/** Only a failing test reaches this timeout. */
export const SUPERSET_MS_MAX = 300_000;

export async function installSuperset(): Promise<void> {
  await installPythonPackages(FOLDER, ENVIRONMENT);
}

export class Superset {
  /** A temporary directory, which holds the metadata. */
  readonly home = mkdtempSync(path.join(tmpdir(), 'paxoskv-superset-'));
  readonly #lines: string[] = [];
  readonly #port: number;
  #token: string | undefined;

  static async start(t: TestContext, redisPort: number): Promise<Superset> {
    const superset = new Superset(await freePort());
    await superset.#start(t, redisPort);
    return superset;
  }

  private constructor(port: number) {
    this.#port = port;
  }

  /** What the server and the worker have printed last. */
  get output(): string {
    return this.#lines.slice(-100).join('\n');
  }

  /** Sends a GET request, or a POST request if there is a body, and throws unless it succeeds. */
  async ask<Answer>(route: string, body?: object): Promise<Answer> {
    const headers = new Headers({ 'content-type': 'application/json' });
    if (this.#token !== undefined) headers.set('authorization', `Bearer ${this.#token}`);
    const request = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
    const response = await fetch(`http://127.0.0.1:${this.#port}/api/v1/${route}`, { headers, ...request });
    const text = await response.text();
    assert(response.ok, `${route}: ${response.status} ${text}\n${this.output}`);
    return JSON.parse(text) as Answer;
  }

  async #start(t: TestContext, redisPort: number): Promise<void> {
    const processes: ApplicationProcess[] = [];
    t.after(() => {
      for (const each of processes) each.stop();
      rmSync(this.home, { recursive: true, maxRetries: 3 });
    });
    const python = [
      `SUPERSET_HOME=${this.home}`,
      `SUPERSET_CONFIG_PATH=${path.join(FOLDER, 'superset_config.py')}`,
      `REDIS_PORT=${redisPort}`,
      'PYTHONDONTWRITEBYTECODE=1',
      pythonOf(ENVIRONMENT),
    ];
    await runIn(this.home, 'env', ...python, path.join(FOLDER, 'prepare.py'));
    for (const line of [
      `gunicorn --bind 127.0.0.1:${this.#port} --timeout 0 --no-control-socket superset.app:create_app()`,
      'celery --app superset.tasks.celery_app:app worker --concurrency 1',
    ]) {
      const command = ['env', ...python, '-m', ...line.split(' ')] as const;
      processes.push(new ApplicationProcess(command, this.home, redisPort, (text) => this.#lines.push(text)));
    }
    await eventually(
      () => `Superset listens\n${this.output}`,
      () => this.#lines.some((line) => line.includes('Listening at')),
      SUPERSET_MS_MAX,
    );
    const login = { username: 'admin', password: 'admin', provider: 'db' };
    this.#token = (await this.ask<{ access_token: string }>('security/login', login)).access_token;
  }
}
