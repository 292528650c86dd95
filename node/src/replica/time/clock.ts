/** The clocks of this replica's machine, in milliseconds. */
export interface Clock {
  /** Never goes back; its zero means nothing. */
  nowMs(): number;
  /** Since 1970, as people set it. */
  clockMs(): number;
}
