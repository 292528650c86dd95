import assert from 'node:assert/strict';
import { test } from 'node:test';
import { certificate } from '../certificate.ts';
import { inputExample } from '../testing/input-example.ts';
import { gatewayObjects } from './gateway-objects.ts';
import { gatewayCertificate } from './gateway-tls.ts';

const issuerRef = { name: 'vault' };

/** The common name and the key of the replicas' and the gateways' Certificate. */
function requested(settings: object, namespace = 'shop'): string[] {
  const input = inputExample({ gateway: {}, tls: { certManager: { issuerRef, ...settings } } });
  return [certificate, gatewayCertificate].map((build) => {
    const object = build({ ...input, metadata: { ...input.metadata, namespace } }) ?? assert.fail();
    const { commonName = 'none', privateKey } = object['spec'] as {
      commonName?: string;
      privateKey: { algorithm: string; size: number };
    };
    return `${commonName} ${privateKey.algorithm} ${privateKey.size}`;
  });
}

test('Certificates have a common name and an RSA key only on request', () => {
  assert.deepEqual(requested({}), ['none ECDSA 256', 'none ECDSA 256']);
  assert.deepEqual(requested({ setCommonName: true, keyAlgorithm: 'RSA' }), [
    'demo.shop.svc RSA 2048',
    'demo-gateway.shop.svc RSA 2048',
  ]);
  assert.deepEqual(requested({ setCommonName: true }, 'n'.repeat(63)), [
    'demo ECDSA 256',
    'demo-gateway ECDSA 256',
  ]);
});

test('gateways get neither the cluster secret nor the key of the replicas', () => {
  const input = inputExample({ gateway: {}, tls: { certManager: { issuerRef } } });
  const text = JSON.stringify(gatewayObjects(input).find((object) => object.kind === 'DaemonSet'));
  assert.match(text, /"demo-gateway-tls"/);
  assert.doesNotMatch(text, /cluster-secret|"demo-tls"/);
});
