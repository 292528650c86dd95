/** Colours of values: when to look into a value, and when to act. */
import {
  type Threshold,
  ThresholdsConfigBuilder,
  ThresholdsMode,
  type ValueMapping,
  MappingType,
  SpecialValueMatch,
} from '@grafana/grafana-foundation-sdk/dashboard';

export const OK = 'green';
export const WARNING = 'orange';
export const CRITICAL = 'red';
/** Neither good nor bad. */
export const NEUTRAL = 'blue';
/** Grey, for missing data. */
export const MISSING = '#6e7079';

export type Thresholds = readonly Threshold[];

/** For values that should be low. */
export function warnAbove(warning: number, critical?: number): Thresholds {
  const steps = [
    { value: null, color: OK },
    { value: warning, color: WARNING },
  ];
  return critical === undefined ? steps : [...steps, { value: critical, color: CRITICAL }];
}

/** For values that should be 0. */
export function warnIfAny(color: typeof WARNING | typeof CRITICAL = WARNING): Thresholds {
  return [
    { value: null, color: OK },
    // The smallest value that Grafana displays.
    { value: 0.001, color },
  ];
}

/** For values that should be high: critical below the first number, a warning below the second. */
export function warnBelow(critical: number, warning: number): Thresholds {
  return [
    { value: null, color: CRITICAL },
    { value: critical, color: WARNING },
    { value: warning, color: OK },
  ];
}

export const NO_THRESHOLDS: Thresholds = [{ value: null, color: NEUTRAL }];

export function thresholdsConfig(thresholds: Thresholds): ThresholdsConfigBuilder {
  return new ThresholdsConfigBuilder().mode(ThresholdsMode.Absolute).steps([...thresholds]);
}

/** A word and a colour that replace a number. */
export interface ValueText {
  readonly value: number;
  readonly text: string;
  readonly color: string;
}

export function valueMappings(list: readonly ValueText[]): ValueMapping[] {
  const options = list.map(
    ({ value, text, color }, index) => [String(value), { text, color, index }] as const,
  );
  return list.length === 0 ? [] : [{ type: MappingType.ValueToText, options: Object.fromEntries(options) }];
}

/**
 * Without this mapping, Grafana gives a missing value the colour of the lowest threshold, which is often
 * green.
 */
export const NO_DATA: ValueMapping = {
  type: MappingType.SpecialValue,
  options: { match: SpecialValueMatch.NullAndNan, result: { text: 'no data', color: MISSING } },
};
