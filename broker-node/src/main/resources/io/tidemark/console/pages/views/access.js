// The page of ACLs, SCRAM users and quotas, and the check of one right.
import { useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import {
  Badge,
  Card,
  Command,
  Empty,
  Field,
  Filter,
  Notice,
  Select,
  Tabs,
  Title,
  loaded,
  submits,
} from "../parts/frame.js";
import { go, link, route } from "../parts/route.js";
import { Table, paging } from "../parts/table.js";
import { number, plain, rate } from "../parts/words.js";
import {
  AddAcl,
  AddUser,
  ChangeUser,
  OPERATIONS,
  RESOURCES,
  RemoveAcl,
  RemoveQuota,
  SetQuota,
  principalOf,
  resource,
} from "./grants.js";

/** `add` and `change` are the actions of a list and of its rows, for a user with the rights that `may` accepts. */
const LISTS = [
  {
    label: "ACLs",
    path: ["access"],
    commands: ["kafka acls --list"],
    may: (rights) => rights.mayChange && rights.enforced,
    add: AddAcl,
    change: RemoveAcl,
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
    commands: ["cluster user list"],
    may: (rights) => rights.mayChange,
    add: AddUser,
    change: ChangeUser,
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
    commands: ["users", "clients", "users --entity-type clients", "ips"].map(
      (types) => `kafka configs --describe --entity-type ${types}`,
    ),
    may: (rights) => rights.mayChangeQuotas,
    add: SetQuota,
    change: RemoveQuota,
    empty: () => h(Empty, { title: "No quotas" }),
    columns: [
      ["For", (quota) => quota.entity, "name"],
      ["Quota", (quota) => quota.name, "long"],
      ["Limit", ({ name, value }) => (name.endsWith("byte_rate") ? rate(value) : number(value)), "number"],
    ],
  },
];

const TABS = [...LISTS.map((list) => [list.label, list.path]), ["Check", ["access", "check"]]];
const tabs = (chosen) => h(Tabs, { label: "Kinds of access", tabs: TABS, chosen });

const Decision = ({ asked }) =>
  loaded(
    useApi(["access", "decision"], { ...asked, principal: principalOf(asked.principal) }),
    ({ allowed, reason, rule, host }) => [
      h(
        Notice,
        { tone: allowed ? "good" : "bad" },
        h("strong", null, `${allowed ? "Allowed" : "Denied"} from ${host}. `),
        reason,
      ),
      rule && h(Table, { page: [rule], columns: LISTS[0].columns }),
    ],
  );

function Check() {
  const asked = route().query;
  const field = (label, name, more) => h(Field, { label, name, defaultValue: asked[name], ...more });
  return [
    h(Title, { name: "Access" }),
    tabs("check"),
    h(
      Card,
      { key: JSON.stringify(asked) },
      h(
        "form.search.question",
        { onSubmit: submits((fields) => go(route().path, fields)) },
        field("User", "principal", { required: true }),
        h(Select, { label: "Operation", name: "operation", options: OPERATIONS, chosen: asked.operation }),
        h(Select, { label: "Resource", name: "resourceType", options: RESOURCES, chosen: asked.resourceType }),
        field("Name", "resource"),
        field("From host", "host", { placeholder: "this browser's" }),
        h("button.primary", null, "Check"),
      ),
      asked.principal
        ? h(Decision, { asked })
        : h(Empty, { title: "May this user read this topic?" }, "The answer names the rule that decides."),
    ),
  ];
}

function List({ label, path, commands, empty, columns, may, add, change }) {
  const { data: rights = {} } = useApi(["access"], { limit: 0 }, () => null);
  const actions = may(rights) ? [["", (row) => h(change, { row, ...rights }), "actions"]] : [];
  return [
    h(Title, { name: "Access" }, h(Filter, { label: "Filter" }), may(rights) && h(add)),
    tabs(label.toLowerCase()),
    h(
      Card,
      null,
      loaded(useApi(path, paging()), (data) =>
        h(Table, { page: data.acls ?? data, columns: [...columns, ...actions], empty: empty(data) }),
      ),
    ),
    h("p.muted", null, "Principals in the brokers' super.users may do everything, without an ACL."),
    commands.map((text) => h(Command, { text })),
  ];
}

export const Access = ({ name }) =>
  name === "check" ? h(Check) : h(List, LISTS.find((list) => list.path[1] === name) ?? LISTS[0]);
