// The page of ACLs, SCRAM users and quotas.
import { useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Command, Empty, Filter, Tabs, Title, loaded } from "../parts/frame.js";
import { link } from "../parts/route.js";
import { Table, paging } from "../parts/table.js";
import { number, plain, rate } from "../parts/words.js";

const resource = ({ resourceType, patternType, name }) =>
  resourceType === "CLUSTER"
    ? "cluster"
    : [`${plain(resourceType)} `, h("code", null, name), patternType === "PREFIXED" && h("small", null, "prefix")];

const LISTS = [
  {
    label: "ACLs",
    path: ["access"],
    command: "kafka acls --list",
    empty: ({ enforced }) =>
      enforced
        ? h(Empty, { title: "No ACLs" }, "“tidemark cluster user add” creates a user with its rights.")
        : h(
            Empty,
            { title: "Everybody may do everything" },
            "This cluster has no authorizer. “tidemark cluster secure” adds TLS, logins and ACLs.",
          ),
    columns: [
      ["Principal", (acl) => acl.principal, "name"],
      ["Permission", (acl) => h(Badge, { tone: acl.permission === "ALLOW" ? "good" : "bad" }, plain(acl.permission))],
      ["Operation", (acl) => plain(acl.operation)],
      ["From host", (acl) => (acl.host === "*" ? "any" : acl.host)],
      ["Resource", resource, "wide"],
    ],
  },
  {
    label: "Users",
    path: ["access", "users"],
    command: "cluster user list",
    empty: () =>
      h(Empty, { title: "No users with a password" }, "The cluster does not store users with certificates or tokens."),
    columns: [
      ["User", ({ name }) => h("a", { href: link(["access"], { q: `User:${name} ` }) }, name), "name"],
      ["Mechanisms", (user) => user.mechanisms.join(", "), "wide"],
    ],
  },
  {
    label: "Quotas",
    path: ["access", "quotas"],
    command: "kafka configs --describe --entity-type users",
    empty: () => h(Empty, { title: "No quotas" }),
    columns: [
      ["For", (quota) => quota.entity, "name"],
      ["Quota", (quota) => quota.name, "long"],
      ["Limit", ({ name, value }) => (name.endsWith("byte_rate") ? rate(value) : number(value)), "number"],
    ],
  },
];

export function Access({ name }) {
  const { label, path, command, empty, columns } = LISTS.find((list) => list.path[1] === name) ?? LISTS[0];
  return [
    h(Title, { name: "Access" }, h(Filter, { label: "Filter" })),
    h(Tabs, {
      label: "Kinds of access",
      tabs: LISTS.map((list) => [list.label, list.path]),
      chosen: label.toLowerCase(),
    }),
    h(
      Card,
      null,
      loaded(useApi(path, paging()), (data) => h(Table, { page: data.acls ?? data, columns, empty: empty(data) })),
    ),
    h("p.muted", null, "Principals in the brokers' super.users may do everything, without an ACL."),
    h(Command, { text: command }),
  ];
}
