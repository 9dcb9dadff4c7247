// Bundles src into dist, compressed, with the licenses of the bundled packages.
// With --check, it fails if dist differs from what it would write.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { build } from "esbuild";

const result = await build({
  entryPoints: ["src/main.tsx", "src/style.css", "src/index.html", "src/icon.svg"],
  loader: { ".html": "copy", ".svg": "copy" },
  outdir: "dist",
  bundle: true,
  splitting: true,
  minify: true,
  format: "esm",
  target: "es2022",
  legalComments: "none",
  metafile: true,
  write: false,
});

/** @type {Map<string, Buffer>} */
const files = new Map(result.outputFiles.map((f) => [`${basename(f.path)}.gz`, Buffer.from(f.contents)]));
const packages = new Set(
  Object.keys(result.metafile.inputs).flatMap((path) => path.match(/^node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? []),
);
const licenses = [...packages].sort().map((dir) => {
  const { name, version } = JSON.parse(readFileSync(`${dir}/package.json`, "utf8"));
  return { name, version, text: readFileSync(`${dir}/LICENSE`, "utf8") };
});
files.set("licenses.json", Buffer.from(`${JSON.stringify(licenses, null, 1)}\n`));

if (process.argv.includes("--check")) {
  // Contents are compared, because the compressed bytes depend on the version of zlib.
  const stale = [...new Set([...files.keys(), ...readdirSync("dist")])].filter((name) => {
    try {
      const stored = readFileSync(`dist/${name}`);
      return !files.get(name)?.equals(name.endsWith(".gz") ? gunzipSync(stored) : stored);
    } catch {
      return true;
    }
  });
  if (stale.length > 0) {
    console.error(`gateway/console/dist is out of date (${stale.join(", ")}); run make console`);
    process.exit(1);
  }
} else {
  rmSync("dist", { recursive: true, force: true });
  mkdirSync("dist");
  for (const [name, data] of files) {
    writeFileSync(`dist/${name}`, name.endsWith(".gz") ? gzipSync(data, { level: 9 }) : data);
  }
}
