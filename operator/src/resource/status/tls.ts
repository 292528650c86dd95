/** The state of TLS in the status. */
import { boolean, optional, record, required, text, time, type ValueOf } from '../schema/description.ts';

export const TLS_STATUS = record('The state of TLS. It is absent if neither the spec nor a pod has TLS.', {
  enabled: required(boolean('Whether all pods accept TLS.')),
  plaintextAllowed: required(boolean('Whether any pod accepts connections without TLS.')),
  secretName: required(text('The Secret with the certificate and ca.crt.', { charactersMax: 253 })),
  certificateExpiresAt: optional(time('When the certificate in this Secret expires.')),
  authority: optional(text('The id of the CA, if spec.tls.managed is set.', { charactersMax: 64 })),
  authorityExpiresAt: optional(time('When the CA certificate expires.')),
});

export type TlsStatus = ValueOf<typeof TLS_STATUS>;
