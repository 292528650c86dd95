/** Invalid values of `gateway`, for `refused-specs.ts`. */
export const REFUSED_GATEWAYS = [
  {
    what: 'gateways without a certificate of their own',
    spec: { gateway: {}, tls: { secretName: 'mine' } },
    path: 'spec.gateway.tlsSecretName',
    must: 'must be set together with tls.secretName',
  },
  {
    what: 'gateways without a client certificate',
    spec: { gateway: {}, tls: { managed: true, clientAuthoritySecretName: 'clients' } },
    path: 'spec.gateway.clientCertificateSecretName',
    must: 'must be set together with tls.clientAuthoritySecretName',
  },
];
