/** The rules for channel patterns that connections and scripts share. */
import type { Glob } from '../../../../lib/redis/glob.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { quotable } from '../../error-replies.ts';
import { MATCH_STEPS_MAX } from '../../limits.ts';

/** A comparison that exceeds the step limit counts as a mismatch. */
export function matchesChannel(glob: Glob, channel: string): boolean {
  glob.stepsMax = glob.steps + MATCH_STEPS_MAX;
  return glob.matches(channel) && !glob.isSpent;
}

/** The error of `PUBSUB CHANNELS` and `PUBSUB SHARDCHANNELS` with more than one pattern. */
export function tooManyPatterns(subcommand: string): ErrorReply {
  return new ErrorReply(
    `ERR unknown subcommand or wrong number of arguments for '${quotable(subcommand)}'. Try PUBSUB HELP.`,
  );
}
