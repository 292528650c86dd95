/** `paxosctl archive` as a process, for one test. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { TestContext } from 'node:test';
import { type ArchiveStatus, parseArchiveStatus } from '../../../../node/lib/admin-api/archive-status.ts';
import { inTime } from '../../../../node/lib/testing/eventually.ts';
import { freePort } from '../../../../node/lib/net/free-port.ts';
import { PROGRAM, withoutOurs } from '../../../testing/paxosctl.ts';
import type { RealCluster } from '../../../testing/real-cluster.ts';
import { poll } from '../../../testing/poll.ts';

export class RunningArchiver {
  readonly url: string;
  printed = '';
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;

  static async start(
    t: TestContext,
    cluster: Pick<RealCluster, 'addresses'>,
    options: readonly string[],
    environment: Readonly<Record<string, string>> = {},
    program = PROGRAM,
  ): Promise<RunningArchiver> {
    const endpoints = cluster.addresses.map(({ adminPort }) => `127.0.0.1:${adminPort}`).join(',');
    const defaults = Object.entries({
      '--log-interval': '100ms',
      '--schedule': '0 0 29 2 *',
      '--endpoints': endpoints,
    });
    const all = [...options, ...defaults.filter(([name]) => !options.includes(name)).flat()];
    const archiver = new RunningArchiver(await freePort(), all, environment, program);
    t.after(() => archiver.stop('SIGKILL'));
    await archiver.until('it answers', () => true);
    return archiver;
  }

  private constructor(
    port: number,
    options: readonly string[],
    environment: Readonly<Record<string, string>>,
    program: string,
  ) {
    this.url = `http://127.0.0.1:${port}`;
    const child = spawn(process.execPath, [program, 'archive', '--port', String(port), ...options], {
      env: { ...withoutOurs(process.env), ...environment },
    });
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.printed += text;
      });
    }
    const kill = (): boolean => child.kill('SIGKILL');
    process.prependListener('exit', kill);
    this.#child = child;
    this.#closed = once(child, 'close').finally(() => process.off('exit', kill));
  }

  /** Resolves with the exit code. */
  async stop(signal: 'SIGKILL' | 'SIGTERM'): Promise<number | null> {
    this.#child.kill(signal);
    await inTime('the archiver ends', this.#closed);
    return this.#child.exitCode;
  }

  async until(what: string, holds: (status: ArchiveStatus) => boolean): Promise<ArchiveStatus> {
    let status: ArchiveStatus | undefined;
    return await poll(
      () => `${what}: ${JSON.stringify(status)}\n${this.printed}`,
      async () => {
        assert.equal(this.#child.exitCode, null, this.printed);
        const response = await fetch(`${this.url}/v1/status`).catch(() => undefined);
        status = response && parseArchiveStatus(await response.json());
        return status !== undefined && holds(status) && status;
      },
    );
  }

  /** Waits until the present moment is restorable and is covered by the archived log. */
  async caughtUp(): Promise<ArchiveStatus> {
    const now = new Date().toISOString();
    return await this.until(
      `${now} is archived`,
      ({ windows, log }) => (windows.at(-1)?.to ?? '') > now && (log?.time ?? '') > now,
    );
  }

  async backUp(id: string, headers: Record<string, string> = {}): Promise<ArchiveStatus> {
    assert.equal(
      (await fetch(`${this.url}/v1/backups?request=${id}`, { method: 'POST', headers })).status,
      202,
    );
    return await this.until(`backup ${id} is done`, ({ backups }) =>
      backups.some(({ requests }) => requests.includes(id)),
    );
  }

  async metrics(): Promise<string> {
    return await (await fetch(`${this.url}/metrics`)).text();
  }
}
