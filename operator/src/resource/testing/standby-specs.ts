/** Valid and invalid values of `standby`. */
const tls = { managed: true };
const source = { endpoints: ['east.example.com:9379', '[fd00::1]:9379'], secretName: 'east' };
const archive = { volume: { claimName: 'backups' } };

export const PAIRED_SPEC = {
  tls,
  gateway: {},
  standby: {
    source: { ...source, archive, serverName: 'kv.example.com', gatewayEndpoints: ['east.example.com:6379'] },
    access: {
      hosts: ['west.example.com'],
      gateways: true,
      from: [{ ipBlock: { cidr: '10.1.0.0/16' } }],
      service: { type: 'LoadBalancer', externalTrafficPolicy: 'Local' },
    },
  },
};

export const ACCEPTED_STANDBYS = [
  { what: 'both sides of a pair', spec: PAIRED_SPEC },
  { what: 'a standby of an archive, without TLS', spec: { standby: { source: { archive } } } },
];

export const REFUSED_STANDBYS = [
  {
    what: 'an empty standby',
    spec: { standby: {} },
    path: 'spec.standby',
    must: 'must have source, access or both',
  },
  {
    what: 'an empty source',
    spec: { standby: { source: {} } },
    path: 'spec.standby.source',
    must: 'must have endpoints, archive or both',
  },
  {
    what: 'following directly without TLS',
    spec: { standby: { source } },
    path: 'spec.tls',
    must: 'must be set together with standby.access',
  },
  {
    what: 'access without TLS',
    spec: { standby: { access: {} } },
    path: 'spec.tls',
    must: 'must be set together with standby.access',
  },
  {
    what: 'endpoints without a secret',
    spec: { tls, standby: { source: { endpoints: source.endpoints } } },
    path: 'spec.standby.source.secretName',
    must: 'must be set together with endpoints',
  },
  {
    what: 'a plaintext endpoint',
    spec: { tls, standby: { source: { ...source, endpoints: ['http://east:9379'] } } },
    path: 'spec.standby.source.endpoints[0]',
    must: 'must be a host and a port without a scheme',
  },
  {
    what: 'gateways for an archive',
    spec: { standby: { source: { archive, gatewayEndpoints: ['east:6379'] } } },
    path: 'spec.standby.source.gatewayEndpoints',
    must: 'must be absent unless endpoints is set',
  },
];
