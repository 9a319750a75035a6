// All views build their elements here, so every text becomes a text node and shows its hidden characters.
import { h as element } from "preact";

const HIDDEN = /[\p{Cc}\p{Bidi_Control}\u2028\u2029\u200b\ufeff]/gu;
const SHORT = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** Escapes control and direction characters, except those in `kept`. */
export function visible(text, kept = "") {
  return text.replace(HIDDEN, (found) =>
    kept.includes(found) ? found : (SHORT[found] ?? `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`),
  );
}

/** Like Preact's h(). A tag may be followed by classes, as in "div.card.wide". */
export function h(type, props, ...children) {
  if (typeof type !== "string") {
    return element(type, props, ...children);
  }
  const [tag, ...classes] = type.split(".");
  const escape = (child) =>
    Array.isArray(child)
      ? child.map(escape)
      : typeof child === "string"
        ? visible(child, tag === "pre" ? "\n\t" : "")
        : child;
  const own = { ...props, class: [...classes, props?.class].filter(Boolean).join(" ") || undefined };
  // A button with a job of its own must not also send the form around it.
  if (tag === "button" && own.onClick) {
    own.type = "button";
  }
  if (own.title) {
    own.title = visible(own.title);
  }
  return element(tag, own, ...children.map(escape));
}

/** True if a key goes to a field or a dialog, and so is no shortcut. */
export const isTyped = (event) => event.target.closest("input:not([type=range]), select, textarea, dialog") != null;
