/** Tests of shards use the key `bar` from the lower half of the hash slots, and `foo` from the upper half. */
import { NotOwned } from '../sharding/refusals.ts';

export const LOW_IS_ELSEWHERE = new NotOwned(5_061);
export const HIGH_IS_ELSEWHERE = new NotOwned(12_182);
