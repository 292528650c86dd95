/**
 * Turns a snapshot into the first snapshot of a new standby. Only the header changes, because the replay
 * needs everything else exactly as it was, including blocked clients and unfinished uploads.
 */
import { InvalidInput } from '../../../../lib/errors.ts';
import { Digest } from '../../../kv/state/digest.ts';
import { VERSION, VERSION_SERVED_MIN } from '../../../paxos/cluster-version.ts';
import type { Configuration } from '../../../paxos/configuration.ts';
import { type NewStandby, standbyState } from '../../../replication/seeds.ts';
import { CHUNK_HEADER_BYTES, ChunkBuffer, sealChunk, type SnapshotChunk } from './chunk.ts';
import { encodeHeader, KIND_HEADER, type SnapshotHeader } from './header.ts';
import { encodeEnd, KIND_END, type SnapshotSummary, SnapshotVerifier } from './snapshot.ts';

export interface StandbySeed extends Omit<NewStandby, 'version'> {
  /** The ID of the new cluster. */
  readonly cluster: string;
  readonly configuration: Configuration;
}

/**
 * The standby's own log continues from the slot and the epoch of the source, so its ballots must be higher.
 * Throws `InvalidInput` if the source is fenced, or if the version of the configuration is too low.
 */
export function standbyHeader(
  source: SnapshotHeader,
  { cluster, configuration, ...standby }: StandbySeed,
): SnapshotHeader {
  const { replication, ...position } = source.applier;
  const version = source.configurations.at(-1)?.configuration.version ?? VERSION;
  const versionMin = Math.max(VERSION_SERVED_MIN, version);
  if (configuration.version < versionMin)
    throw new InvalidInput(
      'the cluster version of the standby',
      configuration.version,
      `must be at least ${versionMin}`,
    );
  const digest = new Digest();
  digest.restore(source.store.digest);
  const state = standbyState(
    { cluster: source.cluster, position, version, digest: digest.text, replication },
    { ...standby, version: configuration.version },
  );
  return {
    cluster,
    applier: { ...position, replication: state },
    configurations: [{ from: position.applied + 1, configuration }],
    store: source.store,
  };
}

/** Verifies a snapshot and copies it with another header, one chunk at a time. */
export class SnapshotRewriter {
  readonly #rewrite: (header: SnapshotHeader) => SnapshotHeader;
  readonly #source = new SnapshotVerifier();
  readonly #buffer = new ChunkBuffer();
  #header: SnapshotHeader | undefined;
  #checksum = 0;
  #bytes = 0;

  constructor(rewrite: (header: SnapshotHeader) => SnapshotHeader) {
    this.#rewrite = rewrite;
  }

  /** The new header, once `next` has returned it. */
  get header(): SnapshotHeader | undefined {
    return this.#header;
  }

  /** The number of bytes that `next` has returned. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Adds bytes of the source. They must not change until `next` has returned undefined. */
  push(bytes: Uint8Array): void {
    this.#source.push(bytes);
  }

  /**
   * Returns a chunk that is valid until the next call, or undefined if none is complete. Throws `Corruption`.
   */
  next(): Uint8Array | undefined {
    const original = this.#source.next();
    if (original === undefined) return undefined;
    const chunk = this.#copy(original);
    this.#checksum = sealChunk(chunk, this.#checksum);
    this.#bytes += chunk.length;
    return chunk;
  }

  /** Returns the summary of the source. Throws `Corruption` if it is incomplete. */
  finish(): SnapshotSummary {
    return this.#source.finish();
  }

  #copy({ kind, fields }: SnapshotChunk): Buffer {
    if (kind === KIND_HEADER) {
      this.#header = this.#rewrite(this.#source.header as SnapshotHeader);
      return encodeHeader(this.#header, this.#buffer);
    }
    if (kind === KIND_END) {
      const { chunks, items } = this.finish();
      return encodeEnd({ chunks: chunks - 1, bytes: this.#bytes, items }, this.#buffer);
    }
    const chunk = this.#buffer.begin(kind, fields.length);
    chunk.set(fields, CHUNK_HEADER_BYTES);
    return chunk;
  }
}
