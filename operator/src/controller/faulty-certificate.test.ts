/** A new cluster whose issuer delivers less than the replicas need. */
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../../node/lib/tls/testing/certificates.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';

for (const [omitted, condition, message] of [
  ['a usage', 'Degraded', /in the Secret issued, .* server and client authentication: correct/],
  ['ca.crt', 'SecretsReady', /the Secret issued lacks the key ca\.crt/],
] as const)
  test(`the status reports an issuer that omits ${omitted}`, { skip: withoutOpenssl }, async (t) => {
    const cluster = new ControlledCluster();
    t.after(() => cluster.stop());
    const authority = new Authority(t);
    const { certificate, key } = authority.issue('DNS:*.demo-peers.shop.svc', 'clientAuth');
    cluster.createSecret('issued', {
      'tls.crt': readFileSync(certificate, 'utf8'),
      'tls.key': readFileSync(key, 'utf8'),
      ...(omitted !== 'ca.crt' && { 'ca.crt': authority.pem.toString() }),
    });
    await cluster.start({ replicas: 3, tls: { secretName: 'issued' } });
    await eventually('it is reported', () => message.test(cluster.condition(condition)?.message ?? ''));
  });
