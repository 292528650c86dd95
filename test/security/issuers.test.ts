/** Replicas, gateways and their clients with the certificates that issuers such as Vault deliver. */
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import path from 'node:path';
import { test } from 'node:test';
import type { ConnectionOptions } from 'node:tls';
import { readTls } from '../../node/ctl/client/access-files.ts';
import { OTHER_SECRET, SECRET, secretsOf } from '../../node/src/auth/testing/secret-files.ts';
import { LINK_TIMING } from '../../node/src/link/link-timing.ts';
import { start } from '../../node/src/link/testing/loopback-links.ts';
import {
  Authority,
  type Issued,
  LOCAL_NAMES,
  withoutOpenssl,
} from '../../node/lib/tls/testing/certificates.ts';
import { Tls } from '../../node/lib/tls/tls.ts';
import { whyUnusableForGateway } from '../../operator/src/pki/certificates.ts';
import { targetOf } from '../../operator/src/replica-client/replica-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const HOST = '127.0.0.1';
const REPLICA = 'demo-0.demo-peers.shop.svc';
const GATEWAY = 'demo-gateway.shop.svc';

/** A certificate, followed by that of its issuer. */
function chainFrom(issuer: Authority, names: string, usage = 'serverAuth,clientAuth'): Issued {
  const issued = issuer.issue(names, usage);
  appendFileSync(issued.certificate, issuer.pem);
  return issued;
}

function statusCode(
  port: number,
  tls: ConnectionOptions | undefined,
  headers = {},
): Promise<number | undefined> {
  const request = { ...tls, host: HOST, port, path: '/v1/status', headers, agent: false };
  return new Promise((resolve, reject) => {
    get(request, (response) => resolve(response.resume().statusCode)).on('error', reject);
  });
}

for (const anchor of ['root', 'intermediate'] as const)
  test(
    `an intermediate CA that adds clientAuth, with the ${anchor} in ca.crt`,
    { skip: withoutOpenssl },
    async (t) => {
      const root = new Authority(t, 'root');
      const intermediate = new Authority(t, 'intermediate', root);
      const trusted = { root, intermediate }[anchor];
      const authorities = { authority: trusted.file, clientAuthority: undefined };
      const clusterSecret = path.join(root.directory, 'secret');
      writeFileSync(clusterSecret, SECRET);
      const ofReplicas = chainFrom(intermediate, `${LOCAL_NAMES},DNS:${REPLICA}`);
      const cluster = await RealCluster.start(t, 3, {
        access: { password: undefined, clusterSecret, tls: { ...ofReplicas, ...authorities } },
      });
      const { adminPort, peerPort } = cluster.address(0);
      const ofGateways = chainFrom(intermediate, `DNS:${GATEWAY}`);
      const cert = readFileSync(ofGateways.certificate, 'utf8');
      const key = readFileSync(ofGateways.key, 'utf8');
      const authority = trusted.pem.toString();
      const peerError = async (files: Issued, secret: string | undefined): Promise<string | undefined> => {
        const tls = new Tls({ ...files, ...authorities }, () => undefined);
        t.after(() => tls.close());
        const secrets = secret === undefined ? {} : { secrets: secretsOf(t, [secret]).file };
        const { links } = await start(t, { id: 9, cluster: undefined, tls, timing: LINK_TIMING, ...secrets });
        return await new Promise((resolve) => {
          links.probe(HOST, peerPort, (error) => resolve(error?.message));
        });
      };

      await t.test(
        'the operator accepts the certificate of the gateways, and a gateway serves with it',
        async () => {
          const files = { 'tls.crt': cert, 'tls.key': key, 'ca.crt': authority };
          const hosts = { peerDomain: 'demo-peers.shop.svc', servedHost: GATEWAY };
          assert.equal(whyUnusableForGateway(files, hosts, Date.now()), undefined);
          const args = [
            `--tls-cert-file=${ofGateways.certificate}`,
            `--tls-key-file=${ofGateways.key}`,
            `--cluster-ca-file=${trusted.file}`,
            `--cluster-server-name=${REPLICA}`,
          ];
          const gateway = await RealGateway.start(cluster, { t, args });
          const client = await RespConnection.openSecurely(gateway.port, {
            ca: root.pem,
            servername: GATEWAY,
          });
          assert.equal(await client.ask('SET', 'key', 'value'), '+OK\r\n');
        },
      );

      await t.test('the operator and paxosctl trust the replicas', async () => {
        const { tls } = targetOf({
          address: HOST,
          port: adminPort,
          host: REPLICA,
          secret: SECRET,
          authority,
        });
        const named = { field: '--tls-ca-file', value: trusted.file };
        for (const each of [tls, readTls({ authority: named, certificate: undefined, key: undefined })])
          assert.equal(await statusCode(adminPort, each, cluster.adminHeaders), 200);
      });

      await t.test(
        'the certificate of the gateways opens neither the peer port nor the admin port',
        async () => {
          assert.equal(await peerError(ofReplicas, SECRET), undefined);
          for (const secret of [undefined, OTHER_SECRET])
            assert.match((await peerError(ofGateways, secret)) ?? '', /cluster secret/);
          assert.equal(await statusCode(adminPort, { ca: root.pem, cert, key }), 401);
        },
      );

      await t.test('another intermediate CA is trusted only through the root', async () => {
        const sibling = chainFrom(new Authority(t, 'sibling', root), LOCAL_NAMES);
        assert.equal((await peerError(sibling, SECRET)) === undefined, anchor === 'root');
      });

      await t.test('a replica still needs clientAuth', async () => {
        const files = chainFrom(intermediate, LOCAL_NAMES, 'serverAuth');
        assert.notEqual(await peerError(files, SECRET), undefined);
      });
    },
  );
