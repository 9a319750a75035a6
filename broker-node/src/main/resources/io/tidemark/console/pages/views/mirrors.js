// A card for each mirror: its delay, its obstacles, and the topics that are furthest behind.
import { useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Command, Empty, Figures, Notice, loaded } from "../parts/frame.js";
import { link } from "../parts/route.js";
import { Table } from "../parts/table.js";
import { UNKNOWN, ago, count, duration, number, plain } from "../parts/words.js";

// While the delay is not known, a figure is a lower bound, or -1.
const bound = ({ delayKnown }, value, words) => (value < 0 ? UNKNOWN : delayKnown ? words : `at least ${words}`);
const time = (ms) => (ms < 1000 ? `${ms} ms` : duration(ms / 1000));
const delay = (copy) => bound(copy, copy.delayMs, time(copy.delayMs));

function Mirror(mirror) {
  const { name, phase, caughtUp, obstacles, topics, offsetsMs, recordsBehind } = mirror;
  const behind = bound(mirror, recordsBehind, `${count(recordsBehind, "record")} behind`);
  const tone = obstacles.length > 0 ? "bad" : caughtUp ? "good" : "warn";
  return h(
    Card,
    { title: `Mirror ${name}`, tools: h(Badge, { tone }, plain(phase)) },
    obstacles.map((words) => h(Notice, { tone: "bad" }, words)),
    mirror.notes.map((words) => h(Notice, null, words)),
    h(Figures, {
      items: [
        ["Delay", delay(mirror), recordsBehind < 0 ? "not known" : behind],
        ["Group offsets", offsetsMs ? ago(offsetsMs) : UNKNOWN, "read at the source"],
        ["Partitions", number(mirror.partitions), `in ${count(topics.total, "topic")}`],
      ],
    }),
    h(Table, {
      page: topics.rows,
      empty: h(Empty, { title: "No topic is copied yet" }),
      columns: [
        ["Furthest behind", (topic) => h("a", { href: link(["topics", topic.name]) }, topic.name), "name"],
        ["Mode", (topic) => (topic.stopped ? h(Badge, { tone: "bad" }, "stopped") : plain(topic.mode))],
        ["Records", (topic) => bound(topic, topic.recordsBehind, number(topic.recordsBehind)), "number"],
        ["Delay", delay, "number"],
      ],
    }),
    h(Command, { text: `mirror status ${name}` }),
  );
}

export function Mirrors() {
  const result = useApi(["mirrors"], { limit: 5 });
  return result.data?.mirrors.length > 0 && loaded(result, ({ mirrors }) => mirrors.map((one) => h(Mirror, one)));
}
