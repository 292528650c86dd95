/**
 * The secrets that the user has entered. They are kept only in this tab, until it is closed, and are sent in
 * a header with each request. They never appear in a URL.
 */

/** @typedef {'cluster secret' | 'password'} SecretKind */

/** @param {SecretKind} kind @returns {string | undefined} */
export function secretOf(kind) {
  return sessionStorage.getItem(nameOf(kind)) ?? undefined;
}

/** @param {SecretKind} kind @param {string} secret */
export function remember(kind, secret) {
  sessionStorage.setItem(nameOf(kind), secret);
}

/** @param {SecretKind} kind */
export function forget(kind) {
  sessionStorage.removeItem(nameOf(kind));
}

/** @param {SecretKind | null} kind @returns {Record<string, string>} */
export function authorization(kind) {
  const secret = kind === null ? undefined : secretOf(kind);
  return secret === undefined ? {} : { Authorization: `Bearer ${secret}` };
}

/** The credentials of the admin port, which takes the password if the cluster has no secret. */
export function adminKind() {
  return secretOf('cluster secret') === undefined ? 'password' : 'cluster secret';
}

/** @param {SecretKind} kind */
function nameOf(kind) {
  return `paxoskv ${kind} ${location.pathname}`;
}
