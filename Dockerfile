# The release and helm as a container, for a user without rights. The root file system may be read-only if /tmp is a volume.
#
#   src/release/build.sh
#   docker build --build-arg HELM=.tools/bin/helm -t slipway .
#   docker run --rm --security-opt label=disable --user "$(id -u):$(id -g)" -v "$PWD:/work" slipway plan -f cluster.yaml
#
# HELM is the path of a helm program that .dockerignore lets in; './run' fetches one to .tools/bin/helm, unless the PATH has one to copy there.
# The base needs glibc, libstdc++, OpenSSL 3, root certificates and time zones, and no .NET.
FROM mcr.microsoft.com/dotnet/runtime-deps:11.0
ARG HELM=.tools/bin/helm
COPY --chmod=0755 ${HELM} /opt/slipway/tools/helm
COPY artifacts/release/slipway /opt/slipway
ENV SLIPWAY_HELM=/opt/slipway/tools/helm PATH=/opt/slipway:$PATH
# The base's user 'app', as a number: only then can a kubelet check runAsNonRoot.
# --user names the owner of the mounted folder instead: secrets.yaml opens for nobody else.
USER 1654:1654
WORKDIR /work
ENTRYPOINT ["/opt/slipway/slipway"]
