/**
 * Describes `spec.bootstrap.recovery` by what decides which data is restored. Volume claims keep this text, and
 * later releases compare it with theirs, so its form must not change.
 */
import type { ArchiveLocation } from './spec/archive-location.ts';
import type { PaxosClusterSpec } from './spec/spec.ts';

type Recovery = NonNullable<PaxosClusterSpec['bootstrap']>['recovery'];

export function restoreRequest({ source, time, clock, backup, clusterId }: Recovery): string {
  const choices = {
    endpoint: (source.s3 ?? source.azure)?.endpoint,
    account: source.azure?.account,
    clusterId,
    backup,
    time,
    clock,
  };
  const given = Object.entries(choices).flatMap(([name, value]) =>
    value === undefined ? [] : `${name} ${value}`,
  );
  return [placeOf(source).filter(Boolean).join('/'), ...given].join(', ');
}

function placeOf({ s3, azure, volume }: ArchiveLocation): (string | undefined)[] {
  if (s3 !== undefined) return [`s3://${s3.bucket}`, s3.prefix];
  if (azure !== undefined) return [`azure://${azure.container}`, azure.prefix];
  return [`claim ${volume?.claimName}`, volume?.path];
}
