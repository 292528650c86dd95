/** Specs and changes that expose a Service outside Kubernetes. Only the API server checks them. */

const MUST = 'must not be reachable from outside Kubernetes without spec.tls';
const TLS = { tls: { managed: true, allowPlaintext: true } };

interface Exposure {
  readonly what: string;
  readonly path: string;
  readonly spec: (more?: object) => Readonly<Record<string, unknown>>;
}

export const EXPOSURES: readonly Exposure[] = [
  ...['service', 'writeService', 'readService'].flatMap((field) =>
    [{ type: 'LoadBalancer' }, { type: 'NodePort' }, { external: { host: 'kv.example.com' } }].map(
      (settings) => ({
        what: `${field} with ${settings.type ?? 'an external address'}`,
        path: `spec.${field}`,
        spec: (more = {}) => ({ [field]: { ...settings, ...more } }),
      }),
    ),
  ),
  {
    what: 'an external Service of the gateways',
    path: 'spec.gateway.externalService',
    spec: (more = {}) => ({ gateway: { externalService: more } }),
  },
];

export const REFUSED_EXPOSURES = EXPOSURES.map(({ what, path, spec }) => ({
  what: `${what}, without TLS`,
  spec: spec(),
  path,
  must: MUST,
  serverOnly: true as const,
}));

export const REFUSED_EXPOSURE_UPDATES = EXPOSURES.flatMap(({ what, path, spec }) =>
  [
    { what: `${what}, added without TLS`, before: {}, after: spec() },
    { what: `${what} that loses its TLS`, before: { ...spec(), ...TLS }, after: spec() },
    {
      what: `${what} that loses its exception`,
      before: spec({ allowWithoutTls: true }),
      after: spec({ allowWithoutTls: false }),
    },
  ].map((update) => ({ ...update, path, must: MUST })),
);

export const ACCEPTED_EXPOSURE_UPDATES = EXPOSURES.flatMap(({ what, spec }) => [
  { what: `${what}, added with TLS`, before: {}, after: { ...spec(), ...TLS } },
  { what: `${what}, added with an exception`, before: {}, after: spec({ allowWithoutTls: true }) },
]);
