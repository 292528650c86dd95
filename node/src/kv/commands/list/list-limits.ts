/** Reading this many consecutive elements is one unit of work. */
export const ELEMENTS_PER_WORK = 32;
