// An OpenID provider for test_single_sign_on.py: node provider.mjs PORT. Each start has a new signing key.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import Provider from "oidc-provider";

const GROUPS = { ana: ["engineers"], bob: ["sales"], loader: ["engineers"] };
const RESOURCE = "urn:example:vecraft";

const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });
const server = createServer();
server.listen(Number(process.argv[2]), "127.0.0.1", () => {
  const issuer = `http://127.0.0.1:${server.address().port}`;
  const provider = new Provider(issuer, {
    jwks: { keys: [key] },
    cookies: { keys: [randomUUID()] },
    clients: [
      { client_id: "cli", token_endpoint_auth_method: "none", redirect_uris: [`${issuer}/done`] },
      { client_id: "loader", client_secret: "of-the-test", grant_types: ["client_credentials"], response_types: [] },
    ],
    extraTokenClaims: (_, token) => ({ groups: GROUPS[token.accountId ?? token.clientId] }),
    features: {
      clientCredentials: { enabled: true },
      resourceIndicators: {
        defaultResource: () => RESOURCE,
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({ scope: "search", audience: "vecraft", accessTokenFormat: "jwt" }),
      },
    },
  });
  server.on("request", provider.callback());
  console.log(`ready at ${issuer}`);
});
