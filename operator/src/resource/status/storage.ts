/** What the operator remembers about the volumes, so that only an edit of the spec replaces them. */
import {
  boolean,
  list,
  optional,
  quantity,
  record,
  required,
  text,
  type ValueOf,
} from '../schema/description.ts';

/** The maximum size of a configuration. */
const CLAIMS_MAX = 64;

const claims = (meaning: string) =>
  optional(list(meaning, text('The UID of a claim.', { charactersMax: 64 }), { itemsMax: CLAIMS_MAX }));

export const STORAGE_STATUS = record('The volumes of the replicas.', {
  size: required(
    quantity('The size of new claims. It exceeds spec.storage.size after an automatic expansion.'),
  ),
  specSize: required(quantity('The last spec.storage.size that took effect.')),
  storageClassName: optional(text('The last spec.storage.storageClassName.', { charactersMax: 253 })),
  otherClassClaims: claims('The claims that remain to be replaced after a change of the StorageClass.'),
  tooLargeClaims: claims('The claims that remain to be replaced after a reduction of the size.'),
  moving: optional(boolean('True while a spare replica lets the others move to new volumes.')),
});

export type StorageStatus = ValueOf<typeof STORAGE_STATUS>;
