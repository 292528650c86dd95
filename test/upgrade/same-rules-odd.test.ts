import { describeSameRules } from './testing/same-rules.ts';

describeSameRules((version) => version % 2 === 1);
