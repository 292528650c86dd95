/** What is needed to address objects of a kind. */
export interface Kind {
  /** `v1`, or group and version: `apps/v1`. */
  readonly apiVersion: string;
  readonly kind: string;
  /** The resource name in paths, RBAC rules and metrics: `statefulsets`. */
  readonly plural: string;
  readonly namespaced: boolean;
}
