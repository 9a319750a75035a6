// The configuration of a topic or a broker.
import { told, useApi } from "../parts/api.js";
import { Action } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Field, Filter, Notice, loaded } from "../parts/frame.js";
import { Table, paging } from "../parts/table.js";
import { UNKNOWN, bytes, duration } from "../parts/words.js";

const shownName = ({ name, about, noEffect }) => [
  h("span", { title: about, class: noEffect && "muted" }, name),
  noEffect && h("p", null, h(Badge, { tone: "plain" }, "no effect"), " ", h("small", null, noEffect)),
];

function shownValue({ name, value, secret }) {
  const amount = Number(value);
  const endless = amount > 9e18 || (amount === -1 && name.startsWith("retention."));
  const readable =
    amount >= 1000 &&
    amount < 1e15 &&
    (name.endsWith(".ms") ? duration(amount / 1000) : name.endsWith(".bytes") && bytes(amount));
  return [
    h("code", null, secret ? "(hidden)" : value || UNKNOWN),
    (readable || endless) && h("small", null, readable || "no limit"),
  ];
}

const LABELS = { ms: "Milliseconds, or a time such as 30m, 1.5h or 7d", bytes: "Bytes, or a size such as 1GB" };

/** Warns before a change of a topic that `tidemark apply` defines. */
export const FromFiles = ({ owner }) =>
  owner &&
  h(
    Notice,
    null,
    `The files of ${owner} define this topic. Change them too, or their next apply undoes this or fails.`,
  );

function Edit({ path, topic, owner, setting }) {
  const act = ({ value, reset, confirm }) =>
    told("POST", path, { name: setting.name, value: reset ? null : value.trim(), confirm });
  return h(
    Action,
    { label: "Edit", kind: "quiet", title: setting.name, verb: "Save", confirm: setting.risky ? topic : null, act },
    h(FromFiles, { owner }),
    h(Field, {
      label: LABELS[setting.name.split(".").at(-1)] ?? "Value",
      name: "value",
      defaultValue: setting.value,
      hint: setting.about,
    }),
    setting.source === "topic" &&
      h("label.check", null, h("input", { type: "checkbox", name: "reset" }), "Use the cluster's default instead"),
    setting.risky && h(Notice, null, "A change of this setting can lose records."),
  );
}

/** The settings of a broker, or with `topic` those of a topic, which can be changed. */
export function Settings({ path, topic, owner }) {
  const columns = [
    ["Setting", shownName, "name"],
    ["Value", shownValue, "long"],
    [
      "Set by",
      ({ source }) => (source === "default" ? h("span.muted", null, source) : h(Badge, { tone: "plain" }, source)),
    ],
    ...(topic ? [["", (setting) => h(Edit, { path, topic, owner, setting }), "number"]] : []),
  ];
  return h(
    Card,
    { title: "Settings", tools: h(Filter, { label: "Filter settings" }) },
    loaded(useApi(path, paging()), (page) => h(Table, { page, columns })),
  );
}
