// The list of groups with their lag.
import { useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Command, Empty, Filter, Notice, Title, loaded } from "../parts/frame.js";
import { link } from "../parts/route.js";
import { Table, paging } from "../parts/table.js";
import { UNKNOWN, duration, number, plain } from "../parts/words.js";

export const groupLink = ({ name }) => h("a", { href: link(["groups", name]) }, name || "(no name)");

export const groupState = ({ state }) =>
  h(
    Badge,
    { tone: { stable: "good", empty: "plain" }[plain(state)] ?? "warn" },
    plain(state).replace("empty", "no members"),
  );

/** The figures of the known partitions are a lower bound. */
function figure(lag, value, words) {
  if (!lag) {
    return UNKNOWN;
  }
  return value == null ? "unknown" : (lag.unknownPartitions ? "≥ " : "") + words(value);
}

export const lagRecords = ({ lag }) => figure(lag, lag?.records, number);
export const lagTime = ({ lag }) => figure(lag, lag?.seconds, duration);

/** A consumer commits every few seconds, so a lag of that age rises and falls without a meaning. */
const SETTLED_S = 15;

/** The tones of the verdicts that need attention. */
export const TROUBLE = { STUCK: "bad", HELD: "warn", STOPPED: "warn", SLOW: "warn" };

/** Says how the worst partition of a group advances. */
export const worstPartition = ({ topic, partition, words, transactionalId }) =>
  `${topic}-${partition}: ${words}${transactionalId ? `, behind the open transaction ${transactionalId}` : ""}`;

export function trend({ lag, progress }) {
  if (lag?.records == null) {
    return UNKNOWN;
  }
  if (lag.lost > 0) {
    return h(Badge, { tone: "bad" }, `up to ${number(lag.lost)} deleted unread`);
  }
  if (TROUBLE[progress?.state]) {
    return h(Badge, { tone: TROUBLE[progress.state] }, plain(progress.state));
  }
  if (lag.seconds < SETTLED_S) {
    return h("span.muted", null, lag.records ? "recent" : "caught up");
  }
  const [tone, text] =
    lag.growth > 0 ? ["warn", "growing"] : lag.growth < 0 ? ["good", "shrinking"] : ["plain", "behind"];
  return h(Badge, { tone }, text);
}

const COLUMNS = [
  ["Group", (group) => [groupLink(group), h("small", null, group.type)], "name", "name"],
  ["State", groupState],
  ["Lag in time", lagTime, "number", "lag"],
  ["Lag in records", lagRecords, "number", "records"],
  ["Trend", trend, null, "progress"],
  ["Progress", ({ progress }) => (progress?.words ? worstPartition(progress) : UNKNOWN), "long"],
  [
    "Topics",
    ({ topics, moreTopics }) => [
      topics.map((topic, i) => [i > 0 && ", ", h("a", { href: link(["topics", topic]) }, topic)]),
      moreTopics > 0 && ` and ${number(moreTopics)} more`,
    ],
    "long",
  ],
];

/** The group that is furthest behind comes first, until the user chooses another column. */
export function GroupTable({ topic }) {
  const empty = h(
    Empty,
    { title: topic ? "No group reads this topic" : "No groups" },
    "A group appears here once it has committed an offset, if you may describe it.",
  );
  return loaded(useApi(["groups"], { ...paging(), topic }), ({ groups, problems }) => [
    problems.length > 0 && h(Notice, null, `Groups may be missing: ${problems.join("; ")}`),
    h(Table, { page: groups, columns: COLUMNS, sorted: "lag", empty }),
  ]);
}

export const Groups = () => [
  h(Title, { name: "Groups" }, h(Filter, { label: "Filter groups" })),
  h(Card, null, h(GroupTable)),
  h(Command, { text: "group lag" }),
];
