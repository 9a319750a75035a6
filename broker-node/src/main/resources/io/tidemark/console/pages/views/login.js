// The login form, for a password or an OAuth token.
import { useState } from "preact/hooks";
import { send, setToken } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Choice, Field, Notice, submits } from "../parts/frame.js";

function Fields({ method }) {
  if (method === "token") {
    return h(Field, { label: "OAuth token", name: "token", tag: "textarea", rows: 5, required: true });
  }
  return [
    h(Field, { label: "User", name: "user", autocomplete: "username", required: true, autofocus: true }),
    h(Field, {
      label: "Password",
      name: "password",
      type: "password",
      autocomplete: "current-password",
      required: true,
    }),
  ];
}

export function Login({ methods, obstacle }) {
  const [method, choose] = useState(methods[0]);
  const [{ busy, error }, setState] = useState({});

  async function logIn(credential) {
    setState({ busy: true });
    try {
      setToken((await (await send(["login"], {}, "POST", credential)).json()).token);
      setState({});
    } catch (failure) {
      setState({ error: failure });
    }
  }

  return h(
    "main.login",
    null,
    h(
      "form.card",
      { onSubmit: submits(logIn) },
      h("h1.brand", null, h("img", { src: "mark.svg", alt: "" }), "tidemark"),
      h("p.muted", null, "Log in as your Kafka clients do. The same ACLs apply here."),
      obstacle
        ? h(Notice, null, obstacle)
        : [
            methods.length > 1 &&
              h(Choice, { label: "Kind of login", options: methods.map((one) => [one]), value: method, choose }),
            h(Fields, { method }),
            error && h(Notice, { tone: "bad" }, error.message),
            h("button.primary", { disabled: busy }, "Log in"),
          ],
    ),
  );
}
