replicaCount: 1

# The text of the web page.
greeting: Welcome to the guestbook

service:
  type: ClusterIP

# The values of the subchart in charts/redis.
redis:
  enabled: true
