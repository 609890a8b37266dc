# From the root of the source tree:
#   docker build -f config/deploy/Dockerfile -t muster .
# docs/installation.md shows how to run it.
FROM mambaorg/micromamba:2 AS micromamba

FROM debian:12 AS build
# The system packages have their own layer, so that a change of the source does not install them again.
COPY --from=micromamba /bin/micromamba /usr/local/bin/
COPY cmake/packages.sh config/deploy/toolchain.sh /tmp/
RUN bash -ec '. /tmp/packages.sh; install "${build_packages[@]}" ca-certificates dpkg-dev file' && /tmp/toolchain.sh
# The build reads the commit from .git.
COPY . /src
RUN --mount=type=cache,target=/root/.cache/ccache /src/dev package

FROM debian:12-slim
COPY --from=build /src/build/release/packages/muster_*.deb /tmp/
COPY --from=micromamba /bin/micromamba /tmp/
# These packages of conda-forge run assignors in Python and Java. Leave them out with --build-arg RUNTIMES=
ARG RUNTIMES="python=3.15 openjdk=25"
# The quick start uses this package of Debian. Leave it out with --build-arg TOOLS=
ARG TOOLS="kcat"
RUN apt-get update && apt-get install -y --no-install-recommends /tmp/muster_*.deb $TOOLS \
    && rm -rf /var/lib/apt/lists/* /tmp/muster_*.deb
RUN if [ -n "$RUNTIMES" ]; then \
      /tmp/micromamba create --yes --quiet --root-prefix /tmp/conda --prefix /opt/runtimes --override-channels --channel conda-forge $RUNTIMES \
      && find /opt/runtimes/bin '(' -name python3 -o -name java ')' -exec ln -s '{}' /usr/bin ';' ; \
    fi && rm -rf /tmp/conda /tmp/micromamba
# OpenShift and `docker run --user ID` start any user id in group 0.
RUN chgrp 0 /var/lib/muster && chmod g=u /var/lib/muster
# With it, commands find the host, and the listener binds 0.0.0.0 and advertises localhost by default.
ENV MUSTER_CONTAINER_VOLUME=/var/lib/muster
USER muster
WORKDIR /var/lib/muster
VOLUME /var/lib/muster
EXPOSE 9092
ENTRYPOINT ["muster"]
CMD ["serve", "/etc/muster/muster.toml"]
