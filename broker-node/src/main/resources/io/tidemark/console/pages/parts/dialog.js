// Dialogs that ask for input and confirmation before a change.
import { createContext } from "preact";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { h, visible } from "./dom.js";
import { Field, Notice, submits } from "./frame.js";

/** The answer of GET login, and `tell`, which shows a message. */
export const Session = createContext();

export function Modal({ label, close, children }) {
  const own = useRef();
  useLayoutEffect(() => {
    own.current.showModal();
    own.current.querySelector("input, select")?.focus();
  }, []);
  return h("dialog", { ref: own, "aria-label": label, onClose: close }, children);
}

/**
 * A button that opens a dialog. A read-only console has none. Without a label the button goes, but its open dialog
 * stays. The other properties are those of Form.
 */
export function Action({ label, kind, ...form }) {
  const [open, setOpen] = useState(false);
  return (
    !useContext(Session).readOnly && [
      label && h("button", { class: kind, onClick: () => setOpen(true) }, label),
      open && h(Modal, { label: form.title, close: () => setOpen(false) }, h(Form, form)),
    ]
  );
}

/**
 * `act` receives the fields and returns a message. With `confirm`, the user must type that name; with `confirmIf`,
 * only while the checkbox of that name is checked.
 */
function Form(given) {
  // The row behind the dialog may become another one with the next poll.
  const { title, verb, confirm, confirmIf, act, children } = useRef(given).current;
  const [state, setState] = useState({});
  const [typed, setTyped] = useState("");
  const [needed, setNeeded] = useState(!confirmIf);
  const { tell } = useContext(Session);
  const own = useRef();
  const close = () => own.current?.closest("dialog").close();
  const asks = confirm != null && needed;

  function changed({ target }) {
    if (target.name === confirmIf) {
      setNeeded(target.checked);
      setTyped("");
    }
  }

  async function submit(fields) {
    setState({ busy: true });
    try {
      tell(await act({ ...fields, ...(asks && { confirm }) }));
      close();
    } catch (error) {
      setState({ error });
    }
  }

  return h(
    "form",
    { ref: own, onSubmit: submits(submit), onChange: changed },
    h("h2", null, title),
    children,
    asks &&
      h(Field, {
        label: ["To confirm, type ", h("code", null, confirm)],
        name: "confirm",
        onInput: (event) => setTyped(event.target.value),
      }),
    state.error && h(Notice, { tone: "bad" }, state.error.message),
    h(
      "footer",
      null,
      h("button", { onClick: close }, "Cancel"),
      h(
        "button.primary",
        { class: asks && "danger", disabled: state.busy || (asks && typed !== visible(confirm)) },
        state.busy ? "Working…" : verb,
      ),
    ),
  );
}

/** Reads lines of NAME=VALUE. */
export function pairs(text) {
  const found = new Map();
  for (const line of text.split(/\r?\n/).filter((one) => one.trim())) {
    const [, name, value] = /^\s*([^=]+?)\s*=(.*)$/s.exec(line) ?? [];
    if (!name || found.has(name)) {
      throw new Error(name ? `“${name}” is given twice` : `“${line}” is not NAME=VALUE`);
    }
    found.set(name, value);
  }
  return Object.fromEntries(found);
}

/** Reads a whole number, also as the console prints it: 1,500. Returns null for an empty field. */
export function optionalNumber(text) {
  const typed = String(text).trim();
  if (!/^(\d{0,9}|[1-9]\d{0,2}(,\d{3}){1,2})$/.test(typed)) {
    throw new Error(`“${typed}” is no whole number, such as 12 or 1,500`);
  }
  return typed === "" ? null : Number(typed.replaceAll(",", ""));
}
