// The parts of a group's page that only a share group has: held records, deliveries and dead letters.
import { useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Empty, Figures, Notice, loaded } from "../parts/frame.js";
import { partitionLink } from "../parts/health.js";
import { link } from "../parts/route.js";
import { Table } from "../parts/table.js";
import { UNKNOWN, count, duration, exactTime, number } from "../parts/words.js";

const SHOWN_LETTERS = 10;
const LETTER_POLL_MS = 30000;
const STATES = {
  HELD: ["good", "held"],
  AVAILABLE: ["warn", "returned"],
  REJECTED: ["bad", "rejected"],
  EXHAUSTED: ["bad", "out of deliveries"],
};

const recordLink = (topic, partition, from, text) =>
  h("a", { href: link(["topics", topic, "records"], { partition, from }) }, text);
const header = (name) => (letter) =>
  letter.headers.find((one) => one.name === `__dlq.errors.${name}`)?.value?.text ?? UNKNOWN;

function origin(letter) {
  const [topic, partition, offset] = ["topic", "partition", "offset"].map((name) => header(name)(letter));
  return recordLink(topic, partition, offset, `${topic}-${partition} at ${offset}`);
}

const LETTERS = [
  ["Record", origin, "name"],
  ["Written", (letter) => exactTime(letter.timestampMs)],
  ["Deliveries", header("delivery.count"), "number"],
  ["Reason", header("message"), "wide muted"],
];

function Letters({ name, topic }) {
  const path = ["topics", topic, "records"];
  const filter = { header: `__dlq.errors.group=${name}` };
  return h(
    Card,
    { title: "Newest dead letters", tools: h("a", { href: link(path, filter) }, `All in ${topic}`) },
    loaded(
      useApi(path, { ...filter, from: "newest" }, () => LETTER_POLL_MS),
      ({ records, problems }) => [
        problems.map((problem) => h(Notice, null, problem)),
        h(Table, {
          page: records.slice(0, SHOWN_LETTERS),
          columns: LETTERS,
          empty: h(Empty, { title: "None among the topic's newest records" }),
        }),
      ],
    ),
  );
}

/** `memberTable` draws the members with further columns. */
export function Queue({ name, members, memberTable }) {
  const columns = [
    ["Partition", partitionLink, "name"],
    ["From offset", ({ topic, partition, first }) => recordLink(topic, partition, first, number(first)), "number"],
    ["Records", (range) => number(range.records), "number"],
    ["Deliveries", (range) => range.deliveries, "number"],
    ["State", ({ state }) => h(Badge, { tone: STATES[state][0] }, STATES[state][1])],
    ["Held for", (range) => range.member && duration(range.heldForMs / 1000), "number"],
    ["Lock ends in", (range) => range.member && duration(range.lockEndsInMs / 1000), "number"],
    ["Member", ({ member }) => members.find(({ id }) => id === member)?.client ?? member, "wide"],
  ];
  return loaded(useApi(["groups", name, "queue"]), ({ records, letterTopic, deliveryLimit, silent }) => {
    const { heldBy, returned, expiredLocks, pendingLetters, ranges, problems } = records;
    const holders = new Map(Object.entries(heldBy));
    const held = [...holders.values()].reduce((sum, one) => sum + one, 0);
    const more = held + returned + pendingLetters - ranges.reduce((sum, one) => sum + one.records, 0);
    const fate = deliveryLimit ? `each gets up to ${deliveryLimit} deliveries` : "no delivery limit";
    return [
      [...silent, ...problems].map((problem) => h(Notice, null, problem)),
      h(Figures, {
        items: [
          ["Held records", number(held), held > 0 && `by ${count(holders.size, "member")}`],
          ["Returned records", number(returned), letterTopic != null && fate],
          ["Expired locks", number(expiredLocks), "at the present leaders"],
          ["Pending dead letters", number(pendingLetters)],
        ],
      }),
      h(
        Card,
        {
          title: "Records in delivery",
          tools: more > 0 && h("small", null, `The most often delivered; there are ${number(more)} more`),
        },
        h(Table, { page: ranges, columns, empty: h(Empty, { title: "No member holds a record" }) }),
      ),
      memberTable(["Held records", ({ id }) => number(holders.get(id) ?? 0), "number"]),
      letterTopic
        ? h(Letters, { name, topic: letterTopic })
        : h(
            Card,
            { title: "Dead letters" },
            letterTopic == null
              ? h(Empty, { title: "You lack the right DescribeConfigs on this group" })
              : h(
                  Empty,
                  { title: "The group keeps no dead letters" },
                  "Its setting errors.deadletterqueue.topic.name can name a topic for them.",
                ),
          ),
    ];
  });
}
