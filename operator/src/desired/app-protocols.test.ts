import assert from 'node:assert/strict';
import { test } from 'node:test';
import { desiredObjects } from './desired-objects.ts';
import { inputExample, specOf } from './testing/input-example.ts';

for (const [spec, http] of [
  [{}, 'http'],
  [{ tls: { managed: true, allowPlaintext: true } }, 'tcp'],
  [{ tls: { managed: true } }, 'https'],
] as const) {
  test(`with ${JSON.stringify(spec)}, Services declare ${http} for the HTTP port and tcp for the others`, () => {
    const objects = desiredObjects(inputExample({ ...spec, sentinel: {}, readService: {} }));
    const services = objects.filter(({ kind }) => kind === 'Service');
    assert.equal(services.length, 4);
    for (const service of services)
      for (const { port, appProtocol } of specOf(service).ports)
        assert.equal(appProtocol, port === 8379 ? http : 'tcp');
  });
}
