# Proposes updates of libraries, base images and actions.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # One proposal, because libraries that depend on each other must agree on their versions.
      libraries:
        update-types: [minor, patch]
  - package-ecosystem: npm
    directory: /.ci/eslint
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directory: /docker
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
