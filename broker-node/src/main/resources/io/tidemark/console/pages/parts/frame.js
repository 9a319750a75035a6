// Shared components of the views: cards, titles, tabs, fields, and loading and error states.
import { useEffect, useState } from "preact/hooks";
import { h } from "./dom.js";
import { adjust, link, route } from "./route.js";
import { plain } from "./words.js";

export const Badge = ({ tone, children, title }) => h("span.badge", { class: tone, title }, children);

export const Empty = ({ title, children }) =>
  h("div.empty", null, h("strong", null, title), children && h("p", null, children));

export const Loading = () => h("div.loading", { role: "status", "aria-label": "Loading" }, h("i"), h("i"), h("i"));

export const Notice = ({ tone = "warn", children }) => h("div.notice", { class: tone, role: "status" }, children);

const FAILURES = { 400: "That cannot be shown", 403: "You lack the right to see this", 404: "Not found" };

export const Failed = ({ error, retry }) =>
  h(
    "div.empty.failed",
    { role: "alert" },
    h("strong", null, FAILURES[error.status] ?? "This could not be loaded"),
    h("p", null, error.message),
    retry && h("button", { onClick: retry }, "Try again"),
  );

/** Shows the states of a result of useApi(); `view` draws the data. */
export function loaded(result, view) {
  if (!result.data) {
    return result.error ? h(Failed, result) : h(Loading);
  }
  return [result.error && h(Notice, null, `These figures are out of date: ${result.error.message}`), view(result.data)];
}

/** Returns a view that loads its module at the first use, which keeps the first load of the console small. */
export const later = (load, name) =>
  function Later(props) {
    const [result, setResult] = useState({});
    useEffect(() => {
      load().then(
        (data) => setResult({ data }),
        () => setResult({ error: new Error("this broker does not answer; load the page again") }),
      );
    }, []);
    return loaded(result, (module) => h(module[name], props));
  };

export const Card = ({ title, tools, children }) =>
  h("section.card", null, (title || tools) && h("header", null, title && h("h2", null, title), tools), children);

/** `parents` are pairs of a name and a path. */
export const Title = ({ name, parents = [], badges, children }) =>
  h(
    "div.title",
    null,
    h(
      "div",
      null,
      parents.length > 0 &&
        h(
          "p.crumbs",
          null,
          parents.map(([text, path]) => h("a", { href: link(path) }, text)),
        ),
      h("h1", null, h("span", { title: name }, name), badges),
    ),
    h("div.tools", null, children),
  );

/** `items` are triples of a label, a value and a remark. */
export const Figures = ({ items }) =>
  h(
    "dl.figures",
    null,
    items.map(([label, value, remark]) =>
      h("div", null, h("dt", null, label), h("dd", null, value), remark && h("dd.remark", null, remark)),
    ),
  );

/** `tabs` are pairs of a label and a path. */
export const Tabs = ({ tabs, chosen, label }) =>
  h(
    "nav.tabs",
    { "aria-label": label },
    tabs.map(([text, path]) =>
      h("a", { href: link(path), "aria-current": text.toLowerCase() === chosen ? "page" : undefined }, text),
    ),
  );

/** `options` are pairs of a value and a label. */
export const Choice = ({ label, options, value, choose }) =>
  h(
    "div.choice",
    { role: "group", "aria-label": label },
    options.map(([option, text]) =>
      h("button", { "aria-pressed": option === value, onClick: () => choose(option) }, text ?? option),
    ),
  );

export const Filter = ({ label }) =>
  h("input.filter", {
    type: "search",
    placeholder: label,
    "aria-label": label,
    value: route().query.q ?? "",
    onInput: (event) => adjust({ q: event.target.value, offset: null }),
  });

export const Field = ({ label, hint, tag = "input", ...props }) =>
  h(
    "label.field",
    null,
    h("span", null, label),
    h(tag, { autocomplete: "off", autocapitalize: "off", spellcheck: false, ...props }),
    hint && h("small", null, hint),
  );

/** A field for `optionalNumber`. A browser's own field for numbers would refuse 1,500. */
export const NumberField = (props) => h(Field, { inputmode: "numeric", ...props });

/** A field with a choice. `words` makes the label of an option. */
export const Select = ({ options, words = plain, chosen, ...props }) =>
  h(
    Field,
    { tag: "select", ...props },
    options.map((value) => h("option", { value, defaultSelected: value === chosen }, words(value))),
  );

/** Returns a handler that passes the fields of a form on. */
export const submits = (then) => (event) => {
  event.preventDefault();
  then(Object.fromEntries(new FormData(event.target)));
};

/** Says which moment the broker has taken a typed time for. */
export const Understood = ({ time }) =>
  time && h(Notice, { tone: time.doubtful ? "warn" : "plain" }, `${time.words.replace(/^t/, "T")}.`);

/** The command that shows the same as the view, or as its part `about`. */
export function Command({ text, about }) {
  const [copied, setCopied] = useState();
  const copy = () => navigator.clipboard.writeText(`tidemark ${text}`).then(() => setCopied(text));
  return h(
    "div.command",
    null,
    h("code", null, `tidemark ${text}`),
    about && h("span", null, `(${about})`),
    navigator.clipboard && h("button.quiet", { onClick: copy }, copied === text ? "Copied" : "Copy"),
  );
}

export const Meter = ({ share, tone }) =>
  h("span.meter", { class: tone }, h("i", { style: { width: `${100 * share}%` } }));
