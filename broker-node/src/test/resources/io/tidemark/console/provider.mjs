// An OpenID Connect provider on loopback for SingleSignOnTest. Any name logs in, with any password.
// usage: node provider.mjs MODULE PORT PRIVATE_KEYS_FILE REDIRECT...
import { readFileSync } from "node:fs";

const [module, port, keys, ...redirect_uris] = process.argv.slice(2);
const { default: Provider } = await import(module);

/** Changes the tokens of the users with these names. */
const FLAWS = {
  expired: ({ iat }) => ({ iat: iat - 900, exp: iat - 600 }),
  "just-expired": ({ iat }) => ({ iat: iat - 900, exp: iat - 1 }),
  foreign: () => ({ aud: "billing" }),
};

new Provider(`http://127.0.0.1:${port}`, {
  clients: [
    { client_id: "public", token_endpoint_auth_method: "none", redirect_uris },
    { client_id: "confidential", client_secret: "s3cret+/:%", redirect_uris },
  ],
  jwks: JSON.parse(readFileSync(keys)),
  pkce: { required: () => true },
  features: {
    resourceIndicators: {
      defaultResource: () => "urn:tidemark",
      useGrantedResource: () => true,
      getResourceServerInfo: () => ({ scope: "kafka", audience: "tidemark", accessTokenFormat: "jwt" }),
    },
  },
  formats: {
    customizers: { jwt: (context, token, { payload }) => Object.assign(payload, FLAWS[payload.sub]?.(payload)) },
  },
})
  .on("server_error", (context, error) => console.error(error))
  .listen(port, "127.0.0.1", () => console.log("listening"));
