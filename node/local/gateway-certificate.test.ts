import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { Authority, withoutOpenssl } from '../lib/tls/testing/certificates.ts';
import { NO_CREDENTIALS } from '../src/process/options/credential-options.ts';
import { requireAcceptedCertificate } from './gateway-certificate.ts';

test("the CAs of the clients must accept the gateway's certificate", { skip: withoutOpenssl }, async (t) => {
  const [cluster, clients] = [new Authority(t, 'cluster'), new Authority(t, 'clients')];
  const both = path.join(clients.directory, 'both.pem');
  writeFileSync(both, Buffer.concat([readFileSync(clients.file), readFileSync(cluster.file)]));
  const check = (clientAuthority: string | undefined): Promise<void> =>
    requireAcceptedCertificate({ ...NO_CREDENTIALS, tls: { ...cluster.replicaFiles(), clientAuthority } });

  for (const accepting of [undefined, cluster.file, both]) await check(accepting);
  await assert.rejects(check(clients.file), /--tls-client-ca-file must accept .* or pass --no-gateway/);
});
