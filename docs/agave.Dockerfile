# Builds a validator image from an Agave release tag:
#   docker build -f docs/agave.Dockerfile --build-arg TAG=v4.5.0 -t registry.example/agave:v4.5.0 docs
# For Jito, add --build-arg REPOSITORY=https://github.com/jito-foundation/jito-solana and use one of its tags.
FROM rust:1-bookworm AS build
# These are the build dependencies that Agave's README lists.
RUN apt-get update && apt-get install --yes --no-install-recommends \
    clang cmake libclang-dev libprotobuf-dev libssl-dev libudev-dev llvm make pkg-config protobuf-compiler zlib1g-dev
ARG REPOSITORY=https://github.com/anza-xyz/agave
ARG TAG
RUN git clone --depth 1 --recurse-submodules --branch "${TAG:?name a release with --build-arg TAG=v4.5.0}" "$REPOSITORY" /agave
WORKDIR /agave
# Without an argument, rustup installs the compiler that the release's rust-toolchain.toml specifies.
RUN rustup toolchain install && CI_COMMIT="$(git rev-parse HEAD)" cargo build --locked --release \
    --package agave-validator --package solana-cli --package solana-keygen --bin agave-validator --bin solana --bin solana-keygen
# The ledger tool is in a separate workspace, because it enables test code that must not be compiled into the validator.
RUN CI_COMMIT="$(git rev-parse HEAD)" cargo build --locked --release --manifest-path dev-bins/Cargo.toml --bin agave-ledger-tool

# This base image provides sh, bash, grep, coreutils and flock, which the scripts in the validator's pod require.
FROM debian:bookworm-slim
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates libssl3 libudev1 && rm -r /var/lib/apt/lists/*
COPY --from=build /agave/target/release/agave-validator /agave/target/release/solana /agave/target/release/solana-keygen \
    /agave/dev-bins/target/release/agave-ledger-tool /usr/local/bin/
RUN agave-validator --version && solana --version && solana-keygen --version && agave-ledger-tool --version
ENTRYPOINT ["agave-validator"]
