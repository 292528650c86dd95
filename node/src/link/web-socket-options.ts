/** The `ws` options that both ends of a peer link use. */
import type { WebSocket } from 'ws';

import { encodeRefusal } from './hello.ts';
import type { Refusal } from './hello.ts';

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

/** Time for a refusal to reach the other side before its socket is destroyed. */
const REFUSAL_MS_MAX = 1_000;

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

/** Sends the reason, then closes the connection. Errors no longer matter. */
export function refuse(webSocket: WebSocket, refusal: Refusal): void {
  const timer = setTimeout(() => {
    webSocket.terminate();
  }, REFUSAL_MS_MAX);
  webSocket.once('close', () => {
    clearTimeout(timer);
  });
  webSocket.on('error', ignore);
  webSocket.send(encodeRefusal(refusal));
  // 1008 is "policy violation" in RFC 6455. A close reason is limited to 123 bytes, so a text frame carries
  // it.
  webSocket.close(1008);
}

/** Closes a connection without a reason. */
export function discard(webSocket: WebSocket): void {
  webSocket.on('error', ignore);
  webSocket.terminate();
}

/** The error listener of an abandoned connection. Without a listener, `ws` would throw the error. */
function ignore(): void {}
