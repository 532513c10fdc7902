// The containers that all sections share.

/** A titled card that the navigation can link to. `aside` appears next to the title. */
export function Section({ id, title, aside, children }) {
  return (
    <section id={id} class="card" aria-labelledby={`${id}-title`} tabindex="-1">
      <header>
        <h2 id={`${id}-title`}>{title}</h2>
        <div class="aside">{aside}</div>
      </header>
      {children}
    </section>
  );
}

export function Empty({ title, children }) {
  return (
    <div class="empty">
      <strong>{title}</strong>
      <p>{children}</p>
    </div>
  );
}

/** A table that scrolls on its own, also by keyboard. The children are its rows. */
export function Table({ name, headings, children }) {
  return (
    <div class="scroll" role="group" aria-label={name} tabindex="0">
      <table>
        <thead>
          <tr>
            {headings.map((heading) => (
              <th scope="col">{heading}</th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

/** One entry of a <dl>. */
export function Fact({ name, children }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}
