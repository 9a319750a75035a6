// The table of what the loss of each rack would cost, as "tidemark cluster racks" prints it.
import { useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Notice, loaded } from "../parts/frame.js";
import { Table } from "../parts/table.js";

function verdict({ worst }) {
  if (worst.losesRecords) {
    return h(Badge, { tone: "bad" }, "loses records");
  }
  return worst.stopsWrites ? h(Badge, { tone: "warn" }, "stops writes") : h(Badge, { tone: "good" }, "survives");
}

export const Racks = () =>
  h(
    Card,
    { title: "Racks" },
    loaded(useApi(["racks"]), ({ racks, notes }) => [
      h(Table, {
        page: racks,
        columns: [
          ["Rack", (row) => row.rack, "name"],
          ["Brokers", (row) => row.brokers.join(" ")],
          ["Controllers", (row) => row.controllers.join(" ")],
          ["At worst", verdict],
          ["If it is lost", (row) => row.lines.map((line) => h("div", null, line)), "wide"],
        ],
      }),
      notes.map((note) => h(Notice, null, note)),
    ]),
  );
