// The list of topics, and the dialog that creates one.
import { change, useApi } from "../parts/api.js";
import { Action, optionalNumber, pairs } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Card, Command, Empty, Field, Filter, NumberField, Title, loaded } from "../parts/frame.js";
import { healthOfMany } from "../parts/health.js";
import { go, link } from "../parts/route.js";
import { Table, paging } from "../parts/table.js";
import { bytes, cold, number, rate } from "../parts/words.js";
import { Deleted } from "./deleted.js";

async function create({ name, partitions, replicas: copies, settings }) {
  const topic = {
    name: name.trim(),
    partitions: optionalNumber(partitions),
    replicas: optionalNumber(copies),
    settings: pairs(settings),
  };
  const { message } = await change("POST", ["topics"], topic);
  go(["topics", topic.name]);
  return message;
}

const CreateTopic = () =>
  h(
    Action,
    { label: "Create topic", kind: "primary", title: "Create a topic", verb: "Create", act: create },
    h(Field, { label: "Name", name: "name", required: true }),
    h(
      "div.fields",
      null,
      h(NumberField, { label: "Partitions", name: "partitions", placeholder: "default" }),
      h(NumberField, { label: "Replicas", name: "replicas", placeholder: "default" }),
    ),
    h(Field, {
      label: "Settings",
      name: "settings",
      tag: "textarea",
      rows: 3,
      hint: "One on each line, such as retention.ms=7d",
    }),
  );

const COLUMNS = [
  [
    "Topic",
    (topic) => [
      h("a", { href: link(["topics", topic.name]) }, topic.name),
      topic.internal && h("small", null, "internal"),
      topic.owner && h("small", null, `from files of ${topic.owner}`),
    ],
    "name",
    "name",
  ],
  ["Health", (topic) => healthOfMany(topic.partitions)],
  ["Partitions", (topic) => number(topic.partitions.all), "number", "partitions"],
  ["Replicas", (topic) => topic.replicas, "number"],
  ["Size", (topic) => bytes(topic.bytes) + cold(topic), "number", "bytes"],
  ["Written", (topic) => rate(topic.traffic.in), "number", "in"],
  ["Read", (topic) => rate(topic.traffic.out), "number", "out"],
];

export function Topics() {
  const empty = h(Empty, { title: "No topics yet" }, "The topics that you may describe appear here.");
  return [
    h(Title, { name: "Topics" }, h(Filter, { label: "Filter topics" }), h(CreateTopic)),
    h(
      Card,
      null,
      loaded(useApi(["topics"], paging()), (page) => h(Table, { page, columns: COLUMNS, sorted: "name", empty })),
    ),
    h(Deleted),
    h(Command, { text: "topic list" }),
  ];
}
