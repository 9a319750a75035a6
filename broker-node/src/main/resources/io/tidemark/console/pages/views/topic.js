// The page of one topic: its tabs, and the dialogs to write a record and to delete the topic.
import { change, useApi } from "../parts/api.js";
import { Action, optionalNumber, pairs } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Card, Command, Failed, Field, Tabs, Title } from "../parts/frame.js";
import { healthOfMany } from "../parts/health.js";
import { go } from "../parts/route.js";
import { count, named } from "../parts/words.js";
import { GroupTable } from "./groups.js";
import { History } from "./history.js";
import { Partition, Partitions } from "./partitions.js";
import { Records } from "./records.js";
import { Settings } from "./settings.js";

const TABS = new Map([
  ["partitions", Partitions],
  ["records", Records],
  ["groups", ({ topic }) => [h(Card, null, h(GroupTable, { topic })), h(Command, { text: "group lag" })]],
  [
    "settings",
    ({ topic, mayConfigure }) => [
      h(Settings, { path: ["topics", topic, "settings"], topic: mayConfigure && topic }),
      h(Command, { text: `topic config ${named(topic)}` }),
    ],
  ],
  ["history", History],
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
      h(Field, {
        label: "Partition",
        name: "partition",
        type: "number",
        min: 0,
        max: 1000000,
        placeholder: "by the key",
        hint: "The key chooses as in Java clients; librdkafka's default differs.",
      }),
    ),
    h(Field, { label: "Value", name: "value", tag: "textarea", rows: 5 }),
    h("label.check", null, h("input", { type: "checkbox", name: "tombstone" }), "No value (a tombstone)"),
    h(Field, { label: "Headers", name: "headers", tag: "textarea", rows: 2, hint: "One NAME=VALUE on each line" }),
  );
}

function DeleteTopic({ row }) {
  async function act(fields) {
    const { message } = await change("DELETE", ["topics", row.name], fields);
    go(["topics"]);
    return message;
  }

  return h(
    Action,
    { label: "Delete", kind: "danger", title: `Delete ${row.name}`, verb: "Delete topic", confirm: row.name, act },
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
  const { topic: row, mayWrite, mayDelete, mayConfigure } = result.data ?? {};
  const tabs = ["Partitions", "Records", "Groups", "Settings", "History"].map((label) => [
    label,
    ["topics", name, label.toLowerCase()],
  ]);
  return [
    h(
      Title,
      { name, parents: [["Topics", ["topics"]]], badges: row && healthOfMany(row.partitions) },
      mayWrite && h(WriteRecord, { topic: name }),
      mayDelete && !row.internal && h(DeleteTopic, { row }),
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
