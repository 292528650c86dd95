/** Recognizes a server that does not speak TLS. */

/** The errors of OpenSSL when a server answers the beginning of a handshake with text. */
const NOT_TLS = /wrong version number|packet length too long|unknown protocol|http request/i;

/**
 * Whether a TLS connection failed because the server answered in plaintext, as the admin, HTTP and Redis
 * ports of every release do. No request has been sent in that case. Invalid certificates, TLS alerts and
 * broken connections do not count.
 */
export function isPlaintextServer(error: unknown): boolean {
  return error instanceof Error && NOT_TLS.test(error.message);
}
