/** Source positions, for error messages. */

/** How the source names an operand. */
export interface OperandName {
  readonly kind: 'global' | 'local' | 'upvalue' | 'field' | 'method';
  readonly name: string;
}

/** An operation in the source. */
export interface Site {
  /** The name of the chunk as it was given, such as `@user_script`. */
  readonly source: string;
  readonly line: number;
  readonly left: OperandName | undefined;
  readonly right: OperandName | undefined;
}

/** An operation that reads a field with a constant name. */
export interface FieldSite {
  readonly name: string;
  /** Where the operation last found its field. This affects only the speed. */
  place: number;
  readonly site: Site;
}
