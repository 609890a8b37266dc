// ESLint's rules for the console. lint_console.sh applies them.
import js from "@eslint/js";
import globals from "globals";

const markupSinks = "/^(innerHTML|outerHTML|insertAdjacentHTML|dangerouslySetInnerHTML|srcdoc)$/";
const message = "Users' text must only become text nodes.";

export default [
  { ignores: ["console/vendor/"] },
  js.configs.recommended,
  { files: ["members/*.mjs"], languageOptions: { globals: globals.node } },
  {
    files: ["console/**/*.js"],
    languageOptions: { ecmaVersion: 2022, globals: globals.browser },
    rules: {
      eqeqeq: ["error", "always", { null: "ignore" }],
      "max-len": ["error", { code: 120 }],
      "no-console": "error",
      "no-eval": "error",
      "no-implied-eval": "error",
      "no-restricted-syntax": [
        "error",
        { selector: `Identifier[name=${markupSinks}]`, message },
        { selector: "TemplateElement[value.raw=/innerHTML|srcdoc/i]", message },
      ],
      "no-shadow": "error",
      "no-var": "error",
      "prefer-const": "error",
    },
  },
];
