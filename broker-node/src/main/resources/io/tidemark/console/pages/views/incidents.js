// Lists the incidents of the last day, as "tidemark metadata why" tells them.
import { POLL_MS, useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Card, Empty, loaded } from "../parts/frame.js";
import { adjust } from "../parts/route.js";
import { ago, exactTime } from "../parts/words.js";

function Incident({ incident: { index, timeMs, tone, lines } }) {
  return h(
    "button.incident",
    { class: tone, onClick: () => adjust({ at: index, offset: null }) },
    h("small", null, h("b", null, exactTime(timeMs)), ago(timeMs)),
    lines.map((line, number) => h(number === 0 ? "strong" : "span", null, line)),
  );
}

export function Incidents({ topic }) {
  const found = useApi(["history", "incidents"], { topic }, ({ read }) => (read < 1 ? 100 : POLL_MS));
  return h(
    Card,
    { title: "Incidents of the last 24 hours" },
    loaded(found, ({ read, incidents }) =>
      read < 1
        ? h(Empty, { title: `Reading the history, ${Math.floor(read * 100)} % so far` })
        : incidents.length === 0
          ? h(Empty, { title: "No incident" })
          : h(
              "div.incidents",
              null,
              incidents.map((incident) => h(Incident, { key: incident.index, incident })),
            ),
    ),
  );
}
