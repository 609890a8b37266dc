# From the root of the source tree:
#   docker build -f config/deploy/Dockerfile -t muster .
#   docker run -p 127.0.0.1:9092:9092 -v muster-data:/var/lib/muster muster
FROM debian:12 AS build
# The system packages have their own layer, so that a change of the source does not install them again.
COPY cmake/packages.sh /tmp/
RUN bash -ec '. /tmp/packages.sh; install "${build_packages[@]}" default-jdk-headless dpkg-dev file'
# The build reads the commit from .git.
COPY . /src
RUN --mount=type=cache,target=/root/.cache/ccache /src/dev package

FROM debian:12-slim
COPY --from=build /src/build/release/packages/muster_*.deb /tmp/
# They run assignors in Python and Java. Leave them out with --build-arg RUNTIMES=
ARG RUNTIMES="python3 openjdk-17-jre-headless"
# The slim image lacks the directory in which Java's package registers its man pages.
RUN mkdir -p /usr/share/man/man1 && apt-get update \
    && apt-get install -y --no-install-recommends /tmp/muster_*.deb $RUNTIMES \
    && rm -rf /var/lib/apt/lists/* /tmp/muster_*.deb
# Clients on other machines need another advertised address.
ENV MUSTER_LISTENER_BIND=0.0.0.0:9092 MUSTER_LISTENER_ADVERTISED=localhost:9092
USER muster
WORKDIR /var/lib/muster
VOLUME /var/lib/muster
EXPOSE 9092
ENTRYPOINT ["muster"]
CMD ["serve", "/etc/muster/muster.toml"]
