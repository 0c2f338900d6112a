---
# The include of verify.yml loads no handlers. A second "Restart the unit" would have its own throttle, and would replace yours.
[]
