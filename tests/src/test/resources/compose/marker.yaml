# The health check that deploy.sh needs, as an addition to examples/compose/compose.yaml.
services:
  api:
    healthcheck:
      test: test ! -e /dev/shm/draining && wget -q -O /dev/null http://127.0.0.1/
