import { Empty, Fact, Section, Table } from "../components/layout.jsx";
import { availability as percent, dateTime, duration } from "../model/format.js";

/** How much of the time clients could write, and the incidents in which they could not. */
export function Availability({ availability: { hour, day, month, incidents } }) {
  return (
    <Section
      id="availability"
      title="Availability of writes"
      aside={`Observed for ${duration(month.observed_s)}`}
    >
      <dl class="facts">
        <Fact name="Last hour">{percent(hour.ratio)}</Fact>
        <Fact name="Last day">{percent(day.ratio)}</Fact>
        <Fact name="Last 30 days">{percent(month.ratio)}</Fact>
      </dl>
      {incidents.length > 0 ? <Incidents incidents={incidents} /> : <Empty title="No incidents" />}
    </Section>
  );
}

function Incidents({ incidents }) {
  return (
    <div class="scroll" tabindex="0">
      <Table name="Incidents" headings={["Start (UTC)", "Length", "Without writes", "Cause"]}>
        {incidents.map((incident) => (
          <tr key={incident.started_at}>
            <th scope="row">{dateTime(incident.started_at)}</th>
            <td>{duration(incident.duration_s)}</td>
            <td>{duration(incident.unavailable_s)}</td>
            <td>{incident.cause || "Unknown"}</td>
          </tr>
        ))}
      </Table>
    </div>
  );
}
