/** The image of the replicas. */
import {
  choice,
  defaulted,
  type Description,
  integer,
  list,
  matching,
  optional,
  record,
  required,
  text,
} from '../schema/description.ts';
import { objectName } from '../schema/names.ts';
import { NODE_IMAGE } from '../release.ts';

export const IMAGE_CHARACTERS_MAX = 512;
const PULL_SECRETS_MAX = 8;

export function imageText(meaning: string): Description<string> {
  return text(meaning, {
    charactersMax: IMAGE_CHARACTERS_MAX,
    rules: [
      matching(
        /^[a-z0-9]([-a-zA-Z0-9._/]|:[0-9]+[/])*[a-zA-Z0-9](:[a-zA-Z0-9_][-a-zA-Z0-9_.]{0,127}|@sha256:[a-f0-9]{64}|:[a-zA-Z0-9_][-a-zA-Z0-9_.]{0,127}@sha256:[a-f0-9]{64})$/,
        `must be an image with a tag or a digest, such as ${NODE_IMAGE}`,
      ),
      {
        cel: "!self.endsWith(':latest')",
        holds: (image) => !image.endsWith(':latest'),
        must: `must name a version, such as ${NODE_IMAGE}: with "latest", pods of one cluster can run different releases`,
      },
    ],
  });
}

export const IMAGE_FIELDS = {
  image: defaulted(
    imageText(
      'The container image of the replicas, including its version. A change restarts the pods one at a time, with the leader last.',
    ),
    NODE_IMAGE,
  ),
  // It has no default, because setting it gives up the way back to the previous image.
  clusterVersion: optional(
    integer(
      'Finishes an upgrade now, instead of after 24 hours, by raising the cluster version to this one. The previous image cannot return afterwards. A lower value has no effect.',
      { min: 7, max: 255 },
    ),
  ),
  imagePullPolicy: defaulted(
    choice('When nodes pull the image.', ['Always', 'IfNotPresent', 'Never']),
    'IfNotPresent',
  ),
  imagePullSecrets: optional(
    list(
      'Secrets with credentials for image registries.',
      record('One Secret.', { name: required(objectName('The name of a Secret in the same namespace.')) }),
      { itemsMax: PULL_SECRETS_MAX, keys: ['name'] },
    ),
  ),
} as const;
