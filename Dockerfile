# The container image of ipam. docs/start/installation.md explains how to build and run it.
FROM debian:bookworm AS build
WORKDIR /src
# The packages come first, so that a change of the sources does not install them again. The compiler
# comes from conda-forge, because an image with its own g++ 16 would need a newer glibc.
COPY --from=docker.io/mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY scripts/setup.sh scripts/install-gcc.sh scripts/
RUN scripts/setup.sh build && rm -rf /var/lib/apt/lists/*
# Only the inputs of the build are copied, so that editing another file compiles nothing.
COPY meson.build meson_options.txt ./
COPY scripts/build.sh scripts/compiler.sh scripts/jobs.sh scripts/embed_page.py \
    scripts/installed_files.py scripts/third-party-notices.sh scripts/
COPY raft raft
COPY src src
COPY web web
# The optimized build uses these files to train the binary.
COPY tools/train.py tools/
COPY tests/e2e/harness tests/e2e/harness
# Releases use IPAM_BUILD=optimized, which takes several times as long.
ARG IPAM_BUILD=ordinary
# This overrides the number of compilers that run at once.
ARG IPAM_JOBS
RUN case "$IPAM_BUILD" in \
      ordinary) scripts/build.sh build ;; \
      optimized) scripts/build.sh --optimized build ;; \
      *) echo "IPAM_BUILD is '$IPAM_BUILD'; set it to ordinary or optimized" >&2; exit 2 ;; \
    esac \
    && strip -o build/ipam build/src/server/ipam \
    && scripts/third-party-notices.sh >build/third-party-notices.txt

# The package of the IEEE's lists would add Perl and a downloader to the image.
FROM debian:bookworm-slim AS vendors
RUN apt-get update && apt-get install -y --no-install-recommends ieee-data

FROM debian:bookworm-slim
# Sign-in checks the certificate of the OpenID provider against the system's certificates.
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates \
    && rm -rf /var/lib/apt/lists/*
RUN useradd --system --uid 10001 --home-dir /data --shell /usr/sbin/nologin ipam \
    && mkdir /data && chown ipam:ipam /data
COPY --from=vendors /usr/share/ieee-data/*.csv /var/lib/ieee-data/
COPY --from=build /src/build/ipam /usr/bin/ipam
COPY --from=build /src/build/third-party-notices.txt /usr/share/doc/ipam/
COPY examples/cluster/docker-entrypoint.sh examples/cluster/docker-healthcheck.sh /usr/lib/ipam/
# COPY keeps the permissions of the clone, which depend on its owner's umask.
RUN chmod 755 /usr/lib/ipam/*.sh
USER ipam
# Commands in the container use its data directory without --db.
ENV IPAM_DB_PATH=/data
WORKDIR /data
VOLUME /data
# HTTP and, in cluster mode, raft.
EXPOSE 8080 5000
HEALTHCHECK --interval=5s --timeout=3s --start-period=20s --retries=3 \
    CMD ["/usr/lib/ipam/docker-healthcheck.sh"]
# On SIGTERM, ipam transfers leadership and finishes the requests in flight.
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/lib/ipam/docker-entrypoint.sh"]
