// The dialogs that move the offsets of a group: all, those of one partition, or past one record.
import { useState } from "preact/hooks";
import { change, useApi } from "../parts/api.js";
import { Action, optionalNumber } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Command, Field, Notice, Understood, loaded } from "../parts/frame.js";
import { anywhere, count, named, number, quoted } from "../parts/words.js";
import { Record } from "./record.js";

const effect = ({ partitions, skipped, repeated, withoutOffset, hiddenTopics }) =>
  `in ${count(partitions, "partition")}, it skips ${count(skipped, "record")} and reads ${number(repeated)} again` +
  (withoutOffset ? ` (not counting ${count(withoutOffset, "partition")} without an offset)` : "") +
  (hiddenTopics ? `; it stays in ${count(hiddenTopics, "topic")} that you may not describe` : "");

/** Says what a move would do, or why it is impossible. `words` replaces the count. */
function Preview({ group, to, topic, partition, words }) {
  const { data: last, error, busy } = useApi(["groups", group.name, "seek"], { to, topic, partition });
  const data = busy ? null : last;
  const place =
    (topic && ` --topic=${quoted(topic)}`) +
    (partition === "" ? "" : ` --partition=${quoted(String(partition).replaceAll(",", ""))}`);
  return [
    h(Understood, { time: data?.time }),
    h(
      Notice,
      { tone: error ? "warn" : "plain" },
      error?.message ?? (data ? (words ?? `After this move, ${effect(data)}.`) : "Counting…"),
    ),
    group.type === "share" && h("small", null, "All later records are delivered again, also acknowledged ones."),
    // Until the broker has answered, a time or a date would mean something else in a shell of another zone.
    (data || !/:|\d-\d/.test(to)) &&
      h(Command, { text: `group seek --to=${quoted(anywhere(to, data?.time))}${place} ${named(group.name)}` }),
  ];
}

function SeekFields({ group, row }) {
  const [seek, setSeek] = useState({
    to: row?.committed ?? "end",
    topic: row?.topic ?? "",
    partition: row?.partition ?? "",
  });
  const [first] = useState(seek);
  const field = (label, name, more) =>
    h(Field, {
      label,
      name,
      defaultValue: String(first[name]),
      onInput: ({ target }) => setSeek((old) => ({ ...old, [name]: target.value.trim() })),
      ...more,
    });
  return [
    field("To", "to", { required: true, hint: "end, start, an offset, -1h or 10:42" }),
    h(
      "div.fields",
      null,
      field("Topic", "topic", { placeholder: "all of the group" }),
      field("Partition", "partition", { placeholder: "all of the topic", inputmode: "numeric" }),
    ),
    h(Preview, { group, ...seek }),
  ];
}

/** With `row`, the dialog begins with that partition. */
export function Seek({ group, row }) {
  const { name } = group;
  async function act(fields) {
    const seek = { ...fields, topic: fields.topic.trim() || null, partition: optionalNumber(fields.partition) };
    return `moved ${name}: ${effect(await change("POST", ["groups", name, "seek"], seek))}`;
  }
  const button = row ? { label: "Move", kind: "quiet" } : { label: "Move offsets", kind: "primary" };
  return h(
    Action,
    { ...button, title: `Move the offsets of ${name}`, verb: "Move", confirm: name, act },
    h(SeekFields, { group, row }),
  );
}

const behind = (offset) => String(BigInt(offset) + 1n);

function nothing(left, held) {
  if (left > 0) {
    return "Many aborted records lie before the next committed one. Find it in the topic's Records, and use Move.";
  }
  return `No committed record was found${held ? " before an open transaction" : ""}.`;
}

/** The committed offset may be a marker, an aborted record or a gap, so this looks for the next committed record. */
function NextRecord({ group, topic, partition, committed }) {
  const result = useApi(
    ["topics", topic, "records"],
    { partition, from: committed, committed: true, limit: 1 },
    () => null,
  );
  return loaded(result, ({ records: [record], problems, held, left }) => {
    // The search passes a damaged batch, whose records the skip would pass too.
    return record && (problems.length === 0 || String(record.offset) === committed)
      ? [
          h("div.card", null, h(Record, { topic, record })),
          record.offset !== committed &&
            h("small", null, "No committed record lies before it. To pass only an aborted one, use Move."),
          h("input", { type: "hidden", name: "offset", value: record.offset }),
          h(Preview, {
            group,
            topic,
            partition,
            to: behind(record.offset),
            words: "The group will never get this record. It stays in the topic.",
          }),
        ]
      : h(Notice, null, problems[0] ?? nothing(left, held));
  });
}

export function Skip({ group, row }) {
  const { topic, partition, committed: from } = row;
  async function act({ offset, confirm }) {
    if (!offset) {
      throw new Error("there is no record to skip");
    }
    await change("POST", ["groups", group.name, "seek"], { topic, partition, from, to: behind(offset), confirm });
    return `${group.name} skipped offset ${offset} of ${topic}-${partition}`;
  }
  return h(
    Action,
    {
      label: row.lag?.records > 0 && "Skip",
      kind: "quiet",
      title: `Skip the next record of ${topic}-${partition}`,
      verb: "Skip record",
      confirm: group.name,
      act,
    },
    h(NextRecord, { group, ...row }),
  );
}
