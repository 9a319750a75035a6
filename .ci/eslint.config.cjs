// ESLint's recommended rules for the console's pages. .ci/lint installs the packages, and names them in NODE_PATH.
module.exports = [
  require("@eslint/js").configs.recommended,
  { languageOptions: { globals: { ...require("globals").browser, uPlot: "readonly" } } },
];
