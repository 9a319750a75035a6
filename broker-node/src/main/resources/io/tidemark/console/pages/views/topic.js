// The page of one topic: its tabs, and the dialogs that change it.
import { useState } from "preact/hooks";
import { change, told, useApi } from "../parts/api.js";
import { Action, optionalNumber, pairs } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Command, Failed, Field, Notice, NumberField, Tabs, Title, later } from "../parts/frame.js";
import { healthOfMany } from "../parts/health.js";
import { go } from "../parts/route.js";
import { count, named, quoted } from "../parts/words.js";
import { GroupTable } from "./groups.js";
import { Partition, Partitions } from "./partitions.js";
import { Records } from "./records.js";
import { FromFiles, Settings } from "./settings.js";

const TABS = new Map([
  ["partitions", Partitions],
  ["records", Records],
  [
    "groups",
    ({ topic }) => [
      h(Card, null, h(GroupTable, { topic })),
      h(Command, { text: `group lag --topic=${quoted(topic)}` }),
    ],
  ],
  [
    "settings",
    ({ topic, row, mayConfigure }) => [
      h(Settings, { path: ["topics", topic, "settings"], topic: mayConfigure && topic, owner: row?.owner }),
      h(Command, { text: `topic config ${named(topic)}` }),
    ],
  ],
  ["history", later(() => import("./history.js"), "History")],
]);

function WriteRecord({ topic }) {
  async function act({ partition, key, value, headers, tombstone, confirm }) {
    const record = {
      partition: optionalNumber(partition),
      key: key || null,
      value: tombstone ? null : value,
      headers: pairs(headers),
      confirm,
    };
    const written = await change("POST", ["topics", topic, "records"], record);
    return `wrote offset ${written.offset} of ${topic}-${written.partition}`;
  }

  return h(
    Action,
    {
      label: "Write record",
      title: `Write a record to ${topic}`,
      verb: "Write",
      confirm: topic,
      confirmIf: "tombstone",
      act,
    },
    h(
      "div.fields",
      null,
      h(Field, { label: "Key", name: "key", placeholder: "none" }),
      h(NumberField, {
        label: "Partition",
        name: "partition",
        placeholder: "by the key",
        hint: "The key chooses as in Java clients; librdkafka's default differs.",
      }),
    ),
    h(Field, { label: "Value", name: "value", tag: "textarea", rows: 5 }),
    h("label.check", null, h("input", { type: "checkbox", name: "tombstone" }), "No value (a tombstone)"),
    h(Field, { label: "Headers", name: "headers", tag: "textarea", rows: 2, hint: "One NAME=VALUE on each line" }),
  );
}

function Growth({ name, all }) {
  const [total, setTotal] = useState("");
  return [
    h(NumberField, {
      label: "New total",
      name: "partitions",
      required: true,
      hint: `It has ${count(all, "partition")}.`,
      onInput: ({ target }) => setTotal(target.value.trim().replaceAll(",", "")),
    }),
    h(Notice, null, "This cannot be undone. Keys then go to other partitions, and can overtake their older records."),
    total && h(Command, { text: `topic grow -p ${quoted(total)} ${named(name)}` }),
  ];
}

const AddPartitions = ({ name, owner, partitions: { all } }) =>
  h(
    Action,
    {
      label: "Add partitions",
      title: `Add partitions to ${name}`,
      verb: "Add",
      act: ({ partitions }) => told("POST", ["topics", name, "partitions"], { partitions: optionalNumber(partitions) }),
    },
    h(FromFiles, { owner }),
    h(Growth, { name, all }),
  );

const EmptyTopic = ({ name }) =>
  h(
    Action,
    {
      label: "Empty",
      kind: "danger",
      title: `Empty ${name}`,
      verb: "Delete all records",
      confirm: name,
      act: (fields) => told("DELETE", ["topics", name, "records"], fields),
    },
    h(
      "p",
      null,
      "This deletes all records for good, also unread ones; there is no restore. The topic and its settings stay.",
    ),
    h(Command, { text: `topic trim --before end ${named(name)}` }),
  );

function DeleteTopic({ row }) {
  async function act(fields) {
    const message = await told("DELETE", ["topics", row.name], fields);
    go(["topics"]);
    return message;
  }

  return h(
    Action,
    { label: "Delete", kind: "danger", title: `Delete ${row.name}`, verb: "Delete topic", confirm: row.name, act },
    h(FromFiles, row),
    h(
      "p",
      null,
      `This deletes ${count(row.partitions.all, "partition")} with all records, and the offsets of groups in them. The page Topics offers a restore for as long as undo.retention.ms says.`,
    ),
    h(Command, { text: `topic delete ${named(row.name)}` }),
  );
}

function Tabbed({ name, tab = "partitions" }) {
  const result = useApi(["topics", name]);
  const { topic: row, mayWrite, mayDelete, mayConfigure, mayGrow } = result.data ?? {};
  const tabs = ["Partitions", "Records", "Groups", "Settings", "History"].map((label) => [
    label,
    ["topics", name, label.toLowerCase()],
  ]);
  return [
    h(
      Title,
      {
        name,
        parents: [["Topics", ["topics"]]],
        badges: row && [
          healthOfMany(row.partitions),
          row.owner && h(Badge, { tone: "plain" }, `from files of ${row.owner}`),
        ],
      },
      mayWrite && h(WriteRecord, { topic: name }),
      mayGrow && !row.internal && h(AddPartitions, row),
      mayDelete && !row.internal && [h(EmptyTopic, row), h(DeleteTopic, { row })],
    ),
    h(Tabs, { label: "Views of the topic", tabs, chosen: tab }),
    // A deleted topic still has its history.
    result.error && !row && tab !== "history"
      ? h(Failed, result)
      : h(TABS.get(tab) ?? Partitions, { topic: name, row, mayConfigure }),
  ];
}

export const Topic = ({ name, rest: [tab, partition] }) =>
  partition == null ? h(Tabbed, { name, tab }) : h(Partition, { key: partition, topic: name, partition });
