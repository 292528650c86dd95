/** What the encoder and the decoder of `cjson` share. */
import { LuaOpaque } from '../values.ts';

export const JSON_NULL = new LuaOpaque('userdata');

/** The default of `cjson`. Each level takes native stack, so a script can only lower it. */
export const JSON_DEPTH_MAX = 1000;

/** A switch is 0 for off and 1 for on. */
export class JsonSettings {
  sparseConvert = 0;
  sparseRatio = 2;
  sparseSafe = 10;
  encodeDepthMax = JSON_DEPTH_MAX;
  decodeDepthMax = JSON_DEPTH_MAX;
  precision = 14;
  /** This setting does not affect any result. */
  keepBuffer = 1;
  /** The value 2 writes `null`. */
  encodeInvalidNumbers = 0;
  decodeInvalidNumbers = 1;
}
