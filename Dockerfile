# docker build -t codegraphd .
# docker build -t codegraph-worker --target worker .
# `make image` builds the same two images without a container engine.

FROM golang:1.26-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG VERSION=unknown
ENV GOCACHE=/cache
RUN --mount=type=cache,target=/cache \
    scripts/build.sh /out "$VERSION" static \
    && mkdir /empty \
    && echo 'codegraph:x:65532:65532::/var/lib/codegraph:/sbin/nologin' > /passwd

FROM debian:bookworm-slim AS worker
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates git openssh-client \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 65532 --user-group --create-home --home-dir /var/cache/codegraph codegraph
COPY --from=build /out/cgctl /
COPY LICENSE NOTICE THIRD_PARTY_NOTICES /licenses/
ENV HOME=/var/cache/codegraph
USER 65532:65532
ENTRYPOINT ["/cgctl"]
CMD ["job", "work"]

FROM scratch AS node
COPY --from=build /out/codegraphd /out/cgctl /
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /passwd /etc/passwd
COPY --from=build --chown=65532:65532 /empty /var/lib/codegraph
COPY LICENSE NOTICE THIRD_PARTY_NOTICES /licenses/
ENV HOME=/var/lib/codegraph CODEGRAPH_DATA_DIR=/var/lib/codegraph CODEGRAPH_WORKERS=0
USER 65532:65532
EXPOSE 7600 7604
ENTRYPOINT ["/codegraphd"]
CMD ["start"]
