# From the root of the source tree:
#   docker build -f config/deploy/Dockerfile -t muster .
# docs/installation.md shows how to run it.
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
# The quick start and the tutorials use these. Leave them out with --build-arg TOOLS=
ARG TOOLS="kcat python3-venv"
# The slim image lacks the directory in which Java's package registers its man pages.
RUN mkdir -p /usr/share/man/man1 && apt-get update \
    && apt-get install -y --no-install-recommends /tmp/muster_*.deb $RUNTIMES $TOOLS \
    && rm -rf /var/lib/apt/lists/* /tmp/muster_*.deb
# With it, commands find the host, and the listener binds 0.0.0.0 and advertises localhost by default.
ENV MUSTER_CONTAINER_VOLUME=/var/lib/muster
USER muster
WORKDIR /var/lib/muster
VOLUME /var/lib/muster
EXPOSE 9092
ENTRYPOINT ["muster"]
CMD ["serve", "/etc/muster/muster.toml"]
