// The page of one group: lag, members, and the reset of its offsets.
import { useState } from "preact/hooks";
import { change, useApi } from "../parts/api.js";
import { LagCharts } from "../parts/chart.js";
import { Action } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Card, Command, Empty, Field, Figures, Filter, Notice, Title, loaded } from "../parts/frame.js";
import { partitionLink } from "../parts/health.js";
import { link } from "../parts/route.js";
import { Table, paging } from "../parts/table.js";
import { UNKNOWN, count, duration, named, number, quoted, time } from "../parts/words.js";
import { TROUBLE, groupState, lagRecords, lagTime, trend, worstPartition } from "./groups.js";

const effect = ({ partitions, skipped, repeated, withoutOffset }) =>
  `in ${count(partitions, "partition")}, it skips ${count(skipped, "record")} and reads ${number(repeated)} again` +
  (withoutOffset ? ` (not counting ${count(withoutOffset, "partition")} without an offset)` : "");

function SeekFields({ name }) {
  const [to, setTo] = useState("end");
  const [topic, setTopic] = useState("");
  const { data, error } = useApi(["groups", name, "seek"], { to, topic });
  return [
    h(
      "div.fields",
      null,
      h(Field, {
        label: "To",
        name: "to",
        value: to,
        required: true,
        hint: "end, start, an offset, -1h or 10:42",
        onInput: (event) => setTo(event.target.value),
      }),
      h(Field, {
        label: "Topic",
        name: "topic",
        placeholder: "all of the group",
        onChange: (event) => setTopic(event.target.value.trim()),
      }),
    ),
    h(
      Notice,
      { tone: error ? "warn" : "plain" },
      error?.message ?? (data ? `After this move, ${effect(data)}.` : "Counting…"),
    ),
    h(Command, { text: `group seek --to ${quoted(to)}${topic && ` --topic=${quoted(topic)}`} ${named(name)}` }),
  ];
}

function Seek({ name }) {
  const act = async (fields) =>
    `moved ${name}: ${effect(await change("POST", ["groups", name, "seek"], { ...fields, topic: fields.topic.trim() || null }))}`;
  return h(
    Action,
    { label: "Move offsets", kind: "primary", title: `Move the offsets of ${name}`, verb: "Move", confirm: name, act },
    h(SeekFields, { name }),
  );
}

function remark({ lag, heldBy, progress }) {
  if (lag?.records == null) {
    return lag ? "no leader tells its end offset" : "no offset is committed";
  }
  if (progress?.transactionalId) {
    return `read_committed waits for the open transaction ${progress.transactionalId}`;
  }
  if (heldBy) {
    return `read_committed waits for ${heldBy}`;
  }
  return lag.records > 0 && lag.retentionMarginSeconds != null
    ? `retention reaches it in ${duration(lag.retentionMarginSeconds)}`
    : null;
}

const committed = (row) =>
  row.committed == null
    ? UNKNOWN
    : h(
        "a",
        {
          href: link(["topics", row.topic, "records"], { partition: row.partition, from: row.committed }),
          title: "Show the unread records",
        },
        number(row.committed),
      );

const PARTITIONS = [
  ["Partition", partitionLink, "name", "name"],
  ["Lag in time", lagTime, "number", "lag"],
  ["Lag in records", lagRecords, "number"],
  ["Trend", trend, null, "progress"],
  ["Committed", committed, "number"],
  ["End", (row) => number(row.end), "number"],
  ["Member", (row) => row.client ?? UNKNOWN, "long"],
  ["Remark", (row) => [row.progress?.words, remark(row)].filter(Boolean).join("; ") || null, "wide muted"],
];

const MEMBERS = [
  ["Client id", (member) => member.client, "name"],
  ["Host", (member) => member.host.replace(/^\//, "")],
  ["Partitions", (member) => number(member.partitions), "number"],
  ["Member id", (member) => member.id, "wide muted"],
];

const REMEDIES = {
  STUCK: "Look at the consumer's log, and at the record at that offset.",
  HELD: "Consumers with read_committed go on when that transaction ends or times out.",
  STOPPED: "The group has no members; start a consumer.",
  SLOW: "Make the consumers faster, or add some if each has several partitions.",
};

function Verdict({ progress }) {
  const tone = TROUBLE[progress?.state];
  return tone && h(Notice, { tone }, h("strong", null, `${worstPartition(progress)}. `), REMEDIES[progress.state]);
}

export function Group({ name }) {
  const result = useApi(["groups", name], { ...paging(), sort: paging().sort ?? "progress" });
  return [
    h(
      Title,
      { name, parents: [["Groups", ["groups"]]], badges: result.data && groupState(result.data.group) },
      result.data && h(Seek, { name }),
    ),
    loaded(result, ({ group, coordinator, measuredMs, memberCount, members, partitions }) => [
      h(Verdict, group),
      h(Figures, {
        items: [
          ["Oldest unread record", lagTime(group), `measured at ${time(measuredMs)}`],
          ["Lag in records", lagRecords(group), trend(group)],
          ["Members", number(memberCount), `${group.type} protocol`],
          ["Coordinator", `broker ${coordinator}`],
        ],
      }),
      h(LagCharts, { path: ["groups", name, "charts"] }),
      h(
        Card,
        { title: "Partitions", tools: h(Filter, { label: "Filter partitions" }) },
        h(Table, {
          page: partitions,
          columns: PARTITIONS,
          sorted: "progress",
          empty: h(Empty, { title: "The group has no offsets" }),
        }),
      ),
      members.length > 0 &&
        h(
          Card,
          { title: memberCount > members.length ? `The first ${members.length} members` : "Members" },
          h(Table, { page: members, columns: MEMBERS }),
        ),
    ]),
    // Other brokers have the chart while the coordinator is down.
    !result.data && result.error?.status === 503 && h(LagCharts, { path: ["groups", name, "charts"] }),
    h(Command, { text: `group lag ${named(name)}` }),
  ];
}
