// The dialogs that add and remove ACLs, users and quotas.
import { told } from "../parts/api.js";
import { Action } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Field, Notice, Select } from "../parts/frame.js";
import { route } from "../parts/route.js";
import { plain } from "../parts/words.js";

export const OPERATIONS =
  "READ WRITE DESCRIBE CREATE DELETE ALTER DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE CLUSTER_ACTION".split(" ");
export const RESOURCES = ["TOPIC", "GROUP", "TRANSACTIONAL_ID", "CLUSTER"];
const QUOTAS = [
  "producer_byte_rate",
  "consumer_byte_rate",
  "request_percentage",
  "controller_mutation_rate",
  "connection_creation_rate",
];
const ENTITIES = [
  ["user", "User"],
  ["client-id", "Client id"],
  ["ip", "IP address"],
];
const REMOVE = { label: "Remove", kind: "quiet", verb: "Remove" };

/** A name is that of a user unless it begins with a type, as in Group:ops. */
export const principalOf = (name) => (/^[A-Z]\w*:/.test(name.trim()) ? "" : "User:") + name.trim();

export const resource = ({ resourceType, patternType, name }) =>
  resourceType === "CLUSTER"
    ? "cluster"
    : [`${plain(resourceType)} `, h("code", null, name), patternType === "PREFIXED" && h("small", null, " prefix")];

export function AddAcl() {
  function act(fields) {
    const name = fields.resourceType === "CLUSTER" ? "kafka-cluster" : fields.name.trim();
    const [, prefix] = /^(.+)\*$/.exec(name) ?? [];
    return told("POST", ["access"], {
      ...fields,
      principal: principalOf(fields.principal),
      name: prefix ?? name,
      patternType: prefix ? "PREFIXED" : "LITERAL",
      host: fields.host.trim() || "*",
    });
  }
  return h(
    Action,
    { label: "Add ACL", kind: "primary", title: "Add an ACL", verb: "Add", act },
    h(
      "div.fields",
      null,
      h(Field, {
        label: "User",
        name: "principal",
        required: true,
        placeholder: "alice, or * for all",
        defaultValue: /^User:(.+) $/.exec(route().query.q)?.[1],
      }),
      h(Field, { label: "From host", name: "host", placeholder: "any IP address" }),
      h(Select, { label: "Permission", name: "permission", options: ["ALLOW", "DENY"] }),
      h(Select, { label: "Operation", name: "operation", options: [...OPERATIONS, "ALL"] }),
      h(Select, { label: "Resource", name: "resourceType", options: RESOURCES }),
      h(Field, { label: "Name", name: "name", placeholder: "orders or shop-*" }),
    ),
    h(
      "small",
      null,
      "A consumer needs read on its topics and on its group. The name * means all. The first ACL of an open resource closes it to other users.",
    ),
  );
}

export const RemoveAcl = ({ row }) =>
  h(
    Action,
    { ...REMOVE, title: "Remove this ACL", act: () => told("DELETE", ["access"], row) },
    h(
      "p",
      null,
      `${row.principal}: ${plain(row.permission)} ${plain(row.operation)} on the `,
      resource(row),
      row.host !== "*" && ` from ${row.host}`,
    ),
  );

const password = () =>
  h(Field, {
    label: "Password",
    name: "password",
    type: "password",
    autocomplete: "new-password",
    required: true,
    hint: "For SCRAM-SHA-256 and SCRAM-SHA-512. It cannot be shown again.",
  });

export const AddUser = () =>
  h(
    Action,
    {
      label: "Add user",
      kind: "primary",
      title: "Add a user",
      verb: "Add",
      act: (fields) => told("POST", ["access", "users"], { ...fields, name: fields.name.trim() }),
    },
    h(Field, { label: "Name", name: "name", required: true }),
    password(),
  );

export const ChangeUser = ({ row: { name }, enforced }) => [
  h(
    Action,
    {
      label: "Set password",
      kind: "quiet",
      title: `Replace the password of ${name}`,
      verb: "Replace",
      confirm: name,
      act: (fields) => told("POST", ["access", "users"], { ...fields, name }),
    },
    password(),
    name === "admin" && h(Notice, null, "If your commands log in as admin, then run: tidemark cluster user add admin"),
  ),
  h(
    Action,
    {
      ...REMOVE,
      title: `Remove the user ${name}`,
      confirm: name,
      act: ({ acls, confirm }) => told("DELETE", ["access", "users"], { name, acls: Boolean(acls), confirm }),
    },
    h("p", null, "The user can no longer log in. Its open connections keep the rights that ACLs give them."),
    enforced &&
      h(
        "label.check",
        null,
        h("input", { type: "checkbox", name: "acls", defaultChecked: true }),
        "Remove its ACLs too",
      ),
  ),
];

export function SetQuota() {
  function act({ name, value, ...entity }) {
    const given = Object.entries(entity)
      .map(([type, text]) => [type, text.trim()])
      .filter(([, text]) => text);
    const parts = Object.fromEntries(given.map(([type, text]) => [type, text === "*" ? null : text]));
    return told("POST", ["access", "quotas"], { parts, name, value });
  }
  return h(
    Action,
    { label: "Set quota", kind: "primary", title: "Set a quota", verb: "Set", act },
    h(Select, { label: "Quota", name: "name", options: QUOTAS, words: String }),
    h(
      "div.fields",
      null,
      ENTITIES.map(([name, label]) => h(Field, { label, name })),
      h(Field, { label: "Limit at each broker", name: "value", placeholder: "1000000, or 50M", required: true }),
    ),
    h(
      "small",
      null,
      "Name a user, a client id or both; for connections, an address. * sets the default for each. Rates are per second.",
    ),
  );
}

export const RemoveQuota = ({ row: { entity, parts, name } }) =>
  h(
    Action,
    { ...REMOVE, title: "Remove this quota", act: () => told("POST", ["access", "quotas"], { parts, name }) },
    h("p", null, `${name} for ${entity}`),
  );
