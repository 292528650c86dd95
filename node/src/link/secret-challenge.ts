/**
 * Lets two replicas prove to each other that they know the cluster secret, without sending it. Each hello
 * contains a new nonce. Each end then sends an HMAC over its role, both hellos as they were sent and, under
 * TLS, the channel itself. A proof is therefore valid for only one connection and one direction, between
 * these two ids of this cluster in this version. It cannot be replayed, reflected or moved to another
 * connection, and no field of a hello can be changed in transit.
 *
 * The dialling end sends its proof after it has checked the other end's. An end with two valid secrets sends
 * a proof for each, and one shared secret is enough. This allows the secret to be rotated one replica at a
 * time.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import type { Secret } from '../auth/secret.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { PROTOCOL, VERSION } from './hello.ts';

/** Random, so that no nonce repeats, and no proof is valid twice. */
const NONCE_BYTES = 32;
/** One proof for each secret that a replica may have. */
const PROOFS_MAX = 2;
const PROOF = /^[0-9a-f]{64}$/;

/** What a proof covers. */
export interface Transcript {
  /** The dialling end's hello as it was sent. */
  readonly dialler: string;
  /** The accepting end's hello as it was sent. */
  readonly acceptor: string;
  /** The channel binding, which only the two sides of this TLS connection know. Empty without TLS. */
  readonly channel: Uint8Array;
}

export type Role = 'dialler' | 'acceptor';

/** Returns a random nonce in hexadecimal, for a hello. */
export function generateNonce(): string {
  return randomBytes(NONCE_BYTES).toString('hex');
}

/** The frame with one proof for each secret. */
export function encodeProofs(secrets: readonly Secret[], role: Role, transcript: Transcript): string {
  const message = messageOf(role, transcript);
  return JSON.stringify({ proofs: secrets.map((secret) => secret.authenticate(message).toString('hex')) });
}

/** Throws `InvalidInput`, which does not quote the proofs. */
export function parseProofs(value: unknown): Buffer[] {
  const proofs = typeof value === 'object' && value !== null && 'proofs' in value ? value.proofs : undefined;
  if (!Array.isArray(proofs) || proofs.length === 0 || proofs.length > PROOFS_MAX) {
    throw new InvalidInput('proofs', typeof proofs, `must be a list of 1 to ${PROOFS_MAX}`);
  }
  return proofs.map((proof: unknown) => {
    if (typeof proof === 'string' && PROOF.test(proof)) return Buffer.from(proof, 'hex');
    throw new InvalidInput('proofs', typeof proof, 'must be strings of 64 hexadecimal digits');
  });
}

/** The secrets that the side in this role has proven. */
export function secretsProven(
  secrets: readonly Secret[],
  role: Role,
  transcript: Transcript,
  proofs: readonly Buffer[],
): Secret[] {
  const message = messageOf(role, transcript);
  return secrets.filter((secret) => {
    const expected = secret.authenticate(message);
    return proofs.filter((proof) => timingSafeEqual(proof, expected)).length > 0;
  });
}

/** Each part is prefixed with its length, so that no two transcripts have the same bytes. */
function messageOf(role: Role, { dialler, acceptor, channel }: Transcript): Buffer {
  const parts = [`${PROTOCOL} ${VERSION} ${role}`, dialler, acceptor, channel].map((part) =>
    Buffer.from(part),
  );
  return Buffer.concat(
    parts.flatMap((part) => {
      const length = Buffer.alloc(4);
      length.writeUInt32LE(part.length);
      return [length, part];
    }),
  );
}
