/**
 * Runs the steps of docs/start/containers.md, with `docker`. It builds the image unless `PAXOSKV_IMAGE` names
 * one.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import path from 'node:path';
import { before, test } from 'node:test';
import { promisify } from 'node:util';
import { Client } from '../../node/client/client.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { NODE_IMAGE } from '../../operator/src/resource/release.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const IMAGE = process.env['PAXOSKV_IMAGE'] ?? NODE_IMAGE;
const BUILD_MS = 900_000;
const NAME = `paxoskv-test-${process.pid}`;
const COMPOSE = `compose --project-name ${NAME} --file deploy/compose.yaml --file test/containers/without-ports.yaml`;

async function docker(words: string, timeout = 120_000): Promise<string> {
  const options = { cwd: path.join(import.meta.dirname, '../..'), timeout };
  return (await promisify(execFile)('docker', words.split(' '), options)).stdout.trim();
}

before(async () => {
  if (process.env['PAXOSKV_IMAGE'] === undefined) await docker('buildx bake --load node', BUILD_MS);
});

test('the image serves a published port, stops with 0, and a new container finds the data in the volume', async (t) => {
  t.after(() => docker(`volume rm ${NAME}`));
  for (const [index, options] of ['', ' --lease', ' --dir /data/replica --listen-host 0.0.0.0'].entries()) {
    const id = await docker(
      `run --pull never --detach --publish 127.0.0.1::8379 --volume ${NAME}:/data ${IMAGE} --no-authentication${options}`,
    );
    try {
      const client = new Client({ endpoints: [`http://${await docker(`port ${id} 8379`)}`] });
      await client.put(`start ${index}`, '');
      assert.equal((await client.list('start')).entries.length, index + 1);
      await client.close();
      await docker(`stop -t 10 ${id}`);
      assert.equal(await docker(`inspect --format {{.State.ExitCode}} ${id}`), '0');
    } finally {
      await docker(`rm --force ${id}`);
    }
  }
});

test('the image does not open its ports without credentials unless it is told to', async () => {
  await assert.rejects(docker(`run --pull never --rm --network none ${IMAGE}`), {
    code: 2,
    stderr: /add --password-file and add --cluster-secret-file, or accept the risk with --no-authentication/,
  });
});

test('the programs start from the paths that they had in earlier images', async () => {
  for (const file of ['src/main.ts', 'ctl/paxosctl.mjs']) {
    const run = `run --pull never --rm --network none --entrypoint node ${IMAGE}`;
    assert.match(await docker(`${run} /opt/paxoskv/node/${file} --version`), /\d+\.\d+\.\d+/);
  }
});

test('in the compose file, a connection to the gateway outlives each replica', async (t) => {
  t.after(() => docker(`${COMPOSE} down --volumes`));
  await docker(`${COMPOSE} up --wait`);
  const client = await RespConnection.open(
    Number((await docker(`${COMPOSE} port gateway 6379`)).split(':')[1]),
  );
  for (const [index, replica] of ['replica-0', 'replica-1', 'replica-2'].entries()) {
    await docker(`${COMPOSE} kill ${replica}`);
    assert.equal(await client.ask('INCR', 'counter'), `:${index + 1}\r\n`);
    await docker(`${COMPOSE} up --wait`);
  }
  client.close();
});

test('the compose file keeps the data and three voters while each volume in turn is lost', async (t) => {
  t.after(() => docker(`${COMPOSE} down --volumes`));
  const paxosctl = `${COMPOSE} exec -T heal paxosctl`;
  await docker(`${COMPOSE} up --wait`);
  await docker(`${paxosctl} put greeting hello`);
  for (const replica of ['replica-0', 'replica-1', 'replica-2']) {
    await docker(`${COMPOSE} down`);
    await docker(`volume rm ${NAME}_${replica}`);
    await docker(`${COMPOSE} up --wait`);
    await eventually('it is healed', async () =>
      (await docker(`${COMPOSE} logs --tail 1 heal`)).includes('none needs replacing'),
    );
    const rows = JSON.parse(await docker(`${paxosctl} status --output json`)) as { voter: boolean }[];
    assert.deepEqual(
      rows.map(({ voter }) => voter),
      [true, true, true],
    );
  }
  assert.equal(await docker(`${paxosctl} get greeting`), 'hello');
});
