// Shows one record, as a preview or in full.
import { useMemo, useState } from "preact/hooks";
import { get, send } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Badge, Choice, Notice } from "../parts/frame.js";
import { adjust, link, route } from "../parts/route.js";
import { bytes, exactTime, number } from "../parts/words.js";

const PREVIEW_CHARACTERS = 300;

export const bytesOf = (field) =>
  field.hex
    ? Uint8Array.from(field.hex.match(/../g), (pair) => parseInt(pair, 16))
    : new TextEncoder().encode(field.text);
const hexOf = (some) => Array.from(some, (byte) => byte.toString(16).padStart(2, "0"));
export const charactersOf = (some) => Array.from(some, (byte) => String.fromCharCode(byte)).join("");

/** Reads the bytes as Kafka's serializers write a short, an int or a long. */
const numberOf = (field) =>
  [2, 4, 8].includes(field?.size) && `${BigInt.asIntN(8 * field.size, `0x${hexOf(bytesOf(field)).join("")}`)}`;

function hexDump(field) {
  const all = bytesOf(field);
  const width = innerWidth < 700 ? 8 : 16;
  return Array.from({ length: Math.ceil(all.length / width) }, (none, line) => {
    const some = all.slice(width * line, width * line + width);
    const start = (width * line).toString(16).padStart(4, "0");
    const hex = hexOf(some).join(" ");
    return `${start}  ${hex.padEnd(3 * width)} ${charactersOf(some).replace(/[^ -~]/g, ".")}`;
  }).join("\n");
}

const pathOf = (topic, record) => ["topics", topic, "records", record.partition, record.offset];
export const wholeValue = async (topic, record) =>
  new Uint8Array(await (await send(pathOf(topic, record))).arrayBuffer());

export function save(download, parts) {
  const href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download }).click();
  URL.revokeObjectURL(href);
}

/** Indents JSON token by token, because parsing would round large numbers. Returns null for other text. */
function indented(text) {
  try {
    JSON.parse(text ?? "");
  } catch {
    return null;
  }
  let depth = 0;
  const newLine = (step) => `\n${"  ".repeat(Math.min(20, (depth += step)))}`;
  return text.replace(
    /"(?:[^"\\]|\\.)*"|\{\}|\[\]|([{[])|([}\]])|(,)|(:)|(\s+)/g,
    (token, opens, closes, comma, colon, space) => {
      if (opens || comma) {
        return token + newLine(opens ? 1 : 0);
      }
      return closes ? newLine(-1) + token : colon ? ": " : space ? "" : token;
    },
  );
}

function preview(field, characters = PREVIEW_CHARACTERS) {
  if (field?.json) {
    return [h(Badge, { tone: "plain" }, field.format), " ", field.json.slice(0, characters)];
  }
  if (!field?.size) {
    return h("em.muted", null, field ? "empty" : "null");
  }
  return (
    field.text?.slice(0, characters) ?? [
      h(Badge, { tone: "plain" }, "hex"),
      " ",
      field.hex.slice(0, characters).replace(/../g, "$& "),
    ]
  );
}

/** A key that is read as a number makes the list show all keys so. */
function Content({ label, field, path, children }) {
  const json = useMemo(() => indented(field.json ?? field.text), [field]);
  const [schema, setSchema] = useState("…");
  const texts = {
    text: field.text,
    JSON: json,
    hex: useMemo(() => hexDump(field), [field]),
    number: numberOf(field),
    schema: field.format && schema,
  };
  const forms = Object.keys(texts).filter((one) => typeof texts[one] === "string");
  const [form, setForm] = useState(json ? "JSON" : forms[0]);

  function choose(one) {
    setForm(one);
    if (label === "Key") {
      adjust({ keys: one === "number" ? one : null });
    }
    if (one === "schema") {
      get([...path, "schemas"])
        .then((found) => found[label.toLowerCase()] ?? "No registry has given it; see schema.registry.url.")
        .then(
          (text) => setSchema(indented(text) ?? text),
          (error) => setSchema(error.message),
        );
    }
  }

  return h(
    "div.content",
    null,
    h(
      "div.tools",
      null,
      h(
        "h3",
        null,
        label,
        h(
          "small",
          null,
          bytes(field.size),
          field.cut && !(form === "JSON" && field.json) && ", cut at 64 KiB",
          field.format && `, ${field.format}, schema ${field.schemaId ?? field.schemaGuid}`,
        ),
      ),
      h(Choice, { label: `Form of the ${label}`, options: forms.map((one) => [one]), value: form, choose }),
      children,
    ),
    h("pre", { tabindex: 0 }, texts[form]),
    field.problem && h("small.muted", null, `Not decoded with ${field.problem}`),
  );
}

function Details({ topic, record }) {
  const { partition, offset, key, value, headers, moreHeaders } = record;
  const [error, setError] = useState();
  const path = pathOf(topic, record);
  const download = async () => save(`${topic}-${partition}-${offset}.bin`, [await wholeValue(topic, record)]);

  return h(
    "div.details",
    null,
    value &&
      h(
        Content,
        { label: "Value", field: value, path },
        h("button", { onClick: () => download().then(setError, setError) }, "Download"),
      ),
    error && h(Notice, { tone: "bad" }, error.message),
    key && h(Content, { label: "Key", field: key, path }),
    headers.length > 0 &&
      h(
        "div.content",
        null,
        h("h3", null, "Headers", moreHeaders > 0 && h("small", null, `without the last ${number(moreHeaders)}`)),
        headers.map((header) => h("code", null, h("b", null, header.name), ": ", preview(header.value, Infinity))),
      ),
    h("a", { href: link(["topics", topic, "records"], { partition, from: offset }) }, "Read on from this record"),
  );
}

export function Record({ topic, record }) {
  const [open, setOpen] = useState(false);
  const tone = { aborted: "bad", undecided: "warn" }[record.transaction];
  return h(
    "details.record",
    { onToggle: (event) => setOpen(event.target.open) },
    h(
      "summary",
      null,
      h("span.muted", null, exactTime(record.timestampMs)),
      h("span.number", { "data-label": "partition" }, record.partition),
      h("span.number", { "data-label": "offset" }, record.offset),
      h("code", null, (route().query.keys && numberOf(record.key)) || preview(record.key)),
      h("code", null, tone && [h(Badge, { tone }, record.transaction), " "], preview(record.value)),
    ),
    open && h(Details, { topic, record }),
  );
}
