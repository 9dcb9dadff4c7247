// usage: node browser.mjs URL TOKEN DIRECTORY
// Goes through the console in headless Chromium, and writes screenshots to the directory. The token
// is an admin's, and the cluster holds the repositories of e2e/gateway_clients_test.go.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import axe from "axe-core";
import { chromium } from "playwright-core";

const [url, token, directory] = process.argv.slice(2);
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? execFileSync("sh", ["-c", "command -v chromium"]).toString().trim(),
  args: ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update"],
});
const page = await browser.newPage({ viewport: { width: 1400, height: 800 } });
page.setDefaultTimeout(60_000);
const errors = [];
page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
page.on("pageerror", (error) => errors.push(String(error)));
page.on("dialog", (dialog) => errors.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
page.on("request", (request) => request.url().startsWith(url) || errors.push(`request to ${request.url()}`));

const see = (text) => page.getByText(text).first().waitFor();
const follow = (name) => page.getByRole("link", { name, exact: true }).click();

async function inspect(name) {
  for (const theme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme: theme });
    await page.locator(`html[data-theme=${theme}]`).waitFor();
    await page.evaluate(axe.source);
    const { violations } = await page.evaluate(() => window.axe.run());
    const serious = violations.filter((v) => ["serious", "critical"].includes(v.impact));
    assert.deepEqual(serious.map((v) => `${name}, ${theme}: ${v.id}: ${v.nodes[0].html} ${v.nodes[0].failureSummary}`), []);
    await page.screenshot({ path: `${directory}/${name}-${theme}.png` });
  }
  assert.deepEqual(errors, []);
}

await page.goto(url);
await page.getByLabel("Token").waitFor();
await inspect("sign-in");
await page.getByLabel("Token").fill(token);
await page.keyboard.press("Enter");
await see("Revision");
await inspect("home");

// Search with the keyboard alone; the URL restores the state.
await page.getByRole("link", { name: "Cluster" }).focus();
await page.keyboard.press("/");
await page.locator("#search:focus").waitFor();
await page.keyboard.type("verify the signature of a webhook");
await page.waitForURL(/q=verify\+the\+signature\+of\+a\+webhook/);
await page.locator("[aria-busy=false] .code").waitFor();
await page.keyboard.press("ArrowDown");
await page.keyboard.press("ArrowDown");
await page.keyboard.press("Enter");
await page.reload();
await page.locator("li:nth-child(2) > a[aria-current]").waitFor();
await page.locator(".code").waitFor();
await inspect("search");
await follow("Neighborhood");
await see(/symbols drawn/);

await page.getByLabel("Symbol", { exact: true }).fill("Client.Query");
await page.keyboard.press("Enter");
await see("Outgoing CALLS");
await see("func (c *Client) Query(");
await see(/symbols drawn/);
await inspect("explore");
await page.goto(`${url}/ui/explore?symbol=gateway.readBody&view=impact`);
await see("Distance 2");
await see(/symbols drawn/);
await inspect("impact");

await follow("Query");
await page.getByRole("textbox", { name: "Cypher query" }).fill(
  "MATCH p = (:Function {repo: 'codegraph'})-[:CALLS]->(f:Function {repo: 'codegraph', name: 'invalid'})\nRETURN p, f.path LIMIT 25",
);
await page.keyboard.press("Control+Enter");
await see(/complete \d+ rows/);
await inspect("query-table");
await follow("Graph");
await see(/symbols drawn/);
await inspect("query-graph");
await follow("Plan");
await see(/expand/);
await inspect("query-plan");

await follow("Cluster");
await page.locator(".replica.leader").first().waitFor();
await see("replication factor");
await see("No schedule");
await inspect("cluster");

// Markup in a doc comment, a file name and a result stays text.
for (const path of ["search?q=Marked&repo=shop", "explore?symbol=shop.Marked", "query?q=MATCH (f {name: 'Marked'}) RETURN f, f.doc, f.path"]) {
  await page.goto(`${url}/ui/${path}`);
  await see("<script>alert(1)</script>");
  await see("<img src=x onerror=alert(2)>.go");
  assert.equal(await page.locator("main img, main script").count(), 0);
}
await inspect("markup");

// A page stays responsive because it draws and lists only part of a large neighborhood.
await page.goto(`${url}/ui/explore?symbol=hub.Hub`);
await see("Incoming CALLS (5,000)");
await see(/\d+ of 5,00\d symbols drawn/);
assert.ok((await page.locator("main *").count()) < 1000);
await page.getByRole("button", { name: "Show more (4,950 left)" }).click();
await see("Show more (4,900 left)");
await inspect("hub");

// These requests fail on purpose, which the browser logs.
const expectFailure = async (path, text) => {
  await page.goto(`${url}/ui/${path}`);
  await page.getByRole("alert").getByText(text).first().waitFor();
  assert.match(errors.splice(0).join(), /^Failed to load resource[^,]*$/);
};
await expectFailure("query?q=CREATE (:Linked)", "read-only");
await expectFailure("query?q=MATCH (n RETURN n", "^");
await inspect("error");
await browser.close();
