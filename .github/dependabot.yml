# Minor and patch updates come together, because each pull request runs all of CI.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      java: {update-types: [minor, patch]}
  - package-ecosystem: pip
    directories: [/e2e, /gateway/clients/python, /gateway/package/python]
    schedule: {interval: weekly}
    groups:
      python: {update-types: [minor, patch]}
  - package-ecosystem: npm
    directory: /gateway/console
    schedule: {interval: monthly}
    groups:
      console: {update-types: [minor, patch]}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
