/** The size limits of Kubernetes, and the share of a limit that we allow ourselves. */
import assert from 'node:assert/strict';
import type { Manifest } from '../../testing/helm.ts';

/** The rest is for what users and their tools add, and for differences between versions. */
const SHARE_MAX = 0.8;
/** A client-side apply copies the whole object into an annotation. */
const ANNOTATIONS_BYTES_MAX = 256 * 1024;
/** The limit of a ConfigMap or Secret. */
const DATA_BYTES_MAX = 1024 * 1024;
/** The default limit of a request to etcd. */
const OBJECT_BYTES_MAX = 1.5 * 1024 * 1024;

export interface Usage {
  readonly what: string;
  /** The used fraction of the limit. */
  readonly share: number;
}

/** The object must come from the API server, with its managed fields. */
export function sizesOf(object: Manifest): Usage[] {
  const { kind, metadata, data = {} } = object;
  const name = `${kind} ${metadata.name}`;
  const annotations = Object.entries(metadata.annotations ?? {}).flat();
  const values = Object.values(data as Readonly<Record<string, string>>);
  return [
    { what: `the annotations of ${name}`, share: bytesOf(annotations) / ANNOTATIONS_BYTES_MAX },
    {
      what: `the data of ${name}`,
      share: bytesOf(values, kind === 'Secret' ? 'base64' : 'utf8') / DATA_BYTES_MAX,
    },
    { what: `the size of ${name}`, share: bytesOf([JSON.stringify(object)]) / OBJECT_BYTES_MAX },
  ];
}

function bytesOf(texts: readonly string[], encoding?: BufferEncoding): number {
  return texts.reduce((sum, text) => sum + Buffer.byteLength(text, encoding), 0);
}

/** Returns a description of the two highest usages, for the test's report. */
export function assertHeadroom(usages: readonly Usage[]): string {
  assert.notEqual(usages.length, 0, 'Nothing was measured.');
  const sorted = usages.toSorted((left, right) => right.share - left.share);
  const excessive = sorted.filter(({ share }) => share >= SHARE_MAX);
  assert.ok(
    excessive.length === 0,
    `Usage must stay below ${SHARE_MAX * 100} %, but is ${textOf(excessive)}.`,
  );
  return textOf(sorted.slice(0, 2));
}

function textOf(usages: readonly Usage[]): string {
  return usages
    .map(({ what, share }) => `${(share * 100).toFixed(1)} % of the limit for ${what}`)
    .join(', and ');
}
