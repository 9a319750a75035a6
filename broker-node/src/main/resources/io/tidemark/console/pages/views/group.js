// The page of one group: lag, members, and the actions on its offsets.
import { told, useApi } from "../parts/api.js";
import { LagCharts } from "../parts/chart.js";
import { Action } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Card, Command, Empty, Figures, Filter, Notice, Title, loaded } from "../parts/frame.js";
import { partitionLink } from "../parts/health.js";
import { go, link } from "../parts/route.js";
import { Table, paging } from "../parts/table.js";
import { UNKNOWN, duration, named, number, time } from "../parts/words.js";
import { TROUBLE, groupState, lagRecords, lagTime, trend, worstPartition } from "./groups.js";
import { Queue } from "./queue.js";
import { Seek, Skip } from "./seek.js";

function DeleteGroup({ name }) {
  async function act(fields) {
    const message = await told("DELETE", ["groups", name], fields);
    go(["groups"]);
    return message;
  }

  return h(
    Action,
    { label: "Delete", kind: "danger", title: `Delete ${name}`, verb: "Delete group", confirm: name, act },
    h("p", null, "This deletes the group's offsets for good. A consumer that returns can miss or repeat records."),
    h(Command, { text: `group delete ${named(name)}` }),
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
  ["Lag in records", lagRecords, "number", "records"],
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
  STUCK: "Look at the consumer's log, and at the record at that offset. To skip it, stop the members.",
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
  const { group, members, memberCount, mayMove, mayDelete } = result.data ?? {};
  const actions = (row) => [h(Skip, { group, row }), h(Seek, { group, row })];
  const queue = group?.type === "share";
  // The members of a queue share its partitions.
  const columns = PARTITIONS.filter(([label]) => !queue || label !== "Member");
  // The state is that of the last sample, and the members are the present ones.
  const outdated = memberCount > 0 && /empty/i.test(group.state);
  const memberTable = (...more) =>
    members.length > 0 &&
    h(
      Card,
      {
        title:
          memberCount > members.length ? `The first ${members.length} of ${number(memberCount)} members` : "Members",
      },
      h(Table, { page: members, columns: MEMBERS.toSpliced(-1, 0, ...more) }),
    );
  return [
    h(
      Title,
      { name, parents: [["Groups", ["groups"]]], badges: group && !outdated && groupState(group) },
      mayMove && h(Seek, { group }),
      mayDelete && h(DeleteGroup, { name }),
    ),
    loaded(result, ({ coordinator, measuredMs, partitions }) => [
      h(Verdict, group),
      h(Figures, {
        items: [
          ["Oldest unread record", lagTime(group), `measured at ${time(measuredMs)}`],
          ["Lag in records", lagRecords(group), trend(group)],
          ["Members", number(memberCount), `${group.type} protocol`],
          ["Coordinator", `broker ${coordinator}`],
        ],
      }),
      queue && h(Queue, { name, members, memberTable }),
      h(LagCharts, { path: ["groups", name, "charts"] }),
      h(
        Card,
        { title: "Partitions", tools: h(Filter, { label: "Filter partitions" }) },
        h(Table, {
          page: partitions,
          columns: mayMove ? [...columns, ["", actions, "actions"]] : columns,
          sorted: "progress",
          empty: h(Empty, { title: "The group has no offsets" }),
        }),
      ),
      !queue && memberTable(),
    ]),
    // Other brokers have the chart while the coordinator is down.
    !result.data && result.error?.status === 503 && h(LagCharts, { path: ["groups", name, "charts"] }),
    h(Command, { text: `group lag ${named(name)}` }),
  ];
}
