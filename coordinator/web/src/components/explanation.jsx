import { parseRemedy } from "../model/remedy.js";
import { Command, Prose } from "./command.jsx";
import { Fact } from "./layout.jsx";

/** The parts of a problem that `skep why` prints. Empty ones are left out. */
export function Explanation({ cause, evidence, impact, fix }) {
  return (
    <dl class="explanation">
      {cause && (
        <Fact name="Cause">
          <Prose text={cause} />
        </Fact>
      )}
      {evidence.length > 0 && (
        <Fact name="Evidence">
          {evidence.map((line) => (
            <p>{line}</p>
          ))}
        </Fact>
      )}
      {impact && <Fact name="Impact">{impact}</Fact>}
      {fix.length > 0 && (
        <Fact name="Fix">
          {fix.map((line) => (
            <Remedy {...parseRemedy(line)} />
          ))}
        </Fact>
      )}
    </dl>
  );
}

function Remedy({ text, commands }) {
  return (
    <div class="remedy">
      <Prose text={text} />
      {commands.map((command) => (
        <Command key={command} command={command} />
      ))}
    </div>
  );
}
