/** The `ws` options that both ends of a peer link use. */

/**
 * The size limit of a frame. It holds a batch of commands or a chunk of a snapshot with a wide margin. Both
 * ends hold a whole frame in memory, so this also limits the memory that one connection can take.
 */
export const FRAME_BYTES_MAX = 32 * 1024 * 1024;

/** The path of the upgrade request. */
export const PEER_PATH = '/peer';
/**
 * Marks an upgrade request that is sent in plaintext because TLS failed. A replica with TLS refuses it, so
 * that a connection that merely broke never leads to an unencrypted link.
 */
export const FALLBACK_HEADER = 'tls-fallback';

export const WEB_SOCKET_OPTIONS = {
  // Commands are small and often random bytes: deflate would cost more CPU than all the rest.
  perMessageDeflate: false,
  maxPayload: FRAME_BYTES_MAX,
  // The one text frame of a connection is JSON that is validated field by field.
  skipUTF8Validation: true,
  // Messages are never fragmented. The value is 1 because `ws` treats 0 as "no limit".
  maxFragments: 1,
} as const;

/**
 * RFC 6455 requires clients to mask their frames, so that a script in a browser cannot choose the bytes that
 * a proxy sees. That threat does not apply between replicas. With a mask of 0, `ws` neither copies nor
 * modifies the payload. For 40 KiB frames, masking would cost more than everything else together.
 */
export function zeroMask(mask: Buffer): void {
  mask.fill(0);
}
