// The restorable deleted topics, on the page of topics.
import { useState } from "preact/hooks";
import { change, useApi } from "../parts/api.js";
import { Action } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Card, Command, Field, Notice } from "../parts/frame.js";
import { go, route } from "../parts/route.js";
import { Table } from "../parts/table.js";
import { count, duration, named, number, quoted, time } from "../parts/words.js";

const LONGEST_NAME = 249;
const SUFFIX = "-restored";

function NewName({ topic, first, command }) {
  const [name, setName] = useState(first);
  return [
    h(Field, {
      label: "Name",
      name: "name",
      required: true,
      defaultValue: first,
      hint: topic.nameTaken && "Another topic has its old name.",
      onInput: ({ target }) => setName(target.value.trim()),
    }),
    command(name === topic.name ? "" : `--as=${quoted(name)} `),
  ];
}

function Restore({ topic, replace }) {
  async function act({ name = topic.name, confirm }) {
    const { message } = await change("POST", ["deleted", topic.id, "restore"], { name: name.trim(), confirm });
    go(["topics", name.trim()]);
    return message;
  }
  const otherName = topic.name.slice(0, LONGEST_NAME - SUFFIX.length) + SUFFIX;
  const command = (option) => h(Command, { text: `topic restore ${option}${named(topic.id)}` });
  const lost =
    topic.lostPartitions.length > 0 &&
    h(
      Notice,
      { tone: "warn" },
      `Since the deletion, ${count(topic.lostPartitions.length, "partition")} lost the last complete copy. Records may be missing.`,
    );
  return replace
    ? h(
        Action,
        { label: "Replace", title: `Replace ${topic.name}`, verb: "Replace topic", confirm: topic.name, act },
        h("p", null, "This deletes the topic that has the name now. That one can be restored in turn."),
        lost,
        command("--replace "),
      )
    : h(
        Action,
        { label: "Restore", title: `Restore ${topic.name}`, verb: "Restore topic", act },
        h("p", null, "The topic comes back with its records, its settings and the offsets of its groups."),
        lost,
        h(NewName, { topic, first: topic.nameTaken ? otherName : topic.name, command }),
      );
}

const buttons = (topic) => [h(Restore, { topic }), " ", topic.nameTaken && h(Restore, { topic, replace: true })];

const COLUMNS = [
  ["Topic", (topic) => [topic.name, h("small", null, count(topic.partitions, "partition"))], "name"],
  ["Deleted", (topic) => `${time(topic.deletedMs)} by ${topic.by}`, "wide"],
  ["Stays for", (topic) => (topic.restoring ? "" : duration(Math.max(0, topic.untilMs - Date.now()) / 1000))],
  ["Undo", (topic) => (topic.restoring ? "Its restore from a backup has not finished." : buttons(topic))],
];

/** Shows nothing while there is no such topic. The filter of the page finds the older ones. */
export function Deleted() {
  const { total, rows } = useApi(["deleted"], { q: route().query.q, limit: 10 }).data ?? {};
  return (
    total > 0 &&
    h(
      Card,
      {
        title: "Deleted topics",
        tools: total > rows.length && h("span.muted", null, `the newest ${rows.length} of ${number(total)}`),
      },
      h(Table, { page: rows, columns: COLUMNS }),
    )
  );
}
