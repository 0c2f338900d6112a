# Opens one pull request per month for the libraries and Maven's plugins, and one for the actions.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    groups:
      # A major version may need changes to the code or a newer JDK, so it gets its own pull request.
      maven:
        patterns: ["*"]
        update-types: [minor, patch]
      maven-security:
        applies-to: security-updates
        patterns: ["*"]
    ignore:
      # Later versions do not run on JDK 17.
      - dependency-name: com.google.errorprone:error_prone_core
        versions: ["[2.43.0,)"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
