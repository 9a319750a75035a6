// Serializes one order in each format with Confluent's serializers, against the registry whose address is the argument.
// Prints the records in Base64, and the registry's answers for their schemas.
const confluent = require("@confluentinc/schemaregistry");
const { create, createFileRegistry, createMutableRegistry, fromJson } = require("@bufbuild/protobuf");
const { FileDescriptorProtoSchema, file_google_protobuf_timestamp } = require("@bufbuild/protobuf/wkt");

const url = process.argv[2];
const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
const recorded = { answers: {}, records: {} };

async function remember(path) {
  const { schema, schemaType, references } = await (await fetch(url + path)).json();
  recorded.answers[path] = { schema, schemaType, references };
  for (const { subject, version } of references ?? []) {
    await remember(`/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`);
  }
}

async function write(format, Serializer, settings, value) {
  const serializer = new Serializer(client, confluent.SerdeType.VALUE, { subjectNameStrategyType: "TOPIC", ...settings });
  const bytes = await serializer.serialize(format, value);
  recorded.records[format] = bytes.toString("base64");
  await remember(`/schemas/ids/${bytes.readInt32BE(1)}`);
}

async function avro() {
  const record = (name, types) =>
    JSON.stringify({ type: "record", name, fields: Object.entries(types).map(([name, type]) => ({ name, type })) });
  await client.register("customer", { schema: record("shop.Customer", { name: "string" }) });
  await client.register("Avro-value", {
    schema: record("shop.Order", {
      id: "long",
      customer: "shop.Customer",
      at: { type: "long", logicalType: "timestamp-millis" },
      counts: { type: "array", items: "int" },
    }),
    references: [{ name: "shop.Customer", subject: "customer", version: 1 }],
  });
  const order = { id: 4711, customer: { name: "Änne" }, at: 1700000000000, counts: [1, -2] };
  await write("Avro", confluent.AvroSerializer, { useLatestVersion: true }, order);
}

// The order is a nested message, so its path in the file has two steps.
async function protobuf() {
  const [INT64, STRING, MESSAGE, SINT32, REPEATED] = [3, 9, 11, 17, 3];
  const message = (name, ...fields) => ({ name, field: fields.map((one, i) => ({ number: i + 1, label: 1, ...one })) });
  const order = message(
    "Order",
    { name: "id", type: INT64 },
    { name: "customer", type: MESSAGE, typeName: ".shop.Customer" },
    { name: "at", type: MESSAGE, typeName: ".google.protobuf.Timestamp" },
    { name: "counts", type: SINT32, label: REPEATED },
  );
  const file = create(FileDescriptorProtoSchema, {
    name: "order.proto",
    package: "shop",
    syntax: "proto3",
    dependency: ["google/protobuf/timestamp.proto"],
    messageType: [message("Customer", { name: "name", type: STRING }), { name: "Event", nestedType: [order] }],
  });
  const registry = createMutableRegistry(createFileRegistry(file, () => file_google_protobuf_timestamp));
  const value = fromJson(registry.getMessage("shop.Event.Order"), ORDER);
  await write("Protobuf", confluent.ProtobufSerializer, { autoRegisterSchemas: true, registry }, value);
}

const ORDER = { id: 4711, customer: { name: "Änne" }, at: "2023-11-14T22:13:20Z", counts: [1, -2] };

avro()
  .then(protobuf)
  .then(() => write("JSON", confluent.JsonSerializer, { autoRegisterSchemas: true }, ORDER))
  .then(() => console.log(JSON.stringify({ ...recorded, json: JSON.stringify(ORDER) }, null, 2)));
