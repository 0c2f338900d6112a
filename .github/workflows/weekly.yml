# Runs all tests every Monday. GitHub disables a workflow that has a schedule after 60 days without activity in the repository.
# The schedule has its own file, so that pushes and pull requests are still tested then.
name: Weekly

on:
  schedule:
    - cron: "23 2 * * 1"

permissions:
  contents: read

jobs:
  tests:
    # A called workflow sees its caller's event, and test.yml selects tests/run --all for a schedule.
    uses: ./.github/workflows/test.yml
