/** Spring Boot connects with the operator's bindings, which it reads with Spring Cloud Bindings. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { desiredObjects } from '../../operator/src/desired/desired-objects.ts';
import { inputExample } from '../../operator/src/desired/testing/input-example.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { folderOf, installAll, SPRING_BOOT_LIBRARIES } from './testing/languages.ts';

const skip = (await installAll(['spring-boot'])).get('spring-boot') ?? false;
/** A URL must escape these characters. */
const PASSWORDS = { default: 'of/default:1@', shop: 'of/shop:2@' };
const USER = { name: 'shop', rules: '~* &* +@all', database: 3 };

const objects = desiredObjects(
  inputExample(
    { users: [USER], gateway: { bind: true } },
    {
      binding: { password: PASSWORDS.default },
      userBindings: new Map([[USER.name, { password: PASSWORDS.shop }]]),
    },
  ),
);

/** Writes the Secret as a binding controller would, with a local port in place of the Service. */
function mounted(secretName: string, port: number): string {
  const secret = objects.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === secretName);
  const root = scratchDirectory();
  mkdirSync(path.join(root, 'demo'));
  for (const [key, value] of Object.entries(secret?.['data'] as Record<string, string>)) {
    const local = atob(value)
      .replace('demo-gateway.shop.svc', '127.0.0.1')
      .replace(/\b6379\b/, String(port));
    writeFileSync(path.join(root, 'demo', key), local);
  }
  return root;
}

for (const { secretName, user, database } of [
  { secretName: 'demo-service-binding', user: 'default', database: 0 },
  { secretName: 'demo-binding-shop', user: USER.name, database: USER.database },
]) {
  test(`Spring Boot uses ${secretName} as ${user} in database ${database}`, { skip }, async (t) => {
    const cluster = await RealCluster.start(t, 1);
    const { redisPort } = cluster.addresses[0] ?? assert.fail('the cluster has a replica');
    const admin = await RespConnection.open(redisPort);
    t.after(() => admin.close());
    for (const [name, password] of Object.entries(PASSWORDS).toReversed()) {
      const rules = ['on', `>${password}`, ...USER.rules.split(' ')];
      assert.equal(await admin.ask('ACL', 'SETUSER', name, ...rules), '+OK\r\n');
    }

    // If Spring ignored the binding, it would try port 6379, which belongs to somebody else.
    const directory = scratchDirectory();
    writeFileSync(path.join(directory, 'application.properties'), `spring.data.redis.port=${redisPort}\n`);
    const source = path.join(folderOf('spring-boot'), 'BoundApplication.java');
    await promisify(execFile)('java', ['--class-path', SPRING_BOOT_LIBRARIES, source], {
      cwd: directory,
      env: { ...process.env, SERVICE_BINDING_ROOT: mounted(secretName, redisPort) },
      signal: t.signal,
    });

    assert.equal(await admin.ask('AUTH', PASSWORDS.default), '+OK\r\n');
    await admin.ask('SELECT', String(database));
    assert.equal(await admin.ask('GET', 'visitor'), `$${user.length}\r\n${user}\r\n`);
  });
}
