/**
 * Decides, without I/O, the next change to the two Secrets of managed TLS: that of the authority (`ca.crt`,
 * `ca.key`) and that of the replicas (`tls.crt`, `tls.key`, `ca.crt`).
 *
 * An authority is renewed with the same key and name, so its old and new certificates verify the same
 * replicas. It gets another key in three steps, `OVERLAP_MS` apart: everybody learns to trust the new
 * authority, then it signs the replicas' certificate, then the old one is dropped.
 */
import type { KeyObject, X509Certificate } from 'node:crypto';
import {
  authorityId,
  certificatesIn,
  hasExactly,
  isSignedBy,
  isValidAt,
  leafOf,
  type PemFiles,
  privateKeyIn,
} from './certificates.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
export const CERTIFICATE_LIFETIME_MS = 90 * DAY_MS;
export const AUTHORITY_LIFETIME_MS = 3_650 * DAY_MS;
/** Kubelets need two minutes to update mounted Secrets. The rest is for restarts of applications. */
const OVERLAP_MS = HOUR_MS;
/**
 * If the authority is still missing when the certificate has only this long left, creating a new authority
 * does less harm than letting the certificate expire.
 */
const LAST_RESORT_MS = DAY_MS;
/** A key in the replicas' Secret, with the time of its last change. */
export const CHANGED_AT_KEY = 'changed-at';

export interface PkiState {
  readonly authority: PemFiles | undefined;
  readonly server: PemFiles | undefined;
  /** The last intact content of the authority's Secret, if this process has seen one. */
  readonly authorityCopy: PemFiles | undefined;
  /** The id of the authority that was last reported to the user. */
  readonly publishedId: string | undefined;
  /** The id of an authority that the user wants replaced. */
  readonly replacedId: string | undefined;
  /** The names and IP addresses for the certificate. */
  readonly hosts: readonly string[];
  readonly nowMs: number;
}

export type PkiChange =
  | { readonly kind: 'createAuthority' }
  | { readonly kind: 'replaceAuthority'; readonly why: string }
  | { readonly kind: 'restoreAuthority'; readonly files: PemFiles }
  | { readonly kind: 'renewAuthority'; readonly key: KeyObject }
  /** `trusted` is the new content of the replicas' `ca.crt`. */
  | { readonly kind: 'issue'; readonly key: KeyObject; readonly trusted: string; readonly why: string }
  | { readonly kind: 'publish'; readonly trusted: string };

export type PkiStep = PkiChange | { readonly kind: 'none' } | { readonly kind: 'lost'; readonly id: string };

export function nextStep(state: PkiState): PkiStep {
  const key = authorityKeyIn(state.authority);
  if (key === undefined) return withoutAuthority(state);
  const id = authorityId(key);
  if (id === state.replacedId) return ASKED_FOR;
  const [authority] = certificatesIn(state.authority?.['ca.crt']);
  const isIntact =
    authority?.ca === true && authority.checkPrivateKey(key) && authority.subject === authorityName(id);
  if (!isIntact || isDue(authority, state.nowMs)) return { kind: 'renewAuthority', key };
  return serverStep(state, authority, key);
}

export function authorityName(id: string): string {
  return `CN=PaxosKV authority ${id}`;
}

/** Returns undefined unless it is a key of the kind that the operator generates. */
export function authorityKeyIn(files: PemFiles | undefined): KeyObject | undefined {
  const key = privateKeyIn(files?.['ca.key']);
  return key?.asymmetricKeyDetails?.namedCurve === 'prime256v1' ? key : undefined;
}

const ASKED_FOR: PkiStep = { kind: 'replaceAuthority', why: 'an annotation requested it' };

function withoutAuthority({ server, authorityCopy, publishedId, replacedId, nowMs }: PkiState): PkiStep {
  if (authorityCopy !== undefined) return { kind: 'restoreAuthority', files: authorityCopy };
  const [trusted] = certificatesIn(server?.['ca.crt']);
  const id = trusted === undefined ? publishedId : authorityId(trusted.publicKey);
  if (id === undefined) return { kind: 'createAuthority' };
  if (id === replacedId) return ASKED_FOR;
  const leaf = leafOf(server);
  if (leaf !== undefined && leaf.validToDate.getTime() - nowMs < LAST_RESORT_MS)
    return { kind: 'replaceAuthority', why: 'its key is lost and the certificate is about to expire' };
  return { kind: 'lost', id };
}

function serverStep({ server, hosts, nowMs }: PkiState, authority: X509Certificate, key: KeyObject): PkiStep {
  const leaf = leafOf(server);
  const earlier = certificatesIn(server?.['ca.crt']).filter(
    (other) => other.ca && !other.publicKey.equals(authority.publicKey),
  );
  const all = [authority, ...earlier].join('');
  const ageMs = nowMs - Date.parse(server?.[CHANGED_AT_KEY] ?? '');
  const issue = (why: string, trusted: string): PkiStep => ({ kind: 'issue', key, trusted, why });
  if (leaf === undefined) return issue('there was no intact certificate', all);
  if (!isValidAt(leaf, nowMs)) return issue('the old one was not valid', all);
  if (!isSignedBy(leaf, authority)) {
    if (!earlier.some((other) => isSignedBy(leaf, other))) return issue('the old one was not trusted', all);
    if (server?.['ca.crt'] !== all || Number.isNaN(ageMs)) return { kind: 'publish', trusted: all };
    return ageMs >= OVERLAP_MS ? issue('the authority was replaced', all) : { kind: 'none' };
  }
  const trusted = ageMs < OVERLAP_MS ? all : authority.toString();
  if (!hasExactly(leaf, hosts)) return issue('the host names have changed', trusted);
  if (isDue(leaf, nowMs)) return issue('the old one was due for renewal', trusted);
  return server?.['ca.crt'] === trusted ? { kind: 'none' } : { kind: 'publish', trusted };
}

/** A certificate is renewed after two thirds of its lifetime. */
function isDue(certificate: X509Certificate, nowMs: number): boolean {
  const [fromMs, toMs] = [certificate.validFromDate.getTime(), certificate.validToDate.getTime()];
  return nowMs < fromMs || toMs - nowMs < (toMs - fromMs) / 3;
}
