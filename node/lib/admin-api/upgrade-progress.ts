/** When an upgrade finishes by itself, as the leader reports it. */
import { nullable, number, object, type Parsed, texts } from './response-fields.ts';

export const UPGRADE_PROGRESS = object({
  /** The time until the previous release can no longer take over, or null while an obstacle exists. */
  finishesInMs: nullable(number),
  /** Each says what is in the way, and how to remove it. With shards, they include those of the others. */
  obstacles: texts,
});
export type UpgradeProgress = Parsed<typeof UPGRADE_PROGRESS>;
