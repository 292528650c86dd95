/** Gauges for search indexes. Clients choose the names of indexes, so no label has them. */
import { Gauge, type Registry } from 'prom-client';
import type { SearchIndexStatus } from '../../lib/admin-api/replica-status.ts';

const STATES = ['ready', 'building', 'paused'];

const SUMS = [
  ['documents', 'paxoskv_search_documents', 'Indexed documents, summed over all search indexes'],
  [
    'failedDocuments',
    'paxoskv_search_failed_documents',
    'Documents that are stored but could not be indexed, summed over all search indexes',
  ],
  ['bytes', 'paxoskv_search_index_bytes', 'The share of paxoskv_data_bytes that search indexes use'],
] as const;

export class SearchGauges {
  readonly #indexes: Gauge;
  readonly #sums: readonly (readonly [field: (typeof SUMS)[number][0], Gauge])[];

  constructor(registry: Registry) {
    const registers = [registry];
    this.#indexes = new Gauge({
      name: 'paxoskv_search_indexes',
      help: `Search indexes, by state (${STATES.join(', ')}); a paused build waits for space`,
      labelNames: ['state'],
      registers,
    });
    this.#sums = SUMS.map(([field, name, help]) => [field, new Gauge({ name, help, registers })]);
  }

  collect(indexes: readonly SearchIndexStatus[]): void {
    for (const state of STATES)
      this.#indexes.set({ state }, indexes.filter((index) => index.state === state).length);
    for (const [field, gauge] of this.#sums) gauge.set(indexes.reduce((sum, index) => sum + index[field], 0));
  }
}
