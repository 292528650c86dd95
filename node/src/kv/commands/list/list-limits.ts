/** The accounting and the limit of list commands that read many elements. */
import { limitError } from '../../../redis/reply.ts';
import { LIST_ELEMENTS_MAX } from '../../limits.ts';

/** Reading this many consecutive elements is one unit of work. */
export const ELEMENTS_PER_WORK = 32;

export const TOO_MANY_ELEMENTS = limitError(
  `ERR too many elements: a command about a list finds or takes at most ${LIST_ELEMENTS_MAX}, use several commands`,
);
