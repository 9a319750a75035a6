// The login form, for single sign-on, a password or an OAuth token.
import { useEffect, useState } from "preact/hooks";
import { get, send, setToken, whyLoggedOut } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Choice, Field, Notice, submits } from "../parts/frame.js";

const DEPARTURE = "tidemark-sign-on";
const redirect = location.origin + location.pathname;
const enter = async (path, credential) => setToken((await (await send(path, {}, "POST", credential)).json()).token);

/** Goes to the provider. This tab alone knows the state and the verifier, and remembers its view. */
async function depart() {
  const { url, ...secrets } = await get(["login", "sso"], { redirect });
  sessionStorage.setItem(DEPARTURE, JSON.stringify({ ...secrets, view: location.hash }));
  location.assign(url);
}

/** Takes the provider's answer out of the address. With another state, a link could log this tab in as its author. */
async function arrive(answer) {
  const { state, verifier, view } = JSON.parse(sessionStorage.getItem(DEPARTURE)) ?? {};
  sessionStorage.removeItem(DEPARTURE);
  history.replaceState(null, "", redirect);
  location.replace(view || "#/");
  if (answer.get("state") !== state) {
    throw new Error("this tab has not begun that login; try again");
  }
  if (answer.has("error")) {
    throw new Error(`the provider refuses the login: ${answer.get("error_description") ?? answer.get("error")}`);
  }
  await enter(["login", "sso"], { code: answer.get("code"), verifier, redirect });
}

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

  async function attempt(step) {
    setState({ busy: true });
    try {
      await step;
      setState({});
    } catch (failure) {
      setState({ error: failure });
    }
  }

  const sso = method === "sso";
  const logIn = (credential) => attempt(sso ? depart() : enter(["login"], credential));
  useEffect(() => {
    const answer = new URLSearchParams(location.search);
    if (answer.has("code") || answer.has("error")) {
      attempt(arrive(answer));
    }
  }, []);
  return h(
    "main.login",
    null,
    h(
      "form.card",
      { onSubmit: submits(logIn) },
      h("h1.brand", null, h("img", { src: "mark.svg", alt: "" }), "tidemark"),
      h("p.muted", null, "Log in as your Kafka clients do. The same ACLs apply here."),
      whyLoggedOut() && h(Notice, null, whyLoggedOut()),
      obstacle
        ? h(Notice, null, obstacle)
        : [
            methods.length > 1 &&
              h(Choice, {
                label: "Kind of login",
                options: methods.map((one) => [one, one.replace("sso", "single sign-on")]),
                value: method,
                choose,
              }),
            !sso && h(Fields, { method }),
            error && h(Notice, { tone: "bad" }, error.message),
            h("button.primary", { disabled: busy }, sso ? "Log in with single sign-on" : "Log in"),
          ],
    ),
  );
}
