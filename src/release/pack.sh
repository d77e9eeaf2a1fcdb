#!/usr/bin/env bash
# pack.sh RELEASE: adds the manual, completions and checksums to RELEASE/slipway, and packs that folder as a tarball and a .deb.
# RELEASE/tool becomes the .NET tool, and is then deleted. It compiles nothing; build.sh calls it.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
cd "${1:?usage: pack.sh RELEASE}"
release="$PWD"
umask 022
work="$(mktemp -d "$release/pack.XXXXXX")"
trap 'rm -rf "$work"' EXIT
read_property() { sed -n "s|.*<$1>\(.*\)</$1>.*|\1|p" "$here/../Directory.Build.props"; }
version="$(read_property Version)"
framework="$(read_property TargetFramework)"

complete_folder() (
  cd slipway
  mkdir -p completions
  ./slipway completion bash >completions/slipway.bash
  ./slipway completion zsh >completions/_slipway
  ./slipway completion fish >completions/slipway.fish
  # Files keep the modes that they had in NuGet's cache or in the checkout, but all users must be able to run the programs.
  find . -type d -exec chmod 755 {} +
  find . -type f -exec chmod 644 {} +
  chmod 755 slipway slipway-rehearsal slipway-probe
  # shellcheck disable=SC2094  # find leaves that file out
  find . -type f ! -name SHA256SUMS -printf '%P\0' | LC_ALL=C sort -z | xargs -0 sha256sum >SHA256SUMS
)

# Let dpkg derive the dependencies from the linked libraries. The probe is static, and has none.
linked_packages() (
  cd "$work"
  mkdir debian
  : >debian/control
  dpkg-shlibdeps -O --warnings=0 deb/opt/slipway/{slipway,slipway-rehearsal} | sed 's/^shlibs:Depends=//'
)

pack_deb() {
  local root="$work/deb" linked
  mkdir -p "$root"/{DEBIAN,opt,usr/bin}
  cp -al slipway "$root/opt"
  linked="$(linked_packages)"
  ln -s /opt/slipway/slipway "$root/usr/bin/slipway"
  install -Dm644 slipway/slipway.service "$root/usr/lib/systemd/system/slipway.service"
  install -Dm644 slipway/THIRD-PARTY-NOTICES.txt "$root/usr/share/doc/slipway/THIRD-PARTY-NOTICES.txt"
  install -Dm644 slipway/completions/slipway.bash "$root/usr/share/bash-completion/completions/slipway"
  install -Dm644 slipway/completions/_slipway "$root/usr/share/zsh/vendor-completions/_slipway"
  install -Dm644 slipway/completions/slipway.fish "$root/usr/share/fish/vendor_completions.d/slipway.fish"
  (cd "$root" && find opt usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  # For dpkg, 0.2.0~rc.1 comes before 0.2.0, as 0.2.0-rc.1 does for everyone else. GitHub would rename a file with a ~.
  local debian="${version/-/\~}"
  sed "s/@VERSION@/$debian/; s/@LINKED@/$linked/; s/@SIZE@/$(du -sk --apparent-size "$root" | cut -f 1)/" "$here/control" \
    >"$root/DEBIAN/control"
  dpkg-deb --root-owner-group -Zzstd --build "$root" "slipway_${version}_amd64.deb" >/dev/null
}

pack_tool() {
  mv tool "$work"
  cp "$here"/{Slipway.nuspec,DotnetToolSettings.xml,README.md} "$work"
  (cd "$work" && dotnet pack Slipway.nuspec --version "$version" --property "framework=$framework" --output "$release" -v q >&2)
}

"$here/manual.sh" slipway
"$here/manual.sh" tool
complete_folder
tar --sort=name --owner=0 --group=0 --numeric-owner -czf "slipway-$version-linux-x64.tar.gz" slipway
pack_deb
pack_tool
sha256sum -- *.tar.gz *.deb *.nupkg >SHA256SUMS
