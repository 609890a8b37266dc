# Muster with a mounted assignor, for clients on this machine and in other containers: docker compose up
services:
  muster:
    image: muster
    build:
      context: ../../..
      dockerfile: config/deploy/Dockerfile
    environment:
      MUSTER_ADMIN_BIND: 0.0.0.0:9644
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:9644:9644
    volumes:
      - data:/var/lib/muster
      # A folder, because a mounted file would keep its old contents after most editors' saves.
      - ./mounted:/etc/muster:ro
    healthcheck:
      test: [CMD, muster, topic, list]
      interval: 5s
      start_period: 60s

  # Add your own services, with bootstrap.servers=muster:19092.

volumes:
  data: {}
