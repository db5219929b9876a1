// Bundles the console into the directory that is its argument. scripts/build-console runs it.
import fs from "node:fs";
import path from "node:path";
import esbuild from "esbuild";

const out = process.argv[2];
const common = {
  bundle: true,
  minify: true,
  metafile: true,
  write: false,
  outdir: out,
  legalComments: "none", // they are in the file of licences
  logLevel: "warning",
  preserveSymlinks: true,
  target: ["chrome111", "firefox115", "safari16.4"],
};

/** The source files of which something is left in the output. */
function bundled(result) {
  return Object.values(result.metafile.outputs)
    .flatMap((output) => Object.entries(output.inputs))
    .filter(([, input]) => input.bytesInOutput > 0)
    .map(([file]) => file);
}

function licences(files) {
  const folders = new Set(files.map((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0]));
  folders.delete(undefined);
  const libraries = [...folders].sort().map((folder) => {
    const { name, version, license } = JSON.parse(fs.readFileSync(`${folder}/package.json`, "utf8"));
    const file = fs.readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
    if (!file) throw new Error(`${name} brings no licence text`);
    return `${name} ${version} (${license})\n\n${fs.readFileSync(`${folder}/${file}`, "utf8").trim()}`;
  });
  return `${libraries.join(`\n\n${"-".repeat(80)}\n`)}\n`;
}

const script = await esbuild.build({
  ...common,
  entryPoints: ["src/index.tsx"],
  define: { "process.env.NODE_ENV": '"production"' },
  loader: { ".css": "empty" },
});

// esbuild would keep the style sheets of all PatternFly's components. Only those in use are taken.
const componentSheets = bundled(script)
  .filter((file) => file.includes("@patternfly/react-styles/css/"))
  .map((file) => file.replace(/\.m?js$/, ".css"));
const ownSheets = Object.keys(script.metafile.inputs).filter((file) => /^src\/.*\.css$/.test(file));
const sheets = [
  "node_modules/@patternfly/react-core/dist/styles/base.css",
  "node_modules/uplot/dist/uPlot.min.css",
  ...new Set(componentSheets),
  ...ownSheets,
];
// Icons are inline SVG, the fonts are Cockpit's own (see console.css), and no theme with images is used.
const withoutAssets = {
  name: "without-assets",
  setup(build) {
    build.onLoad({ filter: /styles\/base\.css$/ }, (file) => ({
      contents: fs.readFileSync(file.path, "utf8")
        .replace(/@font-face\s*{[^}]*}/g, "")
        .replace(/url\("\.\/assets\/images\/[^)]*\)/g, "none"),
      loader: "css",
    }));
  },
};
const style = await esbuild.build({
  ...common,
  stdin: { contents: sheets.map((file) => `@import "./${file}";`).join("\n"), loader: "css", resolveDir: "." },
  external: ["../../static/*"],
  plugins: [withoutAssets],
});

const files = {
  "index.js": script.outputFiles.find((file) => file.path.endsWith(".js")).contents,
  "index.css": style.outputFiles[0].contents,
  "index.html": fs.readFileSync("src/index.html"),
  "manifest.json": fs.readFileSync("src/manifest.json"),
  "LICENSES.txt": licences([...bundled(script), ...bundled(style)]),
};
// File by file and by renaming: a running Cockpit may be serving this directory.
fs.mkdirSync(out, { recursive: true });
for (const [name, contents] of Object.entries(files)) {
  const file = path.join(out, name);
  fs.writeFileSync(`${file}.${process.pid}`, contents);
  fs.renameSync(`${file}.${process.pid}`, file);
}
