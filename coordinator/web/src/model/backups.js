/**
 * Combines the live `status.backup` with the `backups` document, which is older and may be absent.
 * Returns {last, lastVerified, ranges}, with the newest range first. Without a live range there are
 * no ranges, because the listed ones end too early.
 */
export function summarizeBackups(backup, list) {
  const listed = list?.backups ?? [];
  const newest = backup.restorable;
  const older = list?.ranges?.filter((range) => range.to < newest?.from) ?? [];
  return {
    last: backup.last_backup ?? listed.at(-1),
    lastVerified: backup.last_verified ?? listed.findLast((entry) => entry.verification?.passed),
    ranges: newest ? [newest, ...older.reverse()] : [],
  };
}
