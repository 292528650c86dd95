/**
 * The release check sets this. Tests then use their large sizes, which would take too long for every change.
 */
export const THOROUGH: boolean = process.env['PAXOSKV_TEST_THOROUGH'] === '1';
