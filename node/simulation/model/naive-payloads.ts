/** The payloads that the workload restores, as `DUMP` of Redis 8.8 returned them, with their contents. */

function byPayload<Content>(contents: Readonly<Record<string, Content>>): ReadonlyMap<string, Content> {
  return new Map(Object.entries(contents).map(([base64, content]) => [atob(base64), content]));
}

/** The second string is compressed. */
export const STRING_PAYLOADS = byPayload({
  'AAhyZXN0b3JlZA4Axz5gp4FcHoU=': 'restored',
  'AMMKQMgCYWJh4LoBAWFiDgBW/TA+I/PS/Q==': 'ab'.repeat(100),
});

/** The second set is too large for the packed form. */
export const SET_PAYLOADS = byPayload({
  'FA0NAAAAAgCBYQKBYgL/DgARaG+45w8rrA==': ['a', 'b'],
  AgLDDEBEBGxvbmds4DQDAW5nAWMOAFqnezyeaigO: ['c', 'long'.repeat(17)],
});
