/** The messages in the status, which often quote other programs. */
import { text } from '../schema/description.ts';

/** The status holds many messages, and must stay small. */
export const MESSAGE_CHARACTERS_MAX = 1_024;

export const MESSAGE = text('A human-readable message.', { charactersMax: MESSAGE_CHARACTERS_MAX });

/** One line that fits into a `message`, from the output of a program. */
export function statusMessage(output: string): string {
  return output.trim().replaceAll(/\s+/g, ' ').slice(0, MESSAGE_CHARACTERS_MAX).toWellFormed();
}
