import { compareWith } from './testing/comparison.ts';

compareWith('Valkey', 'DELIFEQ deletes only a string with the given value', [
  'DELIFEQ lock a',
  'SET lock a',
  'DELIFEQ lock b',
  'GET lock',
  'DELIFEQ lock a',
  'EXISTS lock',
  'RPUSH list a',
  'DELIFEQ list a',
  'DELIFEQ lock',
]);
