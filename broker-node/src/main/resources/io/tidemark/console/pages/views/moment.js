// Shows replicas and settings at the moment that the history page has selected.
import { h } from "../parts/dom.js";
import { Badge, Card, Choice, Empty, Notice } from "../parts/frame.js";
import { Problems, RoleLegend, health, healthOfMany, nodeTone, partitionLink, role } from "../parts/health.js";
import { adjust, route } from "../parts/route.js";
import { Table } from "../parts/table.js";
import { exactTime, number, plain } from "../parts/words.js";

/** A row for each broker and a column for each partition, so a failover shows as a change of colours. */
function ReplicaMap({ state: { brokers, map, counts } }) {
  const topics = [...Map.groupBy(map, (column) => column.topic)];
  const cell = (broker) => (column) => {
    const now = role(column.placement, broker.id);
    return h("i", {
      class: [now, column.before && role(column.before, broker.id) !== now && "changed"].filter(Boolean).join(" "),
      title: `${column.topic}-${column.partition}`,
    });
  };
  const cells = (...children) =>
    h("div.cells", { style: { gridTemplateColumns: `repeat(${map.length}, minmax(0, 56px))` } }, children);
  return h(
    "div.map",
    { class: map.length > 40 && "dense" },
    h("span"),
    cells(
      topics.map(([topic, own]) =>
        h(
          "small",
          { title: topic, style: { gridColumn: `span ${own.length}` } },
          own.length >= map.length / 20 && topic,
        ),
      ),
    ),
    brokers.map((broker) => [
      h(
        "div.owner",
        null,
        h("b", null, `broker ${broker.id}`),
        broker.state === "ready"
          ? h("small", null, `leads ${number(broker.leaders)}`)
          : h(Badge, { tone: nodeTone(broker.state), title: broker.why }, broker.state),
      ),
      cells(map.map(cell(broker))),
    ]),
    h(
      "div.notes",
      null,
      h(RoleLegend, { more: { changed: "changed by the event" } }),
      counts.all > map.length &&
        h("small", null, `Each column shows the worst of ${Math.ceil(counts.all / map.length)} partitions.`),
    ),
  );
}

/** Shows a value, behind the one before the event if that was another. */
const compared =
  (text) =>
  ({ placement, before }) =>
    before && text(before) !== text(placement)
      ? [h("span.muted", null, `${text(before)} → `), h("b", null, text(placement))]
      : text(placement);

const PARTITIONS = [
  ["Partition", partitionLink, "name"],
  ["Leader", compared(({ leader }) => String(leader ?? "none"))],
  ["ISR", compared(({ isr }) => `[${isr.join(", ")}]`)],
  ["Health", ({ placement }) => health(placement)],
];

const SETTINGS = [
  ["Of", ({ type, name }) => (name ? `${plain(type)} ${name}` : "cluster"), "name"],
  [
    "Setting",
    ({ key, value, changed }) => [
      h("code", null, `${key}=${value}`),
      changed && [" ", h(Badge, { tone: "warn" }, "changed")],
    ],
    "wide",
  ],
];

/** The cluster at the moment of the slider. */
export function Moment({ state }) {
  const { event, problems, partitions, settings, counts } = state;
  const { show = "partitions" } = route().query;
  if (state.index <= 0 && !event) {
    return h(Card, null, h(Empty, { title: "The history begins after this moment" }));
  }
  if (state.outage) {
    return h(
      Card,
      null,
      h(
        Notice,
        { tone: "bad" },
        `At this moment ${state.outage}. The log knows nothing about the brokers in that time.`,
      ),
      h(
        "div.pager",
        null,
        h("button", { onClick: () => adjust({ at: state.index }) }, "Show the last state before it"),
      ),
    );
  }
  const options = [
    ["partitions", `Partitions (${number(partitions.total)})`],
    ["settings", `Settings (${number(settings.total)})`],
  ];
  return [
    h(
      Card,
      null,
      h(
        "div.cause",
        { class: event?.tone, "data-index": state.index },
        h(
          "small",
          null,
          event
            ? `Last event · ${exactTime(event.timeMs)} · entry ${event.index}`
            : `Entry ${Math.max(0, state.index)}`,
        ),
        h("p", null, event?.cause ?? "No earlier event is known."),
      ),
      counts.all > 0 && h(ReplicaMap, { state }),
    ),
    h(Problems, { lines: problems }),
    h(
      Card,
      {
        tools: [
          h(Choice, { label: "Table", options, value: show, choose: (value) => adjust({ show: value }) }),
          counts.all > 0 && healthOfMany(counts),
        ],
      },
      show === "settings"
        ? [
            h(Table, {
              page: settings.rows,
              columns: SETTINGS,
              empty: h(Empty, { title: "All settings had their defaults" }),
            }),
            settings.total > settings.rows.length &&
              h(
                "div.pager",
                null,
                `The first ${settings.rows.length} of ${number(settings.total)}. Name a topic to see the others.`,
              ),
          ]
        : h(Table, {
            page: partitions,
            columns: PARTITIONS,
            empty: h(Empty, { title: "No partitions at this moment that you may describe" }),
          }),
    ),
  ];
}
