/** nginx with Nchan, a pub/sub server that stores its messages in Redis and explores the topology. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { freePort } from '../../../node/lib/net/free-port.ts';
import { eventually, inTime } from '../../../node/lib/testing/eventually.ts';

const MODULE = '/usr/lib/nginx/modules/ngx_nchan_module.so';

export const withoutNchan: string | false = existsSync(MODULE)
  ? false
  : 'Nchan (Debian: libnginx-mod-nchan) is not installed';

/** Sends messages from one nginx to another, so that they have to pass through the store. */
export async function assertNchanDelivers(t: TestContext, redisPorts: readonly number[]): Promise<void> {
  const [publisher, subscriber] = [await start(t, redisPorts), await start(t, redisPorts)];
  for (let count = 0; count < 5; count += 1) {
    const body = crypto.randomUUID();
    const publish = (): Promise<Response> =>
      fetch(`${publisher.url}/publish?id=${body}`, { method: 'POST', body });
    const received = fetch(`${subscriber.url}/subscribe?id=${body}`);
    const [response] = await inTime('the message arrives', Promise.all([received, publish()]));
    assert.equal(await response.text(), body);
  }
  assert.doesNotMatch(publisher.log() + subscriber.log(), /exited on signal|more than one/);
}

async function start(
  t: TestContext,
  redisPorts: readonly number[],
): Promise<{ url: string; log: () => string }> {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-nchan-'));
  const logFile = path.join(directory, 'log');
  const port = await freePort();
  writeFileSync(path.join(directory, 'nginx.conf'), configuration(port, redisPorts));
  writeFileSync(logFile, '');
  const nginx = spawn('/usr/sbin/nginx', ['-p', directory, '-c', 'nginx.conf', '-e', logFile], {
    stdio: 'ignore',
  });
  const exited = once(nginx, 'exit');
  t.after(async () => {
    nginx.kill();
    await exited;
    rmSync(directory, { recursive: true });
  });
  const url = `http://127.0.0.1:${port}`;
  const log = (): string => readFileSync(logFile, 'utf8');
  await eventually(
    () => `Nchan accepts a message\n${log().slice(-4_000)}`,
    () =>
      fetch(`${url}/publish?id=ready`, { method: 'POST', body: 'ready' }).then(
        ({ ok }) => ok,
        () => false,
      ),
  );
  return { url, log };
}

function configuration(port: number, redisPorts: readonly number[]): string {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  return `load_module ${MODULE};
    daemon off;
    pid pid;
    error_log log notice;
    events {}
    http {
      access_log off;
      ${temporary.map((name) => `${name}_temp_path ${name};`).join(' ')}
      upstream store { ${redisPorts.map((each) => `nchan_redis_server 127.0.0.1:${each};`).join(' ')} }
      server {
        listen 127.0.0.1:${port};
        location /publish { nchan_publisher; nchan_channel_id $arg_id; nchan_redis_pass store; }
        location /subscribe { nchan_subscriber; nchan_channel_id $arg_id; nchan_redis_pass store; }
      }
    }`;
}
