# A service whose replicas join a target group and get a DNS name. The host must run:
#
#   etcd-presence --all --announce --dns svc.example.com --withdraw-on-stop-signal
#
# Start three replicas, and scale back to one:
#
#   docker compose up -d --scale api=3
#   docker compose up -d --scale api=1
#
# After a change to this file, docker compose up stops all replicas together. To replace them without a gap, run:
#
#   ./deploy.sh api
#
# If you start the service with -f or --env-file, first read docs/etcd-presence-reference.md#if-a-deployment-is-refused
#
# The instance's security group must allow the load balancer on Docker's random ports, 32768 to 60999.
services:
  api:
    image: nginx:stable-alpine
    # No host port is named, so Docker picks a free one for each replica.
    ports:
      - "80"
    labels:
      rollcall.80.announce: alb/us-east-1/api/multiple
    # A replica is announced only while this check succeeds. Its DNS name is api.svc.example.com.
    # deploy.sh creates /dev/shm/draining to withdraw a replica that still serves requests.
    healthcheck:
      test: test ! -e /dev/shm/draining && wget -q -O /dev/null http://127.0.0.1/
      interval: 2s
    restart: unless-stopped
