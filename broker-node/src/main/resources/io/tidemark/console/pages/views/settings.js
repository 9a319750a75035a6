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

/** Turns a time such as 7d into milliseconds, and leaves any other value as it is. */
function stored(name, text) {
  const [, amount, unit] = (name.endsWith(".ms") && /^(\d{1,8}) ?(s|min|h|d)$/.exec(text)) || [];
  return amount ? String(amount * { s: 1000, min: 60000, h: 3600000, d: 86400000 }[unit]) : text;
}

function Edit({ path, topic, setting }) {
  const act = ({ value, reset, confirm }) =>
    told("POST", path, { name: setting.name, value: reset ? null : stored(setting.name, value.trim()), confirm });
  return h(
    Action,
    { label: "Edit", kind: "quiet", title: setting.name, verb: "Save", confirm: setting.risky ? topic : null, act },
    h(Field, {
      label: setting.name.endsWith(".ms") ? "Milliseconds, or a time such as 30min, 12h or 7d" : "Value",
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
export function Settings({ path, topic }) {
  const columns = [
    ["Setting", shownName, "name"],
    ["Value", shownValue, "long"],
    [
      "Set by",
      ({ source }) => (source === "default" ? h("span.muted", null, source) : h(Badge, { tone: "plain" }, source)),
    ],
    ...(topic ? [["", (setting) => h(Edit, { path, topic, setting }), "number"]] : []),
  ];
  return h(
    Card,
    { title: "Settings", tools: h(Filter, { label: "Filter settings" }) },
    loaded(useApi(path, paging()), (page) => h(Table, { page, columns })),
  );
}
