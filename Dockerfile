# The container image. docs/container.md is its manual, and tools/container/check tests it.
FROM debian:trixie-slim AS build
SHELL ["/bin/bash", "-eo", "pipefail", "-c"]
WORKDIR /src

# The packages come first, so that a new version of the sources does not install them again.
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY tools/setup.sh tools/install_toolchain tools/
RUN bash tools/install_toolchain; source tools/setup.sh; install_missing "${packages_to_build[@]}" "${packages_to_build_quickly[@]}"

COPY . .
RUN for name in alpaca ccxt ibkr; do sh adapters/install.sh "$name" /adapters; done; chmod -R a+rX /adapters
ARG TALLY_JOBS
RUN source tools/setup.sh; export CCACHE_DISABLE=1; \
    configure release -DTALLY_TESTS=OFF; compile release tally tallyd; \
    cpack --config build/release/CPackConfig.cmake -B /package; rm -r build /package/_CPack_Packages

FROM debian:trixie-slim
COPY --from=build /package /tmp/package
COPY --from=build /opt/toolchain/node /opt/toolchain/node
# The user's id is fixed, so that a new image can read an old volume. It is also the id of a laptop's first user, who can
# therefore read the backups. The directory of the package's service must go, or `tally init` would put the account there, outside
# the volume.
RUN useradd --uid 1000 --user-group --home-dir /account tallystick \
 && install -d -m 700 -o tallystick -g tallystick /account \
 && ln -s /opt/toolchain/node/bin/node /usr/local/bin \
 && apt-get -qq update \
 && DEBIAN_FRONTEND=noninteractive apt-get -qq --no-install-recommends install /tmp/package/*.deb \
      python3 curl apprise nano socat tini >/dev/null \
 && rm -r /var/lib/tallystick /tmp/package /var/lib/apt/lists/*
COPY --from=build /adapters /usr/lib/tallystick/adapters
COPY --from=build /src/tools/container/start /usr/local/bin/start-tallystick
RUN chmod 755 /usr/local/bin/start-tallystick

ENV TALLY_ADAPTERS=/usr/lib/tallystick/adapters LANG=C.UTF-8 USER=tallystick
USER tallystick
WORKDIR /account
VOLUME /account
HEALTHCHECK --interval=1m --timeout=30s --start-period=2m CMD ["tally", "status", "--data", "data"]
ENTRYPOINT ["tini", "--", "start-tallystick"]
CMD ["tallyd", "--data", "data", "--existing"]
