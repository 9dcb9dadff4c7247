// usage: node mcp.mjs URL TOKEN CGCTL [ARGUMENT...]
// Lists and calls every tool with the official client, over HTTP and over stdio. The token has the
// writer role, and the cluster holds the repositories of e2e/gateway_clients_test.go.
import assert from "node:assert/strict";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";

const [url, token, command, ...args] = process.argv.slice(2);
const calls = {
  explore: [{ query: "put an item on the shelf", repo: "shop" }, /Store\.Put shop\.go:\d+[^]*\|func \(s \*Store\) Put[^]*callers \(2\)[^]*callees \(1\)[^]*tests \(1\)/],
  search: [{ query: "Checkout", repo: "shop" }, /function shop\.Checkout shop\.go:\d+/],
  relations: [{ symbol: "Checkout", kind: "callees", repo: "shop" }, /Store\.Put shop\.go:\d+, at line \d+/],
  impact: [{ symbol: "Store.Put", repo: "shop" }, /distance 1:\n.*Checkout[^]*tests \(1\):\n.*TestPut/],
  find_path: [{ from: "shop.Checkout", to: "shop.audit" }, /Checkout[^]*Put[^]*audit/],
  cypher: [{ query: "UNWIND [1, 2, 3] AS n RETURN n LIMIT $k", parameters: { k: 2 } }, /^n\n1\n2\n\(2 rows\)/],
  overview: [{}, /shop@/],
};

for (const transport of [
  new StreamableHTTPClientTransport(new URL(url), { requestInit: { headers: { Authorization: `Bearer ${token}` } } }),
  new StdioClientTransport({ command, args, env: { CGCTL_CONFIG: "/dev/null.none" } }),
]) {
  const client = new Client({ name: "test", version: "1" });
  await client.connect(transport);
  const call = async (name, input, fails = false) => {
    const result = await client.callTool({ name, arguments: input });
    const { text } = result.content[0];
    assert.equal(Boolean(result.isError), fails, text);
    assert.ok(Buffer.byteLength(text) <= 8000);
    return text;
  };

  const { tools } = await client.listTools();
  assert.deepEqual(tools.map((t) => t.name).sort(), Object.keys(calls).sort());
  for (const tool of tools) {
    assert.equal(tool.annotations.readOnlyHint, true);
    const [input, want] = calls[tool.name];
    const text = await call(tool.name, input);
    assert.match(text, want);
    assert.match(text, /^-- (in)?complete/m);
  }

  for (const query of ["CREATE (:Written)", "MATCH (f:Function) SET f.seen = true", "KILL QUERY 'x'"]) {
    assert.match(await call("cypher", { query }, true), /read-only/);
  }
  assert.match(await call("cypher", { query: "MATCH (n:Written) RETURN count(n) AS n" }), /^n\n0\n/);

  const callers = new Set();
  let cursor;
  do {
    const text = await call("relations", { symbol: "hub.Hub", cursor });
    for (const [name] of text.matchAll(/Caller\d+/g)) callers.add(name);
    cursor = text.match(/with cursor "(.*)"/)?.[1];
  } while (cursor);
  assert.equal(callers.size, 5000);
  await client.close();
}
