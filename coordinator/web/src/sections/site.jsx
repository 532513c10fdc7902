import { Fact, Section, Table } from "../components/layout.jsx";
import { dateTime, duration, label } from "../model/format.js";

/** The role of a paired cluster, how it follows its source, and the replicas that follow it. */
export function Site({ site: { role, primary, epoch, source, replicas } }) {
  return (
    <Section id="site" title="Site" aside={`Epoch ${epoch}`}>
      <dl class="facts">
        <Fact name="Role">{label(role)}</Fact>
        <Fact name="Primary">{primary}</Fact>
        {source && <Source {...source} />}
      </dl>
      {replicas.length > 0 && <Replicas replicas={replicas} />}
    </Section>
  );
}

function Source({ name, follower, state, lag_s, delay_s, position, data_as_of }) {
  return (
    <>
      <Fact name="Source">{name}</Fact>
      <Fact name="State">{label(state)}</Fact>
      <Fact name="Follower">{follower ?? "None"}</Fact>
      <Fact name="Lag">{duration(lag_s)}</Fact>
      {delay_s > 0 && <Fact name="Delay">{duration(delay_s)}</Fact>}
      <Fact name="Data as of (UTC)">{dateTime(data_as_of)}</Fact>
      <Fact name="Position">{position.replaceAll(",", ", ") || "–"}</Fact>
    </>
  );
}

function Replicas({ replicas }) {
  const headings = ["Replica", "Promotable", "State", "Lag", "Delay", "Age of the report"];
  return (
    <Table name="Replicas" headings={headings}>
      {replicas.map((replica) => (
        <tr key={replica.name}>
          <th scope="row">{replica.name}</th>
          <td>{replica.promotable ? "Yes" : "No"}</td>
          <td>{replica.report_age_s == null ? "No report yet" : label(replica.state)}</td>
          <td>{duration(replica.lag_s)}</td>
          <td>{duration(replica.delay_s)}</td>
          <td>{duration(replica.report_age_s)}</td>
        </tr>
      ))}
    </Table>
  );
}
