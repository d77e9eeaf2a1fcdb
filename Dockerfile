# slipway as a container: the published program on the ASP.NET runtime, as a user without rights.
#
#   docker build --build-arg HELM=.tools/bin/helm -t slipway .
#   docker run --rm --user "$(id -u):$(id -g)" -v "$PWD:/work" slipway plan -f cluster.yaml
#
# HELM is the path of a helm 4 program that .dockerignore lets in; './run' leaves one at .tools/bin/helm.
FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /source
# For slipway-probe, the program that measures from inside pods.
RUN apt-get update && apt-get install -y --no-install-recommends clang lld
COPY . .
# The rehearsal brings slipway, on which it depends, into the same folder.
RUN dotnet publish src/Slipway.Rehearsal/Slipway.Rehearsal.csproj -c Release -r linux-x64 --self-contained false -o /out

FROM mcr.microsoft.com/dotnet/aspnet:10.0
ARG HELM=.tools/bin/helm
COPY --from=build /out /opt/slipway
COPY --chmod=0755 ${HELM} /opt/slipway/tools/helm
ENV SLIPWAY_HELM=/opt/slipway/tools/helm
# The images of .NET carry this user. --user names the owner of the mounted folder instead: secrets.yaml opens for nobody else.
USER $APP_UID
WORKDIR /work
ENTRYPOINT ["/opt/slipway/slipway"]
