/** Finds out how many files and sockets this process may open. */

/** The limit of open files; infinite if the system has or reports none. */
export function descriptorsMax(): number {
  const report = process.report as typeof process.report & { excludeNetwork: boolean };
  report.excludeNetwork = true;
  const { userLimits } = report.getReport() as Report;
  const limit = userLimits?.open_files?.soft;
  return typeof limit === 'number' ? limit : Number.POSITIVE_INFINITY;
}

/**
 * The part of Node.js's diagnostic report that has the limit: a number, or `unlimited`. Node.js raises the
 * soft limit at its start.
 */
interface Report {
  readonly userLimits?: { readonly open_files?: { readonly soft: number | string } };
}
