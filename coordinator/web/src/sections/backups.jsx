import { Badge } from "../components/badge.jsx";
import { Empty, Fact, Section, Table } from "../components/layout.jsx";
import { summarizeBackups } from "../model/backups.js";
import { ago, bytes, dateTime } from "../model/format.js";

/** `backup` is the live summary from the status. `list` is the `backups` document, if any. */
export function Backups({ backup, list, now }) {
  if (!backup.configured) {
    return (
      <Section id="backups" title="Backups">
        <Empty title="Backups are not configured">
          Add a <code>backup</code> section to skep.yaml, then run <code>skep up</code>.
        </Empty>
      </Section>
    );
  }
  const { last, lastVerified, ranges } = summarizeBackups(backup, list);
  return (
    <Section
      id="backups"
      title="Backups"
      aside={list ? `Listed at ${dateTime(list.at)} UTC` : "Times in UTC"}
    >
      <dl class="facts">
        <Fact name="Last backup">{ago(last?.time, now)}</Fact>
        <Fact name="Last verified backup">{ago(lastVerified?.time, now)}</Fact>
        <Fact name="Next backup">{dateTime(backup.next_backup)}</Fact>
        <Fact name="Backup node">
          {backup.node ?? "–"}
          {backup.job && ` (running: ${backup.job})`}
        </Fact>
      </dl>
      <Ranges ranges={ranges} />
      {ranges.length === 0 && list?.backups?.length !== 0 && (
        <p class="callout neutral">
          No node is reporting the restorable range at the moment. The stored backups do not depend
          on that.
        </p>
      )}
      {list?.error && <p class="callout warning">Cannot list the backups: {list.error.message}</p>}
      {list?.backups && <BackupList backups={list.backups} />}
    </Section>
  );
}

function Ranges({ ranges }) {
  return ranges.map((range, index) => (
    <p class={index === 0 ? "callout good" : "callout neutral"}>
      Restorable from <time>{dateTime(range.from)}</time> to <time>{dateTime(range.to)}</time>
    </p>
  ));
}

function BackupList({ backups }) {
  if (backups.length === 0) {
    return (
      <Empty title="No backups yet">
        To take one now, run <code>skep backup create</code>.
      </Empty>
    );
  }
  return (
    <Table
      name="Backups"
      headings={["Backup", "Time", "Node", "MariaDB", "Size", "Added", "Test restore"]}
    >
      {[...backups].reverse().map((backup) => (
        <tr key={backup.id}>
          <th scope="row">
            <code>{backup.id}</code>
          </th>
          <td>{dateTime(backup.time)}</td>
          <td>{backup.node}</td>
          <td>{backup.series}</td>
          <td>{bytes(backup.size_bytes)}</td>
          <td>{bytes(backup.stored_bytes)}</td>
          <td>
            <Verification result={backup.verification} />
          </td>
        </tr>
      ))}
    </Table>
  );
}

function Verification({ result }) {
  if (!result) return <Badge state="not_verified" />;
  if (result.passed) return <Badge state="verified" />;
  return (
    <>
      <Badge state="failed" /> {result.message}
    </>
  );
}
