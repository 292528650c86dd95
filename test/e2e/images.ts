/** Images for the stories: see the README of this folder. */
import { VERSION } from '../../operator/src/resource/release.ts';

export const NODE_IMAGE = process.env['E2E_NODE_IMAGE'] ?? 'paxoskv/node:e2e';
/** The target of rolling updates. */
export const OTHER_NODE_IMAGE = process.env['E2E_OTHER_NODE_IMAGE'] ?? `${NODE_IMAGE}-other`;
export const OPERATOR_IMAGE = process.env['E2E_OPERATOR_IMAGE'] ?? 'paxoskv/operator:e2e';
/** The release from which the operator is upgraded, and its images. */
export const FROM_RELEASE = '0.1.0';
export const FROM_NODE_IMAGE = process.env['E2E_FROM_NODE_IMAGE'] ?? `${NODE_IMAGE}-from`;
export const FROM_OPERATOR_IMAGE = process.env['E2E_FROM_OPERATOR_IMAGE'] ?? `${OPERATOR_IMAGE}-from`;
/** The commands of the README use the defaults of the chart and of the resource. */
export const RELEASE_IMAGES = [`paxoskv/node:${VERSION}`, `paxoskv/operator:${VERSION}`];
