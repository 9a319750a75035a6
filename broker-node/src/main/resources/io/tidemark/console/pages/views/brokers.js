// The list of brokers and controllers, and the page of one broker.
import { useApi } from "../parts/api.js";
import { LatencyCharts, ProcessCharts, TrafficCharts } from "../parts/chart.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Command, Empty, Figures, Filter, Meter, Notice, Tabs, Title, loaded } from "../parts/frame.js";
import { RoleLegend, nodeTone, partitionLink } from "../parts/health.js";
import { link } from "../parts/route.js";
import { Table, paging } from "../parts/table.js";
import { UNKNOWN, bytes, count, duration, number, quoted, rate, time } from "../parts/words.js";
import { Balance, Balancer } from "./balance.js";
import { PLACEMENT } from "./partitions.js";
import { Racks } from "./racks.js";
import { Retirement, RetirementProgress } from "./retirement.js";
import { Settings } from "./settings.js";

const state = ({ broker, load }) =>
  broker.state === "ready" && !load
    ? h(Badge, { tone: "warn" }, "no answer")
    : h(
        Badge,
        { tone: nodeTone(broker.state), title: broker.why },
        broker.state,
        broker.sinceMs && ` ${time(broker.sinceMs)}`,
      );

const retires = ({ retiring }) => retiring && h(Badge, { tone: "warn" }, "retiring");

function disk({ load }) {
  if (!(load?.diskBytes > 0)) {
    return UNKNOWN;
  }
  const used = load.diskBytes - load.diskFreeBytes;
  const share = used / load.diskBytes;
  return h(
    "span.disk",
    { title: `${bytes(load.diskFreeBytes)} free of ${bytes(load.diskBytes)}` },
    h(Meter, { share, tone: share > 0.95 ? "bad" : share > 0.85 ? "warn" : undefined }),
    // Rounded up, as df does.
    `${Math.ceil((100 * used) / load.diskBytes)} %`,
  );
}

function offlineDisks({ disks }) {
  const offline = disks.filter((one) => one.state !== "online").length;
  return offline > 0 && h(Badge, { tone: "bad" }, `${count(offline, "disk")} offline`);
}

const moves = ({ broker }) =>
  [broker.movesIn && `${number(broker.movesIn)} in`, broker.movesOut && `${number(broker.movesOut)} out`]
    .filter(Boolean)
    .join(", ");

const diskState = (one) =>
  h(
    "span.badges",
    null,
    h(Badge, { tone: one.state === "online" ? "good" : "bad" }, one.state),
    one.cordoned && h(Badge, { tone: "warn" }, "cordoned"),
  );

const diskTable = (disks) =>
  h(Table, {
    page: disks,
    columns: [
      ["Directory", (one) => one.path, "name"],
      ["State", diskState],
      ["Used", (one) => disk({ load: one }), "number"],
      ["Size", (one) => bytes(one.diskBytes || null), "number"],
      ["Replicas", (one) => number(one.replicas), "number"],
      disks.some((one) => one.movesIn) && ["Moves", (one) => moves({ broker: one })],
    ].filter(Boolean),
  });

const build = ({ version, load }) => (load?.commit ? `${version} (${load.commit})` : version);

/** True while the brokers run different builds. */
const upgrading = (brokers) => new Set(brokers.map(build).filter(Boolean)).size > 1;

const brokerTable = ({ brokers }) =>
  h(Table, {
    page: brokers,
    columns: [
      [
        "Broker",
        ({ broker }) => [
          h("a", { href: link(["brokers", broker.id]) }, `broker ${broker.id}`),
          h("small", null, broker.address),
        ],
        "name",
      ],
      ["State", (row) => [state(row), " ", retires(row), " ", offlineDisks(row)]],
      brokers.some(({ broker }) => broker.rack) && ["Rack", ({ broker }) => broker.rack],
      upgrading(brokers) && ["Version", (row) => build(row) ?? UNKNOWN],
      ["Leaders", ({ broker }) => number(broker.leaders), "number"],
      ["Replicas", ({ broker }) => number(broker.replicas), "number"],
      ["Written", ({ load }) => rate(load?.traffic.in), "number"],
      ["Data", ({ load }) => bytes(load?.dataBytes), "number"],
      ["Disk used", disk, "number"],
      brokers.some(moves) && ["Moves", moves],
    ].filter(Boolean),
  });

export const BrokerCard = () => h(Card, { title: "Brokers" }, loaded(useApi(["brokers"]), brokerTable));

export function Brokers() {
  const result = useApi(["brokers"]);
  return [
    h(Title, { name: "Brokers" }),
    h(Card, null, loaded(result, brokerTable)),
    result.data && [
      result.data.brokers.some(({ broker }) => broker.rack) && h(Racks),
      h(Balancer),
      h(Balance),
      h(
        Card,
        { title: "Controllers", tools: h("span.muted", null, `metadata level ${result.data.metadataLevel}`) },
        h(Table, {
          page: result.data.controllers,
          columns: [
            ["Controller", (one) => `controller ${one.id}`, "name"],
            ["State", (one) => h(Badge, { tone: nodeTone(one.state) }, one.state)],
            ["Address", (one) => one.address],
          ],
        }),
      ),
    ],
    h(Command, { text: "cluster status" }),
  ];
}

function Status({ broker, load, disks, version }) {
  const then = broker.sinceMs && new Date(broker.sinceMs).toISOString();
  return [
    broker.why &&
      h(
        Notice,
        { tone: nodeTone(broker.state) },
        `This broker ${broker.why}. `,
        h("a", { href: link(["history"], { at: then }) }, "Show the history"),
      ),
    h(Figures, {
      items: [
        ["Leaders", number(broker.leaders), `of ${count(broker.replicas, "replica")}`],
        ["Data", bytes(load?.dataBytes), load && `${bytes(load.diskFreeBytes)} free`],
        ["Up for", duration(load && load.uptimeMs / 1000), version && `version ${build({ version, load })}`],
        ["Rack", broker.rack || "none", broker.address],
      ],
    }),
    disks.length > 0 && h(Card, { title: "Disks" }, diskTable(disks)),
    h(TrafficCharts, { path: ["charts"], broker: broker.id }),
    h(LatencyCharts, { broker: broker.id }),
    h(ProcessCharts, { broker: broker.id }),
  ];
}

const BrokerPartitions = ({ broker }) =>
  h(
    Card,
    { tools: [h(RoleLegend), h(Filter, { label: "Filter partitions" })] },
    loaded(useApi(["brokers", broker.id, "partitions"], paging()), (page) =>
      h(Table, {
        page,
        columns: [["Partition", partitionLink, "name"], ...PLACEMENT],
        empty: h(Empty, {
          title: broker.replicas
            ? `Its ${count(broker.replicas, "replica")} are in topics that you may not describe`
            : "No partitions on this broker",
        }),
      }),
    ),
  );

const BrokerSettings = ({ broker, load }) =>
  load
    ? h(Settings, { path: ["brokers", broker.id, "settings"] })
    : h(Empty, { title: "Only a running broker shows its settings" });

const TABS = new Map([
  ["partitions", BrokerPartitions],
  ["settings", BrokerSettings],
]);

export function Broker({ name, rest: [tab = "status"] }) {
  const tabs = ["Status", "Partitions", "Settings"].map((label) => [label, ["brokers", name, label.toLowerCase()]]);
  const result = useApi(["brokers"]);
  const row = result.data?.brokers.find(({ broker }) => String(broker.id) === name);
  return [
    h(
      Title,
      { name: `broker ${name}`, parents: [["Brokers", ["brokers"]]], badges: row && [state(row), retires(row)] },
      row && h(Retirement, { id: name, retiring: row.retiring }),
    ),
    row?.retiring && h(RetirementProgress, { id: name }),
    h(Tabs, { label: "Views of the broker", tabs, chosen: tab }),
    loaded(result, () => (row ? h(TABS.get(tab) ?? Status, row) : h(Empty, { title: "No such broker is registered" }))),
    h(Command, {
      text: tab === "settings" ? `kafka configs --describe --all --broker ${quoted(name)}` : "cluster status",
    }),
  ];
}
