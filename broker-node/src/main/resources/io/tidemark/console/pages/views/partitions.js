// The partitions of a topic, and the page of one partition.
import { useApi } from "../parts/api.js";
import { TrafficCharts } from "../parts/chart.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Command, Figures, Filter, Notice, Title, loaded } from "../parts/frame.js";
import { RoleLegend, health, partitionLink, replicas } from "../parts/health.js";
import { go, link } from "../parts/route.js";
import { Table, paging } from "../parts/table.js";
import { bytes, cold, count, named, number, quoted, rate } from "../parts/words.js";
import { Events, useEvents } from "./events.js";

const leader = (placement) => (placement.leader == null ? "none" : `broker ${placement.leader}`);

/** The columns for rows with a `placement`. */
export const PLACEMENT = [
  ["Health", ({ placement }) => health(placement)],
  ["Leader", ({ placement }) => leader(placement)],
  ["Replicas", ({ placement }) => replicas(placement)],
];

export function Partitions({ topic, row }) {
  const columns = [
    ["Partition", ({ partition }) => partitionLink({ topic, partition }), "name"],
    ...PLACEMENT,
    ["Leader epoch", ({ placement }) => placement.leaderEpoch, "number"],
    ["Log start", ({ start }) => number(start), "number"],
    ["High watermark", ({ end }) => number(end), "number"],
  ];
  return [
    h(Figures, {
      items: [
        ["Partitions", number(row?.partitions.all), `with ${count(row?.replicas, "replica")}`],
        ["Size", bytes(row?.bytes), `of one replica${cold(row)}`],
        ["Written", rate(row?.traffic.in), "by producers"],
        ["Read", rate(row?.traffic.out), "by consumers"],
      ],
    }),
    h(
      Card,
      { tools: [h(RoleLegend), h(Filter, { label: "Filter by number" })] },
      loaded(useApi(["topics", topic, "partitions"], paging()), (page) => h(Table, { page, columns })),
    ),
    h(TrafficCharts, { path: ["topics", topic, "charts"] }),
    h(Command, { text: `topic describe ${named(topic)}` }),
  ];
}

const DIRECTORIES = [
  ["Replica", ({ broker }) => h("a", { href: link(["brokers", broker]) }, `broker ${broker}`)],
  ["Directory", ({ directory, movingTo }) => [directory, movingTo && h("small", null, `moves to ${movingTo}`)], "name"],
  ["Disk", ({ offlineDisk }) => h(Badge, { tone: offlineDisk ? "bad" : "good" }, offlineDisk ? "offline" : "online")],
];

/** Explains one partition: its changes with their causes, and its replicas now. */
export function Partition({ topic, partition }) {
  const result = useApi(["topics", topic, "partitions", partition]);
  const found = useEvents({ topic, partition }, null, JSON.stringify(result.data?.placement));
  return [
    h(
      Title,
      {
        name: `${topic}-${partition}`,
        parents: [
          ["Topics", ["topics"]],
          [topic, ["topics", topic]],
        ],
        badges: result.data && health(result.data.placement),
      },
      h("a.button", { href: link(["topics", topic, "records"], { partition }) }, "Records"),
    ),
    loaded(result, ({ placement, impact, brokers, disks }) => [
      impact && h(Notice, { tone: "bad" }, impact),
      h(Figures, {
        items: [
          ["Leader", leader(placement), `leader epoch ${placement.leaderEpoch}`],
          ["Replicas", replicas(placement), `${placement.isr.length} in sync, min ISR ${placement.minIsr}`],
        ],
      }),
      disks.length > 0 && h(Card, { title: "Directories" }, h(Table, { page: disks, columns: DIRECTORIES })),
      h(
        "div.halves",
        null,
        h(
          Card,
          { title: "Changes and their causes" },
          h(Events, { found, choose: (event) => go(["topics", topic, "history"], { partition, at: event.index }) }),
        ),
        h(
          Card,
          { title: "The replicas now" },
          brokers.map(({ text, role }) => {
            const [headline, ...lines] = text.trimEnd().split("\n");
            return lines.length === 0
              ? h("p.report.muted", null, headline)
              : h(
                  "details.report",
                  { open: role === "leader" },
                  h("summary", null, headline),
                  lines.map((line) => h("p.muted", null, line)),
                );
          }),
        ),
      ),
    ]),
    h(Command, { text: `metadata why ${quoted(topic)} ${quoted(partition)}` }),
    h(Command, { text: `cluster why ${quoted(topic)} ${quoted(partition)}` }),
  ];
}
