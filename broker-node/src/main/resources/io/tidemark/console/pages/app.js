// The frame of the console: the session, the navigation, and the view of each address.
import { render } from "preact";
import { useEffect, useErrorBoundary, useRef, useState } from "preact/hooks";
import { send, setToken, useApi } from "./parts/api.js";
import { Session } from "./parts/dialog.js";
import { h, visible } from "./parts/dom.js";
import { Badge, Empty, Failed, Notice, Tabs, later, loaded } from "./parts/frame.js";
import { useRoute } from "./parts/route.js";
import { ZONE, count } from "./parts/words.js";
import { Broker, Brokers } from "./views/brokers.js";
import { Find } from "./views/find.js";
import { Group } from "./views/group.js";
import { Groups } from "./views/groups.js";
import { Latency } from "./views/latency.js";
import { Login } from "./views/login.js";
import { Losses } from "./views/losses.js";
import { Overview } from "./views/overview.js";
import { Topic } from "./views/topic.js";
import { Topics } from "./views/topics.js";

const MESSAGE_MS = 6000;
const THEME = "tidemark-theme";

const Access = later(() => import("./views/access.js"), "Access");
const HistoryPage = later(() => import("./views/history.js"), "HistoryPage");

/** Each section has a list view, and may have a view of one item. */
const SECTIONS = [
  ["Overview", Overview, Losses],
  ["Topics", Topics, Topic],
  ["Groups", Groups, Group],
  ["Brokers", Brokers, Broker],
  ["Latency", Latency],
  ["History", HistoryPage],
  ["Access", Access, Access],
];

function View({ path: [section, name, ...rest] }) {
  const [error, retry] = useErrorBoundary((failure) => console.error(failure));
  const [title = "Not found", all, one] =
    SECTIONS.find(([label]) => label.toLowerCase() === (section || "overview")) ?? [];
  const view = name == null ? all : one;
  useEffect(() => {
    document.title = visible([name, title, "Tidemark"].filter(Boolean).join(" · "));
    scrollTo(0, 0);
  }, []);
  if (error) {
    return h(Failed, { error, retry });
  }
  return view ? h(view, { name, rest }) : h(Empty, { title: "The console has no such page" });
}

/** Warns that pages are incomplete, or out of date. The overview lists the missing controller among its problems. */
function Doubt({ shown }) {
  const { data } = useApi(["cluster", "status"], {}, () => 5000);
  return [
    shown && data?.doubt && h(Notice, { tone: "bad" }, data.doubt),
    data?.hiddenTopics > 0 &&
      h(
        Notice,
        { tone: "plain" },
        `You may not describe ${count(data.hiddenTopics, "topic")}. Lists and totals leave them out.`,
      ),
  ];
}

function switchTheme() {
  const root = document.documentElement;
  const dark = root.style.colorScheme
    ? root.style.colorScheme === "dark"
    : matchMedia("(prefers-color-scheme: dark)").matches;
  localStorage.setItem(THEME, (root.style.colorScheme = dark ? "light" : "dark"));
}

function Frame({ welcome, path }) {
  const [message, setMessage] = useState();
  const timer = useRef();
  // An effect would cancel the earlier timer only after the next paint, and until then it could erase the new message.
  function tell(text) {
    clearTimeout(timer.current);
    timer.current = setTimeout(setMessage, MESSAGE_MS);
    setMessage(text);
  }
  const logOut = () => send(["login"], {}, "DELETE").finally(() => setToken(""));
  return h(
    Session.Provider,
    { value: { ...welcome, tell } },
    h(
      "header.top",
      null,
      h(
        "div",
        null,
        h("a.brand", { href: "#/" }, h("img", { src: "mark.svg", alt: "" }), h("span", null, "tidemark")),
        h(Tabs, {
          label: "Sections",
          tabs: SECTIONS.map(([label]) => [label, [label.toLowerCase()]]),
          chosen: path[0] || "overview",
        }),
        h(
          "div.tools",
          null,
          welcome.readOnly && h(Badge, { tone: "plain" }, "read only"),
          h(Find),
          h("button.quiet.theme", { onClick: switchTheme, "aria-label": "Light or dark", title: "Light or dark" }),
          welcome.user !== "User:ANONYMOUS" &&
            h("span.user", { title: welcome.user }, welcome.user.replace(/^User:/, "")),
          welcome.methods.length > 0 && h("button.quiet", { onClick: logOut }, "Log out"),
        ),
      ),
    ),
    h(
      "main",
      null,
      h(Doubt, { shown: !["", "overview"].includes(path[0]) }),
      h(View, { key: JSON.stringify(path.slice(0, 2)), path }),
    ),
    h("footer.bottom", null, `Cluster ${welcome.clusterId} · served by broker ${welcome.broker} · times in ${ZONE}`),
    h("div.message", { role: "status" }, message),
  );
}

function App() {
  const { path } = useRoute();
  const session = useApi(["login"], {}, () => null);
  useEffect(() => addEventListener("session-changed", session.retry), []);
  return loaded(session.data ? { data: session.data } : session, (welcome) =>
    welcome.user ? h(Frame, { welcome, path }) : h(Login, welcome),
  );
}

document.documentElement.style.colorScheme = localStorage.getItem(THEME) ?? "";
render(h(App), document.getElementById("console"));
