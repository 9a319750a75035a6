// How long requests take, and what the slow ones have waited for.
import { useApi } from "../parts/api.js";
import { LatencyCharts, latency } from "../parts/chart.js";
import { h } from "../parts/dom.js";
import { Card, Choice, Command, Figures, Notice, Title, loaded } from "../parts/frame.js";
import { partitionLink } from "../parts/health.js";
import { adjust, link, route } from "../parts/route.js";
import { Table } from "../parts/table.js";
import { UNKNOWN, count, quoted, time } from "../parts/words.js";

const POLL_MS = 5000;
const EXAMPLES = 5;
const PERIODS = [
  ["1m", "1 min"],
  ["15m", "15 min"],
  ["1h", "1 h"],
];

const figure = ({ request, requests, medianMs, p99Ms }) => [
  `${request}, p99`,
  latency(p99Ms),
  `median ${latency(medianMs)}, ${count(requests, "request")}`,
];

const details = ({ request, slow, causes, slowest }, since) =>
  h(
    Card,
    { title: count(slow, `slow ${request} request`) },
    h(Table, {
      page: causes.filter((share) => share.percent >= 0.5),
      columns: [
        ["Cause", (share) => share.text, "wide"],
        ["Broker", (share) => h("a", { href: link(["brokers", share.broker]) }, share.broker)],
        ["Of their time", (share) => `${Math.round(share.percent)} %`, "number"],
      ],
    }),
    h(Table, {
      page: slowest.slice(0, EXAMPLES),
      columns: [
        [`The ${Math.min(EXAMPLES, slowest.length)} slowest, at`, (one) => time(one.timeMs)],
        ["Client", ({ client }) => h("a", { href: link(["latency"], { client, since }) }, client), "name"],
        ["Partition", (one) => (one.topic ? partitionLink(one) : UNKNOWN), "name"],
        ["Stages", (one) => one.text, "wide"],
      ],
    }),
  );

export function Latency() {
  const { since = "1m", topic, client } = route().query;
  const result = useApi(["latency"], { since, topic, client }, () => POLL_MS);
  const options = Object.entries({ since, topic, client }).filter(([, value]) => value);
  return [
    h(
      Title,
      { name: "Latency" },
      (topic || client) && h("a", { href: link(["latency"], { since }) }, "All topics and clients"),
      h(Choice, { label: "Since", options: PERIODS, value: since, choose: (value) => adjust({ since: value }) }),
    ),
    loaded(result, ({ verdict, kinds, notes }) => [
      h(Notice, { tone: kinds[0]?.slow ? "warn" : "good" }, verdict),
      !topic && !client && kinds.length > 0 && h(Figures, { items: kinds.map(figure) }),
      kinds.filter((kind) => kind.slow > 0).map((kind) => details(kind, since)),
      notes.map((note) => h("p.muted", null, note)),
    ]),
    result.error?.status !== 403 && [h(LatencyCharts, { of: "produce" }), h(LatencyCharts, { of: "fetch" })],
    h(Command, { text: `latency ${options.map(([name, value]) => `--${name}=${quoted(value)}`).join(" ")}` }),
  ];
}

/** Names the main cause on the overview while slow requests reach the p99, or one has taken a second. */
export function SlowNotice() {
  const { data } = useApi(["latency"], {}, () => POLL_MS);
  const matters = ({ slow, p99Ms, slowest }) => (slow > 2 && p99Ms >= data.slowMs) || slowest[0]?.ms >= 1000;
  return (
    data?.kinds.some(matters) &&
    h(Notice, null, `Last minute: ${data.verdict}. `, h("a", { href: link(["latency"]) }, "Latency"))
  );
}
