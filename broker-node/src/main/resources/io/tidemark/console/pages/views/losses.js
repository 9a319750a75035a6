// The records that unclean elections may have lost. The overview's warnings lead here.
import { told, useApi } from "../parts/api.js";
import { Action } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Card, Command, Empty, Filter, Title, loaded } from "../parts/frame.js";
import { partitionLink } from "../parts/health.js";
import { Table, paging } from "../parts/table.js";
import { count, number, time } from "../parts/words.js";

const dismiss = (label, of, { index, topic, partition }) =>
  h(
    Action,
    {
      label,
      title: `Dismiss the notices of ${of}`,
      verb: "Dismiss notices",
      act: () => told("DELETE", ["losses"], { index, topic, partition }),
    },
    h("p", null, "This ends the warning, and brings no record back."),
  );

const COLUMNS = [
  ["Partition", partitionLink, "name"],
  ["First offset", (loss) => number(loss.firstOffset), "number"],
  ["Last offset", (loss) => (loss.lastOffset ? number(loss.lastOffset) : "unknown"), "number"],
  ["Elected", (loss) => time(loss.timeMs)],
  ["Notice", (loss) => dismiss("Dismiss", `${loss.topic}-${loss.partition}`, loss)],
];

export function Losses() {
  const result = useApi(["losses"], paging());
  const { index, mayDismiss } = result.data ?? {};
  return [
    h(
      Title,
      { name: "Records that may be missing", parents: [["Overview", ["overview"]]] },
      mayDismiss && index > 0 && dismiss("Dismiss all", "all topics", { index }),
    ),
    h(
      Card,
      { title: "Unclean elections", tools: h(Filter, { label: "Filter partitions" }) },
      loaded(result, (page) =>
        h(Table, {
          page,
          columns: mayDismiss ? COLUMNS : COLUMNS.slice(0, -1),
          empty: h(Empty, {
            title: page.hidden ? `${count(page.hidden, "notice")} in topics that you may not describe` : "No notices",
          }),
        }),
      ),
    ),
    h(Command, { text: "loss list" }),
  ];
}
