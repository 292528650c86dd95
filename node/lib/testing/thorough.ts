/**
 * The release check sets this. Tests then use their large sizes, which would take too long for every change.
 */
export const THOROUGH: boolean = process.env['PAXOSKV_TEST_THOROUGH'] === '1';

/** The options of a slow test that has no meaningful smaller size. */
export const THOROUGH_ONLY: { readonly skip: string | false } = {
  skip: !THOROUGH && 'slow tests run only with PAXOSKV_TEST_THOROUGH=1',
};
