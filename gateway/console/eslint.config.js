import js from "@eslint/js";

const MARKUP = /^(innerHTML|outerHTML|insertAdjacentHTML|dangerouslySetInnerHTML)$/;

export default [
  js.configs.recommended,
  {
    rules: {
      // The type checker knows which globals a browser has.
      "no-undef": "off",
      eqeqeq: "error",
      "no-var": "error",
      "prefer-const": "error",
      "no-restricted-syntax": [
        "error",
        { selector: `Identifier[name=${MARKUP}]`, message: "Text of users must not become markup." },
        { selector: "TemplateElement[value.raw=/innerHTML/i]", message: "Text of users must not become markup." },
      ],
    },
  },
];
